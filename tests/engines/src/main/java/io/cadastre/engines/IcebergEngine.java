package io.cadastre.engines;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Table;
import org.apache.iceberg.actions.DeleteOrphanFiles;
import org.apache.iceberg.actions.DeleteOrphanFiles.PrefixMismatchMode;
import org.apache.iceberg.spark.Spark3Util;
import org.apache.iceberg.spark.actions.SparkActions;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.SparkSession;

/** Spark on Iceberg tables in the manual's Hadoop catalog, which commits by rename. */
final class IcebergEngine extends SparkEngine {
  private static final String TABLE = "lake.db.t";
  private static final String DATA = "/warehouse/db/t/data";
  private static final String ORPHAN = DATA + "/orphan.parquet";
  private static final String FOUR_ROWS = "[0,0][1,1][2,0][3,1]";
  private static final String EIGHT_ROWS = FOUR_ROWS + "[4,0][5,1][6,0][7,1]";

  IcebergEngine(Manual manual) {
    super(manual, "Iceberg");
  }

  @Override
  public List<Job> jobs() {
    return List.of(
        new Job("the manual's example", this::examples),
        new Job("orphan removal with one URL", this::orphansWithOneUrl),
        new Job("orphan removal with two URLs and one path", this::orphansWithOnePath)
            .onMountAtStorePath()
            .expecting(List.of(FOUR_ROWS, "refused", "orphan exists: false", EIGHT_ROWS)),
        new Job("orphan removal with two paths is refused", this::orphansWithTwoPaths)
            .expecting(List.of("refused", "refused", EIGHT_ROWS, "at risk: true")),
        new Job("leader kill during an append, then compaction", this::leaderKill));
  }

  private List<String> orphansWithOneUrl(Place place) throws IOException, AnalysisException {
    rows(session(place.url()), 0, 4).writeTo(TABLE).create();
    BareStores.write(place.storeUrl() + ORPHAN, "no snapshot names this file");
    orphanRemoval(place.url()).execute();
    return List.of(orphanExists(place), read(place.url()));
  }

  /**
   * The other writer's catalog is at the store's URL, so it commits there. With stale metadata the
   * action would take that writer's data files for orphans.
   */
  private List<String> orphansWithOnePath(Place place) throws IOException, AnalysisException {
    rows(session(place.url()), 0, 4).writeTo(TABLE).create();
    BareStores.write(place.storeUrl() + ORPHAN, "no snapshot names this file");
    String before = read(place.url());
    rows(session(place.storeUrl()), 4, 8).writeTo(TABLE).append();
    String byDefault = tryOrphanRemoval(place.url(), "Conflicting authorities/schemes");
    orphanRemoval(place.url()).prefixMismatchMode(PrefixMismatchMode.IGNORE).execute();
    orphanRemoval(place.storeUrl()).prefixMismatchMode(PrefixMismatchMode.IGNORE).execute();
    return List.of(before, byDefault, orphanExists(place), read(place.url()));
  }

  /**
   * The client refuses a table that was created in the store, and one that has a commit from there.
   * The last result shows the limit that the manual states: a catalog at the store's URL loads the
   * table without the client, and would delete live files.
   */
  private List<String> orphansWithTwoPaths(Place place) throws AnalysisException {
    rows(session(place.storeUrl() + "/other"), 0, 4).writeTo(TABLE).create();
    rows(session(place.url()), 0, 4).writeTo(TABLE).create();
    rows(session(place.storeUrl()), 4, 8).writeTo(TABLE).append();
    List<String> atRisk = new ArrayList<>();
    orphanRemoval(place.storeUrl()).deleteWith(atRisk::add).execute();
    return List.of(
        tryOrphanRemoval(place.url() + "/other", "two different paths"),
        tryOrphanRemoval(place.url(), "two different paths"),
        read(place.storeUrl()),
        "at risk: " + atRisk.stream().anyMatch(file -> file.endsWith("/v2.metadata.json")));
  }

  /** The SQL procedure refuses to remove files that are less than a day old. */
  private DeleteOrphanFiles orphanRemoval(String url) throws AnalysisException {
    SparkSession spark = session(url);
    Table table = Spark3Util.loadIcebergTable(spark, TABLE);
    return SparkActions.get(spark).deleteOrphanFiles(table).olderThan(Long.MAX_VALUE);
  }

  private String tryOrphanRemoval(String url, String refusal) throws AnalysisException {
    try {
      return "removed " + orphanRemoval(url).execute().orphanFileLocations();
    } catch (RuntimeException e) {
      if (!Matrix.rootCause(e).contains(refusal)) {
        throw e;
      }
      return "refused";
    }
  }

  private static String orphanExists(Place place) throws IOException {
    return "orphan exists: " + BareStores.exists(place.storeUrl() + ORPHAN);
  }

  private List<String> leaderKill(Place place) throws IOException, AnalysisException {
    SparkSession spark = session(place.url());
    rows(spark, 0, 4).writeTo(TABLE).create();
    rowsThatKill(spark, 4, 8, place).writeTo(TABLE).append();
    Table table = Spark3Util.loadIcebergTable(spark, TABLE);
    SparkActions.get(spark).rewriteDataFiles(table).option("rewrite-all", "true").execute();
    // Expiry deletes the replaced files once the compaction's own snapshot expires.
    table.newAppend().commit();
    table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
    return List.of(
        read(place.url()),
        read(place.storeUrl()),
        BareStores.names(place.storeUrl() + DATA).size() + " data files");
  }

  private String read(String url) {
    return text(session(url).table(TABLE));
  }
}

package io.cadastre.engines;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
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
  private static final String TWO_PATHS = "two different paths";
  private static final String FOUR_ROWS = "[0,0][1,1][2,0][3,1]";
  private static final String EIGHT_ROWS = FOUR_ROWS + "[4,0][5,1][6,0][7,1]";

  IcebergEngine(Manual manual) {
    super(manual, "Iceberg");
  }

  @Override
  public List<Job> jobs() {
    return List.of(
        new Job("the manual's example", this::examples).onMountAtStorePath(),
        new Job("orphan removal with one URL", this::orphansWithOneUrl).onMountAtStorePath(),
        new Job("orphan removal with two URLs and one path", this::orphansWithOnePath)
            .onMountAtStorePath()
            .expecting(List.of(FOUR_ROWS, "refused", "orphan exists: false", EIGHT_ROWS)),
        new Job("a table with two paths is refused", this::twoPaths)
            .expecting(List.of("refused", "refused", "exists: false", FOUR_ROWS)),
        new Job("leader kill during an append, then compaction", this::leaderKill)
            .onMountAtStorePath());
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
  private List<String> orphansWithOnePath(Place place) throws Exception {
    rows(session(place.url()), 0, 4).writeTo(TABLE).create();
    BareStores.write(place.storeUrl() + ORPHAN, "no snapshot names this file");
    String before = read(place.url());
    rows(session(place.storeUrl()), 4, 8).writeTo(TABLE).append();
    String byDefault = tryOrphanRemoval(place.url(), "Conflicting authorities/schemes");
    orphanRemoval(place.url()).prefixMismatchMode(PrefixMismatchMode.IGNORE).execute();
    orphanRemoval(place.storeUrl()).prefixMismatchMode(PrefixMismatchMode.IGNORE).execute();
    return List.of(before, byDefault, orphanExists(place), read(place.url()));
  }

  /** The client neither creates such a table, nor loads one that was created in the store. */
  private List<String> twoPaths(Place place) throws Exception {
    rows(session(place.storeUrl() + "/other"), 0, 4).writeTo(TABLE).create();
    return List.of(
        tryOrphanRemoval(place.url() + "/other", TWO_PATHS),
        attempt(
            () -> {
              rows(session(place.url()), 0, 4).writeTo(TABLE).create();
              return "created";
            },
            TWO_PATHS),
        "exists: " + session(place.storeUrl()).catalog().tableExists(TABLE),
        read(place.storeUrl() + "/other"));
  }

  /** The SQL procedure refuses to remove files that are less than a day old. */
  private DeleteOrphanFiles orphanRemoval(String url) throws AnalysisException {
    SparkSession spark = session(url);
    Table table = Spark3Util.loadIcebergTable(spark, TABLE);
    return SparkActions.get(spark).deleteOrphanFiles(table).olderThan(Long.MAX_VALUE);
  }

  private String tryOrphanRemoval(String url, String refusal) throws Exception {
    return attempt(() -> "removed " + orphanRemoval(url).execute().orphanFileLocations(), refusal);
  }

  private static String attempt(Callable<String> action, String refusal) throws Exception {
    try {
      return action.call();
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

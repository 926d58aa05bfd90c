package io.cadastre.engines;

import io.cadastre.engines.TrinoCatalogs.Route;
import io.cadastre.engines.TrinoCatalogs.Session;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Trino's Hive and Iceberg connectors, through the Hadoop jar and through the gateway. Trino does
 * not retry a task or a query here, so a retry cannot hide a failure.
 */
final class TrinoEngine implements Engine {
  private static final String ROWS =
      " AS SELECT id, id % 3 AS day FROM UNNEST(sequence(0, 29)) AS t (id)";
  private static final String HIVE_TABLE =
      "CREATE TABLE h WITH (partitioned_by = ARRAY['day'], external_location = 'cadastre:///lake/h')"
          + ROWS;
  private static final String ICEBERG_TABLE =
      "CREATE TABLE i WITH (partitioning = ARRAY['day'], location = 'cadastre:///lake/i')" + ROWS;

  private final TrinoCluster trino;
  private final Cluster cluster;
  private final Manual manual;
  private final TrinoCatalogs catalogs;
  private final TrinoPlanning planning;

  TrinoEngine(TrinoCluster trino, Cluster cluster, Manual sparkManual, PrintStream figures)
      throws IOException {
    this.trino = trino;
    this.cluster = cluster;
    manual = new Manual(cluster.checkout().resolve("docs/clients/trino.md"), cluster.masters());
    catalogs = new TrinoCatalogs(trino, manual);
    planning = new TrinoPlanning(catalogs, cluster, sparkManual, figures);
  }

  @Override
  public List<Job> jobs() {
    return jobs(Route.JAR);
  }

  @Override
  public List<Job> gatewayJobs() {
    List<Job> jobs = new ArrayList<>(jobs(Route.GATEWAY));
    jobs.addAll(planning.jobs());
    return jobs;
  }

  private List<Job> jobs(Route route) {
    return List.of(
        new Job("Hive: CTAS and INSERT", place -> hive(route, place))
            .expecting(List.of("[30]", "[2]", "[32,496]", "[day=0/, day=1/, day=2/, day=7/]")),
        new Job("Iceberg: CTAS, DELETE, optimize and DROP", place -> iceberg(route, place))
            .expecting(List.of("[27,486]", "left in the store: false")),
        new Job("a file that was replaced in the store", place -> replaced(route, place))
            .expecting(List.of("[1]", "[2]", "refused", "[100]")),
        new Job("leader kill during INSERT and CTAS", place -> leaderKill(route, place))
            .expecting(List.of("[0]", "[0]", "[0]")));
  }

  private List<String> hive(Route route, Place place) throws Exception {
    Session hive = catalogs.hive(route, place);
    List<String> results = new ArrayList<>();
    for (String statement : manual.block(TrinoCatalogs.JAR_SECTION, "sql").split(";\n")) {
      results.add(hive.execute(statement));
    }
    results.add(BareStores.names(place.storeUrl() + "/events").toString());
    return results;
  }

  private List<String> iceberg(Route route, Place place) throws Exception {
    Session iceberg = catalogs.iceberg(route, place);
    iceberg.execute(ICEBERG_TABLE);
    iceberg.execute("INSERT INTO i VALUES (30, 0), (31, 7)");
    iceberg.execute("DELETE FROM i WHERE id < 5");
    iceberg.execute("ALTER TABLE i EXECUTE optimize");
    String sums = iceberg.execute("SELECT count(*), sum(id) FROM i");
    iceberg.execute("DROP TABLE i");
    return List.of(sums, "left in the store: " + BareStores.exists(place.storeUrl() + "/i"));
  }

  /**
   * By default, the next query is right. With a cache, Trino splits a file by its old length, so it
   * must not read the longer one silently.
   */
  private List<String> replaced(Route route, Place place) throws Exception {
    Session hive = catalogs.hive(route, place);
    BareStores.write(place.storeUrl() + "/t/f", "1\n");
    hive.execute(
        "CREATE TABLE t (id int) WITH (format = 'TEXTFILE', external_location = 'cadastre:///lake/t')");
    String query = "SELECT sum(id) FROM t";
    String first = hive.execute(query);
    BareStores.write(place.storeUrl() + "/t/f", "1\n".repeat(2));
    String exact = hive.execute(query);
    cluster.cache(place.namespacePath());
    BareStores.write(place.storeUrl() + "/t/f", "1\n".repeat(100));
    String stale;
    try {
      stale = hive.execute(query);
    } catch (IOException e) {
      boolean refused = e.getMessage().matches("(?s).*was replaced (or deleted )?in its store.*");
      stale = refused ? "refused" : e.getMessage();
    }
    return List.of(first, exact, stale, hive.execute(query));
  }

  /** Writes from before the kill until after it. Returns the missing rows of each kind of write. */
  private List<String> leaderKill(Route route, Place place) throws Exception {
    Session hive = catalogs.hive(route, place);
    Session iceberg = catalogs.iceberg(route, place);
    hive.execute(HIVE_TABLE);
    iceberg.execute(ICEBERG_TABLE);
    CompletableFuture<Void> kill = CompletableFuture.runAsync(place.killLeader());
    List<CompletableFuture<Integer>> writers =
        List.of(
            repeat(hive, "INSERT INTO h VALUES (1, %d)", kill),
            repeat(iceberg, "INSERT INTO i VALUES (1, %d)", kill),
            repeat(
                hive,
                "CREATE TABLE c%d WITH (external_location = 'cadastre:///lake/c%<d') AS SELECT 1 id",
                kill));
    CompletableFuture.allOf(kill, writers.get(0), writers.get(1), writers.get(2)).join();
    List<String> tables = new ArrayList<>();
    for (int i = 0; i < writers.get(2).join(); i++) {
      tables.add("TABLE c" + i);
    }
    String missing = "SELECT %d - sum(id) FROM (%s)";
    return List.of(
        hive.execute(missing.formatted(435 + writers.get(0).join(), "TABLE h")),
        iceberg.execute(missing.formatted(435 + writers.get(1).join(), "TABLE i")),
        hive.execute(missing.formatted(tables.size(), String.join(" UNION ALL ", tables))));
  }

  /** Runs a statement for 0, 1, ... until a run has begun after the kill. Returns their number. */
  private static CompletableFuture<Integer> repeat(
      Session session, String format, CompletableFuture<?> kill) {
    return CompletableFuture.supplyAsync(
        () -> {
          int runs = 0;
          for (boolean last = false; !last; runs++) {
            last = kill.isDone();
            try {
              session.execute(format.formatted(runs));
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          }
          return runs;
        },
        task -> new Thread(task).start());
  }

  @Override
  public void close() {
    trino.close();
  }
}

package io.cadastre.engines;

import io.cadastre.engines.TrinoCatalogs.Route;
import io.cadastre.engines.TrinoCatalogs.Session;
import java.io.PrintStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Trino on tables that other programs write to the bucket: its results, requests and times. */
final class TrinoPlanning {
  private static final int PARTITIONS = 1_000;
  private static final int LATENCY_MILLIS = 40;

  /** The result of {@link #SCAN} for the table of {@link #writePartitions}. */
  private static final String SUMS = "[1000,499500]";

  private static final String SCAN = "SELECT count(*), sum(id) FROM t";
  private static final String DISCOVER =
      "CALL system.sync_partition_metadata(current_schema, 't', 'ADD')";

  private final TrinoCatalogs catalogs;
  private final Cluster cluster;
  private final Manual sparkManual;
  private final PrintStream figures;

  private record Run(String rows, long millis, Map<String, Integer> requests) {
    static Run of(Session session, String statement, Place place) throws Exception {
      proxy().takeCounts(place);
      long start = System.nanoTime();
      String rows = session.execute(statement);
      return new Run(rows, (System.nanoTime() - start) / 1_000_000, proxy().takeCounts(place));
    }

    @Override
    public String toString() {
      return rows + " " + requests;
    }
  }

  TrinoPlanning(TrinoCatalogs catalogs, Cluster cluster, Manual sparkManual, PrintStream figures) {
    this.catalogs = catalogs;
    this.cluster = cluster;
    this.sparkManual = sparkManual;
    this.figures = figures;
  }

  List<Job> jobs() {
    String withoutLists = SUMS + " {GET=1000, HEAD=0, LIST=0}";
    return List.of(
        new Job("Spark appends through s3a, and its events arrive", this::sparkAppends)
            .onMountAtStorePath()
            .expecting(List.of("[30,435]", "[60,1770]")),
        new Job("requests of a scan of 1,000 partitions", this::requests)
            .expecting(
                List.of(
                    SUMS + " {GET=1000, HEAD=0, LIST=1000}",
                    withoutLists,
                    withoutLists,
                    withoutLists)),
        new Job("times at 40 ms a request", this::times).expecting(List.of(SUMS)));
  }

  private static StoreProxy proxy() {
    return StoreProxy.of("gateway").orElseThrow();
  }

  private static void createTable(Session hive, String format, String directory) throws Exception {
    hive.execute("DROP TABLE IF EXISTS t");
    hive.execute(
        "CREATE TABLE t (id bigint, day bigint) WITH (format = '%s', partitioned_by = ARRAY['day'], external_location = '%s/t')"
            .formatted(format, directory));
  }

  /** The mount's events are working, so only they can change a listing that needs no LIST. */
  private List<String> sparkAppends(Place place) throws Exception {
    Session bare = catalogs.hive(Route.BARE, place);
    Session gateway = catalogs.hive(Route.GATEWAY, place);
    List<String> results = new ArrayList<>();
    try (SparkEngine engine = new ParquetEngine(sparkManual, "Spark")) {
      SparkSession spark = engine.session(place.storeUrl());
      // The second write adds a file to day=1, and the partition day=2.
      for (int from : new int[] {0, 30}) {
        spark
            .range(from, from + 30, 1, 1)
            .selectExpr("id", "id div 20 AS day")
            .write()
            .mode("append")
            .partitionBy("day")
            .parquet(place.storeUrl() + "/t");
        if (from == 0) {
          createTable(bare, "PARQUET", place.url());
        }
        List<String> written = S3Endpoint.bare().objects(place.storeUrl());
        Await.until(
            "the events have arrived",
            () -> S3Endpoint.gateway().objects(place.url()).equals(written));
        gateway.execute(DISCOVER);
        results.add(gateway.execute(SCAN));
        Await.until(
            "a scan sends no LIST", () -> Run.of(gateway, SCAN, place).requests().get("LIST") == 0);
      }
    }
    return results;
  }

  private List<String> requests(Place place) throws Exception {
    writePartitions(place);
    Session gateway = catalogs.hive(Route.GATEWAY, place);
    createTable(gateway, "TEXTFILE", place.url());
    gateway.execute(DISCOVER);
    List<Run> runs = new ArrayList<>();
    for (Route route : List.of(Route.BARE, Route.GATEWAY, Route.COORDINATOR_ONLY)) {
      runs.add(Run.of(catalogs.hive(route, place), SCAN, place));
    }
    Session jar = catalogs.hive(Route.JAR, place);
    createTable(jar, "TEXTFILE", "cadastre://" + place.namespacePath());
    jar.execute(DISCOVER);
    // The first file of a bucket costs a HEAD.
    jar.execute(SCAN + " WHERE day = 0");
    runs.add(Run.of(jar, SCAN, place));
    return runs.stream().map(Run::toString).toList();
  }

  /** Prints the times, and returns the distinct results of the scans. */
  private List<String> times(Place place) throws Exception {
    writePartitions(place);
    for (Route route : List.of(Route.BARE, Route.GATEWAY)) {
      Session hive = catalogs.hive(route, place);
      createTable(hive, "TEXTFILE", place.url());
      timed("partition discovery, " + route, hive, DISCOVER, place);
    }
    List<String> results = new ArrayList<>();
    for (Route route : List.of(Route.BARE_WITH_CACHE, Route.BARE, Route.GATEWAY)) {
      Session hive = catalogs.hive(route, place);
      // Warms up the JVMs, and fills Trino's cache.
      results.add(hive.execute(SCAN));
      results.add(timed("scan, " + route, hive, SCAN, place));
    }
    return results.stream().distinct().toList();
  }

  private String timed(String title, Session session, String statement, Place place)
      throws Exception {
    proxy().setLatency(LATENCY_MILLIS);
    try {
      Run run = Run.of(session, statement, place);
      figures.printf("        %-30s %6d ms  %s%n", title, run.millis(), run.requests());
      return run.rows();
    } finally {
      proxy().setLatency(0);
    }
  }

  /** Writes one file with one row for each partition, and caches the table. */
  private void writePartitions(Place place) {
    URI table = URI.create(place.storeUrl() + "/t");
    try (S3Client client = S3Endpoint.bare().newClient()) {
      for (int day = 0; day < PARTITIONS; day++) {
        String key = table.getPath().substring(1) + "/day=" + day + "/rows";
        client.putObject(
            put -> put.bucket(table.getHost()).key(key), RequestBody.fromString(day + "\n"));
      }
    }
    cluster.cache(place.namespacePath());
  }
}

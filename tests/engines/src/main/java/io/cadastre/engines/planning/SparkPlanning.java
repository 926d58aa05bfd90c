package io.cadastre.engines.planning;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;

/**
 * The Spark of spark-planning. Its arguments are the command that starts {@code SparkStore} of
 * tests/stores. Prints figures as {@code NAME VALUE}.
 */
class SparkPlanning {
  private static final int ROUNDS = 5;
  private static final StructType SCHEMA = StructType.fromDDL("x BIGINT, a INT, b INT");

  private static PrintStream toStore;
  private static BufferedReader fromStore;

  public static void main(String[] arguments) throws Exception {
    Process store =
        new ProcessBuilder(arguments).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    toStore = new PrintStream(store.getOutputStream(), true);
    fromStore = new BufferedReader(new InputStreamReader(store.getInputStream()));
    String ready = fromStore.readLine();
    while (ready != null && !ready.startsWith("ready ")) {
      ready = fromStore.readLine();
    }
    String[] places = ready.split(" ");
    SparkSession spark =
        SparkSession.builder()
            .master("local[8]")
            .config("spark.ui.enabled", "false")
            .config("spark.sql.shuffle.partitions", "2")
            // The default of 10,000 tasks measures Spark's scheduler.
            .config("spark.sql.sources.parallelPartitionDiscovery.parallelism", "8")
            // One listing for a table. For s3a Spark does that by itself.
            .config("spark.sql.sources.useListFilesFileSystemList", "s3a,cadastre")
            .config("spark.hadoop.fs.cadastre.masters", places[2])
            .config("spark.hadoop.fs.s3a.endpoint", places[1])
            .config("spark.hadoop.fs.s3a.endpoint.region", "us-east-1")
            .config("spark.hadoop.fs.s3a.path.style.access", "true")
            .config("spark.hadoop.fs.s3a.connection.ssl.enabled", "false")
            .config("spark.hadoop.fs.s3a.access.key", "GK" + "0".repeat(24))
            .config("spark.hadoop.fs.s3a.secret.key", "1".repeat(64))
            .getOrCreate();
    try {
      plan(spark);
      writeAndRead(spark);
      commit(spark, "cadastre:///lake/committed", "cadastre");
      commit(spark, "s3a://bucket/lake/committed-bare", "s3a");
    } finally {
      spark.stop();
      toStore.close();
      store.waitFor();
    }
  }

  /** In turns, so that the host's load affects both alike. */
  private static void plan(SparkSession spark) throws Exception {
    long[] cadastre = new long[ROUNDS];
    long[] s3a = new long[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      requests();
      cadastre[round] = planned(spark, "cadastre:///lake/table", "cadastre");
      System.out.println("cadastre-requests " + requests());
      s3a[round] = planned(spark, "s3a://bucket/lake/table", "s3a");
      System.out.println("s3a-requests " + requests());
    }
    printTimes("cadastre", cadastre);
    printTimes("s3a", s3a);
  }

  private static void printTimes(String name, long[] millis) {
    System.out.println(name + "-rounds " + Arrays.toString(millis));
    Arrays.sort(millis);
    System.out.println(name + "-millis " + millis[ROUNDS / 2]);
  }

  private static long planned(SparkSession spark, String table, String name) {
    long begin = System.nanoTime();
    Dataset<Row> query = spark.read().schema(SCHEMA).parquet(table).where("a >= 0");
    query.queryExecution().executedPlan();
    int files = query.inputFiles().length;
    long millis = (System.nanoTime() - begin) / 1_000_000;
    System.out.println(name + "-files " + files);
    return millis;
  }

  private static void writeAndRead(SparkSession spark) throws Exception {
    String table = "cadastre:///lake/written";
    spark.range(1_000).selectExpr("id", "id % 5 AS day").write().partitionBy("day").parquet(table);
    System.out.println("write-requests " + requests());
    String sum = "SELECT count(*), sum(id), count(DISTINCT day) FROM parquet.`%s`";
    for (String location : List.of(table, "s3a://bucket/lake/written")) {
      Row row = spark.sql(String.format(sum, location)).first();
      System.out.println("read " + row.getLong(0) + " " + row.getLong(1) + " " + row.getLong(2));
      System.out.println(
          (location.equals(table) ? "cadastre" : "s3a") + "-read-requests " + requests());
    }
  }

  /** Two tasks write five partitions each with the default committer, and then overwrite them. */
  private static void commit(SparkSession spark, String table, String name) throws Exception {
    Dataset<Row> rows = spark.range(0, 1_000, 1, 2).selectExpr("id", "id % 5 AS day");
    requests();
    rows.write().partitionBy("day").parquet(table);
    System.out.println(name + "-commit-requests " + requests());
    rows.write()
        .mode("overwrite")
        .option("partitionOverwriteMode", "dynamic")
        .partitionBy("day")
        .parquet(table);
    System.out.println(name + "-overwrite-requests " + requests());
  }

  /** The requests that the bucket has received since the last call. */
  private static String requests() throws Exception {
    toStore.println();
    String line = fromStore.readLine();
    // The bucket's server logs to the same stream.
    while (!line.startsWith("{")) {
      line = fromStore.readLine();
    }
    return line;
  }
}

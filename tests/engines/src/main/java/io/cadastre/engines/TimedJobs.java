package io.cadastre.engines;

import io.cadastre.engines.TrinoCatalogs.Route;
import io.cadastre.engines.TrinoCatalogs.Session;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/**
 * A worker of {@code bench/jobs.py}, which describes its input and output, for the engines on the
 * JVM. They use the settings of the manual. {@code bench/measurements/jobs} sets the properties.
 */
public final class TimedJobs {
  private static final String BUCKET = "s3a://minio-bucket/lake";
  private static final String COMMITTERS = "org.apache.spark.internal.io.cloud.";
  private static final String SUM = "SELECT sum(km) FROM ";

  private final Path checkout = Path.of(System.getProperty("engines.checkout"));
  private final String masters = System.getProperty("engines.masters");
  private final TrinoCluster trino =
      new TrinoCluster(
          Path.of(System.getProperty("engines.trino.jdk")),
          Path.of(System.getProperty("engines.trino.home")),
          Integer.getInteger("engines.trino.port"));

  /** The last table that was written, by format and way. */
  private final Map<String, String> written = new HashMap<>();

  private final Map<String, Session> trinoSessions = new HashMap<>();
  private SparkSession root;
  private TrinoCatalogs catalogs;

  private TimedJobs() {}

  public static void main(String[] arguments) throws Exception {
    PrintStream results = System.out;
    System.setOut(System.err);
    TimedJobs jobs = new TimedJobs();
    int code = 0;
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] fields = line.split(" ");
        results.println(jobs.run(fields[0], fields[1]));
      }
    } catch (Exception e) {
      e.printStackTrace();
      code = 1;
    } finally {
      jobs.trino.close();
      // The engines leave threads behind.
      System.exit(code);
    }
  }

  private String run(String job, String way) throws Exception {
    if (job.equals("trino_scan")) {
      return trinoSession(way).execute(SUM + "trips_" + way);
    }
    String lake = way.equals("cadastre") || way.equals("committer") ? Manual.EXAMPLE_MOUNT : BUCKET;
    SparkSession spark = sparkSession(way, lake);
    return switch (job) {
      case "spark_scan" -> sum(spark.read().parquet(lake + "/trips"));
      case "spark_wide" -> sum(spark.read().parquet(lake + "/wide").where("day < 2"));
      case "spark_discovery" -> discoverPartitions(spark, lake + "/trips");
      case "spark_write" -> save(rows(spark), newTable("parquet", way, lake));
      case "spark_tasks_write" -> save(rowsOfManyTasks(spark), newTable("tasks", way, lake));
      case "spark_overwrite" ->
          save(
              rows(spark).mode("overwrite").option("partitionOverwriteMode", "dynamic"),
              written.get("parquet" + way));
      case "delta_write" -> save(rows(spark).format("delta"), newTable("delta", way, lake));
      case "delta_scan" -> sum(spark.read().format("delta").load(written.get("delta" + way)));
      case "iceberg_write" -> {
        rows(spark).format("iceberg").saveAsTable(newTable("iceberg", way, lake));
        yield "";
      }
      case "iceberg_scan" -> sum(spark.table(written.get("iceberg" + way)));
      default -> throw new IllegalArgumentException("Unknown job " + job);
    };
  }

  private static String discoverPartitions(SparkSession spark, String location) {
    String table = "trips" + System.nanoTime();
    spark.sql(
        "CREATE TABLE %s (km bigint, day int) USING parquet PARTITIONED BY (day) LOCATION '%s'"
            .formatted(table, location));
    spark.sql("MSCK REPAIR TABLE " + table);
    return String.valueOf(spark.sql("SHOW PARTITIONS " + table).count());
  }

  /** One task writes 20 partitions of one file. */
  private static DataFrameWriter<Row> rows(SparkSession spark) {
    return spark
        .range(0, 2_000, 1, 1)
        .selectExpr("id AS km", "id % 20 AS day")
        .write()
        .partitionBy("day");
  }

  /** Each of 16 tasks writes one file to each of two partitions. */
  private static DataFrameWriter<Row> rowsOfManyTasks(SparkSession spark) {
    return spark
        .range(0, 3_200, 1, 16)
        .selectExpr("id AS km", "id DIV 100 AS day")
        .write()
        .partitionBy("day");
  }

  private static String save(DataFrameWriter<Row> rows, String table) {
    rows.save(table);
    return "";
  }

  private static String sum(Dataset<Row> table) {
    return SparkEngine.text(table.selectExpr("sum(km)"));
  }

  private String newTable(String format, String way, String lake) {
    String name = format + System.nanoTime();
    String table = format.equals("iceberg") ? "lake.db." + name : lake + "/" + way + "/" + name;
    written.put(format + way, table);
    return table;
  }

  /** A new session has no cached listings. */
  private SparkSession sparkSession(String way, String lake) throws IOException {
    if (root == null) {
      root = startSpark();
    }
    SparkSession spark = root.newSession();
    spark.conf().set("spark.sql.catalog.lake.warehouse", lake + "/" + way + "/warehouse");
    if (way.equals("magic")) {
      spark.conf().set("fs.s3a.committer.name", "magic");
      spark
          .conf()
          .set("spark.sql.sources.commitProtocolClass", COMMITTERS + "PathOutputCommitProtocol");
      spark
          .conf()
          .set(
              "spark.sql.parquet.output.committer.class",
              COMMITTERS + "BindingParquetOutputCommitter");
    }
    if (way.equals("committer")) {
      manual()
          .sparkSettings("Committer")
          .forEach(
              (key, value) -> spark.conf().set(key.replaceFirst("^spark[.]hadoop[.]", ""), value));
    }
    SparkSession.setActiveSession(spark);
    return spark;
  }

  private Manual manual() throws IOException {
    return new Manual(checkout.resolve("docs/clients/hadoop-spark.md"), masters);
  }

  private SparkSession startSpark() throws IOException {
    Manual manual = manual();
    Map<String, String> settings = new HashMap<>();
    for (String heading : List.of("Spark", "Delta Lake", "Iceberg")) {
      manual
          .sparkSettings(heading)
          .forEach((key, value) -> settings.merge(key, value, (one, other) -> one + "," + other));
    }
    settings.remove("spark.jars.packages");
    settings.put("spark.ui.enabled", "false");
    // The defaults suit a cluster. On one machine, they would measure Spark's scheduler.
    settings.put("spark.sql.shuffle.partitions", "8");
    settings.put("spark.databricks.delta.snapshotPartitions", "2");
    BareStores.settings().forEach((key, value) -> settings.put("spark.hadoop." + key, value));
    SparkSession.Builder builder = SparkSession.builder().master("local[8]");
    settings.forEach(builder::config);
    return builder.getOrCreate();
  }

  private Session trinoSession(String way) throws Exception {
    if (catalogs == null) {
      catalogs =
          new TrinoCatalogs(trino, new Manual(checkout.resolve("docs/clients/trino.md"), masters));
    }
    if (!trinoSessions.containsKey(way)) {
      boolean jar = way.equals("cadastre");
      Route route = jar ? Route.JAR : way.equals("gateway") ? Route.GATEWAY : Route.BARE;
      String lake = jar ? Manual.EXAMPLE_MOUNT : BUCKET.replace("s3a:", "s3:");
      Session hive = catalogs.hive(route, new Place(lake, BUCKET, "", () -> {}));
      hive.execute(
          "CREATE TABLE trips_%s (km bigint, day bigint) WITH (format = 'PARQUET', partitioned_by = ARRAY['day'], external_location = 'cadastre:///lake/trips')"
              .formatted(way));
      hive.execute(
          "CALL system.sync_partition_metadata(current_schema, 'trips_" + way + "', 'ADD')");
      trinoSessions.put(way, hive);
    }
    return trinoSessions.get(way);
  }
}

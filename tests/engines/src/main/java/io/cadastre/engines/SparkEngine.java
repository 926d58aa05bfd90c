package io.cadastre.engines;

import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;

/**
 * Spark with the settings of one section of the manual. The only other settings are those of the
 * stores and those that make tiny jobs cheap, so a setting that the manual lacks fails the jobs.
 */
abstract class SparkEngine implements Engine {
  private static final Map<String, String> TINY_JOBS =
      Map.of(
          "spark.ui.enabled", "false",
          // In local mode, a task that prefers an HDFS data node can otherwise wait forever.
          "spark.locality.wait", "0",
          "spark.sql.shuffle.partitions", "1",
          "spark.sql.adaptive.enabled", "false",
          "spark.sql.codegen.wholeStage", "false",
          "spark.sql.sources.parallelPartitionDiscovery.parallelism", "1",
          "spark.databricks.delta.snapshotPartitions", "1");

  /** Static, because Spark serializes a function before it calls it, even in local mode. */
  private static volatile Runnable killLeader;

  private final Map<String, String> settings = new LinkedHashMap<>();
  private final String examples;
  private final SparkSession root;

  SparkEngine(Manual manual, String heading) {
    settings.putAll(manual.sparkSettings("Spark"));
    settings.putAll(manual.sparkSettings(heading));
    examples = manual.block(heading, "sql");
    String packageName = settings.remove("spark.jars.packages");
    if (packageName != null) {
      requireOnClassPath(packageName);
    }
    // In this mode Spark does not retry a task, so a retry cannot hide a failed one.
    SparkSession.Builder builder = SparkSession.builder().master("local[2]");
    settings.forEach(builder::config);
    TINY_JOBS.forEach(builder::config);
    BareStores.settings().forEach((key, value) -> builder.config("spark.hadoop." + key, value));
    root = builder.getOrCreate();
  }

  private static void requireOnClassPath(String packageName) {
    String[] parts = packageName.split(":");
    String jar = File.separator + parts[1] + "-" + parts[2] + ".jar";
    if (!System.getProperty("java.class.path").contains(jar)) {
      throw new IllegalStateException(
          "docs/clients/hadoop-spark.md names "
              + packageName
              + ", which tests/engines/pom.xml does not have");
    }
  }

  /** A new session, with no cached tables, whose catalogs are in this directory. */
  final SparkSession session(String url) {
    SparkSession session = root.newSession();
    settings.forEach(
        (key, value) -> {
          if (value.contains(Manual.EXAMPLE_MOUNT)) {
            session.conf().set(key, value.replace(Manual.EXAMPLE_MOUNT, url));
          }
        });
    SparkSession.setActiveSession(session);
    return session;
  }

  /** Runs the section's SQL statements, and returns the rows of each. */
  final List<String> examples(Place place) {
    SparkSession spark = session(place.url());
    List<String> results = new ArrayList<>();
    for (String statement : place.adapt(examples).split(";\n")) {
      results.add(text(spark.sql(statement)));
    }
    return results;
  }

  /** Rows with the columns {@code id} and {@code day}, for one task. */
  static Dataset<Row> rows(SparkSession spark, long from, long to) {
    return spark.range(from, to, 1, 1).selectExpr("id", "id % 2 AS day");
  }

  /**
   * The same, but computing the last row kills the leader. A write of these rows to an
   * unpartitioned table then has a file open, which it must complete and commit at a new leader.
   */
  static Dataset<Row> rowsThatKill(SparkSession spark, long from, long to, Place place) {
    killLeader = place.killLeader();
    UDF1<Long, Long> killAtLast =
        id -> {
          if (id == to - 1) {
            killLeader.run();
          }
          return id;
        };
    spark.udf().register("kill_at_last", killAtLast, DataTypes.LongType);
    return rows(spark, from, to).selectExpr("kill_at_last(id) AS id", "day");
  }

  /** All rows, sorted. */
  static String text(Dataset<Row> rows) {
    return String.join("", rows.collectAsList().stream().map(Row::toString).sorted().toList());
  }

  @Override
  public final void close() {
    root.stop();
    SparkSession.clearActiveSession();
  }
}

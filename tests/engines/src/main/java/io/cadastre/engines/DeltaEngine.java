package io.cadastre.engines;

import java.io.IOException;
import java.util.List;
import org.apache.spark.sql.SparkSession;

/** Spark on Delta Lake tables, with the log store that Delta picks for each scheme. */
final class DeltaEngine extends SparkEngine {
  DeltaEngine(Manual manual) {
    super(manual, "Delta Lake");
  }

  @Override
  public List<Job> jobs() {
    return List.of(
        new Job("the manual's example", this::examples),
        new Job("VACUUM after a commit in the store", this::vacuumAfterOutsideCommit),
        new Job("leader kill during an append, with checkpoints", this::leaderKill));
  }

  /** With a stale log and fresh data directories, VACUUM would take the new files for garbage. */
  private List<String> vacuumAfterOutsideCommit(Place place) throws IOException {
    SparkSession spark = session(place.url());
    String garbage = place.storeUrl() + "/day=0/garbage.parquet";
    rows(spark, 0, 4).write().format("delta").partitionBy("day").save(place.storeUrl());
    BareStores.write(garbage, "no commit names this file");
    String before = read(spark, place.url());
    rows(spark, 4, 8).write().format("delta").mode("append").save(place.storeUrl());
    spark.conf().set("spark.databricks.delta.retentionDurationCheck.enabled", "false");
    spark.sql("VACUUM delta.`" + place.url() + "` RETAIN 0 HOURS");
    return List.of(
        before, read(spark, place.storeUrl()), "garbage exists: " + BareStores.exists(garbage));
  }

  /** The second checkpoint replaces {@code _last_checkpoint}. Delta only logs a failed one. */
  private List<String> leaderKill(Place place) throws IOException {
    SparkSession spark = session(place.url());
    spark.conf().set("spark.databricks.delta.properties.defaults.checkpointInterval", "1");
    rows(spark, 0, 4).write().format("delta").save(place.url());
    rowsThatKill(spark, 4, 8, place).write().format("delta").mode("append").save(place.url());
    rows(spark, 8, 10).write().format("delta").mode("append").save(place.url());
    return List.of(
        read(spark, place.url()),
        read(spark, place.storeUrl()),
        BareStores.names(place.storeUrl() + "/_delta_log").toString());
  }

  private static String read(SparkSession spark, String url) {
    return text(spark.read().format("delta").load(url));
  }
}

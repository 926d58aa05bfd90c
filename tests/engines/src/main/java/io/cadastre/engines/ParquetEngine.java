package io.cadastre.engines;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** Spark on directories of Parquet files, with the committer of a section of the manual. */
final class ParquetEngine extends SparkEngine {
  ParquetEngine(Manual manual, String heading) {
    super(manual, heading);
  }

  @Override
  public List<Job> jobs() {
    return List.of(
        new Job("the manual's example", this::example),
        new Job(
            "dynamic overwrite of partitions with odd names",
            place -> dynamicOverwrite(session(place.url()), place)),
        new Job("dynamic overwrite with the protocol of spark-hadoop-cloud", this::cloudOverwrite),
        new Job("overwrite after an append in the store", this::overwriteAfterOutsideAppend),
        new Job("queries in scopes", this::scopes)
            .expecting(List.of("4", "4", "14", "19", "24")),
        new Job("leader kill during an append", this::leaderKill),
        new Job("leader kill during an overwrite with a multipart file", this::multipartOverwrite));
  }

  @Override
  public List<Job> readingJobs() {
    return List.of(
        new Job("a query of all partitions", place -> query(place, "true")),
        new Job("a query of one partition", place -> query(place, "day = 7")));
  }

  @Override
  public void writeTable(Path directory) {
    String url = "file://" + directory;
    session(url)
        .range(0, 400, 1, 2)
        .selectExpr("id", "id % 20 AS day")
        .write()
        .partitionBy("day")
        .parquet(url);
  }

  private List<String> query(Place place, String filter) {
    Dataset<Row> table = session(place.url()).read().parquet(place.url());
    return List.of(text(table.where(filter).groupBy("day").sum("id")));
  }

  private List<String> example(Place place) {
    try {
      return examples(place);
    } finally {
      // All sessions share the catalog in which the example creates this table.
      session(place.url()).sql("DROP TABLE IF EXISTS events");
    }
  }

  private List<String> cloudOverwrite(Place place) throws IOException {
    SparkSession spark = session(place.url());
    String cloud = "org.apache.spark.internal.io.cloud.";
    spark.conf().set("spark.sql.sources.commitProtocolClass", cloud + "PathOutputCommitProtocol");
    spark
        .conf()
        .set("spark.sql.parquet.output.committer.class", cloud + "BindingParquetOutputCommitter");
    return dynamicOverwrite(spark, place);
  }

  private List<String> dynamicOverwrite(SparkSession spark, Place place) throws IOException {
    spark.conf().set("spark.sql.sources.partitionOverwriteMode", "dynamic");
    String[] columns = {"id", "concat('a b:%/ü', day) AS day"};
    rows(spark, 0, 6).selectExpr(columns).write().partitionBy("day").parquet(place.url());
    rows(spark, 9, 10)
        .selectExpr(columns)
        .write()
        .mode("overwrite")
        .partitionBy("day")
        .parquet(place.url());
    return read(spark, place, BareStores.names(place.storeUrl()).toString());
  }

  private List<String> overwriteAfterOutsideAppend(Place place) throws IOException {
    SparkSession spark = session(place.url());
    rows(spark, 0, 4).write().partitionBy("day").parquet(place.url());
    rows(spark, 4, 8).write().mode("append").partitionBy("day").parquet(place.storeUrl());
    rows(spark, 8, 9).write().mode("overwrite").partitionBy("day").parquet(place.url());
    return read(session(place.url()), place, BareStores.names(place.storeUrl()).toString());
  }

  /** The driver lists the table, and tasks list its partitions. Each append changes both. */
  private List<String> scopes(Place place) {
    SparkSession spark = session(place.url());
    spark.conf().set("spark.sql.sources.useListFilesFileSystemList", "");
    spark.conf().set("spark.sql.sources.parallelPartitionDiscovery.threshold", "1");
    String first = UUID.randomUUID().toString();
    List<String> counts = new ArrayList<>();
    for (String scope : new String[] {first, first, UUID.randomUUID().toString(), null, null}) {
      int days = counts.isEmpty() ? 4 : 5;
      spark
          .range(0, days, 1, 1)
          .selectExpr("id", "if(id < 4, id, " + (4 + counts.size()) + ") AS day")
          .write()
          .mode("append")
          .partitionBy("day")
          .parquet(place.storeUrl());
      spark.sparkContext().setLocalProperty("fs.cadastre.scope", scope);
      counts.add(Long.toString(spark.read().parquet(place.url()).count()));
    }
    return counts;
  }

  private List<String> leaderKill(Place place) throws IOException {
    SparkSession spark = session(place.url());
    rows(spark, 0, 4).write().parquet(place.url());
    rowsThatKill(spark, 4, 8, place).write().mode("append").parquet(place.url());
    return read(spark, place, BareStores.names(place.storeUrl()).size() + " entries");
  }

  /**
   * The committer renames each task's directory and then its files, and each copy may get a new
   * ETag. It moves the first task's partitions whole, and the files of later tasks one by one, so
   * the large file is in each position once. Two tasks run at a time, so one has committed when the
   * third kills the leader.
   */
  private List<String> multipartOverwrite(Place place) throws IOException {
    SparkSession spark = session(place.url());
    // Otherwise Spark merges the sides of a union into one task.
    spark.conf().set("spark.sql.unionOutputPartitioning", "false");
    List<String> results = new ArrayList<>();
    results.addAll(overwrite(rows(spark, 0, 4).union(rows(spark, 4, 8)), 0, place));
    Dataset<Row> twoTasks = rows(spark, 10, 14).union(rows(spark, 14, 18));
    results.addAll(overwrite(twoTasks.union(rowsThatKill(spark, 18, 22, place)), 14, place));
    return results;
  }

  /** Writes the rows, of which one is larger than a part, and describes the table and its files. */
  private static List<String> overwrite(Dataset<Row> rows, long largeId, Place place)
      throws IOException {
    String payload =
        "repeat('ab', if(id = %d, %d, 1)) AS payload".formatted(largeId, BareStores.PART_BYTES);
    rows.selectExpr("id", "day", payload)
        .write()
        .mode("overwrite")
        .option("compression", "none")
        .partitionBy("day")
        .parquet(place.url());
    List<String> results = layout(place.storeUrl());
    if (!Stream.of("multipart", "part-00001").allMatch(results.toString()::contains)) {
      throw new IllegalStateException("Expected a multipart file and several tasks: " + results);
    }
    for (String url : List.of(place.url(), place.storeUrl())) {
      results.add(
          text(rows.sparkSession().read().parquet(url).selectExpr("id", "day", "md5(payload)")));
    }
    return results;
  }

  /** Every entry below a directory of the store, without the job's UUID in the names. */
  private static List<String> layout(String url) throws IOException {
    List<String> entries = new ArrayList<>();
    for (String name : BareStores.names(url)) {
      String child = url + "/" + name;
      if (name.endsWith("/")) {
        entries.add(name + layout(child));
      } else {
        String size = BareStores.size(child) > BareStores.PART_BYTES ? "multipart" : "small";
        entries.add(
            String.join(
                " ", name.replaceAll("-[-0-9a-f]{36}\\.", "."), size, BareStores.kmsKey(child)));
      }
    }
    return entries;
  }

  private static List<String> read(SparkSession spark, Place place, String layout) {
    return List.of(
        text(spark.read().parquet(place.url())),
        text(spark.read().parquet(place.storeUrl())),
        layout);
  }
}

package io.cadastre.engines;

import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.lib.output.TextOutputFormat;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.deploy.master.Master;
import org.apache.spark.deploy.worker.Worker;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.util.TaskCompletionListener;
import scala.Tuple2;

/**
 * The program of {@code scripts/check lost-executors}. A standalone Spark with two executor
 * processes runs each job with the default committer on s3a, and with Cadastre's committer.
 */
public final class LostExecutors {
  private static final int TASKS = 4;
  private static final int ROWS_OF_TASK = 10;
  private static final int ROWS = TASKS * ROWS_OF_TASK;

  private static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("spark.ui.enabled", "false"),
          Map.entry("spark.executor.memory", "600m"),
          Map.entry("spark.executor.extraClassPath", System.getProperty("java.class.path")),
          Map.entry("spark.executor.extraJavaOptions", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"),
          Map.entry("spark.speculation", "true"),
          Map.entry("spark.speculation.quantile", "0.75"),
          Map.entry("spark.speculation.multiplier", "1"),
          Map.entry("spark.speculation.efficiency.enabled", "false"),
          Map.entry("spark.sql.sources.partitionOverwriteMode", "dynamic"),
          // With these two, a task has uploaded a file before it computes its last row.
          Map.entry("spark.sql.maxConcurrentOutputFileWriters", "4"),
          Map.entry("spark.sql.files.maxRecordsPerFile", "6"));

  private LostExecutors() {}

  /**
   * Gives each row a label, and ends the first attempts of three tasks: one dies after its commit,
   * one dies before it, and one hangs until a speculative attempt has succeeded.
   *
   * @param marker the prefix of the files that record the faults
   */
  private record Faults(String marker) implements UDF1<Long, String>, Serializable {
    @Override
    public String call(Long id) throws Exception {
      TaskContext task = TaskContext.get();
      if (task.attemptNumber() > 0 || task.partitionId() == 0) {
        return "kept";
      }
      if (id % ROWS_OF_TASK == ROWS_OF_TASK - 1) {
        switch (task.partitionId()) {
          case 1 -> task.addTaskCompletionListener((TaskCompletionListener) this::dieIfCommitted);
          case 2 -> die("before");
          default -> hang(task);
        }
      }
      return "lost";
    }

    private void hang(TaskContext task) throws Exception {
      try {
        Await.until("the attempt is killed", task::isInterrupted);
      } finally {
        if (task.isInterrupted()) {
          new File(marker + "overtaken").mkdir();
        }
      }
    }

    private void dieIfCommitted(TaskContext task) {
      if (!task.isFailed()) {
        die("after");
      }
    }

    private void die(String when) {
      new File(marker + when).mkdir();
      Runtime.getRuntime().halt(1);
    }

    boolean haveStruck() {
      return Stream.of("before", "after", "overtaken")
          .allMatch(fault -> new File(marker + fault).exists());
    }
  }

  private interface Save {
    /** Returns the rows of the table, sorted. */
    List<String> run(SparkSession spark, Map<String, String> settings, String url, Faults faults);
  }

  /**
   * @param arguments the checkout, the masters, the first of six free ports, and the jobs
   */
  public static void main(String[] arguments) {
    boolean passed = false;
    try {
      passed = run(arguments);
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      System.out.println("  " + e);
    } finally {
      // The workers end their executors.
      System.exit(passed ? 0 : 1);
    }
  }

  private static boolean run(String[] arguments) throws Exception {
    Manual manual = new Manual(Path.of(arguments[0], "docs/clients/hadoop-spark.md"), arguments[1]);
    SparkSession.Builder builder =
        SparkSession.builder().master(startCluster(Integer.parseInt(arguments[2])));
    manual.sparkSettings("Spark").forEach(builder::config);
    SETTINGS.forEach(builder::config);
    BareStores.settings().forEach((key, value) -> builder.config("spark.hadoop." + key, value));
    Map<String, String> committer = new HashMap<>();
    manual
        .sparkSettings("Committer")
        .forEach((key, value) -> committer.put(key.replace("spark.hadoop.", ""), value));
    Map<String, Save> saves =
        Map.of("overwrite", LostExecutors::overwrite, "dataset", LostExecutors::saveDataset);
    boolean passed = true;
    try (SparkSession spark = builder.getOrCreate()) {
      for (String job : List.of(arguments).subList(3, arguments.length)) {
        List<String> expected = run(saves.get(job), spark, Map.of(), "s3a://lake/bare-" + job);
        List<String> found = run(saves.get(job), spark, committer, "cadastre:///lake/" + job);
        System.out.printf("  %s: %d rows, and %d on s3a%n", job, found.size(), expected.size());
        if (!found.equals(expected) || found.size() < ROWS) {
          System.out.printf("    found %s%n    expected %s%n", found, expected);
          passed = false;
        }
      }
    }
    return passed;
  }

  private static List<String> run(
      Save save, SparkSession spark, Map<String, String> settings, String url) throws Exception {
    Faults faults = new Faults(new File(url.replaceAll(".*/", "") + "-").getAbsolutePath());
    List<String> rows = save.run(spark.newSession(), settings, url, faults);
    Await.until("each fault has struck " + url, faults::haveStruck);
    return rows;
  }

  /** Spark speculates only on another host, so the workers have two names of the loopback. */
  private static String startCluster(int port) throws Exception {
    System.setProperty("spark.master.rest.enabled", "false");
    String url = "spark://127.0.0.1:" + port;
    start(() -> Master.main(options("127.0.0.1", port, "").split(" ")));
    Await.until("Spark's master listens", () -> listens(port));
    String worker = " --cores 1 --memory 1g --work-dir executors " + url;
    start(() -> Worker.main(options("127.0.0.1", port + 2, worker).split(" ")));
    start(() -> Worker.main(options("localhost", port + 4, worker).split(" ")));
    return url;
  }

  private static String options(String host, int port, String more) {
    return "--host " + host + " --port " + port + " --webui-port " + (port + 1) + more;
  }

  private static void start(Runnable daemon) {
    new Thread(daemon).start();
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private static List<String> overwrite(
      SparkSession spark, Map<String, String> settings, String url, Faults faults) {
    settings.forEach(spark.conf()::set);
    spark.udf().register("label", faults, DataTypes.StringType);
    spark
        .sql("SELECT -1L AS id, explode(array('kept', 'lost', 'other')) AS label")
        .write()
        .partitionBy("label")
        .parquet(url);
    spark
        .range(0, ROWS, 1, TASKS)
        .selectExpr("id", "label(id) AS label")
        .write()
        .mode("overwrite")
        .partitionBy("label")
        .parquet(url);
    return sorted(
        spark
            .read()
            .parquet(url)
            .selectExpr("concat(id, label)")
            .as(Encoders.STRING())
            .collectAsList());
  }

  private static List<String> saveDataset(
      SparkSession spark, Map<String, String> settings, String url, Faults faults) {
    JavaSparkContext context = JavaSparkContext.fromSparkContext(spark.sparkContext());
    Configuration job = new Configuration(context.hadoopConfiguration());
    settings.forEach(job::set);
    job.set("mapreduce.job.outputformat.class", TextOutputFormat.class.getName());
    job.set("mapreduce.output.fileoutputformat.outputdir", url);
    context
        .parallelize(LongStream.range(0, ROWS).boxed().toList(), TASKS)
        .mapToPair(id -> new Tuple2<>(new Text(id.toString()), new Text(faults.call(id))))
        .saveAsNewAPIHadoopDataset(job);
    return sorted(context.textFile(url, 1).collect());
  }

  private static List<String> sorted(List<String> rows) {
    return rows.stream().sorted().toList();
  }
}

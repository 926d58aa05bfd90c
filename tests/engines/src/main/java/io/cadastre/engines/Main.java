package io.cadastre.engines;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The program of {@code scripts/lib/test-engines}, which passes its choices as system properties. All
 * Spark and Hadoop jobs run in this one JVM, and write scratch files to its working directory.
 */
public final class Main {
  private Main() {}

  /**
   * @param mounts one for each store; see {@link Store#parse}
   */
  public static void main(String[] mounts) {
    PrintStream results = System.out;
    // What the engines print belongs in the log.
    System.setOut(System.err);
    boolean passed = false;
    try {
      passed = run(mounts, results);
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      results.println("An engine could not start or stop: " + e);
    } finally {
      // The engines leave threads behind.
      System.exit(passed ? 0 : 1);
    }
  }

  private static boolean run(String[] mounts, PrintStream results) throws IOException {
    Path checkout = Path.of(property("checkout"));
    Cluster cluster = new Cluster(checkout, Path.of(property("cluster")), property("masters"));
    Manual manual = new Manual(checkout.resolve("docs/clients/hadoop-spark.md"), cluster.masters());
    Matrix matrix = new Matrix(cluster, Arrays.stream(mounts).map(Store::parse).toList(), results);
    for (String name : property("names").split(" ")) {
      try (Engine engine = start(name, manual, cluster, results)) {
        matrix.run(name, engine, property("job"));
      }
    }
    return matrix.report();
  }

  private static Engine start(String name, Manual manual, Cluster cluster, PrintStream results)
      throws IOException {
    return switch (name) {
      case "parquet" -> new ParquetEngine(manual, "Spark");
      case "committer" -> new ParquetEngine(manual, "Committer");
      case "delta" -> new DeltaEngine(manual);
      case "iceberg" -> new IcebergEngine(manual);
      case "shell" -> new ShellEngine(manual);
      case "distcp" -> new DistCpEngine(manual);
      case "s3a" -> new S3aEngine();
      case "trino" -> new TrinoEngine(trino(), cluster, manual, results);
      case "hive" -> new HiveEngine(hive(cluster), cluster);
      case "presto" -> new PrestoEngine(presto(cluster), trino(), cluster, results);
      default -> new PythonEngine(property("python"), name, cluster);
    };
  }

  private static TrinoCluster trino() {
    return new TrinoCluster(path("trino.jdk"), path("trino.home"), port(0));
  }

  private static HiveServer hive(Cluster cluster) throws IOException {
    return new HiveServer(
        path("presto.home"), path("hive.home"), path("client.jar"), cluster, port(2));
  }

  private static PrestoServer presto(Cluster cluster) throws IOException {
    Manual manual =
        new Manual(cluster.checkout().resolve("docs/clients/trino.md"), cluster.masters());
    return new PrestoServer(
        path("presto.home"), path("client.jar"), hive(cluster), manual, port(4));
  }

  private static int port(int offset) {
    return Integer.parseInt(property("trino.port")) + offset;
  }

  private static Path path(String name) {
    return Path.of(property(name));
  }

  private static String property(String name) {
    return System.getProperty("engines." + name);
  }
}

package io.cadastre.bench.bucket;

import io.cadastre.bench.bucket.BucketServer.Latency;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The command line of {@code scripts/lib/lake}. */
@Command(
    name = "scripts/lib/lake",
    description = "A read-only S3 bucket whose keys are computed, so that it can have any size.",
    showDefaultValues = true,
    scope = ScopeType.INHERIT)
public final class LakeCommand {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  private boolean help;

  /** The options that determine the keys. */
  static final class Shape {
    @Option(names = "--files", description = "The number of files.")
    long files = 1_000_000;

    @Option(names = "--tables", description = "The number of tables.")
    int tables = 200;

    @Option(names = "--files-per-partition", description = "The files in each directory.")
    int filesPerPartition = 50;

    @Option(
        names = "--largest-table",
        paramLabel = "PERCENT",
        description = "The share of the files that one table holds; 0 for equal tables.")
    int largestPercent;

    ComputedKeys keys() {
      return new ComputedKeys(files, tables, filesPerPartition, largestPercent);
    }
  }

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new LakeCommand())
            .setExecutionExceptionHandler((error, command, parsed) -> {
              command.getErr().println(error.getMessage());
              return CommandLine.ExitCode.USAGE;
            })
            .execute(arguments));
  }

  @Command(description = "Serve the bucket on loopback. GET /metrics counts the requests.")
  void serve(
      @Mixin Shape shape,
      @Option(
              names = "--port",
              defaultValue = "9000",
              paramLabel = "PORT",
              description = "The port.")
          int port,
      @Option(
              names = "--latency",
              defaultValue = "0",
              paramLabel = "MILLIS",
              description = "The delay of each response.")
          int latencyMillis,
      @Option(
              names = "--key-latency",
              defaultValue = "0",
              paramLabel = "MICROS",
              description = "The further delay of a listing for each of its keys.")
          int keyLatencyMicros,
      @Option(
              names = "--errors",
              defaultValue = "0",
              paramLabel = "PERCENT",
              description = "The share of LIST requests that fail.")
          double errorPercent)
      throws IOException, InterruptedException {
    Latency latency =
        new Latency(
            Duration.ofMillis(latencyMillis), Duration.of(keyLatencyMicros, ChronoUnit.MICROS));
    try (BucketServer server = new BucketServer(shape.keys(), port, latency, errorPercent)) {
      System.out.printf(
          "Serving. Mount the bucket with:%n  cadastre fs mount /lake s3://lake/"
              + " --option s3.endpoint=http://127.0.0.1:%d"
              + " --option s3.region=us-east-1 --option s3.anonymous=true%n",
          server.port());
      new CountDownLatch(1).await();
    }
  }

  @Command(
      description = {
        "List a mount of the bucket, and compare each path and size with the computed ones.",
        "Prints the directories, files and bytes. Exits with 1 if there is a difference."
      })
  int compare(
      @Mixin Shape shape,
      @Option(
              names = "--masters",
              required = true,
              paramLabel = "HOST:PORT,...",
              description = "The cluster.")
          String masters,
      @Parameters(paramLabel = "PATH", description = "The mount point.") String mount) {
    MountComparison comparison = new MountComparison(shape.keys(), mount);
    ListOptions options = ListOptions.DEFAULT.withRecursive(true).withAllowNewerView(true);
    try (MetadataClient client = MetadataClient.builder().masters(masters).build();
        ListStream listing = client.list(mount, options)) {
      listing.forEachRemaining(page -> page.entries().forEach(comparison::add));
    }
    System.out.println(comparison.totals());
    comparison.difference().ifPresent(System.err::println);
    return comparison.difference().isPresent() ? 1 : 0;
  }
}

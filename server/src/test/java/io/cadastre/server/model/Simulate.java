package io.cadastre.server.model;

import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.SimulationProcess.Job;
import io.cadastre.server.model.SimulationProcess.Kind;
import io.cadastre.server.model.SimulationProcess.Report;
import io.cadastre.server.simulation.agent.SimulationJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code scripts/simulate}. */
@Command(
    name = "scripts/simulate",
    sortOptions = false,
    description = {
      "Runs three masters and their clients in a deterministic simulation with faults, and checks"
          + " every answer against a model. Exits with 1 if a seed fails."
    })
public final class Simulate implements Callable<Integer> {
  /** Threads that are blocked at the end of a run stay, so a JVM is replaced now and then. */
  private static final int SEEDS_PER_JVM = 200;

  private static final int DEFAULT_SEEDS = 20;
  private static final int MIN_OPERATIONS = 1;
  private static final int MAX_OPERATIONS = 100_000;
  private static final Path HISTORIES = Path.of("server", "target", "simulation");

  @Spec private CommandSpec spec;

  @Option(names = "--seed", paramLabel = "S", description = "Run one seed and save its history.")
  private Long seed;

  @Option(names = "--seeds", paramLabel = "N", description = "Run N seeds (default: 20).")
  private Long seeds;

  @Option(names = "--minutes", paramLabel = "M", description = "Run seeds for M minutes.")
  private Double minutes;

  @Option(
      names = "--first-seed",
      paramLabel = "S",
      description = "The first of consecutive seeds (default: random).")
  private Long firstSeed;

  @Option(
      names = "--operations",
      paramLabel = "N",
      description = "Operations per seed (default: ${DEFAULT-VALUE}).")
  private int operations = SimulationProcess.DEFAULT_OPERATIONS;

  @Option(
      names = "--plant",
      paramLabel = "BUG",
      description = "Plant a bug, to see it found: ${COMPLETION-CANDIDATES}.")
  private PlantedBug bug = PlantedBug.NONE;

  @Option(
      names = "--conservation",
      description = "Run the S3 store on an in-memory bucket, and check that no contents are lost.")
  private boolean conservation;

  @Option(
      names = "--freshness",
      description =
          "Run concurrent readers and writers of one store, and check that no read is stale.")
  private boolean freshness;

  @Option(
      names = "--feed",
      description = "Check that the consumers of change feeds equal the namespace.")
  private boolean feed;

  @Option(
      names = "--names",
      description =
          "Exclude, keep, write and skip the names of a bucket, and check reads and permissions.")
  private boolean names;

  @Option(
      names = "--parts",
      description =
          "Read a bucket in parts, and check that private files stay private in a shared directory.")
  private boolean parts;

  @Option(
      names = "--events",
      description =
          "Check that late events raise no alarm, and that missing ones do. An operation is a second.")
  private boolean events;

  @Option(names = "--log", description = "Print the logs of the masters and clients.")
  private boolean log;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  private final PrintStream out = System.out;
  private long ran;
  private long failed;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Simulate())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws IOException {
    validate();
    long first = seed != null ? seed : firstSeed != null ? firstSeed : randomSeed();
    long count =
        seed != null ? 1 : seeds != null ? seeds : minutes != null ? Long.MAX_VALUE : DEFAULT_SEEDS;
    double maxSeconds = minutes == null ? Double.MAX_VALUE : minutes * 60;
    long start = System.nanoTime();
    while (ran < count && secondsSince(start) < maxSeconds) {
      try (SimulationProcess process = new SimulationProcess(HISTORIES, log ? "INFO" : "OFF")) {
        boolean alive;
        do {
          alive = run(process, new Job(first + ran, operations, bug, kind(), seed != null));
        } while (alive
            && ran % SEEDS_PER_JVM != 0
            && ran < count
            && secondsSince(start) < maxSeconds);
      }
    }
    double seconds = secondsSince(start);
    out.printf(
        Locale.ROOT,
        "%d of %d seeds failed in %.0f s (%.0f seeds an hour)%n",
        failed,
        ran,
        seconds,
        ran * 3_600 / seconds);
    return failed == 0 ? 0 : 1;
  }

  private Kind kind() {
    if (events || parts) {
      return events ? Kind.EVENTS : Kind.PARTS;
    }
    if (feed || names) {
      return feed ? Kind.FEED : Kind.NAMES;
    }
    return conservation ? Kind.CONSERVATION : freshness ? Kind.FRESHNESS : Kind.MODEL;
  }

  private void validate() {
    require(
        Runtime.version().feature() == SimulationJvm.JDK,
        "The simulation needs JDK " + SimulationJvm.JDK + "; set JAVA_HOME and PATH to one");
    require(
        seed == null || (seeds == null && minutes == null && firstSeed == null),
        "--seed runs one seed; use --first-seed with --seeds or --minutes");
    require(
        Stream.of(conservation, freshness, feed, names, parts, events)
                .filter(chosen -> chosen)
                .count()
            <= 1,
        "Use only one of --conservation, --freshness, --feed, --names, --parts and --events");
    require(
        !(conservation || names || parts || events) || bug == PlantedBug.NONE,
        "These runs find no planted bugs; use --plant without --conservation, --names, --parts and --events");
    require(seeds == null || seeds > 0, "--seeds must be at least 1");
    require(minutes == null || minutes > 0, "--minutes must be greater than 0");
    require(
        operations >= MIN_OPERATIONS && operations <= MAX_OPERATIONS,
        "--operations must be between " + MIN_OPERATIONS + " and " + MAX_OPERATIONS);
  }

  private void require(boolean holds, String message) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private static long randomSeed() {
    return ThreadLocalRandom.current().nextLong(1_000_000_000);
  }

  private static double secondsSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Returns whether the process can run another seed. */
  private boolean run(SimulationProcess process, Job job) {
    ran++;
    Report report;
    try {
      report = process.run(job);
    } catch (IOException e) {
      failed++;
      out.println("seed " + job.seed() + " FAILED: " + e.getMessage());
      return false;
    }
    String verdict = report.failed() ? " FAILED" : " passed";
    out.println(
        "seed " + job.seed() + verdict + ", trace " + report.traceHash() + ", " + report.size());
    if (report.failed()) {
      failed++;
      out.println("  " + report.failure());
      out.println("  Repeat with: " + job.command());
    }
    if (report.failed() || job.savesHistory()) {
      out.println("  History: " + HISTORIES.resolve(job.historyFile()));
    }
    return true;
  }
}

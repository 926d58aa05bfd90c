package io.cadastre.server.model;

import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.simulation.agent.SimulationJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A child JVM that simulates seeds, one after the other. Used by one thread. */
final class SimulationProcess implements AutoCloseable {
  static final int DEFAULT_OPERATIONS = 400;
  private static final int LINES_IN_ERROR = 30;
  private static final String REPORT = "report\t";

  private static final String LOGGING =
      """
      appender.out.type = Console
      appender.out.name = out
      appender.out.layout.type = PatternLayout
      appender.out.layout.pattern = %-5level %logger{1} [%thread] %message%n
      # The audit log has a thread of its own, which would change the trace.
      logger.audit.name = io.cadastre.audit
      logger.audit.level = OFF
      rootLogger.appenderRef.out.ref = out
      rootLogger.level = \
      """;

  /** The kinds of run. Each but the first has an option of its name. */
  enum Kind {
    MODEL,
    CONSERVATION,
    FRESHNESS,
    FEED,
    NAMES,
    PARTS,
    EVENTS;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** One run. Its history is saved if it fails, or if {@code savesHistory} is set. */
  record Job(long seed, int operations, PlantedBug bug, Kind kind, boolean savesHistory) {
    static Job parse(String line) {
      String[] fields = line.split(" ", -1);
      return new Job(
          Long.parseLong(fields[0]),
          Integer.parseInt(fields[1]),
          PlantedBug.valueOf(fields[2]),
          Kind.valueOf(fields[3]),
          Boolean.parseBoolean(fields[4]));
    }

    String format() {
      return seed + " " + operations + " " + bug + " " + kind + " " + savesHistory;
    }

    /** The command that repeats this run. */
    String command() {
      return "scripts/simulate --seed "
          + seed
          + (kind == Kind.MODEL ? "" : " --" + kind.label())
          + (operations == DEFAULT_OPERATIONS ? "" : " --operations " + operations)
          + (bug == PlantedBug.NONE ? "" : " --plant " + bug);
    }

    String historyFile() {
      return (kind == Kind.MODEL ? "seed" : kind.label())
          + "-"
          + seed
          + (bug == PlantedBug.NONE ? "" : "-" + bug)
          + ".txt";
    }
  }

  /**
   * What a run came to.
   *
   * @param covered the invariants that were checked and the kinds of fault that were injected
   * @param failure empty if the run passed; begins with the invariant's name if one was broken
   */
  record Report(String traceHash, String size, Set<String> covered, String failure) {
    static Report of(SeedResult result) {
      String size =
          String.format(
              Locale.ROOT,
              "%d faults, %.1f virtual s, %d thread switches",
              result.faults().values().stream().mapToInt(Integer::intValue).sum(),
              result.virtualNanos() / 1e9,
              result.switches());
      Stream<?> checked =
          result.checks().entrySet().stream()
              .filter(check -> check.getValue() > 0)
              .map(Map.Entry::getKey);
      return new Report(
          result.traceHash(),
          size,
          Stream.concat(checked, result.faults().keySet().stream())
              .map(Object::toString)
              .collect(Collectors.toSet()),
          result
              .failure()
              .map(e -> e instanceof Invariants.Broken ? e.getMessage() : e.toString())
              .orElse("")
              .replaceAll("\\s+", " "));
    }

    private static Report parse(String line) {
      String[] fields = line.split("\t", -1);
      return new Report(
          fields[1], fields[2], Set.copyOf(Arrays.asList(fields[3].split(",", -1))), fields[4]);
    }

    String format() {
      return REPORT + String.join("\t", traceHash, size, String.join(",", covered), failure);
    }

    boolean failed() {
      return !failure.isEmpty();
    }
  }

  private final Path temporary;
  private final Process process;
  private final Writer jobs;
  private final BufferedReader reports;

  /**
   * @param histories receives the histories of failed runs
   * @param logLevel of the masters' and clients' logs, which go to standard output
   */
  SimulationProcess(Path histories, String logLevel) throws IOException {
    temporary = Directories.create();
    List<String> command =
        new ArrayList<>(SimulationJvm.command(temporary, SimulationWorker.class));
    Path logging = temporary.resolve("log4j2.properties");
    Files.writeString(logging, LOGGING + logLevel);
    command.add(1, "-Dlog4j2.configurationFile=" + logging);
    command.addAll(List.of(temporary.toString(), histories.toString()));
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    jobs = process.outputWriter(StandardCharsets.UTF_8);
    reports = process.inputReader(StandardCharsets.UTF_8);
  }

  /**
   * Simulates one seed.
   *
   * @throws IOException if the JVM ended, after a deadlock for example
   */
  Report run(Job job) throws IOException {
    jobs.write(job.format() + "\n");
    jobs.flush();
    Deque<String> lastLines = new ArrayDeque<>();
    for (String line = reports.readLine(); line != null; line = reports.readLine()) {
      if (line.startsWith(REPORT)) {
        return Report.parse(line);
      }
      System.out.println(line);
      lastLines.add(line);
      if (lastLines.size() > LINES_IN_ERROR) {
        lastLines.remove();
      }
    }
    throw new IOException(
        "The simulation's JVM ended with exit code %d. Repeat with: %s%n%s"
            .formatted(
                process.onExit().join().exitValue(), job.command(), String.join("\n", lastLines)));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    if (Files.exists(temporary)) {
      Directories.delete(temporary);
    }
  }
}

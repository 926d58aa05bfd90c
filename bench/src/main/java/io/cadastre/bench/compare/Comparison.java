package io.cadastre.bench.compare;

import io.cadastre.bench.RunDirectory;
import io.cadastre.bench.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one {@link Trial} after the other, and prints the table. */
@Command(
    name = "scripts/bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Measures reads and changes on a data lake, over gRPC and HTTP, with three masters. Ends with a Markdown table.")
public final class Comparison implements Callable<Integer> {
  private static final int PORTS_PER_TRIAL = 30;

  @Spec private CommandSpec command;

  @Option(
      names = "--peers",
      description = "Also measure Alluxio and ZooKeeper. The first run downloads them.")
  private boolean peers;

  @Option(
      names = "--tls",
      description = "Also measure the Java client's workloads with TLS and a token.")
  private boolean tls;

  @Option(
      names = "--baseline",
      paramLabel = "DIR",
      description = "Also measure this installation, or built checkout, of Cadastre.")
  private Path baseline;

  @Option(
      names = "--workloads",
      paramLabel = "REGEX",
      description = "Only the rows whose names contain a match, such as '^HTTP' or 'stat'.")
  private Pattern selection = Pattern.compile("");

  @Option(
      names = "--quick",
      description = "One short round on a small lake. The code is cold, so the rates are low.")
  private boolean quick;

  @Option(
      names = "--seconds",
      description = "The time of a workload in each round. Default: 2; with --quick, 1.")
  private Double seconds;

  @Option(
      names = "--rounds",
      description = "The table has the median round. Default: 3; with --quick, 1.")
  private Integer rounds;

  @Option(
      names = "--warm-up",
      description =
          "The longest warm-up of each system, in seconds. Default: 180; with --quick, 10.")
  private Integer warmUp;

  @Option(
      names = "--partitions",
      description = "The size of the lake, at 20 files each. Default: 1000; with --quick, 100.")
  private Integer partitions;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Append one JSON object for each system, workload and round.")
  private Path json;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep the data and logs here; must not exist. Default: a temporary directory.")
  private Path directory;

  @Option(names = "--base-port", description = "The first of " + PORTS_PER_TRIAL + " ports.")
  private int basePort = Integer.getInteger("cadastre.bench.base.port", 22_000);

  @Option(
      names = "--master-opts",
      description = "JVM options of Cadastre's masters, instead of the defaults.")
  private String masterOptions = "";

  @Option(names = "-D", description = "Configuration of Cadastre's masters.")
  private Map<String, String> configuration = Map.of();

  /** Exits with 0 if every result was right. */
  public static void main(String[] arguments) {
    Runtime.getRuntime().addShutdownHook(new Thread(Trial::killChildren, "stop-trials"));
    System.exit(new CommandLine(new Comparison()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    checkOptions();
    Path checkout = Path.of(System.getProperty("cadastre.bench.checkout", "."));
    List<Contender> contenders = contenders(checkout);
    String commit = Machine.commit(checkout).orElse("unknown");
    appendJson(List.of());
    Path top = RunDirectory.make(directory, "cadastre-bench");
    Lake lake = new Lake(partitions);
    lake.write(top.resolve("lake"));

    List<Results> all = new ArrayList<>();
    boolean right = true;
    for (int i = 0; i < contenders.size(); i++) {
      Contender contender = contenders.get(i);
      System.out.printf("%n== %s%n", contender.label());
      Optional<Results> results =
          contender.run(plan(top, top.resolve(i + "-" + contender.label())));
      right &= results.isPresent() && results.get().errors() == 0;
      if (results.isPresent()) {
        all.add(contender.isCadastre() ? results.get().named(contender.label()) : results.get());
        appendJson(jsonLines(all.get(all.size() - 1)));
      } else if (i == 0) {
        break;
      }
    }
    if (!all.isEmpty()) {
      System.out.printf("%n%s%n", heading(commit, lake));
      System.out.print(
          Table.of(Workload.matching(selection), all.get(0), all.subList(1, all.size())));
    }
    if (!right) {
      System.out.printf("%nFAIL: see the errors above, and the logs in %s%n", top);
    } else if (directory == null) {
      ProcessCluster.deleteTree(top);
    }
    return right ? 0 : 1;
  }

  private void checkOptions() {
    seconds = seconds != null ? seconds : quick ? 1 : 2;
    rounds = rounds != null ? rounds : quick ? 1 : 3;
    warmUp = warmUp != null ? warmUp : quick ? 10 : 180;
    partitions = partitions != null ? partitions : quick ? 100 : 1_000;
    require(seconds >= 0.1, "--seconds must be at least 0.1");
    require(rounds > 0, "--rounds must be at least 1");
    require(warmUp >= 0, "--warm-up must be at least 0");
    require(partitions > 0, "--partitions must be at least 1");
    require(
        !Workload.matching(selection).isEmpty(),
        "--workloads matches none of these:\n"
            + String.join("\n", Workload.ALL.stream().map(Workload::name).toList()));
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(command.commandLine(), message);
    }
  }

  private List<Contender> contenders(Path checkout) throws IOException, InterruptedException {
    List<Contender> contenders = new ArrayList<>(List.of(Contender.thisBuild()));
    if (tls) {
      contenders.add(Contender.withTls());
    }
    if (baseline != null) {
      try {
        contenders.add(Contender.baseline(baseline));
      } catch (IllegalArgumentException e) {
        throw new ParameterException(command.commandLine(), e.getMessage(), e);
      }
    }
    if (peers) {
      Path builds = checkout.toAbsolutePath().resolve("bench/peers/target");
      contenders.add(Contender.peer("Alluxio", builds.resolve("alluxio")));
      contenders.add(Contender.peer("ZooKeeper", builds.resolve("zookeeper")));
    }
    return contenders;
  }

  private Plan plan(Path top, Path trial) {
    return new Plan(
        trial.toString(),
        top.resolve("lake").toString(),
        basePort,
        partitions,
        Workload.matching(selection),
        Duration.ofSeconds(warmUp),
        Duration.ofMillis(Math.round(seconds * 1_000)),
        rounds,
        masterOptions.isBlank() ? List.of() : List.of(masterOptions.trim().split("\\s+")),
        configuration);
  }

  private String heading(String commit, Lake lake) throws IOException {
    return String.format(
        Locale.ROOT,
        """
        Commit %s; %s.
        Each system runs three servers and its client on this machine, with %d callers (listings: %d) and %,d files in %,d partitions.
        Rates are operations per second, the median of %d rounds of %.1f s. CPU is the time of masters and client for one operation.
        A ratio is Cadastre's rate divided by the rate to its left.
        """,
        commit,
        Machine.describe(),
        Workload.CALLERS,
        Workload.LISTERS,
        lake.files(),
        lake.partitions(),
        rounds,
        seconds);
  }

  private static List<String> jsonLines(Results results) {
    return results.samples().stream()
        .map(sample ->
            sample
                .figure()
                .json()
                .put("system", results.name())
                .put("refusals", sample.refusals())
                .put("droppedConnections", sample.droppedConnections())
                .toString())
        .toList();
  }

  private void appendJson(List<String> lines) throws IOException {
    if (json != null) {
      Files.write(json, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }
}

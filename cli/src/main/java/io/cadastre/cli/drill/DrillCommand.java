package io.cadastre.cli.drill;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClientFactory;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.OutputClosed;
import io.cadastre.cli.base.Subcommands;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.quorum.ClusterHealth;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Parses the options of a failover drill, and prints its result. */
@Subcommands(DrillRestoreCommand.class)
@Command(
    name = "drill",
    description = {
      "Test failover on this cluster, under a load whose results are checked. Works in a new directory outside all mounts, and"
          + " starts a fault only while the cluster is healthy, its masters are fit to lead, and their clocks agree. Looks up each mount after each failover. Without --fault or --wait, transfers leadership to each voter.",
      "--timeout limits each wait. By default, a failover may take 1 minute after --fault, and a master 10 minutes to return.",
      "Exit code: 0 if the drill passed, 1 if no failover happened, 3 if the cluster is read-only or you lack a permission, 4 if the cluster was not fit for a fault, 5 if it did not"
          + " recover or a mount failed, 7 if a pause exceeded --max-pause, 8 if a guarantee was broken."
    })
public final class DrillCommand extends ClusterCommand {
  private static final int MAX_RATE = 1_000;
  private static final int MAX_ROUNDS = 1_000;
  private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

  @Option(
      names = "--fault",
      paramLabel = "COMMAND",
      description =
          "Shell command that fails the leader. Put it in single quotes; it gets the variables CADASTRE_LEADER, CADASTRE_LEADER_HOST, CADASTRE_LEADER_PORT and CADASTRE_LEADER_PID.")
  private String fault;

  @Option(
      names = "--recover",
      paramLabel = "COMMAND",
      description =
          "Shell command that undoes --fault, with the same variables. Runs after the failover, and also if the drill fails or is interrupted.")
  private String recover;

  @Option(
      names = "--wait",
      description = "Wait up to 10 minutes for you to fail the leader, and to bring it back.")
  private boolean manual;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of faults, or of transfers to each voter. Default: 1.")
  private int rounds = 1;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      description =
          "How long all masters must have served before each fault, and after the last. Default: 5s.")
  private String interval = "5s";

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Changes a second, and reads a second at each master; at most 1000. Default: 20.")
  private int rate = 20;

  @Option(
      names = "--max-pause",
      paramLabel = "DURATION",
      description = "Fail if a write or a read takes longer, with its retries.")
  private String maxPause;

  @Option(
      names = "--in",
      paramLabel = "DIR",
      description =
          "Directory of the namespace, outside all mounts, in which the drill creates its own. Default: /.")
  private NamespacePath parent = NamespacePath.ROOT;

  @Option(
      names = "--no-compare",
      description =
          "Do not compare the masters' states at the end. The comparison reads the whole namespace on each master, as `journal verify` does.")
  private boolean noCompare;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Also write the result and a timeline to this HTML file.")
  private Path report;

  @Override
  protected boolean timeoutLimitsRequests() {
    return false;
  }

  @Override
  protected void check() {
    if (fault != null && manual) {
      throw CliFailure.usage("--fault and --wait exclude each other; remove one");
    }
    if (recover != null && fault == null) {
      throw CliFailure.usage("--recover undoes a fault, so it needs --fault");
    }
    requireRange("--rate", rate, MAX_RATE);
    requireRange("--rounds", rounds, MAX_ROUNDS);
    if (report != null
        && (Files.isDirectory(report)
            || !Files.isWritable(
                Files.exists(report) ? report : report.toAbsolutePath().getParent()))) {
      throw CliFailure.usage(
          "--report: cannot write " + report + "; name a file in a writable directory");
    }
  }

  private static void requireRange(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw CliFailure.usage(option + ": got " + value + "; expected 1 to " + max);
    }
  }

  @Override
  protected ExitCodes run(MetadataClient configured) throws Exception {
    if (timeoutOr(MIN_TIMEOUT).compareTo(MIN_TIMEOUT) < 0) {
      throw CliFailure.usage("--timeout is too short for a failover; pass at least 1s");
    }
    if (fault != null) {
      CommandFault.check(context(), "--fault", fault);
    }
    if (recover != null) {
      CommandFault.check(context(), "--recover", recover);
    }
    Drill.Settings settings =
        new Drill.Settings(
            rate,
            DurationType.read(interval, "--interval"),
            Optional.ofNullable(timeoutOr(null)),
            Optional.ofNullable(maxPause).map(text -> DurationType.read(text, "--max-pause")),
            !noCompare);
    QuorumInfo quorum = configured.admin().quorum();
    requireOperator(configured, quorum);
    List<String> masters =
        quorum.getMembersList().stream().map(QuorumMember::getClientAddress).toList();
    String first = address().masters().get(0).toString();
    if (address().masters().size() == 1 && masters.size() > 1 && masters.contains(first)) {
      output()
          .warn(
              "The drill uses all masters, but a client that is given only "
                  + first
                  + " cannot fail over when that master is down.");
    }
    try (MetadataClient client = open(masters);
        MetadataClient reading = open(masters)) {
      DrillDirectory directory = new DrillDirectory(client, parent);
      List<Fault> faults =
          IntStream.range(0, rounds)
              .mapToObj(round -> faults(client, quorum))
              .flatMap(List::stream)
              .toList();
      Drill drill = new Drill(client, reading, directory, settings, output(), this::note);
      return new Interruption().guard(output(), () -> print(drill.run(quorum, faults)));
    }
  }

  private MetadataClient open(List<String> masters) {
    return ClientFactory.builderIgnoringTimeout(context(), address(), actingUser())
        .masters(masters)
        .build();
  }

  /** A missing right must end the drill before the fault, and not at the comparison after it. */
  private static void requireOperator(MetadataClient client, QuorumInfo quorum) {
    try {
      client.admin().stateHash(ClusterHealth.leader(quorum).getClientAddress(), 0);
    } catch (MetadataException e) {
      if (ExitCodes.of(e.code()) == ExitCodes.DENIED) {
        throw e;
      }
    }
  }

  private List<Fault> faults(MetadataClient client, QuorumInfo quorum) {
    if (fault != null) {
      return List.of(
          new CommandFault(
              context(), fault, Optional.ofNullable(recover), timeoutOr(Duration.ZERO)));
    }
    return manual
        ? List.of(new Fault.Manual(this::note))
        : Fault.Transfer.toEachVoter(client, quorum, this::note);
  }

  private void note(String text) {
    output()
        .note(
            json()
                ? Json.object().put("notice", text.strip()).toString()
                : ListingFormat.printable(text));
  }

  private ExitCodes print(DrillResult result) {
    try {
      if (json()) {
        output().json(DrillText.json(result));
      } else {
        DrillText.lines(result).forEach(output()::line);
      }
    } catch (OutputClosed e) {
      // The report and the exit code still have the verdict.
    }
    if (report != null) {
      try {
        Files.writeString(report, DrillReport.html(result));
      } catch (IOException e) {
        CliFailure failure = CliFailure.ofFile("Cannot write the report", e);
        if (result.verdict() == Verdict.PASSED) {
          throw failure;
        }
        output().warn(failure.getMessage());
      }
    }
    return result.verdict().exit;
  }
}

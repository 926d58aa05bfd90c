package io.cadastre.cli.check;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.core.api.proto.CheckedMaster;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.json.MountJson;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import picocli.CommandLine.Option;

/** The options of a mount check, and its output. */
public final class CheckOptions {
  /** Enough for a request that times out at the default store deadline, and for the cleanup. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Option(
      names = "--test-writes",
      description =
          "Let the check write to the store of a writable mount, below one new scratch directory"
              + " that it then removes.")
  private boolean writes;

  @Option(
      names = "--test-user",
      paramLabel = "USER",
      description =
          "The user whom the check impersonates in HDFS, and to whom it gives a new directory."
              + " Default: you.")
  private String user = "";

  public boolean areGiven() {
    return writes || !user.isEmpty();
  }

  /** Runs the check and prints its report. Returns OK unless a check has failed. */
  public ExitCodes run(
      MetadataClient client, MountCheckRequest target, Output output, boolean json) {
    MountCheckReport report =
        client.checkMount(target.withTestWrites(writes).withTestUser(user)).value();
    if (json) {
      output.json(MountJson.of(report));
    } else {
      print(report, output);
    }
    return report.getPassed() ? ExitCodes.OK : ExitCodes.NO;
  }

  private static void print(MountCheckReport report, Output output) {
    List<MountCheck> checks = report.getChecksList();
    int width = checks.stream().mapToInt(check -> check.getName().length()).max().orElse(1);
    for (MountCheck check : checks) {
      String text =
          check.getRemedy().isEmpty()
              ? check.getDetail()
              : check.getDetail().replaceFirst("\\.$", "") + ". Remedy: " + check.getRemedy();
      output.line(
          output.name(
              String.format(
                  Locale.ROOT,
                  "%-7s  %-" + width + "s  %s",
                  check.getStatus(),
                  check.getName(),
                  text.replaceAll("\\s*\\R\\s*", " "))));
    }
    if (report.getMastersCount() > 1) {
      output.line(masters(report.getMastersList()));
    }
    output.line(
        String.format(
            Locale.ROOT,
            "%d OK, %d with a warning, %d failed, %d not checked",
            count(checks, MountCheck.Status.OK),
            count(checks, MountCheck.Status.WARNING),
            count(checks, MountCheck.Status.FAILED),
            count(checks, MountCheck.Status.SKIPPED)));
  }

  private static String masters(List<CheckedMaster> masters) {
    StringJoiner line = new StringJoiner(", ", "Masters: ", "");
    for (CheckedMaster master : masters) {
      line.add(
          master.getName()
              + (master.equals(masters.get(0)) ? " (leader) " : " ")
              + switch (master.getStatus()) {
                case OK -> "passed";
                case WARNING -> "passed with a warning";
                case FAILED -> "failed";
                default -> "not checked";
              });
    }
    return line.toString();
  }

  private static long count(List<MountCheck> checks, MountCheck.Status status) {
    return checks.stream().filter(check -> check.getStatus() == status).count();
  }
}

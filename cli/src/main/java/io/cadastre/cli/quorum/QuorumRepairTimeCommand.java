package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.RepairTimeResult;
import io.cadastre.core.json.Json;
import io.cadastre.core.time.ClockOffset;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "repair-time",
    description = {
      "Set cluster time to the leader's clock, after confirmation.",
      "Correct the masters' clocks first. The command refuses if the clocks of the leader and of"
          + " this machine differ by more than a minute."
    })
final class QuorumRepairTimeCommand extends ClusterCommand {
  @Option(names = "--dry-run", description = "Show the clocks, and change nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run(MetadataClient client) {
    RepairTimeResult clocks = client.admin().previewTimeRepair();
    if (!json()) {
      preview(clocks).forEach(output()::line);
    } else if (!yes && !dryRun) {
      preview(clocks).forEach(output()::note);
    }
    boolean repairs = clocks.getWrong() && !dryRun;
    if (repairs) {
      Confirmation.require(context().environment(), yes, "Repair cluster time?");
      client.admin().repairTime();
    }
    if (json()) {
      output()
          .json(
              Json.object()
                  .time("clusterTime", clocks.getClusterMillis())
                  .time("leaderTime", clocks.getLeaderMillis())
                  .time("callerTime", clocks.getCallerMillis())
                  .put("wrong", clocks.getWrong())
                  .put("repaired", repairs));
    } else if (repairs) {
      output().line("Cluster time is repaired.");
    }
    return ExitCodes.OK;
  }

  private static List<String> preview(RepairTimeResult clocks) {
    List<String> lines = new ArrayList<>();
    lines.add("Cluster time:   " + Json.utc(clocks.getClusterMillis()));
    lines.add("Leader's clock: " + Json.utc(clocks.getLeaderMillis()));
    lines.add("This machine:   " + Json.utc(clocks.getCallerMillis()));
    if (!clocks.getWrong()) {
      lines.add("Cluster time needs no repair.");
      return lines;
    }
    long ahead = clocks.getClusterMillis() - clocks.getLeaderMillis();
    lines.add("Cluster time is " + ClockOffset.text(ahead) + " the leader's clock.");
    lines.add("The repair pauses calls for one election. Existing entries keep their dates.");
    lines.add(
        ahead > 0
            ? "Afterwards, every path with a sync interval is due once."
            : "Sync intervals, leases and retention periods advance by that difference.");
    return lines;
  }
}

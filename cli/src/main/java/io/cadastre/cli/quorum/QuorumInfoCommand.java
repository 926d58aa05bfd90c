package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.json.QuorumJson;
import picocli.CommandLine.Command;

@Command(
    name = "info",
    description = {
      "Show each member's role, state, replication lag, version and disk usage.",
      "The leader queries all members concurrently. A member that does not respond"
          + " within a second is shown as away."
    })
final class QuorumInfoCommand extends ClusterCommand {
  @Override
  protected ExitCodes run(MetadataClient client) {
    QuorumInfo quorum = client.admin().askedQuorum();
    if (json()) {
      output().json(QuorumJson.of(quorum));
      return ExitCodes.OK;
    }
    output().line("Cluster " + quorum.getClusterId());
    if (quorum.getEpoch() > 0) {
      output().line("Epoch   " + quorum.getEpoch());
    }
    output().line("Leader  " + quorum.getLeader() + " in term " + quorum.getTerm());
    // Above the table: scripts take every line below its header for a member.
    quorum.getConflictsList().forEach(conflict -> output().line("Conflict: " + conflict));
    output().line("");
    Table table =
        new Table(
            "NAME",
            "ROLE",
            "RAFT ADDRESS",
            "CLIENT ADDRESS",
            "MATCH",
            "COMMIT",
            "HEARD",
            "STATE",
            "BEHIND",
            "VERSION",
            "BUILD",
            "DISK");
    for (QuorumMember member : quorum.getMembersList()) {
      table.row(
          member.getNode(),
          member.getRole(),
          member.getRaftAddress(),
          member.getClientAddress(),
          member.getMatchIndex(),
          member.getCommitIndex(),
          member.getNode().equals(quorum.getLeader())
              ? ""
              : TimeText.elapsed(member.getLastContactMillis()) + " ago",
          member.getState(),
          behind(member),
          member.getVersion(),
          member.getCommit(),
          disk(member));
    }
    table.lines().forEach(output()::line);
    return ExitCodes.OK;
  }

  private static String behind(QuorumMember member) {
    if (member.getBehindEntries() == 0) {
      return member.hasBehindEntries() ? "0" : "";
    }
    String entries = SizeText.count(member.getBehindEntries()) + " entries";
    return member.hasBehindMillis()
        ? entries + ", " + TimeText.elapsed(member.getBehindMillis())
        : entries;
  }

  private static String disk(QuorumMember member) {
    return member.hasDiskFreeBytes()
        ? SizeText.human(member.getDiskFreeBytes())
            + " free, "
            + SizeText.human(member.getDiskUsedBytes())
            + " used"
        : "";
  }
}

package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.NodeAnswer;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
    name = "health",
    description = {
      "Check the health of the cluster, report it in the exit code, and print the warnings of all masters.",
      "0: the leader is serving, and has had contact with all other masters within 5"
          + " s. 7: the leader is serving, but a master is unreachable, stalled, rolled"
          + " back or fetching a snapshot, or a master of another epoch is running. 5: no"
          + " leader is serving within --timeout (default 10 s). Other warnings do not change the exit code.",
      "It also says if backups are off and, after an upgrade, to which release the cluster can still return."
    })
public final class HealthCommand extends ClusterCommand {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final String STALLED = "stalled";

  @Override
  protected Optional<Duration> defaultTimeout() {
    return Optional.of(PATIENCE);
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    QuorumInfo serving = servingQuorum(client);
    QuorumInfo asked = client.admin().askedQuorum();
    QuorumInfo quorum = withStalledMembers(serving, asked);
    List<QuorumMember> silent = ClusterHealth.unreachable(quorum);
    List<QuorumMember> unready =
        quorum.getMembersList().stream()
            .filter(member -> !silent.contains(member) && !follows(member))
            .toList();
    boolean healthy = silent.isEmpty() && unready.isEmpty() && quorum.getConflictsCount() == 0;
    Map<String, String> addresses = new LinkedHashMap<>();
    // A master whose volume is frozen can be silent on its Raft port, and still say why.
    List<String> responding =
        asked.getMembersList().stream()
            .filter(member -> !member.getVersion().isEmpty())
            .map(QuorumMember::getNode)
            .toList();
    quorum.getMembersList().stream()
        .filter(member -> !silent.contains(member) || responding.contains(member.getNode()))
        .filter(member -> !member.getClientAddress().isEmpty())
        .forEach(member -> addresses.put(member.getNode(), member.getClientAddress()));
    MasterWarnings warnings = MasterWarnings.of(client.admin(), addresses);
    if (json()) {
      output()
          .json(
              warnings.addTo(
                  Json.object()
                      .put("healthy", healthy)
                      .put("epoch", quorum.getEpoch())
                      .put("conflicts", quorum.getConflictsList())
                      .put("leader", quorum.getLeader())
                      .put("members", quorum.getMembersCount())
                      .put(
                          "upgrade",
                          asked.hasUpgrade() ? UpgradeText.json(asked.getUpgrade()) : null)
                      .putAll("silent", silent, QuorumMember::getNode)
                      .putAll("notServing", unready, QuorumMember::getNode)));
    } else {
      output().line(quorum.getLeader() + " is the leader and is serving");
      quorum.getConflictsList().forEach(conflict -> output().line("Conflict: " + conflict));
      unready.forEach(member ->
          output().line(member.getNode() + " is not serving: it is " + member.getState()));
      silent.forEach(member ->
          output()
              .line(
                  member.getNode()
                      + " is unreachable; the last contact was "
                      + TimeText.elapsed(member.getLastContactMillis())
                      + " ago"));
      UpgradeText.lines(asked.getUpgrade()).forEach(output()::line);
      warnings.backupsOff().ifPresent(output()::line);
      warnings.lines().forEach(line -> output().line("Warning: " + ListingFormat.printable(line)));
    }
    return healthy ? ExitCodes.OK : ExitCodes.PARTIAL;
  }

  /** Without a leader, first prints the warnings of the running masters, which may say why. */
  private QuorumInfo servingQuorum(MetadataClient client) {
    try {
      // A leader without a majority behind it still knows its members, but answers no read.
      client.exists("/");
      return client.admin().quorum();
    } catch (MetadataException e) {
      if (ExitCodes.of(e.code()) == ExitCodes.UNAVAILABLE) {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (NodeAnswer answer : client.admin().nodeInfos()) {
          answer.info().ifPresent(info -> addresses.put(info.getNode(), answer.master()));
        }
        MasterWarnings.of(client.admin(), addresses)
            .lines()
            .forEach(line -> output().warn(ListingFormat.printable(line)));
      }
      throw e;
    }
  }

  /** While nothing is written, only a member itself knows that its disk or its threads hang. */
  private static QuorumInfo withStalledMembers(QuorumInfo seenByLeader, QuorumInfo asked) {
    List<String> stalled =
        asked.getMembersList().stream()
            .filter(member -> member.getState().equals(STALLED))
            .map(QuorumMember::getNode)
            .toList();
    QuorumInfo.Builder quorum = seenByLeader.toBuilder();
    quorum.getMembersBuilderList().stream()
        .filter(member -> stalled.contains(member.getNode()))
        .forEach(member -> member.setState(STALLED));
    return quorum.build();
  }

  /** A member that is catching up makes progress. */
  private static boolean follows(QuorumMember member) {
    return List.of("serving", "catching up").contains(member.getState());
  }
}

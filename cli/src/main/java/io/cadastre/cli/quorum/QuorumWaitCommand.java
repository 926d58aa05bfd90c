package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.NodeAnswer;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "wait",
    description = {
      "Wait until a master is serving, as the leader or as a follower that has caught"
          + " up. Without NODE, wait for all members.",
      "Intended for scripts that restart masters, such as `roll`. The default"
          + " --timeout is 5 minutes."
    })
final class QuorumWaitCommand extends ClusterCommand {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final long PAUSE_MILLIS = 200;

  @Parameters(
      arity = "0..1",
      paramLabel = "NODE",
      description = "Name of the master, as shown by `quorum info`.")
  private String node;

  @Option(
      names = "--started-after",
      paramLabel = "MILLIS",
      description =
          "Also wait until the master has restarted after this time on its own clock."
              + " Pass the startedMillis that --json printed before the restart.")
  private long startedAfter;

  /** What the leader had applied when this master was first heard; not known yet: -1. */
  private long wanted = -1;

  /** Whether the master that is waited for was looked for among those that are asked. */
  private boolean known;

  @Override
  protected Optional<Duration> defaultTimeout() {
    return Optional.of(PATIENCE);
  }

  @Override
  protected void check() {
    if (node == null && startedAfter != 0) {
      throw MetadataException.invalid(
          "--started-after", "requires NODE, because the time refers to one master's clock");
    }
    // As milliseconds, ten digits are a time in 1970: every master has started since then.
    if (Long.toString(startedAfter).length() == 10) {
      throw MetadataException.invalid(
          "--started-after",
          "expected milliseconds since 1970, got " + startedAfter + "; for seconds, append 000");
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client) throws InterruptedException {
    long end = System.nanoTime() + timeoutOr(PATIENCE).toNanos();
    while (true) {
      String missing = node == null ? missingOfAll(client) : missingOfOne(client);
      if (missing.isEmpty()) {
        return ExitCodes.OK;
      }
      output().progress(missing);
      if (System.nanoTime() - end >= 0) {
        throw new MetadataException(ErrorCode.DEADLINE_EXCEEDED, missing);
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /** Why not every member serves; empty if all do, which is printed. */
  private String missingOfAll(MetadataClient client) {
    Optional<QuorumInfo> quorum = ClusterHealth.ask(client);
    String missing = quorum.map(ClusterHealth::notServing).orElse(ClusterHealth.NO_LEADER);
    if (missing.isEmpty()) {
      print(quorum.orElseThrow().getMembersList());
    }
    return missing;
  }

  /** Why the master does not serve; empty if it does, which is printed. */
  private String missingOfOne(MetadataClient client) {
    List<NodeAnswer> answers = client.admin().nodeInfos();
    Optional<NodeInfo> found = find(answers, info -> info.getNode().equals(node));
    String state = state(found, find(answers, info -> info.getRole().equals("LEADER")));
    if (state.isEmpty()) {
      print(found.orElseThrow());
      return "";
    }
    if (!known && found.isEmpty()) {
      checkIsAsked(client, answers);
    }
    known = true;
    return node + " is not serving: " + state;
  }

  private interface Test {
    boolean fits(NodeInfo info);
  }

  private static Optional<NodeInfo> find(List<NodeAnswer> answers, Test test) {
    return answers.stream()
        .flatMap(answer -> answer.info().stream())
        .filter(test::fits)
        .findFirst();
  }

  /** Why it does not serve; empty if it does. */
  private String state(Optional<NodeInfo> found, Optional<NodeInfo> leader) {
    if (found.isEmpty()) {
      return "it does not respond";
    }
    NodeInfo info = found.get();
    if (info.getStartedMillis() <= startedAfter) {
      return "it has not been restarted";
    }
    if (info.getRole().equals("LEADER")) {
      return "";
    }
    if (leader.isEmpty() || info.getLeader().isEmpty()) {
      return ClusterHealth.NO_LEADER;
    }
    if (!info.getState().isEmpty() && !info.getState().equals(ClusterHealth.SERVING)) {
      return "it is " + info.getState();
    }
    if (wanted < 0) {
      wanted = leader.get().getAppliedIndex();
    }
    return info.getAppliedIndex() >= wanted
        ? ""
        : "it is " + (wanted - info.getAppliedIndex()) + " entries behind";
  }

  /** A master that nobody has, or that is not asked, would be waited for in vain. */
  private void checkIsAsked(MetadataClient client, List<NodeAnswer> answers) {
    List<QuorumMember> members;
    try {
      members = client.withTimeout(ClusterHealth.REQUEST_TIMEOUT).admin().quorum().getMembersList();
    } catch (MetadataException e) {
      // Nobody leads, so nobody knows.
      return;
    }
    QuorumMember member =
        members.stream()
            .filter(each -> each.getNode().equals(node))
            .findFirst()
            .orElseThrow(() ->
                MetadataException.invalid(
                    "NODE",
                    "'"
                        + node
                        + "' is not a member of this cluster; expected one of "
                        + members.stream().map(QuorumMember::getNode).toList()));
    // By port: an address has more than one name.
    String port = member.getClientAddress().replaceFirst(".*:", ":");
    if (answers.stream().noneMatch(answer -> answer.master().endsWith(port))) {
      throw MetadataException.invalid(
          "NODE",
          "'"
              + node
              + "' is at "
              + member.getClientAddress()
              + ", which is not among the masters that this command connects to; add it"
              + " (--masters, $CADASTRE_MASTERS or cadastre.masters)");
    }
  }

  private void print(List<QuorumMember> members) {
    if (json()) {
      output().json(Json.object().putAll("serving", members, QuorumMember::getNode));
    } else {
      output()
          .line(
              "All members are serving: "
                  + members.stream().map(QuorumMember::getNode).collect(Collectors.joining(", "))
                  + ".");
    }
  }

  private void print(NodeInfo info) {
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("name", info.getNode())
                  .put("role", info.getRole())
                  .put("startedMillis", info.getStartedMillis()));
    } else {
      output()
          .line(node + " is serving as " + info.getRole().toLowerCase(java.util.Locale.ROOT) + ".");
    }
  }
}

package io.cadastre.cli.drill;

import io.cadastre.cli.format.TimeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FitnessProblem;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Judges by the masters' own statuses whether a failover could make the cluster worse.
 *
 * @param statuses of the masters that have responded
 * @param roundTripMillis the period in which all of them have read their clocks
 */
record Fitness(List<NodeInfo> statuses, long roundTripMillis) {
  private static final long MAX_CLOCK_OFFSET_MILLIS = 30_000;

  static Fitness ask(MetadataClient client) {
    long began = System.nanoTime();
    List<NodeInfo> statuses =
        client.admin().nodeInfos().stream().flatMap(answer -> answer.info().stream()).toList();
    return new Fitness(statuses, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
  }

  Optional<NodeInfo> of(String master) {
    return statuses.stream().filter(status -> status.getNode().equals(master)).findFirst();
  }

  /** Why no fault may start, without a final period; empty if one may. */
  String obstacles(QuorumInfo quorum) {
    List<String> obstacles = new ArrayList<>();
    clockOffset().ifPresent(obstacles::add);
    for (NodeInfo status : statuses) {
      status.getProblemsList().stream()
          .filter(problem -> !isShared(problem, quorum))
          .forEach(
              problem -> obstacles.add(status.getNode() + " is unfit to lead: " + text(problem)));
    }
    return String.join("; ", obstacles);
  }

  /** What the operator should know although a fault may start, a sentence each. */
  List<String> warnings(QuorumInfo quorum) {
    List<String> warnings = new ArrayList<>();
    of(quorum.getLeader()).stream()
        .flatMap(leader -> leader.getProblemsList().stream())
        .filter(problem -> isShared(problem, quorum))
        .forEach(problem -> warnings.add("All voters share a problem: " + text(problem) + "."));
    return warnings;
  }

  /** Only a voter can become the leader, so a reader without the problem changes nothing. */
  private boolean isShared(FitnessProblem problem, QuorumInfo quorum) {
    return quorum.getMembersList().stream()
        .filter(QuorumMember::getVoter)
        .flatMap(voter -> of(voter.getNode()).stream())
        .allMatch(status ->
            status.getProblemsList().stream()
                .anyMatch(other ->
                    other.getCheck().equals(problem.getCheck())
                        && other.getMount().equals(problem.getMount())));
  }

  private static String text(FitnessProblem problem) {
    return problem.getText().replaceFirst("\\.$", "");
  }

  private Optional<String> clockOffset() {
    List<NodeInfo> byClock =
        statuses.stream()
            .filter(status -> status.getWallMillis() != 0)
            .sorted(Comparator.comparingLong(NodeInfo::getWallMillis))
            .toList();
    if (byClock.isEmpty()) {
      return Optional.empty();
    }
    NodeInfo earliest = byClock.get(0);
    NodeInfo latest = byClock.get(byClock.size() - 1);
    long offset = latest.getWallMillis() - earliest.getWallMillis();
    return offset <= MAX_CLOCK_OFFSET_MILLIS + roundTripMillis
        ? Optional.empty()
        : Optional.of(
            "the clock of "
                + latest.getNode()
                + " is "
                + TimeText.elapsed(offset)
                + " ahead of that of "
                + earliest.getNode()
                + "; synchronize the masters' clocks, for example with NTP");
  }
}

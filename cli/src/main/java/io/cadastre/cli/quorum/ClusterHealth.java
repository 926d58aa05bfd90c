package io.cadastre.cli.quorum;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Whether the members of a cluster serve, by the leader's report. */
public final class ClusterHealth {
  public static final String NO_LEADER = "there is no leader";

  /** The state of a member that has caught up. */
  static final String SERVING = "serving";

  /** A member is unreachable after this long without contact with the leader. */
  static final long SILENT_MILLIS = 5_000;

  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private ClusterHealth() {}

  /** Requests the report once. Empty if no leader responds in time. */
  public static Optional<QuorumInfo> ask(MetadataClient client) {
    try {
      return Optional.of(client.withTimeout(REQUEST_TIMEOUT).admin().askedQuorum());
    } catch (MetadataException e) {
      if (!e.code().retryable()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Describes each member that does not serve; empty if all do. */
  public static String notServing(QuorumInfo quorum) {
    return quorum.getMembersList().stream()
        .filter(member -> !member.getState().equals(SERVING))
        .map(member -> member.getNode() + " is not serving: it is " + member.getState())
        .collect(Collectors.joining("; "));
  }

  /** The members with which the leader has lost contact. */
  public static List<QuorumMember> unreachable(QuorumInfo quorum) {
    return quorum.getMembersList().stream()
        .filter(member -> !member.getNode().equals(quorum.getLeader()))
        .filter(member -> member.getLastContactMillis() > SILENT_MILLIS)
        .toList();
  }

  public static QuorumMember leader(QuorumInfo quorum) {
    return quorum.getMembersList().stream()
        .filter(member -> member.getNode().equals(quorum.getLeader()))
        .findFirst()
        .orElseThrow();
  }
}

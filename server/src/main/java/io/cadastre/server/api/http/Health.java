package io.cadastre.server.api.http;

import io.cadastre.core.json.Json;
import io.cadastre.server.cluster.quorum.HealthWarning;
import java.util.List;

/**
 * How a master is.
 *
 * @param node its name
 * @param clusterId UUID of its cluster; empty before it is known
 * @param version the version of the program
 * @param commit the commit that the program was built from
 * @param live it works; when false, restart it
 * @param ready it takes part in the cluster: it is the leader and serves, or it follows one
 * @param leader it is the leader and its write gate is open
 * @param role LEADER, LEADER_STARTING, FOLLOWER, CANDIDATE or STOPPED
 * @param state serving, waiting for a leader, rolled back, stalled, or how far it is with fetching
 *     a checkpoint
 * @param term the Raft term it knows
 * @param appliedIndex state index of the newest entry it has applied
 * @param leaderAddress host:port of the leader's client port; empty if it knows none
 * @param backupAgeSeconds since the newest confirmed backup; -1 if it does not lead, or knows none
 * @param codedWarnings conditions that need an operator's attention
 * @param epoch starts at 1 and rises with each recovery; 0 before it is known
 */
public record Health(
    String node,
    String clusterId,
    String version,
    String commit,
    boolean live,
    boolean ready,
    boolean leader,
    String role,
    String state,
    long term,
    long appliedIndex,
    String leaderAddress,
    long backupAgeSeconds,
    List<HealthWarning> codedWarnings,
    long epoch) {
  public Health {
    codedWarnings = List.copyOf(codedWarnings);
  }

  /** The text of each warning. */
  public List<String> warnings() {
    return codedWarnings.stream().map(HealthWarning::text).toList();
  }

  /** The code of each warning, in the order of {@link #warnings}. */
  public List<String> warningCodes() {
    return codedWarnings.stream().map(warning -> warning.code().name()).toList();
  }

  /** As a JSON object, one member a line, with these texts as its warnings. */
  String toJson(List<String> shownWarnings) {
    Json json =
        Json.object()
            .put("node", node)
            .put("clusterId", clusterId)
            .put("version", version)
            .put("commit", commit)
            .put("live", live)
            .put("ready", ready)
            .put("leader", leader)
            .put("role", role)
            .put("state", state);
    if (epoch > 0) {
      json.put("epoch", epoch);
    }
    json.put("term", term)
        .put("appliedIndex", appliedIndex)
        .put("leaderAddress", leaderAddress)
        .put("backupAgeSeconds", backupAgeSeconds)
        .put("warningCodes", warningCodes())
        .put("warnings", shownWarnings);
    return json.toIndented(Json.ArrayLayout.INLINE) + "\n";
  }
}

package io.cadastre.server.http;

import io.cadastre.server.quorum.HealthWarning;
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
    StringBuilder json = new StringBuilder("{\n");
    member(json, "node", quoted(node));
    member(json, "clusterId", quoted(clusterId));
    member(json, "version", quoted(version));
    member(json, "commit", quoted(commit));
    member(json, "live", String.valueOf(live));
    member(json, "ready", String.valueOf(ready));
    member(json, "leader", String.valueOf(leader));
    member(json, "role", quoted(role));
    member(json, "state", quoted(state));
    if (epoch > 0) {
      member(json, "epoch", String.valueOf(epoch));
    }
    member(json, "term", String.valueOf(term));
    member(json, "appliedIndex", String.valueOf(appliedIndex));
    member(json, "leaderAddress", quoted(leaderAddress));
    member(json, "backupAgeSeconds", String.valueOf(backupAgeSeconds));
    List<String> quotedCodes = warningCodes().stream().map(Health::quoted).toList();
    member(json, "warningCodes", "[" + String.join(", ", quotedCodes) + "]");
    List<String> quotedWarnings = shownWarnings.stream().map(Health::quoted).toList();
    json.append("  \"warnings\": [").append(String.join(", ", quotedWarnings)).append("]\n}\n");
    return json.toString();
  }

  private static void member(StringBuilder json, String name, String value) {
    json.append("  \"").append(name).append("\": ").append(value).append(",\n");
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (c < 0x20) {
        quoted.append(String.format("\\u%04x", (int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }
}

package io.cadastre.core.json;

import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;

/** The members of a cluster as JSON. */
public final class QuorumJson {
  private QuorumJson() {}

  public static Json of(QuorumInfo quorum) {
    return Json.object()
        .put("clusterId", quorum.getClusterId())
        .put("epoch", quorum.getEpoch())
        .put("conflicts", quorum.getConflictsList())
        .put("term", quorum.getTerm())
        .put("leader", quorum.getLeader())
        .putAll("members", quorum.getMembersList(), QuorumJson::of);
  }

  private static Json of(QuorumMember member) {
    Json json = known(member);
    if (member.hasBehindEntries()) {
      json.put("behindEntries", member.getBehindEntries());
    }
    if (member.hasBehindMillis()) {
      json.put("behindMillis", member.getBehindMillis());
    }
    if (member.hasDiskFreeBytes()) {
      json.put("diskFreeBytes", member.getDiskFreeBytes())
          .put("diskUsedBytes", member.getDiskUsedBytes());
    }
    return json.putIfPresent("version", member.getVersion())
        .putIfPresent("commit", member.getCommit());
  }

  private static Json known(QuorumMember member) {
    return Json.object()
        .put("name", member.getNode())
        .put("role", member.getRole())
        .put("voter", member.getVoter())
        .put("raftAddress", member.getRaftAddress())
        .put("clientAddress", member.getClientAddress())
        .put("matchIndex", member.getMatchIndex())
        .put("commitIndex", member.getCommitIndex())
        .put("lastContactMillis", member.getLastContactMillis())
        .put("state", member.getState());
  }
}

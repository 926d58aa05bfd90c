package io.cadastre.core.json;

import static io.cadastre.core.json.JsonMapping.setIf;
import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;

/** The members of a cluster as JSON. */
public final class QuorumJson {
  private static final JsonMapping<QuorumMember> MEMBER =
      JsonMapping.of(QuorumMember.class, "Member", "A master of the cluster.")
          .has("name", STRING, "Its name.")
          .from(QuorumMember::getNode)
          .has("role", STRING, "Its Raft role, such as LEADER or FOLLOWER.")
          .has("voter", BOOLEAN, "False for a reader, which is a non-voting member.")
          .has("raftAddress", STRING, "The host:port of its Raft port.")
          .has("clientAddress", STRING, "The host:port of its gRPC port.")
          .has("matchIndex", INTEGER, "The last log index that it is known to have.")
          .has("commitIndex", INTEGER, "The last log index that it knows to be committed.")
          .has(
              "lastContactMillis",
              INTEGER,
              "The time since the leader last heard from it; 0 for the leader.")
          .has(
              "state",
              STRING,
              "Such as `serving`, `catching up`, `stalled`, `rolled back`, `away` or"
                  + " `fetching 43 %`.")
          .optional(
              "behindEntries",
              INTEGER,
              "The number of entries that the leader has applied and this member has not.")
          .optional("behindMillis", INTEGER, "The age of the oldest of those entries.")
          .optional(
              "diskFreeBytes",
              INTEGER,
              "The free space on its disk. Absent if the member did not respond.")
          .optional(
              "diskUsedBytes",
              INTEGER,
              "The used space on its disk. Absent if the member did not respond.")
          .from(member -> setIf(member.hasDiskFreeBytes(), member.getDiskUsedBytes()))
          .optional("version", STRING, "Its version. Absent if the member did not respond.")
          .optional(
              "commit",
              STRING,
              "The commit that it was built from. Absent if the member did not respond.");

  private static final JsonMapping<QuorumInfo> QUORUM =
      JsonMapping.of(QuorumInfo.class, "Quorum", "The members of the cluster.")
          .has("clusterId", STRING, "The UUID of the cluster.")
          .has("epoch", INTEGER, "The epoch of the cluster, which rises with each recovery.")
          .has(
              "conflicts",
              STRING.array(),
              "One message for each running master of another epoch or Raft group.")
          .has("term", INTEGER, "The current Raft term.")
          .has("leader", STRING, "The name of the leader; empty if there is none.")
          .array("members", MEMBER, "All members.");

  public static final Schema SCHEMA = QUORUM.schema();

  private QuorumJson() {}

  public static Json of(QuorumInfo quorum) {
    return QUORUM.toJson(quorum);
  }
}

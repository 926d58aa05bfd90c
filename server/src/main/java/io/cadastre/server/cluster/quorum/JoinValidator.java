package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.Membership;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a master may join the cluster: it must be running, be formatted for this cluster, and
 * support its format level.
 */
record JoinValidator(JournalMember journal, String groupId, Dialer dialer) {
  static ClusterMember parse(String text) {
    try {
      List<ClusterMember> places = ClusterMembers.parse(text).all();
      if (places.size() != 1) {
        throw new IllegalArgumentException("specify one master at a time");
      }
      return places.get(0);
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid("add", e.getMessage() + "; expected NAME=HOST:RAFT:RPC:HTTP");
    }
  }

  /** Two members never share a name or an address. */
  static void requireOther(Membership.Member member, ClusterMember place) {
    if (member.name().equals(place.name())) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          "'"
              + place.name()
              + "' is already a member. If it has lost its disk, run `cadastre quorum replace "
              + place.name()
              + "`; to change its vote, use `quorum promote` or `quorum demote`");
    }
    if (member.place().raft().equals(place.raft())) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS, place.raft() + " is the Raft address of " + member.name());
    }
  }

  /** Requests the node info of the joining master in the name of the leader, and validates it. */
  NodeInfo ask(ClusterMember place, String leader) {
    Optional<String> problem = place.hostProblem();
    if (problem.isPresent()) {
      throw MetadataException.invalid("add", problem.get());
    }
    NodeInfo info;
    try (MemberChannels channels = new MemberChannels(dialer)) {
      info =
          channels
              .admin(new Membership.Member(place.name(), place, true))
              .getNodeInfo(NodeInfoRequest.newBuilder().setInvitedBy(leader).build());
    } catch (StatusRuntimeException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          place.name()
              + " does not respond at "
              + place.rpc()
              + ". Prepare its storage with `cadastre journal format --join`, and start it",
          e);
    }
    if (!GroupIds.of(info).equals(groupId)) {
      throw MetadataException.invalid(
          "add",
          place.name()
              + " belongs to another cluster, "
              + GroupIds.of(info)
              + ", or predates a recovery. Format its storage with `cadastre journal format"
              + " --join`");
    }
    if (!info.getNode().equals(place.name())) {
      throw MetadataException.invalid(
          "add", "the master at " + place.rpc() + " is named " + info.getNode());
    }
    if (info.getRaftId().isEmpty() || info.getFormatLevel() < journal.engine().formatLevel()) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED,
          place.name()
              + " runs release "
              + info.getVersion()
              + ", which is older than the cluster");
    }
    return info;
  }
}

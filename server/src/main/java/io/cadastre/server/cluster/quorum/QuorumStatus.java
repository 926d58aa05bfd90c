package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.server.transaction.Leadership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The members of the cluster: as the leader sees them, and with what each says of itself.
 * Thread-safe.
 */
public final class QuorumStatus {
  public static final String LEADER = "LEADER";

  /** Replicates and answers, and has no vote. */
  public static final String READER = "READER";

  public static final String SERVING = "serving";
  public static final String CATCHING_UP = "catching up";
  public static final String ROLLED_BACK = "rolled back";
  public static final String STALLED = "stalled";
  private static final String AWAY = "away";

  /** Its storage was restored, recovered or formatted by itself. */
  private static final String OTHER_CLUSTER = "other cluster";

  static final long PATIENCE_MILLIS = 1_000;
  static final long AWAY_MILLIS = 10_000;
  private static final long FEW_ENTRIES = 1_000;
  private static final int ALL_PERCENT = 100;

  private final JournalMember journal;
  private final MasterRole role;
  private final MemberInfos members;
  private final Supplier<NodeInfo> own;

  /**
   * @param own what this master says of itself
   */
  public QuorumStatus(
      JournalMember journal, MasterRole role, MemberInfos members, Supplier<NodeInfo> own) {
    this.journal = journal;
    this.role = role;
    this.members = members;
    this.own = own;
  }

  /** As this master knows them; from memory. */
  public QuorumInfo known() {
    NodeInfo self = own.get();
    QuorumInfo.Builder quorum = quorum(self);
    journal.members().forEach(info -> quorum.addMembers(known(info, self)));
    return quorum.build();
  }

  /** The same with what they have just said. Who does not answer is away. */
  public CompletableFuture<QuorumInfo> asked() {
    return members.askAll(PATIENCE_MILLIS).thenApply(this::with);
  }

  private QuorumInfo with(Map<String, NodeInfo> others) {
    NodeInfo self = own.get();
    Map<String, NodeInfo> answers = new HashMap<>(others);
    answers.put(self.getNode(), self);
    QuorumInfo.Builder quorum = quorum(self);
    for (JournalMember.MemberInfo info : journal.members()) {
      QuorumMember.Builder member = known(info, self);
      NodeInfo answer = answers.get(info.member().name());
      behind(member, shown(info, answer));
      if (answer == null) {
        member.setState(AWAY);
      } else if (!answer.getClusterId().isEmpty()
          && !GroupIds.of(answer).equals(GroupIds.of(self))) {
        member.setState(OTHER_CLUSTER);
      } else {
        say(member, answer);
      }
      quorum.addMembers(member);
    }
    return quorum.build();
  }

  private QuorumInfo.Builder quorum(NodeInfo self) {
    return QuorumInfo.newBuilder()
        .setClusterId(self.getClusterId())
        .setGroupId(self.getGroupId())
        .setTerm(self.getTerm())
        .setLeader(self.getLeaderNode());
  }

  private QuorumMember.Builder known(JournalMember.MemberInfo info, NodeInfo self) {
    String name = info.member().name();
    String memberRole = info.member().voter() ? "FOLLOWER" : READER;
    boolean isSelf = name.equals(self.getNode());
    return QuorumMember.newBuilder()
        .setNode(name)
        .setRaftAddress(info.member().place().raft().toString())
        .setClientAddress(info.member().clientAddress().map(Object::toString).orElse(""))
        .setHttpAddress(
            info.member().clientAddress().isPresent()
                ? info.member().place().http().toString()
                : "")
        .setRole(isSelf ? self.getRole() : name.equals(self.getLeaderNode()) ? LEADER : memberRole)
        .setVoter(info.member().voter())
        .setState(isSelf ? self.getState() : state(info))
        .setCommitIndex(Math.max(0, info.commitIndex()))
        .setMatchIndex(Math.max(0, info.matchIndex()))
        .setLastContactMillis(info.lastContactMillis());
  }

  private String state(JournalMember.MemberInfo info) {
    int fetched = info.fetchingPercent().orElse(ALL_PERCENT);
    if (fetched < ALL_PERCENT) {
      return "fetching " + fetched + " %";
    }
    if (info.lastContactMillis() > AWAY_MILLIS) {
      return AWAY;
    }
    return switch (info.condition()) {
      case ROLLED_BACK -> ROLLED_BACK;
      case STALLED -> STALLED;
      case HEALTHY ->
          journal.appliedRaftIndex() - info.commitIndex() > FEW_ENTRIES ? CATCHING_UP : SERVING;
    };
  }

  /** On the leader: a warning for each member that is down or does not follow. */
  public List<HealthWarning> warnings() {
    List<HealthWarning> warnings = new ArrayList<>();
    if (role.current() != null) {
      for (JournalMember.MemberInfo info : journal.members()) {
        String name = info.member().name();
        switch (state(info)) {
          case AWAY ->
              warnings.add(
                  WarningCode.MEMBER_UNREACHABLE.warning(
                      name
                          + " is down or unreachable: no reply for "
                          + info.lastContactMillis() / 1_000
                          + " s. Start it, or check its Raft port"));
          case ROLLED_BACK ->
              warnings.add(
                  WarningCode.MEMBER_ROLLED_BACK.warning(
                      name
                          + " was rolled back to an older state, and does not vote until it has caught up"));
          case STALLED ->
              warnings.add(
                  WarningCode.MEMBER_STALLED.warning(
                      name + " is behind and applies no entries. Check its log and its disk"));
          default -> {}
        }
      }
    }
    return warnings;
  }

  /** The newest entry that a member shows, as far as is known. */
  private static long shown(JournalMember.MemberInfo info, NodeInfo answer) {
    return answer == null || answer.getAppliedRaftIndex() == 0
        ? info.commitIndex()
        : answer.getAppliedRaftIndex();
  }

  /** Only the leader knows how far the others should be. */
  private void behind(QuorumMember.Builder member, long shown) {
    Leadership leadership = role.current();
    if (leadership == null) {
      return;
    }
    long entries = Math.max(0, journal.appliedRaftIndex() - shown);
    member.setBehindEntries(entries);
    if (entries == 0) {
      member.setBehindMillis(0);
    } else {
      journal
          .writtenMillis(shown + 1)
          .ifPresent(written ->
              member.setBehindMillis(Math.max(0, leadership.clock().millis() - written)));
    }
  }

  private static void say(QuorumMember.Builder member, NodeInfo answer) {
    boolean behind = answer.getState().equals(SERVING) && member.getBehindEntries() > FEW_ENTRIES;
    if (!answer.getState().isEmpty()) {
      member.setState(behind ? CATCHING_UP : answer.getState());
    }
    member.setVersion(answer.getVersion()).setCommit(answer.getCommit());
    if (answer.getDiskFreeBytes() > 0) {
      member
          .setDiskFreeBytes(answer.getDiskFreeBytes())
          .setDiskUsedBytes(answer.getDiskUsedBytes());
    }
  }
}

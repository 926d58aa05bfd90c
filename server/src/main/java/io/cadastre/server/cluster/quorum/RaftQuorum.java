package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other voters, as the leader sees them.
 *
 * @param isLessFit whether the member with a name is less fit to lead than this master
 */
public record RaftQuorum(
    JournalMember journal, MasterRole role, String self, Predicate<String> isLessFit)
    implements PreferredLeader.Quorum {
  private static final Logger LOG = LoggerFactory.getLogger(RaftQuorum.class);
  private static final long HEARD_MILLIS = 2_000;
  private static final long HANDOVER_MILLIS = 3_000;

  /** Both together: how long a leader that is told to stop stays for a successor. */
  private static final long ASK_MILLIS = 1_000;

  private static final long LEAVE_MILLIS = 2_000;

  @Override
  public List<String> successors() {
    return responsive().stream().filter(isLessFit.negate()).toList();
  }

  private List<String> responsive() {
    return journal.members().stream()
        .filter(info -> info.member().voter() && !info.member().name().equals(self))
        .filter(info -> info.matchIndex() >= 0 && info.lastContactMillis() <= HEARD_MILLIS)
        .filter(info -> info.condition() == MemberCondition.HEALTHY)
        .sorted(Comparator.comparingLong(JournalMember.MemberInfo::matchIndex).reversed())
        .map(info -> info.member().name())
        .toList();
  }

  @Override
  public void handOver(String node) {
    journal.transferLeadership(node, HANDOVER_MILLIS);
  }

  /**
   * Before this master stops: has another one lead, so that callers wait for no election. One that
   * does not answer is not tried: mostly all masters are being stopped.
   */
  public void leave(MemberInfos others) {
    if (role.current() == null) {
      return;
    }
    Map<String, NodeInfo> answers = others.ask(ASK_MILLIS).join();
    List<String> successors = responsive().stream().filter(answers::containsKey).toList();
    if (successors.isEmpty()) {
      return;
    }
    String next = MemberChanges.successor(successors, answers, journal.appliedRaftIndex());
    journal.standNoMore();
    try {
      journal.transferLeadership(next, LEAVE_MILLIS);
      LOG.info("Transferred leadership to {} before stopping", next);
    } catch (MetadataException e) {
      LOG.info("The leadership transfer to {} failed: {}", next, e.getMessage());
    }
  }
}

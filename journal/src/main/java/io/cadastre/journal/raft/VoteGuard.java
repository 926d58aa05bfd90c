package io.cadastre.journal.raft;

import io.cadastre.journal.raft.proto.PeerState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * What a member answers a candidate. Three things are added to Ratis' rules.
 *
 * <ul>
 *   <li>A vote is not given while a leader may rely on this member's silence ({@link LeaseClock}).
 *       Ratis looks at that when the candidate asks for a pre-vote, but no more when it asks for
 *       the vote; an append of the leader that was accepted between the two has renewed its lease.
 *       Such a member says no. It has voted in its own books then, which costs a leader its term
 *       and is safe. Candidates that never asked for a pre-vote were told to stand by the leader,
 *       which has given up its lease.
 *   <li>A pre-vote is given once that promise has ended, if the leader refuses this member's
 *       connections ({@link PunctualElection}). Ratis would wait for the election timeout.
 *   <li>A vote is on the disk before it is given: Ratis forces the file and renames it, but does
 *       not force the directory, so a power cut could bring back the file before and the member
 *       would vote twice in a term.
 * </ul>
 *
 * <p>Any number of threads.
 */
final class VoteGuard {
  private final long timeoutNanos;
  private final long preVoteNanos;

  /** When each candidate asked for a pre-vote last; kept as long as it matters. */
  private final Map<ByteString, Long> preVotes = new ConcurrentHashMap<>();

  private volatile Heard heard;

  /** The append after which the leader has refused a connection. */
  private volatile Heard refused;

  private volatile long yieldsUntilNanos = System.nanoTime();

  /** The newest append of a leader, and the end of the promise not to vote. */
  record Heard(ByteString leader, long nanos, long promiseEndNanos) {}

  VoteGuard(RaftSettings settings) {
    timeoutNanos = settings.electionTimeoutMin().toNanos();
    // The answers to a pre-vote are waited for no longer than this.
    preVoteNanos = 2 * settings.electionTimeoutMax().toNanos();
  }

  /**
   * An append is about to be looked at. Before it is, not after: once a vote is in the books, an
   * append of the old term is refused, so one that was accepted was heard before the vote.
   */
  synchronized void heard(AppendEntriesRequestProto request, PeerState state, long currentTerm) {
    if (request.getLeaderTerm() >= currentTerm) {
      long now = System.nanoTime();
      long asked = TimeUnit.MILLISECONDS.toNanos(state.getPromiseMillis());
      heard =
          new Heard(
              request.getServerRequest().getRequestorId(),
              now,
              now + (asked > 0 ? asked : timeoutNanos));
    }
  }

  /** Returns null if this member has not heard a leader since its start. */
  Heard lastHeard() {
    return heard;
  }

  /** Notes that the leader has refused a connection after this append. */
  void refusedSince(Heard append) {
    refused = append;
  }

  /** Whether the leader has refused a connection since its last append. */
  boolean isLeaderRefusing() {
    Heard append = refused;
    return append != null && append.equals(heard);
  }

  /** Until when this member leaves the election to the last candidate that it has supported. */
  long yieldsUntilNanos() {
    return yieldsUntilNanos;
  }

  /**
   * The answer that may be given.
   *
   * @param said Ratis' answer
   */
  RequestVoteReplyProto answer(
      RequestVoteRequestProto request, RequestVoteReplyProto said, RaftServer.Division division) {
    ByteString candidate = request.getServerRequest().getRequestorId();
    long now = System.nanoTime();
    Heard last = heard;
    boolean granted = said.getServerReply().getSuccess();
    if (request.getPreVote()) {
      // Of everybody: a voter may be new, and the entry that says so still on its way to us.
      preVotes.values().removeIf(asked -> now - asked >= preVoteNanos);
      preVotes.put(candidate, now);
      granted |=
          last != null
              && last.equals(refused)
              && now - last.promiseEndNanos() >= 0
              && isEligible(request, said, division);
    } else {
      granted &= !isLeased(candidate, now);
    }
    if (granted) {
      yieldsUntilNanos = now + timeoutNanos;
    }
    RequestVoteReplyProto.Builder answer = said.toBuilder();
    answer.getServerReplyBuilder().setSuccess(granted);
    return answer.build();
  }

  /** Ratis' conditions for a pre-vote, except that the leader has been silent for the timeout. */
  private static boolean isEligible(
      RequestVoteRequestProto request, RequestVoteReplyProto said, RaftServer.Division division) {
    RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    return division.getInfo().isFollower()
        && division.getRaftConf().getPeer(candidate) != null
        && said.hasLastEntry()
        && TermIndex.valueOf(request.getCandidateLastEntry())
                .compareTo(TermIndex.valueOf(said.getLastEntry()))
            >= 0;
  }

  /** A refusal that Ratis has no part in, so that neither term nor vote changes. */
  static RequestVoteReplyProto refusal(RequestVoteRequestProto request, long term) {
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(refusal(request.getServerRequest()))
        .setTerm(term)
        .build();
  }

  static RaftRpcReplyProto refusal(RaftRpcRequestProto request) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(request.getRequestorId())
        .setReplyId(request.getReplyId())
        .setRaftGroupId(request.getRaftGroupId())
        .setCallId(request.getCallId())
        .setSuccess(false)
        .build();
  }

  private boolean isLeased(ByteString candidate, long now) {
    Long asked = preVotes.get(candidate);
    Heard last = heard;
    return asked != null
        && now - asked < preVoteNanos
        && last != null
        && !last.leader().equals(candidate)
        && now - last.promiseEndNanos() < 0;
  }
}

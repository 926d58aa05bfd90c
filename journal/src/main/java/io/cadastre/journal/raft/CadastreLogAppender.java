package io.cadastre.journal.raft;

import io.cadastre.journal.raft.proto.PeerState;
import io.cadastre.journal.raft.proto.TermStart;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' log appender, with eight changes.
 *
 * <p>It waits for a follower that is still starting ({@link StartingPeers}).
 *
 * <p>It notes when each append was sent, and sends heartbeats often enough to renew the lease.
 *
 * <p>It sends nothing once the leader has renounced its lease, so that the followers elect another
 * leader even if this one cannot step down.
 *
 * <p>It wakes up exactly when it has something to send ({@link AppenderSignal}).
 *
 * <p>It sends heartbeats until the follower has heard of a commit that it waits for ({@link
 * CommitNews}). One may not do: a heartbeat that is sent while entries are unanswered says nothing
 * of commits.
 *
 * <p>During a leadership transfer, it repeats the request to stand with each heartbeat.
 *
 * <p>It exchanges peer states with the follower ({@link PeerExchange}), and resumes where the log
 * of a rolled-back follower ends. Ratis never goes back behind an entry that was acknowledged, so
 * in an idle cluster that follower would get nothing.
 *
 * <p>It serves a follower as long as the log has the entry before the one that the follower needs.
 * Whoever is further behind must fetch a checkpoint. It is told so once a second by a notification
 * of Ratis', which the follower takes for just that, and gets nothing but heartbeats. In between it
 * is asked anew how far its log goes: it may have opened again on a checkpoint, and a restarted
 * appender has forgotten what it knew. Ratis 3.3.0 by itself would notify without a pause, also a
 * follower that the log can serve (RATIS-2500).
 */
final class CadastreLogAppender extends GrpcLogAppender {
  private static final Logger LOG = LoggerFactory.getLogger(CadastreLogAppender.class);

  /** A follower that is far behind hears of commits with its entries. */
  private static final long TELL_NANOS = 2_000_000_000;

  private static final long ASK_NANOS = 1_000_000_000;
  private static final long RENOUNCED_WAIT_MILLIS = 100;
  private static final int HEARTBEATS_PER_PROMISE = 3;

  private final SendTimes sendTimes;
  private final LeaseClock.Acknowledged acknowledged;
  private final LeaseClock lease;
  private final PeerExchange peers;
  private final StartingPeers starting;
  private final AppenderSignal signal = new AppenderSignal(this, this::hasNothingToSend);

  /** Whether the follower has compared its history with this leader's, and accepted it. */
  private volatile boolean compared;

  private volatile List<TermStart> termStarts = List.of();
  private volatile long wantedCommit = RaftLog.INVALID_LOG_INDEX;
  private volatile long wantedUntilNanos;

  /** What the follower has heard of already: a question to the leader alone costs no heartbeat. */
  private volatile long knownCommit = RaftLog.INVALID_LOG_INDEX;

  // The two below are used by the appender's thread.
  private long askedNanos = System.nanoTime() - ASK_NANOS;
  private boolean told;

  private CadastreLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      SendTimes sendTimes,
      LeaseClock.Acknowledged acknowledged,
      LeaseClock lease,
      PeerExchange peers,
      StartingPeers starting) {
    super(server, new AcknowledgingLeaderState(state, sendTimes, acknowledged), follower);
    this.acknowledged = acknowledged;
    this.starting = starting;
    this.peers = peers;
    this.sendTimes = sendTimes;
    this.lease = lease;
  }

  static CadastreLogAppender of(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      LeaseClock lease,
      CommitNews news,
      PeerExchange peers,
      StartingPeers starting) {
    LeaseClock.Acknowledged acknowledged = lease.follow(state, follower);
    CadastreLogAppender appender =
        new CadastreLogAppender(
            server, state, follower, new SendTimes(), acknowledged, lease, peers, starting);
    news.serves(appender);
    return appender;
  }

  @Override
  public void run() throws IOException {
    // An operator adds a member only after starting it, so a failure to reach that one is an error.
    if (!getLeaderState().isFollowerBootstrapping(getFollower())) {
      try {
        starting.await(getFollowerId(), () -> PeerProbes.probe(getServer(), getFollowerId()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("Stopped waiting for " + getFollowerId());
      }
    }
    super.run();
  }

  @Override
  public GrpcServicesImpl getServerRpc() {
    return (GrpcServicesImpl) GuardedNetwork.unwrap(getServer().getRaftServer().getServerRpc());
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return signal;
  }

  /**
   * Ratis does not wait while it has no stream to the follower, but opens one only for an entry or
   * a heartbeat. So an idle leader would spin for a minute after a follower has stopped.
   */
  @Override
  public long getWaitTimeMs() {
    if (isRenounced()) {
      return RENOUNCED_WAIT_MILLIS;
    }
    long untilHeartbeat = getHeartbeatWaitTimeMs();
    return untilHeartbeat > 0 && !hasAppendEntries() ? untilHeartbeat : super.getWaitTimeMs();
  }

  /** Ratis paces its heartbeats by the election timeout, which is longer than the lease. */
  @Override
  public long getHeartbeatWaitTimeMs() {
    long sinceHeartbeat = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
    return Math.min(
        super.getHeartbeatWaitTimeMs(),
        lease.promiseMillis() / HEARTBEATS_PER_PROMISE
            - Math.min(acknowledged.ageMillis(), sinceHeartbeat));
  }

  private boolean isRenounced() {
    return lease.isRenounced(getServer().getInfo().getCurrentTerm());
  }

  private boolean hasNothingToSend() {
    return compared
        && getHeartbeatWaitTimeMs() > 0
        && getFollower().getNextIndex() >= getRaftLog().getNextIndex();
  }

  /** Takes in a reply of a follower that recognises this leader, after Ratis has. */
  void heardPeerState(AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    PeerState state = PeerStates.of(reply);
    peers.heardFollower(follower.getId().toString(), state);
    boolean success = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
    compared = success;
    if (success && lease.isSuspended(lease.nanoTime())) {
      advanceTransfer(reply.getFollowerCommit());
    }
    if (!success
        && state.getCondition() != PeerState.Condition.CONDITION_HEALTHY
        && reply.getNextIndex() <= follower.getMatchIndex()) {
      LOG.warn(
          "The storage of {} was rolled back: it had acknowledged entry {}, and now needs entry {}",
          follower.getId(),
          follower.getMatchIndex(),
          reply.getNextIndex());
      // The only call that lowers the match index.
      follower.setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
      follower.setNextIndex(reply.getNextIndex());
    }
  }

  /**
   * Ratis asks the target of a transfer to stand only at the start, and when its match index rises.
   * If that request or the acknowledgment of the last entry is lost, it refuses all writes until
   * the transfer times out.
   */
  private void advanceTransfer(long followerCommit) {
    // Both logs hold what both members have committed, and this index can commit nothing new.
    getFollower().updateMatchIndex(Math.min(followerCommit, getRaftLog().getLastCommittedIndex()));
    getLeaderState().onFollowerSuccessAppendEntries(getFollower());
  }

  private AppendEntriesRequestProto withPeerState(AppendEntriesRequestProto request) {
    PeerState.Builder state = peers.state().setPromiseMillis(lease.promiseMillis());
    if (!compared) {
      state.addAllTermStarts(termStarts(request.getLeaderTerm()));
    }
    return request.toBuilder().setUnknownFields(PeerStates.asField(state.build())).build();
  }

  /** Constant within a term. None once this leader is deposed: its log may be changing then. */
  private List<TermStart> termStarts(long term) {
    if (termStarts.isEmpty()) {
      List<TermStart> starts = TermStarts.of(getRaftLog()).starts();
      if (!starts.isEmpty()
          && starts.get(0).getTerm() == term
          && getServer().getInfo().getCurrentTerm() == term) {
        termStarts = starts;
      }
    }
    return termStarts;
  }

  /** The follower waits for this. */
  void tellCommit(long index) {
    if (index <= knownCommit) {
      return;
    }
    wantedUntilNanos = System.nanoTime() + TELL_NANOS;
    wantedCommit = index;
    triggerHeartbeat();
  }

  /** What the follower knows to be committed, by its newest reply. */
  void heardCommit(long index) {
    knownCommit = index;
    long wanted = wantedCommit;
    if (wanted == RaftLog.INVALID_LOG_INDEX) {
      return;
    }
    if (index < wanted && System.nanoTime() - wantedUntilNanos < 0) {
      triggerHeartbeat();
    } else {
      wantedCommit = RaftLog.INVALID_LOG_INDEX;
    }
  }

  @Override
  public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    if (isRenounced() || (!heartbeat && getHeartbeatWaitTimeMs() > 0 && !isServed())) {
      return null;
    }
    sendTimes.sent(callId, lease.nanoTime());
    AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
    return request == null ? null : withPeerState(request);
  }

  @Override
  public boolean hasAppendEntries() {
    return isServed() && super.hasAppendEntries();
  }

  private boolean isServed() {
    FollowerInfo follower = getFollower();
    return logServes(
        follower.getNextIndex(), getRaftLog().getStartIndex(), follower.getSnapshotIndex());
  }

  @Override
  public boolean shouldInstallSnapshot(boolean hasSnapshot) {
    if (isRenounced()) {
      // A notification about a snapshot would count as a heartbeat.
      return false;
    }
    FollowerInfo follower = getFollower();
    if (getLeaderState().isFollowerBootstrapping(follower)
        && !follower.hasAttemptedToInstallSnapshot()) {
      // Ratis wants this to have been tried once.
      return super.shouldInstallSnapshot(hasSnapshot);
    }
    if (isServed()) {
      return false;
    }
    long now = System.nanoTime();
    if (now - askedNanos >= ASK_NANOS) {
      // A heartbeat that names the end of the log is answered with where the follower's ends.
      follower.setNextIndex(getRaftLog().getNextIndex());
      askedNanos = now;
      told = false;
      return false;
    }
    boolean tell = !told;
    told = true;
    return tell;
  }

  /**
   * Whether the log is all that the follower needs.
   *
   * @param nextIndex the next entry for the follower, as the leader believes
   * @param logStart the leader's first entry, -1 if it has none
   * @param snapshotIndex up to which the follower has said that its store goes, -1 if it has not
   */
  static boolean logServes(long nextIndex, long logStart, long snapshotIndex) {
    return nextIndex > logStart
        || logStart <= RaftLog.LEAST_VALID_LOG_INDEX
        || (nextIndex == logStart && nextIndex == snapshotIndex + 1);
  }
}

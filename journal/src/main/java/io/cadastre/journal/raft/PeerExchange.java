package io.cadastre.journal.raft;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.raft.proto.MemberPosition;
import io.cadastre.journal.raft.proto.PeerState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Exchanges {@link PeerState} with the other members, attached to Raft's messages. From it, this
 * member detects that its storage was rolled back ({@link RollbackGuard}), that its history
 * conflicts with the leader's ({@link HistoryGuard}), or that it is stalled ({@link
 * ProgressWatch}).
 *
 * <p>Each member judges only itself. Positions also travel with vote requests and their replies, so
 * a rolled-back member finds out from the first peer that knows, even while no master leads. The
 * replies also carry the reports of the {@link FitnessLink}. Thread-safe.
 */
final class PeerExchange implements AutoCloseable {
  private static final long SAVE_MILLIS = 1_000;
  private static final long STORE_SAMPLE_MILLIS = 250;

  private final String self;
  private final boolean durable;
  private final Supplier<ApplyEngine.Applied> applied;
  private final MemberPositions positions;
  private final RollbackGuard rollback;
  private final HistoryGuard history;
  private final ProgressWatch progress;
  private final Map<String, MemberCondition> followers = new ConcurrentHashMap<>();
  private final Map<String, Report> reports = new ConcurrentHashMap<>();
  private final ScheduledExecutorService saver;
  private final ElectionDeferral deferral;
  private volatile FitnessLink fitness = FitnessLink.NONE;

  /** Sampled in the background, so that no Raft message waits for a lock of RocksDB. */
  private volatile boolean storeBehind;

  /** What a follower last reported about itself. */
  private record Report(long appliedIndex, boolean storeBehind) {}

  /**
   * @throws MetadataException CORRUPT if this member has halted on a conflicting history before
   */
  PeerExchange(
      RaftSettings settings,
      Supplier<Membership> members,
      Supplier<ApplyEngine.Applied> applied,
      FatalHandler fatal)
      throws IOException {
    Path directory = settings.storageDirectory().resolve(settings.groupId());
    this.self = settings.raftId();
    this.durable = settings.fsync();
    this.applied = applied;
    this.history = new HistoryGuard(directory, fatal);
    this.rollback = new RollbackGuard(directory);
    this.positions = new MemberPositions(directory.resolve("member-positions"), members);
    this.progress = new ProgressWatch(settings.electionTimeoutMax(), System::nanoTime);
    this.saver = Threads.scheduler(1, Threads.named(self + "-member-positions"));
    this.deferral =
        new ElectionDeferral(
            () -> fitness.defersElection(), settings.electionTimeoutMax(), System::nanoTime);
  }

  void link(FitnessLink link) {
    fitness = link;
  }

  /**
   * @param isStoreBehind whether this member's inode store is behind with its background work
   */
  void start(BooleanSupplier isStoreBehind) {
    var unusedSampler =
        saver.scheduleWithFixedDelay(
            () -> storeBehind = isStoreBehind.getAsBoolean(),
            0,
            STORE_SAMPLE_MILLIS,
            TimeUnit.MILLISECONDS);
    var unused =
        saver.scheduleWithFixedDelay(
            positions::save, SAVE_MILLIS, SAVE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** What this member adds to a message. */
  PeerState.Builder state() {
    TermIndex own = applied();
    return PeerState.newBuilder()
        .addAllPositions(positions.all())
        .addPositions(
            MemberPosition.newBuilder()
                .setRaftId(self)
                .setTerm(own.getTerm())
                .setIndex(own.getIndex()))
        .setStoreBehind(storeBehind)
        .setCondition(
            switch (condition()) {
              case HEALTHY -> PeerState.Condition.CONDITION_HEALTHY;
              case ROLLED_BACK -> PeerState.Condition.CONDITION_ROLLED_BACK;
              case STALLED -> PeerState.Condition.CONDITION_STALLED;
            });
  }

  /** What this member adds to its reply to a probe or a vote request. */
  PeerState stateWithFitness() {
    PeerState.Builder state = state();
    fitness.report().ifPresent(state::setFitness);
    return state.build();
  }

  /** Processes a voter's reply to a probe or a vote request that was sent at this time. */
  void heardVoter(String voter, PeerState state, long sentNanos) {
    fitness.heard(
        voter,
        new FitnessLink.Reply(
            state.hasFitness() ? Optional.of(state.getFitness()) : Optional.empty(),
            state.getCondition() == PeerState.Condition.CONDITION_HEALTHY
                && !state.getStoreBehind(),
            sentNanos));
  }

  /** See {@link ElectionDeferral#defers}. */
  boolean defersElection() {
    return deferral.defers();
  }

  /** Processes a vote request or its reply, and returns whether the vote may proceed. */
  boolean mayVote(String peer, PeerState state, RaftServer.Division division) throws IOException {
    history.requireNoConflict();
    learn(peer, state, division);
    return !rollback.isRolledBack();
  }

  /**
   * Processes an append, before Ratis does.
   *
   * @throws IOException if the append must be refused
   */
  void heardLeader(AppendEntriesRequestProto request, PeerState state, RaftServer.Division division)
      throws IOException {
    String leader = request.getServerRequest().getRequestorId().toStringUtf8();
    learn(leader, state, division);
    RaftLog log = division.getRaftLog();
    long committed = log.getLastCommittedIndex();
    if (request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
      return;
    }
    deferral.heardLeader();
    history.check(
        Membership.nameOf(leader), new TermStarts(state.getTermStartsList()), log, committed);
    TermIndex own = applied();
    TermIndex ahead = leaderPosition(request, state, log);
    progress.heard(ahead.getIndex(), own.getIndex());
    if (rollback.isRolledBack() && ahead.getTerm() == request.getLeaderTerm()) {
      rollback.follow(ahead, own);
    }
  }

  /** The leader's applied position. A leader of an older release reports only its commit index. */
  private static TermIndex leaderPosition(
      AppendEntriesRequestProto request, PeerState state, RaftLog log) {
    var leader = request.getServerRequest().getRequestorId();
    for (MemberPosition position : state.getPositionsList()) {
      if (position.getRaftId().equals(leader.toStringUtf8())) {
        return MemberPositions.entry(position);
      }
    }
    long commit = PurgeLimit.commitOf(leader.toStringUtf8(), request.getCommitInfosList());
    TermIndex entry = commit < 0 ? null : log.getTermIndex(commit);
    return entry != null ? entry : TermIndex.valueOf(0, commit);
  }

  /** On the leader: processes a follower's reply to an append. */
  void heardFollower(String follower, PeerState state) {
    // The sender adds its current position last.
    MemberPosition own = null;
    for (MemberPosition position : state.getPositionsList()) {
      if (!position.getRaftId().equals(self)) {
        positions.add(position);
      }
      if (position.getRaftId().equals(follower)) {
        own = position;
      }
    }
    if (own == null) {
      reports.remove(follower);
    } else {
      reports.put(follower, new Report(own.getIndex(), state.getStoreBehind()));
    }
    followers.put(
        follower,
        switch (state.getCondition()) {
          case CONDITION_ROLLED_BACK -> MemberCondition.ROLLED_BACK;
          case CONDITION_STALLED -> MemberCondition.STALLED;
          default -> MemberCondition.HEALTHY;
        });
  }

  private void learn(String peer, PeerState state, RaftServer.Division division)
      throws IOException {
    for (MemberPosition position : state.getPositionsList()) {
      if (!position.getRaftId().equals(self)) {
        positions.add(position);
        continue;
      }
      TermIndex had = MemberPositions.entry(position);
      TermIndex own = applied();
      // Without fsync every power cut is a rollback of all members, and none could vote again.
      if (durable && had.compareTo(own) > 0) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        rollback.check(Membership.nameOf(peer), had, last == null ? own : last);
      }
    }
  }

  private TermIndex applied() {
    ApplyEngine.Applied now = applied.get();
    return TermIndex.valueOf(now.term(), now.index());
  }

  /** This member's condition. */
  MemberCondition condition() {
    if (rollback.isRolledBack()) {
      return MemberCondition.ROLLED_BACK;
    }
    return progress.isStalled(applied.get().index())
        ? MemberCondition.STALLED
        : MemberCondition.HEALTHY;
  }

  boolean isCatchingUp() {
    return progress.isCatchingUp();
  }

  /** On the leader: what a follower reported last. */
  MemberCondition conditionOf(String raftId) {
    return followers.getOrDefault(raftId, MemberCondition.HEALTHY);
  }

  /** On the leader: a follower's progress. */
  FollowerProgress progressOf(LeaseClock.Contact contact) {
    Report report = reports.get(contact.raftId());
    return new FollowerProgress(
        contact.raftId(),
        report == null ? contact.matchIndex() : report.appliedIndex(),
        report != null && report.storeBehind(),
        contact.lastContactMillis());
  }

  boolean isStoreBehind() {
    return storeBehind;
  }

  boolean isLeaderSilent() {
    return progress.isLeaderSilent();
  }

  Optional<String> warning() {
    return rollback.warning();
  }

  /** Call this after Raft has closed. */
  @Override
  public void close() {
    saver.shutdown();
    positions.save();
  }
}

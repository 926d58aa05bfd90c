package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Takes each call from its admission to its answer: sends it to the leader, or a read to another
 * master ({@link Replicas}), sends it again as the retry policy says, gives it up when its time is
 * over, and leaves a leader that went silent. For the I/O thread.
 *
 * <p>A call is in exactly one place: on a connection, waiting for a leader, or in a pause.
 */
final class CallDispatcher implements PipelinedConnection.Listener, LeaderFinder.Listener {
  private static final long TICK_NANOS = 20_000_000;

  /** What a stream is for. One of pinned calls is never left for another. */
  private enum Use {
    LEADER,
    REPLICA,
    PINNED
  }

  private record Target(MasterChannel master, Use use) {}

  private final ClientSettings settings;
  private final IoLoop loop;
  private final LeaderFinder finder;
  private final Replicas replicas;
  private final LeaderWaiters waiters = new LeaderWaiters();
  private final LeaderWaiters readWaiters = new LeaderWaiters();
  private final RetryPolicy policy;
  private final AckTracker acks = new AckTracker();
  private final FrameBuilder frames;
  private final SeenIndex seen;
  private final KnownEpochs epochs;
  private final Consumer<PendingCall<?>> onDone;
  private final LiveCalls live = new LiveCalls();
  private final ArrayDeque<PendingCall<?>> waiting = new ArrayDeque<>();
  private final Map<Target, PipelinedConnection> connections = new HashMap<>();
  private boolean ticking;
  private boolean closed;

  /**
   * @param onDone told of each admitted call when it is completed
   */
  CallDispatcher(
      ClientSettings settings,
      IoLoop loop,
      Masters masters,
      SeenIndex seen,
      KnownEpochs epochs,
      Consumer<PendingCall<?>> onDone) {
    this.settings = settings;
    this.loop = loop;
    this.seen = seen;
    this.epochs = epochs;
    this.onDone = onDone;
    this.policy = new RetryPolicy(settings.retry(), () -> ThreadLocalRandom.current().nextDouble());
    long client = ThreadLocalRandom.current().nextLong();
    this.frames = new FrameBuilder(settings, client, acks, seen);
    this.finder = new LeaderFinder(masters, settings, epochs, loop, this, this::isLeaderWanted);
    this.replicas = new Replicas(masters, finder, client, settings.clusterId(), settings.time());
  }

  LeaderFinder finder() {
    return finder;
  }

  LeaderWaiters waiters() {
    return waiters;
  }

  Replicas replicas() {
    return replicas;
  }

  /**
   * Tells who answers a read that any master may answer, outside the streams of calls.
   *
   * @param refusals how many masters have refused it
   */
  void findReplica(int refusals, CompletableFuture<Leader> found) {
    Optional<MasterChannel> replica = replicas.next(refusals);
    if (replica.isPresent()) {
      found.complete(new Leader(replica.get(), 0));
    } else if (finder.current() == null) {
      readWaiters.add(found);
      finder.search();
    } else if (replicas.mayMoveToLeader()) {
      found.complete(finder.current());
    } else {
      found.completeExceptionally(CallErrors.leaderSpared());
    }
  }

  /** Takes a new call; {@link #flush} sends it. */
  void admit(PendingCall<?> call) {
    live.add(call);
    if (call.operation.mutation()) {
      call.id = acks.mint();
    }
    if (closed) {
      fail(call, CallErrors.closed());
      return;
    }
    startTicking();
    route(call);
  }

  void flush() {
    connections.values().forEach(PipelinedConnection::flush);
  }

  @Override
  public void onResponse(PipelinedConnection connection, String node, CallResponse response) {
    PendingCall<?> call = live.get(response.getCallId());
    // Else the call was given up, or went elsewhere meanwhile: that attempt's answer counts.
    if (call != null && call.connection == connection && call.sent) {
      connection.settled();
      call.connection = null;
      call.sent = false;
      answer(call, connection.master(), node, response);
    }
  }

  @Override
  public void onFrameEnd() {
    flush();
  }

  @Override
  public void onBroken(PipelinedConnection connection, MetadataException cause) {
    connections.values().remove(connection);
    finder.lost(connection.master(), "");
    moveAway(connection, cause);
    flush();
  }

  @Override
  public void onLeader(Leader leader, Leader previous) {
    if (previous != null && !previous.master().equals(leader.master())) {
      leave(new Target(previous.master(), Use.LEADER));
    }
    PipelinedConnection existing = connections.get(new Target(leader.master(), Use.LEADER));
    if (existing != null) {
      existing.reassured();
    }
    replicas.leads(leader);
    for (PendingCall<?> call = waiting.poll(); call != null; call = waiting.poll()) {
      if (!call.done) {
        route(call);
      }
    }
    flush();
    waiters.complete(leader);
    readWaiters.complete(replicas.next(0).map(replica -> new Leader(replica, 0)).orElse(leader));
  }

  @Override
  public void onNoLeader() {
    replicas.nobodyLeads();
    Optional<MasterChannel> replica = replicas.next(0);
    if (replica.isPresent()) {
      List<PendingCall<?>> reads = new ArrayList<>();
      waiting.removeIf(call -> call.anyMaster && reads.add(call));
      for (PendingCall<?> call : reads) {
        // However many have refused it, there is no leader to leave it to.
        call.refusals = 0;
        if (!call.done) {
          route(call);
        }
      }
      flush();
      readWaiters.complete(new Leader(replica.get(), 0));
    }
  }

  @Override
  public void onAnswer(MasterChannel master, NodeInfo info, long roundTripNanos) {
    replicas.heard(master, info, roundTripNanos);
    Target target = new Target(master, Use.REPLICA);
    PipelinedConnection reads = connections.get(target);
    if (reads == null) {
      return;
    }
    if (info != null) {
      reads.reassured();
    } else if (isSilent(reads)) {
      leave(target);
      flush();
    }
  }

  @Override
  public void onExcluded(MasterChannel master) {
    replicas.refused(master);
    // These streams were opened with a lower epoch in their header, so the master would serve them.
    for (Use use : Use.values()) {
      PipelinedConnection connection = connections.remove(new Target(master, use));
      if (connection != null) {
        connection.abandon();
        moveAway(connection, CallErrors.leftEpoch(master));
      }
    }
    flush();
  }

  @Override
  public boolean onNobody(MetadataException error) {
    for (PendingCall<?> call : live.all()) {
      if (call.connection == null && call.settings.pin() == null) {
        fail(call, call.maybeExecuted ? CallErrors.outcomeUnknown(error) : error);
      }
    }
    waiting.clear();
    waiters.fail(error);
    readWaiters.fail(error);
    return true;
  }

  @Override
  public boolean mayReconnect(MasterChannel master) {
    return connections.values().stream()
        .noneMatch(connection -> connection.master() == master && connection.busy());
  }

  void close() {
    closed = true;
    for (PendingCall<?> call : live.all()) {
      boolean unknown = call.maybeExecuted || (call.sent && call.operation.mutation());
      fail(call, unknown ? CallErrors.outcomeUnknown(CallErrors.closed()) : CallErrors.closed());
    }
    connections.values().forEach(PipelinedConnection::abandon);
    connections.clear();
    waiting.clear();
    waiters.fail(CallErrors.closed());
    readWaiters.fail(CallErrors.closed());
  }

  private boolean isLeaderWanted() {
    return !live.isEmpty() || waiters.waiting() || readWaiters.waiting();
  }

  private void route(PendingCall<?> call) {
    if (call.settings.pin() != null) {
      connectionTo(new Target(call.settings.pin(), Use.PINNED)).enqueue(call);
      return;
    }
    Optional<MasterChannel> replica =
        call.anyMaster ? replicas.next(call.refusals) : Optional.empty();
    call.atReplica = replica.isPresent();
    if (call.atReplica) {
      connectionTo(new Target(replica.get(), Use.REPLICA)).enqueue(call);
    } else {
      routeToLeader(call);
    }
  }

  private void routeToLeader(PendingCall<?> call) {
    if (finder.current() == null) {
      waiting.add(call);
      finder.search();
    } else if (call.anyMaster && !replicas.mayMoveToLeader()) {
      call.lastError = CallErrors.leaderSpared();
      call.refusals = 0;
      sendAfter(call, policy.backoff(++call.waits, 1));
    } else {
      connectionTo(new Target(finder.current().master(), Use.LEADER)).enqueue(call);
    }
  }

  private PipelinedConnection connectionTo(Target target) {
    return connections.computeIfAbsent(
        target, key -> new PipelinedConnection(key.master(), loop, frames, this));
  }

  private <T> void answer(
      PendingCall<T> call, MasterChannel master, String node, CallResponse response) {
    boolean superseded = call.settings.pin() == null && epochs.supersedes(response.getServed());
    if (superseded || response.getResultCase() == CallResponse.ResultCase.ERROR) {
      MetadataException error =
          superseded
              ? CallErrors.servedBeforeRecovery(response.getServed())
              : ErrorInfos.toException(response.getError());
      RetryAdvice advice = error.advice();
      call.lastError = error;
      call.storeErrors = RetryPolicy.countStoreError(call.storeErrors, error);
      call.maybeExecuted |=
          call.operation.mutation()
              && (superseded || advice.outcome() == RetryAdvice.Outcome.UNKNOWN);
      if (call.followsProgress() && error.context().containsKey(ErrorInfos.PROGRESS_ID)) {
        call.running(error.context().get(ErrorInfos.PROGRESS_ID), System.nanoTime());
        route(call);
        loop.later(() -> settings.retry().waiting().report(error));
        return;
      }
      if (advice.retry() == RetryAdvice.Retry.ELSEWHERE && call.settings.pin() == null) {
        finder.lost(master, error.context().getOrDefault(ErrorInfos.LEADER, ""));
        refusedIfReplica(call, master);
      }
      follow(call, policy.afterError(call.state(), error));
      return;
    }
    Optional<T> value = call.operation.read(response);
    if (value.isEmpty()) {
      MetadataException wrong =
          new MetadataException(
                  ErrorCode.INTERNAL,
                  "The master's response does not match the type of the request")
              .with("answer", response.getResultCase());
      fail(call, call.operation.mutation() ? CallErrors.outcomeUnknown(wrong) : wrong);
      return;
    }
    Served served = Served.of(response.getServed(), node);
    seen.saw(response.getServed());
    if (epochs.isRaisedBy(response.getServed())) {
      loop.later(finder::leaveExcluded);
    }
    if (call.atReplica) {
      replicas.answered();
    }
    finish(call);
    call.future.complete(new Answer<>(value.get(), served));
  }

  private void follow(PendingCall<?> call, RetryPolicy.Decision decision) {
    if (decision instanceof RetryPolicy.Decision.Fail failed) {
      fail(call, failed.error());
    } else if (decision instanceof RetryPolicy.Decision.Resend resend) {
      sendAfter(call, resend.pauseNanos());
    } else if (decision instanceof RetryPolicy.Decision.Elsewhere elsewhere) {
      if (finder.current() == null) {
        finder.search();
      }
      sendAfter(call, elsewhere.pauseNanos());
    }
  }

  private void refusedIfReplica(PendingCall<?> call, MasterChannel master) {
    if (call.atReplica) {
      replicas.refused(master);
      call.refusals++;
    }
  }

  private void sendAfter(PendingCall<?> call, long pauseNanos) {
    if (pauseNanos == 0) {
      route(call);
      return;
    }
    loop.schedule(
        () -> {
          if (!call.done) {
            route(call);
            flush();
          }
        },
        pauseNanos);
  }

  /** Takes all calls off a connection that will not answer any more. */
  private void moveAway(PipelinedConnection connection, MetadataException cause) {
    boolean refused = cause.context().containsKey(ErrorInfos.NOT_BEGUN);
    for (PendingCall<?> call : live.on(connection)) {
      if (!call.sent) {
        // It did not leave, but a refused connection must not be tried again without a pause.
        call.attempts++;
      }
      call.sent &= !refused;
      call.lost();
      refusedIfReplica(call, connection.master());
      call.lastError = cause;
      follow(
          call,
          policy.afterBreak(call.state(), call.atReplica ? CallErrors.ofReplica(cause) : cause));
    }
  }

  private void leave(Target target) {
    PipelinedConnection connection = connections.remove(target);
    if (connection != null) {
      connection.abandon();
      // What is in the sockets' buffers goes too, and later questions get a new connection.
      target.master().reconnect();
      moveAway(connection, CallErrors.silent(target.master(), target.use() == Use.LEADER));
    }
  }

  private void fail(PendingCall<?> call, MetadataException error) {
    finish(call);
    call.future.completeExceptionally(error);
  }

  private void finish(PendingCall<?> call) {
    call.done = true;
    live.remove(call);
    if (call.connection != null) {
      call.connection.settled();
    }
    if (call.id != null) {
      acks.settle(call.id);
    }
    onDone.accept(call);
  }

  private void startTicking() {
    if (!ticking) {
      ticking = true;
      loop.schedule(this::tick, TICK_NANOS);
    }
  }

  private void tick() {
    ticking = false;
    if (closed) {
      return;
    }
    finder.lookAroundIfDue();
    if (live.isEmpty()) {
      return;
    }
    startTicking();
    expire(live.expired(System.nanoTime()));
    for (Map.Entry<Target, PipelinedConnection> open : List.copyOf(connections.entrySet())) {
      if (isSilent(open.getValue())) {
        doubt(open.getKey());
      }
    }
  }

  private void expire(List<PendingCall<?>> expired) {
    if (expired.isEmpty()) {
      return;
    }
    for (PendingCall<?> call : expired) {
      fail(call, timeoutError(call));
    }
    connections.values().forEach(PipelinedConnection::purge);
    waiting.removeIf(call -> call.done);
  }

  private MetadataException timeoutError(PendingCall<?> call) {
    if (call.settings.pin() != null) {
      return call.timeUp();
    }
    // A listing fails with the same error whether it is pipelined or streamed.
    boolean waitsForLeader = call.connection == null && finder.current() == null;
    return waitsForLeader && call.operation.request().hasList()
        ? finder.notFound()
        : call.timeUp().with("masters", finder.lastWords());
  }

  private boolean isSilent(PipelinedConnection connection) {
    return connection.silentFor(settings.silentAfter().toNanos(), System.nanoTime());
  }

  private void doubt(Target target) {
    Leader leader = finder.current();
    if (target.use() == Use.REPLICA) {
      finder.look(target.master());
    } else if (target.use() == Use.LEADER && leader != null) {
      if (leader.master().equals(target.master())) {
        finder.doubt();
      } else {
        leave(target);
        flush();
      }
    }
  }
}

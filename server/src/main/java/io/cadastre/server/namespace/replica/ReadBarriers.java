package io.cadastre.server.namespace.replica;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Timer;
import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.Silence;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks how current a follower's state is. All waiting reads share one ReadIndex request to the
 * leader. Reads that arrive while it is in flight wait for the next one, because a response is
 * valid only for reads that arrived before its request was sent. Thread-safe; a waiting read
 * occupies no thread.
 *
 * <p>The leader announces a commit only after applying it, so it never returns an older state than
 * a follower did.
 */
public final class ReadBarriers {
  private static final long PAUSE_MILLIS = 10;

  /** Limit on the responses whose index is not applied yet. At the limit, no request is sent. */
  private static final int MAX_AHEAD = 4;

  /** This master has applied everything that any master returned before this time. */
  private record Covered(long sentNanos, long clusterMillis, long stateIndex) {}

  private record Waiter(long sinceNanos, long untilNanos, CompletableFuture<Void> done) {}

  private final ApplyEngine engine;
  private final ReadIndexClient leader;
  private final ScheduledExecutorService timer;
  private final Consumer<Map<Long, String>> staleMounts;
  private final Timer micros;
  private final Histogram reads;
  private final Counter refused;
  private volatile Covered covered;
  // Guarded by this.
  private final List<Waiter> waiting = new ArrayList<>();
  private boolean asking;
  private int ahead;
  private String trouble = "it has not heard from a leader";

  /**
   * @param staleMounts receives the leader's list of mounts whose events or peers are unreachable
   */
  public ReadBarriers(
      ApplyEngine engine,
      ReadIndexClient leader,
      ScheduledExecutorService timer,
      Consumer<Map<Long, String>> staleMounts,
      Metrics metrics) {
    this.staleMounts = staleMounts;
    this.engine = engine;
    this.leader = leader;
    this.timer = timer;
    this.micros = metrics.timer(MetricNames.REPLICA_BARRIER_MICROS);
    this.reads = metrics.histogram(MetricNames.REPLICA_BARRIER_READS);
    this.refused = metrics.counter(MetricNames.REPLICA_REFUSED);
  }

  /**
   * Completes when this master has applied everything that any master returned before the given
   * time. It completes on the thread that learns of it, so a continuation must move to another
   * thread immediately.
   *
   * @param untilNanos when the caller stops waiting; shortly afterwards, the future fails with
   *     UNAVAILABLE and the reason
   */
  public CompletableFuture<Void> since(long nanos, long untilNanos) {
    if (isCovered(nanos)) {
      return CompletableFuture.completedFuture(null);
    }
    Waiter waiter = new Waiter(nanos, untilNanos, new CompletableFuture<>());
    synchronized (this) {
      if (System.nanoTime() - untilNanos >= 0) {
        return CompletableFuture.failedFuture(behind());
      }
      waiting.add(waiter);
    }
    ask();
    return waiter.done();
  }

  boolean isCovered(long nanos) {
    Covered known = covered;
    return known != null && known.sentNanos() - nanos >= 0;
  }

  /** Whether cluster time was set back after this master last learned it from the leader. */
  public boolean isTimeOutdated() {
    Covered known = covered;
    return known != null && known.stateIndex() < engine.timeRepairs().index();
  }

  private void ask() {
    synchronized (this) {
      if (asking || waiting.isEmpty() || ahead >= MAX_AHEAD) {
        return;
      }
      asking = true;
    }
    // Taken before the request is sent, so the response covers every read that arrived earlier.
    long sent = System.nanoTime();
    leader.barrier().whenComplete((answer, failure) -> answered(sent, answer, failure));
  }

  private void answered(long sentNanos, BarrierResponse answer, Throwable failure) {
    synchronized (this) {
      asking = false;
      if (failure == null) {
        staleMounts.accept(
            answer.getSilencesList().stream()
                .collect(Collectors.toMap(Silence::getMountId, Silence::getReason)));
        ahead++;
        trouble = "it is behind the leader, whose state index is " + answer.getStateIndex();
      } else {
        trouble = MetadataExceptions.unwrap(failure).getMessage();
      }
    }
    if (failure != null) {
      timer.schedule(this::ask, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      return;
    }
    engine
        .await(answer.getStateIndex())
        .thenRun(
            () -> shown(new Covered(sentNanos, answer.getClusterMillis(), answer.getStateIndex())));
    // Reads that arrived meanwhile need not wait until this response's index is applied.
    if (isAnybodyLater(sentNanos)) {
      ask();
    }
  }

  /**
   * Records that this master leads and has just found its lease valid, so its state includes
   * everything that was returned before the given time.
   *
   * @param nanos a time before the lease was checked
   */
  public void leads(long nanos, long clusterMillis) {
    cover(new Covered(nanos, clusterMillis, engine.published().stateIndex()));
  }

  private synchronized void cover(Covered now) {
    if (covered == null || now.sentNanos() - covered.sentNanos() > 0) {
      covered = now;
    }
  }

  private synchronized boolean isAnybodyLater(long nanos) {
    return waiting.stream().anyMatch(waiter -> waiter.sinceNanos() - nanos > 0);
  }

  private void shown(Covered now) {
    List<Waiter> done = new ArrayList<>();
    synchronized (this) {
      ahead--;
      cover(now);
      waiting.removeIf(waiter -> isCovered(waiter.sinceNanos()) && done.add(waiter));
    }
    micros.update(System.nanoTime() - now.sentNanos(), TimeUnit.NANOSECONDS);
    reads.update(done.size());
    done.forEach(waiter -> waiter.done().complete(null));
    ask();
  }

  /** Completes when a state index is published here; fails with UNAVAILABLE after the timeout. */
  CompletableFuture<Void> shows(long stateIndex, long patienceNanos) {
    return engine
        .await(stateIndex)
        .orTimeout(Math.max(1, patienceNanos), TimeUnit.NANOSECONDS)
        .exceptionally(failure -> {
          throw behind();
        });
  }

  /** Fails the waiters that have timed out. Called many times a second. */
  public void sweep() {
    long now = System.nanoTime();
    List<Waiter> late = new ArrayList<>();
    MetadataException reason;
    synchronized (this) {
      waiting.removeIf(waiter -> now - waiter.untilNanos() >= 0 && late.add(waiter));
      reason = late.isEmpty() ? null : behind();
    }
    refused.inc(late.size());
    late.forEach(waiter -> waiter.done().completeExceptionally(reason));
  }

  private synchronized MetadataException behind() {
    return new MetadataException(
        ErrorCode.UNAVAILABLE, "This master cannot serve reads now: " + trouble);
  }

  /** How far this master's state may lag; {@link ReadPass#UNKNOWN_AGE} if that is unknown. */
  int ageMillis() {
    Covered known = covered;
    return known == null
        ? ReadPass.UNKNOWN_AGE
        : (int)
            Math.min(
                Integer.MAX_VALUE,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - known.sentNanos()));
  }

  /**
   * The cluster time in UTC milliseconds. Once the leader has responded, it is never earlier than
   * the leader's, so a follower never treats a path as fresh that the leader would sync.
   */
  long clusterMillis(long atLeast) {
    Covered known = covered;
    return known == null
        ? atLeast
        : Math.max(
            atLeast,
            known.clusterMillis()
                + 1
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - known.sentNanos()));
  }
}

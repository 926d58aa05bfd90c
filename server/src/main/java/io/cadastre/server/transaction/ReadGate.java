package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets a read of the namespace be returned only while no other master can lead. Every change is
 * published on the leader before it is acknowledged, so a view that is taken after a successful
 * lease check is linearizable. So is a view that was taken earlier, if the same term still holds
 * the lease afterwards. Thread-safe.
 */
public final class ReadGate {
  private static final long POLL_MILLIS = 5;
  private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ScheduledExecutorService timer;

  public ReadGate(ScheduledExecutorService timer) {
    this.timer = timer;
  }

  /**
   * Completes when this leadership's lease is valid, immediately if it is now.
   *
   * @return a future that fails with NOT_LEADER once the term has ended, or with UNAVAILABLE if the
   *     lease is not renewed in time
   */
  public CompletableFuture<Void> pass(Leadership leadership, long deadlineNanos) {
    if (leadership.mayServe()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> passed = new CompletableFuture<>();
    long now = System.nanoTime();
    long latest = now + Math.min(LONGEST_WAIT_NANOS, Math.max(0, deadlineNanos - now));
    poll(leadership, latest, passed);
    return passed;
  }

  private void poll(Leadership leadership, long latestNanos, CompletableFuture<Void> passed) {
    if (leadership.mayServe()) {
      passed.complete(null);
    } else if (leadership.isClosed()) {
      passed.completeExceptionally(
          new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader"));
    } else if (System.nanoTime() - latestNanos >= 0) {
      passed.completeExceptionally(
          new MetadataException(
              ErrorCode.UNAVAILABLE, "The leader has not heard from a majority of the masters"));
    } else {
      timer.schedule(
          () -> poll(leadership, latestNanos, passed), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}

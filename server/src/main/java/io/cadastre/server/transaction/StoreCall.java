package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What a store change may use while it runs, under its locks, in one term. Thread-safe.
 *
 * @param callerDeadlineNanos {@link System#nanoTime()} at which the caller stops waiting
 * @param user the user in the change's intent; empty if the store is only read, or if an older
 *     release has opened the intent
 */
public record StoreCall(Leadership leadership, long callerDeadlineNanos, String user) {
  private static final long LEASE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** For a call that only reads the store. */
  public StoreCall(Leadership leadership, long callerDeadlineNanos) {
    this(leadership, callerDeadlineNanos, "");
  }

  /** A view of the newest state; close it. */
  public AppliedView view() {
    return leadership.view();
  }

  /**
   * To be called right before each request that changes a store: the journal's fence does not reach
   * there. It waits briefly for a lease that has lapsed, as it does in a pause of the followers.
   *
   * @throws MetadataException NOT_LEADER or UNAVAILABLE if another master may lead by now; the
   *     request must not be sent
   */
  public void checkMayChange() {
    long endNanos = System.nanoTime() + LEASE_WAIT_NANOS;
    while (!leadership.mayServe() && !leadership.isClosed() && System.nanoTime() - endNanos < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    if (leadership.isClosed()) {
      throw new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
    }
    if (!leadership.mayServe()) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "The leader has not heard from a majority of the masters; no request was sent to the"
              + " store");
    }
  }

  /** Whether {@link #checkMayChange} would pass. */
  public boolean mayChange() {
    return !leadership.isClosed() && leadership.mayServe();
  }
}

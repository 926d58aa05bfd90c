package io.cadastre.journal.raft;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Keeps an unfit member from standing for election while a fitter one may win. The deferral ends
 * after a few election timeouts, because the unfit member may have entries that the others lack,
 * and then only it can win. Thread-safe.
 *
 * <p>Ratis' priorities are not used, because Ratis starts such a transfer without suspending the
 * lease.
 */
final class ElectionDeferral {
  private static final int MAX_TIMEOUTS = 4;

  private final BooleanSupplier isLessFit;
  private final long maxNanos;
  private final LongSupplier nanoTime;

  /** When this member first deferred an election; null if a leader was heard since. */
  private volatile Long sinceNanos;

  /**
   * @param electionTimeout the maximum
   */
  ElectionDeferral(BooleanSupplier isLessFit, Duration electionTimeout, LongSupplier nanoTime) {
    this.isLessFit = isLessFit;
    this.maxNanos = MAX_TIMEOUTS * electionTimeout.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Called before each request for a pre-vote. Returns whether to withhold the request. */
  boolean defers() {
    if (!isLessFit.getAsBoolean()) {
      return false;
    }
    long now = nanoTime.getAsLong();
    Long since = sinceNanos;
    if (since == null) {
      sinceNanos = now;
      return true;
    }
    return now - since < maxNanos;
  }

  /** Notes that the cluster has a leader. */
  void heardLeader() {
    sinceNanos = null;
  }
}

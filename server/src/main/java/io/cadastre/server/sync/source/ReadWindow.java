package io.cadastre.server.sync.source;

import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import java.util.OptionalInt;

/**
 * Decides how many pages of a bucket one read requests concurrently. A small store may serve them
 * one by one, and must still respond to the last one long before that request's deadline.
 */
public final class ReadWindow {
  /** With more pages, comparing them takes longer than a round trip. */
  private static final int MAX = 128;

  /** Until a page of the mount has been timed. */
  private static final int UNMEASURED = 4;

  /** Under a rate limit, one read queues the requests of a quarter of a second. */
  private static final int RATE_SHARE = 4;

  private ReadWindow() {}

  public static int of(SyncContext context, SyncTarget target) {
    return size(
        context.stores().listingNanosPerKey(target.mount()).get() * target.store().flatPageKeys(),
        context.stores().deadline().remainingNanos(),
        Math.min(context.stores().concurrency(target.mount()), target.store().maxConnections()),
        context.stores().limits(target.mount()).requestsPerSecond());
  }

  /**
   * @param pageNanos 0 if it is not known
   */
  static int size(
      long pageNanos, long deadlineNanos, int connections, OptionalInt requestsPerSecond) {
    long inTime = pageNanos == 0 ? UNMEASURED : deadlineNanos / 2 / pageNanos;
    int allowed = Math.min(connections, requestsPerSecond.orElse(Integer.MAX_VALUE) / RATE_SHARE);
    return Math.clamp(Math.min(inTime, allowed), 1, MAX);
  }
}

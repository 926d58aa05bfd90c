package io.cadastre.server.sync.source;

import io.cadastre.server.sync.pool.ListingsAhead;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.SyncTarget;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides how many ranges one run lists concurrently. Each range has one request in flight, so a
 * slower store needs more ranges to keep the same threads busy.
 *
 * <p>The store's latency is that of its fastest response. A mean would include the waits for
 * processors and rate limits, which more ranges only prolong. Thread-safe.
 */
public final class RangeCount {
  /** The processor time to parse and compare an unchanged key. */
  private static final double WORK_NANOS_PER_KEY = 6_000;

  private static final long UNMEASURED = Long.MAX_VALUE;

  private final SyncSettings.Ranges limits;
  private final int pageKeys;
  private final OptionalInt requestsPerSecond;
  private final AtomicLong nanosPerKey = new AtomicLong(UNMEASURED);

  /** Receives the latency, for {@link ReadWindow}. */
  private final AtomicLong ofMount;

  RangeCount(
      SyncSettings.Ranges limits, int pageKeys, OptionalInt requestsPerSecond, AtomicLong ofMount) {
    this.ofMount = ofMount;
    this.limits = limits;
    this.pageKeys = pageKeys;
    this.requestsPerSecond = requestsPerSecond;
  }

  /**
   * Only a load adds ranges. It leaves half of the prefetch memory and of the store's concurrent
   * requests to other work.
   */
  public static RangeCount of(SyncContext context, SyncTarget target) {
    SyncSettings.Ranges limits = context.settings().ranges();
    int pageKeys = target.store().flatPageKeys();
    AtomicLong ofMount = context.stores().listingNanosPerKey(target.mount());
    if (context.how().onAccess()) {
      return new RangeCount(
          limits.atMost(limits.initial()), pageKeys, OptionalInt.empty(), ofMount);
    }
    int pages = context.listings().capacity() / Math.max(ListingsAhead.PAGE, pageKeys);
    int requests =
        Math.min(context.stores().concurrency(target.mount()), target.store().maxConnections());
    return new RangeCount(
        limits.atMost(Math.min(pages, requests) / 2),
        pageKeys,
        context.stores().limits(target.mount()).requestsPerSecond(),
        ofMount);
  }

  /** The ranges that should be open now. */
  public int wanted() {
    long nanos = nanosPerKey.get();
    if (nanos == UNMEASURED) {
      return limits.initial();
    }
    double forThreads = limits.threads() * (nanos / WORK_NANOS_PER_KEY);
    double forRate = requestsPerSecond.orElse(Integer.MAX_VALUE) * (nanos / 1e9) * pageKeys;
    long useful = Math.round(Math.min(forThreads, forRate));
    return (int) Math.max(limits.initial(), Math.min(useful, limits.max()));
  }

  Meter newMeter() {
    return new Meter();
  }

  /**
   * Measures the first response of a listing. A store may serve a large response as several pages,
   * of which only the first takes time. Used by one thread at a time.
   */
  final class Meter {
    private long keys;
    private long nanos;

    void page(int pageEntries, long pageNanos, boolean last) {
      if (keys >= pageKeys) {
        return;
      }
      keys += pageEntries;
      nanos += pageNanos;
      if (keys >= pageKeys || (last && 2 * keys >= pageKeys)) {
        ofMount.set(Math.max(1, nanosPerKey.accumulateAndGet(nanos / keys, Math::min)));
      }
    }
  }
}

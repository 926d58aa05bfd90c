package io.cadastre.ufs.decorate;

import io.cadastre.core.time.TimeSource;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.github.bucket4j.BlockingBucket;
import io.github.bucket4j.BlockingStrategy;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Limits the rate of requests to a store. Each request waits for its turn on the caller's thread.
 * If its turn would come after its deadline, it fails immediately without being sent. A lookup, a
 * page or a change counts as one request, whatever it costs the store. The accompanying check of
 * the root's identity does not count. After a quiet time, a tenth of a second's requests may be
 * sent together.
 */
public final class RatedUnderFileSystem extends ForwardingUnderFileSystem {
  /** Why a request was not sent although its store may be well. */
  static final class LimitReachedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LimitReachedException() {
      super("the mount's request rate limit has been reached", null, false, false);
    }
  }

  private record Meter(TimeSource time) implements TimeMeter {
    @Override
    public long currentTimeNanos() {
      return time.nanoTime();
    }

    @Override
    public boolean isWallClockBased() {
      return false;
    }
  }

  private final int perSecond;
  private final BlockingBucket turns;
  private final BlockingStrategy waiter;

  /**
   * Wraps a store.
   *
   * @param waited receives the duration of each wait, in nanoseconds
   */
  public RatedUnderFileSystem(UnderFileSystem store, int perSecond, LongConsumer waited) {
    this(store, perSecond, waited, TimeSource.system(), TimeUnit.NANOSECONDS::sleep);
  }

  /** Like the first constructor, with this clock and this way of waiting. */
  public RatedUnderFileSystem(
      UnderFileSystem store,
      int perSecond,
      LongConsumer waited,
      TimeSource time,
      BlockingStrategy waiter) {
    super(store);
    this.perSecond = perSecond;
    this.turns =
        Bucket.builder()
            .addLimit(limit ->
                limit
                    .capacity(1 + perSecond / 10)
                    .refillGreedy(perSecond, Duration.ofSeconds(1))
                    .initialTokens(1))
            .withCustomTimePrecision(new Meter(time))
            .build()
            .asBlocking();
    this.waiter =
        nanos -> {
          waited.accept(nanos);
          waiter.park(nanos);
        };
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    // An identity check accompanies every request, and rarely reaches the store by itself. The
    // requests of a listing are its pages. The few requests that find split points count as one.
    if (type != RequestType.IDENTITY
        && type != RequestType.LISTING
        && type != RequestType.FLAT_LISTING) {
      await(deadline);
    }
    return request.get();
  }

  private void await(StoreDeadline deadline) {
    deadline.check();
    try {
      if (!turns.tryConsume(1, Math.max(1, deadline.remainingNanos()), waiter)) {
        throw new UfsException(
            Kind.UNAVAILABLE,
            "The mount's limit of "
                + perSecond
                + " requests per second does not allow a request before the deadline; nothing was"
                + " sent",
            new LimitReachedException());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(
          Kind.UNAVAILABLE, "Interrupted before the request was sent to the store", e);
    }
  }
}

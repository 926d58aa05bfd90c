package io.cadastre.ufs.decorate;

import io.cadastre.core.time.TimeSource;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Limits the rate of requests to a store. Each request waits for its turn on the caller's thread.
 * If its turn would come after its deadline, it fails immediately without being sent. A lookup, a
 * page or a change counts as one request, whatever it costs the store. The accompanying check of
 * the root's identity does not count.
 */
public final class RatedUnderFileSystem extends ForwardingUnderFileSystem {
  /** How a thread waits. */
  @FunctionalInterface
  public interface Waiter {
    void await(long nanos) throws InterruptedException;
  }

  private final RequestRate rate;
  private final Waiter waiter;
  private final LongConsumer waited;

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
      UnderFileSystem store, int perSecond, LongConsumer waited, TimeSource time, Waiter waiter) {
    super(store);
    this.rate = new RequestRate(perSecond, time);
    this.waiter = waiter;
    this.waited = waited;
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
    long nanos = rate.take(deadline);
    if (nanos == 0) {
      return;
    }
    waited.accept(nanos);
    try {
      waiter.await(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(
          Kind.UNAVAILABLE, "Interrupted before the request was sent to the store", e);
    }
  }
}

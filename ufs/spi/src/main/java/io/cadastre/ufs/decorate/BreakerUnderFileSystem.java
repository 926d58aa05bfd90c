package io.cadastre.ufs.decorate;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.time.TimeSource;
import io.cadastre.ufs.decorate.CircuitBreaker.Outcome;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A circuit breaker. After several consecutive failures it stops sending requests to the store, so
 * that callers fail immediately instead of each waiting for a deadline. It then sends occasional
 * probes, and doubles the pause after each failed one.
 *
 * <p>A request is a failure if it ends UNAVAILABLE before its deadline, or ends UNAVAILABLE or
 * UNKNOWN after at least {@link BreakerSettings#patience}. Any response of the store is a success,
 * even a refusal. These are neither: the expiry of a short deadline, a refusal by the mount's own
 * limit, an immediate UNKNOWN, and the opening of a listing.
 */
public final class BreakerUnderFileSystem extends ForwardingUnderFileSystem {
  private final CircuitBreaker breaker;
  private final TimeSource time;
  private final long patienceNanos;
  private final AtomicLong storeFailures = new AtomicLong();

  public BreakerUnderFileSystem(
      UnderFileSystem store, BreakerSettings settings, TimeSource time, BreakerObserver observer) {
    super(store);
    this.breaker = new CircuitBreaker(store.uriOf(""), settings, time, observer);
    this.time = time;
    this.patienceNanos = settings.patience().toNanos();
  }

  /** Whether requests fail without being sent. */
  public boolean isOpen() {
    return breaker.isOpen();
  }

  /** The number of requests that have failed in a way that may concern the whole store. */
  public long storeFailures() {
    return storeFailures.get();
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    // Some stores send nothing before the first page, so an opened listing proves nothing.
    boolean opensListing = type == RequestType.LISTING || type == RequestType.FLAT_LISTING;
    boolean probe = breaker.admit();
    long start = time.nanoTime();
    Outcome outcome = Outcome.NEITHER;
    String message = "";
    try {
      T answer = request.get();
      if (answer instanceof StoreLookup.Unknown unknown) {
        message = unknown.reason();
        outcome = outcome(unknown.cause(), start, deadline);
      } else {
        outcome = opensListing ? Outcome.NEITHER : Outcome.ANSWERED;
      }
      return answer;
    } catch (UfsException e) {
      message = e.getMessage();
      outcome = outcome(e, start, deadline);
      throw e;
    } finally {
      breaker.ended(probe, outcome, message);
    }
  }

  private Outcome outcome(UfsException failure, long start, StoreDeadline deadline) {
    if (failure.errorCode().fault() == ErrorCode.Fault.STORE) {
      storeFailures.incrementAndGet();
    }
    if (failure.kind() != Kind.UNAVAILABLE && failure.kind() != Kind.UNKNOWN) {
      return Outcome.ANSWERED;
    }
    if (failure.getCause() instanceof RatedUnderFileSystem.LimitReachedException) {
      return Outcome.NEITHER;
    }
    boolean waitedFor = time.nanoTime() - start >= patienceNanos;
    boolean notSent = failure.kind() == Kind.UNAVAILABLE && !deadline.expired();
    return waitedFor || notSent ? Outcome.FAILED : Outcome.NEITHER;
  }
}

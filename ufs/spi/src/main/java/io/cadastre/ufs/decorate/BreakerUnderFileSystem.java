package io.cadastre.ufs.decorate;

import io.cadastre.core.time.TimeSource;
import io.cadastre.ufs.decorate.CircuitBreaker.Outcome;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.function.Supplier;

/**
 * Leaves a store alone that has not answered several times in a row, so that callers are told at
 * once and do not each wait for a deadline. One request tries it now and then; while it does not
 * answer either, the pauses between such tries double.
 *
 * <p>A store has not answered if a request ended UNAVAILABLE before its deadline, or ended
 * UNAVAILABLE or UNKNOWN after having been waited for. Anything that the store itself says, a
 * refusal too, is an answer. What a caller in a hurry gave up, a mount's own limit, an error at
 * once and a listing that was only opened are neither.
 */
public final class BreakerUnderFileSystem extends ForwardingUnderFileSystem {
  private final CircuitBreaker breaker;
  private final TimeSource time;
  private final long patienceNanos;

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
    if (failure.kind() != Kind.UNAVAILABLE && failure.kind() != Kind.UNKNOWN) {
      return Outcome.ANSWERED;
    }
    if (failure.getCause() instanceof RequestRate.LimitReachedException) {
      return Outcome.NEITHER;
    }
    boolean waitedFor = time.nanoTime() - start >= patienceNanos;
    boolean notSent = failure.kind() == Kind.UNAVAILABLE && !deadline.expired();
    return waitedFor || notSent ? Outcome.FAILED : Outcome.NEITHER;
  }
}

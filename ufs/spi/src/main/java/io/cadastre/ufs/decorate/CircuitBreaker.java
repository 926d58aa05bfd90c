package io.cadastre.ufs.decorate;

import io.cadastre.core.time.Backoff;
import io.cadastre.core.time.TimeSource;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether requests are sent to a store. While the circuit is closed, all requests are sent,
 * and consecutive failures are counted. While it is open, requests fail without being sent. After a
 * pause, one request is sent as a probe. If the store responds, the circuit closes; otherwise the
 * pause doubles. Thread-safe; never waits.
 */
final class CircuitBreaker {
  private static final Logger LOG = LoggerFactory.getLogger(CircuitBreaker.class);

  /** What a request has shown about the store. */
  enum Outcome {
    /** The store responded, possibly with a refusal. */
    ANSWERED,
    /** The store did not respond. */
    FAILED,
    /** The request shows nothing about the store. */
    NEITHER
  }

  private final String storeName;
  private final BreakerSettings settings;
  private final Backoff pauses;
  private final TimeSource time;
  private final BreakerObserver observer;
  private final long[] failedAt;
  // Guarded by this.
  private int inARow;
  private boolean open;
  private boolean probing;
  private long openSinceMillis;
  private int failedProbes;
  private long nextTry;
  private String lastFailure = "";

  CircuitBreaker(
      String storeName, BreakerSettings settings, TimeSource time, BreakerObserver observer) {
    this.storeName = storeName;
    this.settings = settings;
    this.pauses = Backoff.of(settings.pauseMin(), settings.pauseMax());
    this.time = time;
    this.observer = observer;
    this.failedAt = new long[settings.failures()];
  }

  synchronized boolean isOpen() {
    return open;
  }

  /**
   * Call this before a request, and {@link #ended} after it.
   *
   * @return whether the request is the probe
   * @throws UfsException UNAVAILABLE if the request must not be sent
   */
  boolean admit() {
    UfsException refusal;
    synchronized (this) {
      if (!open) {
        return false;
      }
      long left = nextTry - time.nanoTime();
      if (!probing && left <= 0) {
        probing = true;
        return true;
      }
      refusal = refusal(left);
    }
    observer.refused();
    throw refusal;
  }

  private UfsException refusal(long left) {
    return new UfsException(
        Kind.UNAVAILABLE,
        "The store "
            + storeName
            + " does not respond: circuit open since "
            + Instant.ofEpochMilli(openSinceMillis)
            + ", "
            + (probing
                ? "a probe request is in flight"
                : "next attempt in " + TimeUnit.NANOSECONDS.toMillis(left + 999_999) + " ms")
            + "; nothing was sent (the last failure: "
            + lastFailure
            + ")");
  }

  /**
   * Call this when an admitted request has ended, whatever its outcome.
   *
   * @param failure the error message, if the request failed
   */
  void ended(boolean probe, Outcome outcome, String failure) {
    boolean opens = false;
    boolean closes = false;
    synchronized (this) {
      if (probe) {
        probing = false;
      }
      if (outcome == Outcome.ANSWERED) {
        closes = open;
        open = false;
        inARow = 0;
      } else if (outcome == Outcome.FAILED && settings.failures() > 0) {
        lastFailure = failure;
        if (!open) {
          opens = countFailure();
        } else if (probe) {
          nextTry = time.nanoTime() + pauses.nanos(++failedProbes);
        }
      }
    }
    if (opens) {
      LOG.warn(
          "The store {} does not respond; opening its circuit breaker: {}", storeName, failure);
      observer.opened();
    } else if (closes) {
      LOG.warn("The store {} responds again", storeName);
      observer.closed();
    }
  }

  /** Returns whether the circuit opens. */
  private boolean countFailure() {
    long now = time.nanoTime();
    int oldest = (inARow + 1) % failedAt.length;
    failedAt[inARow % failedAt.length] = now;
    inARow++;
    if (inARow < failedAt.length || now - failedAt[oldest] > settings.window().toNanos()) {
      return false;
    }
    open = true;
    inARow = 0;
    openSinceMillis = time.wallMillis();
    failedProbes = 0;
    nextTry = now + pauses.nanos(0);
    return true;
  }
}

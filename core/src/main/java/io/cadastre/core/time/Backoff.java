package io.cadastre.core.time;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Exponential backoff: a delay that doubles with each retry, up to a maximum. Immutable. The caller
 * counts the retries, waits, and adds jitter if it needs any.
 */
public final class Backoff {
  private final long firstNanos;
  private final long maxNanos;

  private Backoff(long firstNanos, long maxNanos) {
    if (firstNanos < 0 || maxNanos < 0) {
      throw new IllegalArgumentException(
          "A delay cannot be negative: first " + firstNanos + " ns, maximum " + maxNanos + " ns");
    }
    this.firstNanos = firstNanos;
    this.maxNanos = maxNanos;
  }

  /**
   * Returns a backoff that grows from `first` to `max`.
   *
   * @param max also limits the first delay
   */
  public static Backoff of(Duration first, Duration max) {
    return new Backoff(TimeUnit.NANOSECONDS.convert(first), TimeUnit.NANOSECONDS.convert(max));
  }

  /** Like {@link #of}, in milliseconds. */
  public static Backoff ofMillis(long first, long max) {
    return of(Duration.ofMillis(first), Duration.ofMillis(max));
  }

  /** Returns a backoff that doubles `first` at most this many times. */
  public static Backoff doubling(Duration first, int times) {
    long nanos = TimeUnit.NANOSECONDS.convert(first);
    return new Backoff(nanos, doubled(nanos, times));
  }

  /**
   * Returns the next delay in nanoseconds.
   *
   * @param retries the number of earlier delays; 0 or less gives the first delay
   */
  public long nanos(int retries) {
    return Math.min(maxNanos, doubled(firstNanos, retries));
  }

  /** Like {@link #nanos}, rounded down to milliseconds. */
  public long millis(int retries) {
    return TimeUnit.NANOSECONDS.toMillis(nanos(retries));
  }

  /** Saturates instead of overflowing. */
  private static long doubled(long nanos, int times) {
    if (times <= 0 || nanos == 0) {
      return nanos;
    }
    return times < Long.numberOfLeadingZeros(nanos) ? nanos << times : Long.MAX_VALUE;
  }
}

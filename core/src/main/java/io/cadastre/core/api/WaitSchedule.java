package io.cadastre.core.api;

import io.cadastre.core.error.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a wait for a path checks its status, and when the wait ends. The Java client and the
 * HTTP API use it, and the Python client follows the same rules. Used by one thread at a time.
 *
 * <p>Each check is an ordinary read, so it is authorized like one, and a failover loses nothing.
 * The first check always looks the path up in the store, because the namespace may still have a
 * marker that a new run of its job has deleted. So does the last, so that a timeout is true of the
 * store. The others accept a recent lookup, which all waiters share through the leader's cache of
 * absent paths.
 */
public final class WaitSchedule {
  private static final long SHARED_LOOKUP_MILLIS = 1_000;
  private static final long MIN_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 5_000;

  /** A pause is this many times shorter than the wait so far. */
  private static final int PAUSE_DIVISOR = 10;

  /** Even the last check must outlast an election. */
  private static final long MIN_CHECK_TIMEOUT_MILLIS = 10_000;

  private final long timeoutMillis;
  private final LongSupplier nanoTime;
  private final long startNanos;
  private long checks;
  private boolean last;

  /** The settings of one status request. */
  public record Check(long syncIntervalMillis, long timeoutMillis) {}

  /** Starts the wait. A timeout of zero allows one check. */
  public WaitSchedule(Duration timeout, LongSupplier nanoTime) {
    this.timeoutMillis = TimeUnit.MILLISECONDS.convert(timeout);
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  /** Begins a check, which takes no longer than any other call may. */
  public Check nextCheck(long callTimeoutMillis) {
    long remaining = remainingMillis();
    checks++;
    last = remaining == 0;
    return new Check(
        checks == 1 || last ? 0 : SHARED_LOOKUP_MILLIS,
        Math.min(callTimeoutMillis, Math.max(remaining, MIN_CHECK_TIMEOUT_MILLIS)));
  }

  /**
   * Whether the wait continues after a check has failed with this error. It never does after the
   * first check, so that a wrong address is reported.
   */
  public boolean retries(ErrorCode error) {
    return error.retryable() && checks > 1 && remainingMillis() > 0;
  }

  /** The pause before the next check; empty if the wait has timed out. */
  public Optional<Duration> nextPause() {
    long pause =
        Math.max(MIN_PAUSE_MILLIS, Math.min(MAX_PAUSE_MILLIS, elapsedMillis() / PAUSE_DIVISOR));
    return last
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(Math.min(pause, remainingMillis())));
  }

  private long remainingMillis() {
    return Math.max(0, timeoutMillis - elapsedMillis());
  }

  private long elapsedMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
  }
}

package io.cadastre.ufs.spi;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The time after which the caller stops waiting, on this process's monotonic clock. Immutable.
 *
 * @param atNanos a value of {@link System#nanoTime()}
 * @param cause of the requests that are sent under this deadline. It is here because the deadline
 *     reaches each of them, on whichever thread it is sent
 * @param retries whether a store with a limit on retries may send a failed request again
 */
public record StoreDeadline(long atNanos, RequestCause cause, boolean retries) {
  /** Longer deadlines are shortened to one day, so that nothing waits forever. */
  private static final long LONGEST_MILLIS = TimeUnit.DAYS.toMillis(1);

  public StoreDeadline(long atNanos, RequestCause cause) {
    this(atNanos, cause, true);
  }

  /** The deadline of a change. */
  public StoreDeadline(long atNanos) {
    this(atNanos, RequestCause.CHANGE);
  }

  public static StoreDeadline afterMillis(long millis) {
    long bounded = Math.max(0, Math.min(millis, LONGEST_MILLIS));
    return new StoreDeadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(bounded));
  }

  public static StoreDeadline after(Duration duration) {
    return afterMillis(duration.toMillis());
  }

  /** Returns the remaining nanoseconds, or 0 if the deadline has passed. */
  public long remainingNanos() {
    return Math.max(0, atNanos - System.nanoTime());
  }

  /** Returns the remaining milliseconds, rounded up, or 0 if the deadline has passed. */
  public long remainingMillis() {
    return (remainingNanos() + 999_999) / 1_000_000;
  }

  public boolean expired() {
    return remainingNanos() == 0;
  }

  /**
   * Checks the deadline. Call this before each request to a store.
   *
   * @throws UfsException UNAVAILABLE if the deadline has passed, so that the request is not sent
   */
  public void check() {
    if (expired()) {
      throw new UfsException(
          UfsException.Kind.UNAVAILABLE,
          "The deadline passed before the request was sent to the store; retry with a longer"
              + " timeout");
    }
  }

  public StoreDeadline withCause(RequestCause other) {
    return new StoreDeadline(atNanos, other, retries);
  }

  public StoreDeadline withRetries(boolean allowed) {
    return new StoreDeadline(atNanos, cause, allowed);
  }

  /** Returns the earlier of the two deadlines. */
  public StoreDeadline orEarlier(StoreDeadline other) {
    return atNanos - other.atNanos <= 0 ? this : other;
  }
}

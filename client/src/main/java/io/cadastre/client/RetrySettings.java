package io.cadastre.client;

/**
 * Controls how failed attempts are retried within a call's timeout.
 *
 * @param enabled false makes one attempt for each call, as test harnesses need
 * @param initialBackoffMillis the pause after the first BUSY or similar error; it doubles each time
 * @param maxBackoffMillis the longest pause
 * @param storeAttempts a call fails once this many of its attempts have ended with a store error
 * @param waiting what the client does while there is no leader
 */
public record RetrySettings(
    boolean enabled,
    int initialBackoffMillis,
    int maxBackoffMillis,
    int storeAttempts,
    Waiting waiting) {
  public static final RetrySettings DEFAULT =
      new RetrySettings(true, 5, 1_000, 3, Waiting.SILENTLY);

  public RetrySettings {
    Checks.require(initialBackoffMillis > 0, "initialBackoffMillis", "1 or more expected");
    Checks.require(
        maxBackoffMillis >= initialBackoffMillis,
        "maxBackoffMillis",
        "at least initialBackoffMillis expected");
    Checks.require(storeAttempts > 0, "storeAttempts", "1 or more expected");
  }

  public RetrySettings withEnabled(boolean newEnabled) {
    return new RetrySettings(
        newEnabled, initialBackoffMillis, maxBackoffMillis, storeAttempts, waiting);
  }

  public RetrySettings withWaiting(Waiting newWaiting) {
    return new RetrySettings(
        enabled, initialBackoffMillis, maxBackoffMillis, storeAttempts, newWaiting);
  }
}

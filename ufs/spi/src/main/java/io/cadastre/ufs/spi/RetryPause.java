package io.cadastre.ufs.spi;

import io.cadastre.core.time.Backoff;
import java.util.concurrent.ThreadLocalRandom;

/** The pause before a store repeats a request. Stateless. */
public final class RetryPause {
  private static final Backoff BACKOFF = Backoff.ofMillis(200, 5_000);

  private RetryPause() {}

  /**
   * Waits for a time that grows with the retries. Half of it is random, so that requests that were
   * throttled together do not return together.
   *
   * @param minMillis the pause that the store has asked for; 0 if it has not
   * @return false if the deadline allows no further attempt, or the thread was interrupted
   */
  public static boolean await(int retries, long minMillis, StoreDeadline deadline) {
    // Shorter pauses near the deadline leave time for the response.
    long half =
        Math.min(
                BACKOFF.millis(retries),
                Math.max(BACKOFF.millis(0), deadline.remainingMillis() / 3))
            / 2;
    long millis = Math.max(minMillis, half) + ThreadLocalRandom.current().nextLong(half);
    if (!deadline.retries() || millis + BACKOFF.millis(2) > deadline.remainingMillis()) {
      return false;
    }
    try {
      Thread.sleep(millis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

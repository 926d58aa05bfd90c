package io.cadastre.server.sync.pool;

import io.cadastre.core.time.TimeSource;
import java.util.concurrent.TimeUnit;

/**
 * Limits the average rate of store requests. A thread pays after its requests, because it knows
 * their number only then. Idle time earns no credit. Thread-safe.
 */
public final class RequestBudget {
  private final double nanosPerRequest;
  private final TimeSource time;
  private long paidUntilNanos;

  public RequestBudget(int requestsPerSecond, TimeSource time) {
    this.nanosPerRequest = (double) TimeUnit.SECONDS.toNanos(1) / requestsPerSecond;
    this.time = time;
    this.paidUntilNanos = time.nanoTime();
  }

  /** Waits until the rate allows these requests and all that were paid for before. */
  public void pay(double requests) throws InterruptedException {
    if (requests > 0) {
      TimeUnit.NANOSECONDS.sleep(charge(requests));
    }
  }

  /** Returns the time to wait. */
  synchronized long charge(double requests) {
    long now = time.nanoTime();
    long wait = Math.max(0, paidUntilNanos - now) + (long) (requests * nanosPerRequest);
    paidUntilNanos = now + wait;
    return wait;
  }
}

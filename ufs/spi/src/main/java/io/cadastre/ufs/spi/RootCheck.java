package io.cadastre.ufs.spi;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Lets concurrent callers share the request behind {@link UnderFileSystem#rootIdentity}, which
 * accompanies every other request to a store. At most one check runs at a time. Thread-safe.
 */
public final class RootCheck {
  private record Result(String identity, long beginNanos) {}

  private final long ttlNanos;
  private final Function<StoreDeadline, String> check;
  private final ReentrantLock running = new ReentrantLock(true);

  /** Null until a check has passed, and after one has failed. */
  private volatile Result last;

  /**
   * @param ttl how long a result is valid. With zero, a caller gets only the result of a check that
   *     began after its call
   * @param check returns the root's identity, or throws a {@link UfsException}
   */
  public RootCheck(Duration ttl, Function<StoreDeadline, String> check) {
    this.ttlNanos = ttl.toNanos();
    this.check = check;
  }

  public String identity(StoreDeadline deadline) {
    long calledNanos = System.nanoTime();
    Result known = last;
    if (isValid(known, calledNanos)) {
      return known.identity();
    }
    if (known == null || ttlNanos == 0) {
      awaitTurn(deadline);
    } else if (!running.tryLock()) {
      // Another caller is renewing the result.
      return known.identity();
    }
    try {
      known = last;
      return isValid(known, calledNanos) ? known.identity() : renew(deadline);
    } finally {
      running.unlock();
    }
  }

  private boolean isValid(Result result, long calledNanos) {
    return result != null && calledNanos - result.beginNanos() < ttlNanos;
  }

  private String renew(StoreDeadline deadline) {
    long beginNanos = System.nanoTime();
    Result renewed = null;
    try {
      renewed = new Result(check.apply(deadline), beginNanos);
      return renewed.identity();
    } finally {
      last = renewed;
    }
  }

  private void awaitTurn(StoreDeadline deadline) {
    try {
      while (!running.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        deadline.check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(
          UfsException.Kind.UNKNOWN, "Interrupted while waiting for the check of the root", e);
    }
  }
}

package io.cadastre.server.cluster.fitness;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Waits for a sign of life from threads that work off a queue. Busy threads give it by finishing
 * any task, and idle ones by running an empty task. For one thread at a time.
 */
final class Canary {
  private static final long POLL_MILLIS = 50;

  private final Executor threads;
  private final LongSupplier progress;

  /** Of the empty task that was queued last, so that at most one is in the queue. */
  private CountDownLatch ran = new CountDownLatch(0);

  /**
   * @param progress changes whenever the threads finish work
   */
  Canary(Executor threads, LongSupplier progress) {
    this.threads = threads;
    this.progress = progress;
  }

  void await() throws InterruptedException {
    long before = progress.getAsLong();
    boolean queued = ran.getCount() > 0;
    do {
      queued = queued || submit();
      if (!queued) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      } else if (ran.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        return;
      }
    } while (progress.getAsLong() == before);
  }

  private boolean submit() {
    CountDownLatch next = new CountDownLatch(1);
    try {
      threads.execute(next::countDown);
      ran = next;
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  /** Waits until some work has no more to do, or has made progress. */
  static void awaitProgress(BooleanSupplier isPending, LongSupplier progress)
      throws InterruptedException {
    long before = progress.getAsLong();
    while (isPending.getAsBoolean() && progress.getAsLong() == before) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }
}

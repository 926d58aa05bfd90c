package io.cadastre.hadoop.http;

import java.io.IOException;
import java.security.PrivilegedAction;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * Aborts one blocked request when its master fails a health check. It needs a thread of its own,
 * because HttpURLConnection cannot resume waiting after a timeout.
 */
final class Watchdog {
  private static final Executor THREADS =
      Executors.newCachedThreadPool(new DaemonThreads("cadastre-watchdog"));

  private final Runnable abort;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile boolean aborted;

  Watchdog(Runnable abort) {
    this.abort = abort;
  }

  /** Calls {@code works} as the current user, after each {@code silenceMillis}. */
  void start(int silenceMillis, BooleanSupplier works) throws IOException {
    UserGroupInformation user = UserGroupInformation.getCurrentUser();
    THREADS.execute(() -> watch(silenceMillis, user, works::getAsBoolean));
  }

  private void watch(
      int silenceMillis, UserGroupInformation user, PrivilegedAction<Boolean> works) {
    try {
      // Continues after an abort, which has no effect on a request that is still connecting.
      while (!stopped.await(silenceMillis, TimeUnit.MILLISECONDS)) {
        if (!user.doAs(works)) {
          abortUnlessStopped();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void abortUnlessStopped() {
    if (stopped.getCount() > 0) {
      aborted = true;
      abort.run();
    }
  }

  boolean hasAborted() {
    return aborted;
  }

  /** No abort happens after this call. */
  synchronized void stop() {
    stopped.countDown();
  }
}

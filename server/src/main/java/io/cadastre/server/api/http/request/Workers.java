package io.cadastre.server.api.http.request;

import io.cadastre.core.thread.Threads;
import io.cadastre.server.state.admission.FairExecutor;
import io.cadastre.server.state.admission.User;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The API's threads for work that must not run on an event loop. Thread-safe. */
public final class Workers implements AutoCloseable {
  private static final int BLOCKING_QUEUE = 256;
  private static final long STOP_SECONDS = 10;

  private final ThreadPoolExecutor blockingThreads;
  private final FairExecutor blocking;
  private final ScheduledThreadPoolExecutor background =
      Threads.scheduler(2, Threads.numbered("http-background"));

  /**
   * @param threads for the routes that block; one user gets at most half of them
   */
  public Workers(int threads) {
    blockingThreads = pool("http-blocking", threads);
    blocking = new FairExecutor(blockingThreads, threads, threads / 2, BLOCKING_QUEUE);
  }

  /** A pool whose queue the caller must bound. */
  public static ThreadPoolExecutor pool(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Threads.numbered(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** For the few routes that wait on a thread. It rejects a task if the user's queue is full. */
  Executor blocking(User user) {
    return user.on(blocking);
  }

  /** Runs a short step of an admitted request; after {@link #close}, on the current thread. */
  public void background(Runnable task) {
    try {
      background.execute(task);
    } catch (RejectedExecutionException stopping) {
      task.run();
    }
  }

  /** Runs a short task later, unless the endpoint is closed. */
  public void after(Duration delay, Runnable task) {
    try {
      background.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException stopping) {
      // The connection that waits for it is closed.
    }
  }

  public void every(Duration period, Runnable task) {
    background.scheduleAtFixedRate(task, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Finishes the background steps, which release views, before the inode store is closed. */
  @Override
  public void close() {
    blocking.close();
    blockingThreads.shutdownNow();
    background.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    background.shutdown();
    try {
      background.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.cadastre.ufs.s3.request;

import io.cadastre.core.thread.Threads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The scheduler that aborts the late requests of all clients. Without it, the SDK gives each client
 * five threads that never end. The SDK does not shut down a scheduler that it is given.
 */
public final class RequestTimeouts {
  /** A task only closes a connection, and interrupts its caller. */
  private static final int THREADS = 4;

  private static final long IDLE_SECONDS = 30;

  private static final ScheduledExecutorService SCHEDULER = create();

  private RequestTimeouts() {}

  /** Call it once for each client. */
  public static ScheduledExecutorService scheduler() {
    return SCHEDULER;
  }

  private static ScheduledExecutorService create() {
    ScheduledThreadPoolExecutor scheduler =
        Threads.scheduler(THREADS, Threads.named("s3-timeouts"));
    scheduler.setRemoveOnCancelPolicy(true);
    scheduler.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    scheduler.allowCoreThreadTimeOut(true);
    return scheduler;
  }
}

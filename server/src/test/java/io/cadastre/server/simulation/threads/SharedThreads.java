package io.cadastre.server.simulation.threads;

import io.cadastre.core.thread.Threads;
import io.cadastre.server.simulation.scheduler.JdkCalls;
import io.cadastre.server.simulation.scheduler.Replaces;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Replaces the pools that a whole process shares, because a simulated thread belongs to one machine
 * and one run.
 */
public final class SharedThreads {
  private SharedThreads() {}

  @Replaces("io/cadastre/core/thread/ThreadShare")
  public static void borrow(Runnable task) {
    // The agent loads this class before it can rewrite it.
    JdkCalls.start(Threads.daemon("shared", task));
  }

  @Replaces("io/cadastre/ufs/s3/request/RequestTimeouts")
  public static ScheduledExecutorService scheduler() {
    ScheduledThreadPoolExecutor scheduler = Threads.scheduler(1, Threads.named("s3-timeouts"));
    scheduler.setRemoveOnCancelPolicy(true);
    scheduler.setKeepAliveTime(1, TimeUnit.SECONDS);
    scheduler.allowCoreThreadTimeOut(true);
    return scheduler;
  }
}

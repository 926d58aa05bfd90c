package io.cadastre.core.thread;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the threads of the master, the Java client and the command line. Each thread has a name,
 * and logs the exception that ends it. The caller starts the thread.
 *
 * <p>Netty's executors keep Netty's factory: they need its subclass of {@link Thread}, and Netty
 * handles the failures of their tasks.
 */
public final class Threads {
  private Threads() {}

  /** Returns a thread that does not keep the JVM running. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(Threads::report);
    return thread;
  }

  /**
   * Returns a daemon thread that a master cannot work without. If an exception ends the thread, the
   * master halts, so that another master takes over.
   *
   * <p>A thread that runs a store plug-in or background work is not vital. Its failure would
   * probably repeat on each new leader, and so stop a cluster that can still serve calls.
   *
   * @param halt receives the reason and the exception, on the failed thread
   */
  public static Thread vital(String name, Runnable task, BiConsumer<String, Throwable> halt) {
    Thread thread = daemon(name, task);
    thread.setUncaughtExceptionHandler((failed, cause) -> {
      try {
        logDeath(failed, cause);
      } finally {
        halt.accept(
            "A vital thread has died: " + name + ". Keep the log, and restart this master", cause);
      }
    });
    return thread;
  }

  /** Returns a factory of daemon threads that all have this name. */
  public static ThreadFactory named(String name) {
    return task -> daemon(name, task);
  }

  /** Returns a factory of daemon threads with the names `prefix-1`, `prefix-2` and so on. */
  public static ThreadFactory numbered(String prefix) {
    AtomicInteger number = new AtomicInteger();
    return task -> daemon(prefix + "-" + number.incrementAndGet(), task);
  }

  /**
   * Returns a scheduler that logs the exceptions of its tasks. The JDK's scheduler only stores an
   * exception in the task's future, so a periodic task would stop unnoticed.
   */
  public static ScheduledThreadPoolExecutor scheduler(int threads, ThreadFactory factory) {
    return new ScheduledThreadPoolExecutor(threads, factory) {
      @Override
      protected void afterExecute(Runnable task, Throwable unused) {
        if (task instanceof Future<?> future && future.isDone() && !isShutdown()) {
          logFailure(future);
        }
      }
    };
  }

  private static void logFailure(Future<?> done) {
    try {
      if (!done.isCancelled()) {
        done.get();
      }
    } catch (ExecutionException e) {
      String thread = Thread.currentThread().getName();
      log().error("A task on the thread {} has failed, and is not repeated", thread, e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The JVM's handling still follows, for programs that have a default handler or no logger. */
  private static void report(Thread thread, Throwable cause) {
    logDeath(thread, cause);
    thread.getThreadGroup().uncaughtException(thread, cause);
  }

  private static void logDeath(Thread thread, Throwable cause) {
    log().error("The thread {} has died of an unexpected exception", thread.getName(), cause);
  }

  /** Not a constant, so that creating a thread does not initialize logging. */
  private static Logger log() {
    return LoggerFactory.getLogger(Threads.class);
  }
}

package io.cadastre.core.thread;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An executor that borrows its threads from one pool for the whole process, and holds none while it
 * is idle. It suits components that exist many times, such as the store of each mount. The pool has
 * no limit, so the tasks of one share never delay those of another. Thread-safe.
 *
 * <p>A borrowed thread has the share's name, and the context class loader of the task's submitter.
 *
 * <p>With pools for each mount, the number of threads would follow the mounts instead of the
 * concurrent requests.
 */
public final class ThreadShare implements Executor, AutoCloseable {
  private static final long IDLE_SECONDS = 30;
  private static final String IDLE_NAME = "shared-idle";

  private static final Executor POOL =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Threads.named(IDLE_NAME));

  private record Task(Runnable work, ClassLoader loader) {
    static Task of(Runnable work) {
      return new Task(work, Thread.currentThread().getContextClassLoader());
    }
  }

  private final String name;
  private final int maxThreads;

  // Guarded by this.
  private final Queue<Task> waiting = new ArrayDeque<>();
  private final Set<Thread> running = new HashSet<>();
  private int borrowed;
  private boolean closed;

  /**
   * @param maxThreads further tasks wait in order; the caller must bound their number
   */
  public ThreadShare(String name, int maxThreads) {
    this.name = name;
    this.maxThreads = maxThreads;
  }

  /**
   * @throws RejectedExecutionException if the share is closed
   */
  @Override
  public synchronized void execute(Runnable work) {
    if (closed) {
      throw new RejectedExecutionException(name + " is closed");
    }
    if (!tryExecute(work)) {
      waiting.add(Task.of(work));
    }
  }

  /** Starts a task and returns true, unless it would have to wait or the share is closed. */
  public synchronized boolean tryExecute(Runnable work) {
    if (closed || borrowed == maxThreads) {
      return false;
    }
    Task first = Task.of(work);
    borrow(() -> runFrom(first));
    borrowed++;
    return true;
  }

  /**
   * The simulation replaces this, because none of its threads may serve two machines or two runs.
   */
  private static void borrow(Runnable task) {
    POOL.execute(task);
  }

  private void runFrom(Task first) {
    Thread thread = Thread.currentThread();
    thread.setName(name);
    enter(thread);
    for (Task task = first; task != null; task = nextOrLeave(thread)) {
      thread.setContextClassLoader(task.loader());
      try {
        task.work().run();
      } catch (RuntimeException | Error e) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
    thread.setName(IDLE_NAME);
  }

  private synchronized void enter(Thread thread) {
    running.add(thread);
    if (closed) {
      thread.interrupt();
    }
  }

  /** Returns null when the thread goes back to the pool. No interrupt reaches its next task. */
  private synchronized Task nextOrLeave(Thread thread) {
    Thread.interrupted();
    Task next = waiting.poll();
    if (next == null) {
      running.remove(thread);
      borrowed--;
    }
    return next;
  }

  /** Drops the waiting tasks, and interrupts the running ones without waiting for them. */
  @Override
  public synchronized void close() {
    closed = true;
    waiting.clear();
    running.forEach(Thread::interrupt);
  }
}

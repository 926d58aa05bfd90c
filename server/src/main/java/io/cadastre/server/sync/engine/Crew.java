package io.cadastre.server.sync.engine;

import io.cadastre.server.sync.pool.SyncPool;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The threads of one run: its own from start to end, and helpers while there is work for them and
 * no other run waits for their thread. A failure of one thread ends the work of all.
 */
final class Crew {
  private final SyncPool pool;
  private final long mountId;
  private final WorkQueue queue;
  private final IntSupplier maxHelpers;
  private final Supplier<Worker> newHelper;

  // Guarded by this.
  private int helpers;
  private Throwable failure;

  Crew(
      SyncPool pool,
      long mountId,
      WorkQueue queue,
      IntSupplier maxHelpers,
      Supplier<Worker> newHelper) {
    this.pool = pool;
    this.mountId = mountId;
    this.queue = queue;
    this.maxHelpers = maxHelpers;
    this.newHelper = newHelper;
  }

  /** Works until the queue is empty and all helpers have left. Throws the first failure. */
  void work(Worker own) throws InterruptedException {
    try {
      do {
        drain(own, true);
      } while (awaitMore());
    } catch (InterruptedException | RuntimeException | Error e) {
      fail(e);
    }
    awaitHelpers();
    if (failure instanceof InterruptedException e) {
      throw e;
    }
    if (failure instanceof Error e) {
      throw e;
    }
    if (failure != null) {
      throw (RuntimeException) failure;
    }
  }

  /** Wakes the run's thread and starts helpers, if tasks are waiting. */
  private void recruit() {
    while (mayRecruit()) {
      if (!pool.help(mountId, this::help)) {
        left();
        return;
      }
    }
  }

  private synchronized boolean mayRecruit() {
    notifyAll();
    boolean more = failure == null && helpers < maxHelpers.getAsInt() && queue.waiting() > helpers;
    helpers += more ? 1 : 0;
    return more;
  }

  private synchronized void left() {
    helpers--;
    notifyAll();
  }

  private void help() {
    try {
      drain(newHelper.get(), false);
    } catch (InterruptedException | RuntimeException | Error e) {
      fail(e);
    } finally {
      left();
    }
  }

  private void drain(Worker worker, boolean own) throws InterruptedException {
    while (true) {
      WorkQueue.Task next = take(own);
      if (next == null) {
        // New directories enter the queue when their creation is applied.
        worker.reconciler.settle();
        next = take(own);
      }
      if (next == null) {
        return;
      }
      recruit();
      worker.work(next);
    }
  }

  private WorkQueue.Task take(boolean own) {
    boolean yields = !own && pool.isWanted();
    synchronized (this) {
      return failure == null && !yields ? queue.take() : null;
    }
  }

  private synchronized void fail(Throwable cause) {
    failure = failure == null ? cause : failure;
    notifyAll();
  }

  /** Waits for helpers to find more; false if all is done. */
  private synchronized boolean awaitMore() throws InterruptedException {
    while (failure == null && queue.waiting() == 0 && helpers > 0) {
      wait();
    }
    return failure == null && queue.waiting() > 0;
  }

  /** No thread may use the run's resources once it has ended. */
  private synchronized void awaitHelpers() {
    boolean interrupted = false;
    while (helpers > 0) {
      try {
        wait();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.cadastre.server.sync.pool;

import io.cadastre.server.state.admission.FairQueue;
import io.cadastre.server.state.admission.User;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs syncs on a fixed number of threads, with a bounded queue. A run may take more threads as
 * helpers, but only while no other run is waiting, and returns them as soon as one is.
 *
 * <p>A hung store cannot block the syncs of other mounts. One mount never holds all threads, unless
 * the pool has only one. While any mount is without a thread, a mount that has some gets another
 * only if as many stay free as it then holds. So the first mount gets at most half of the threads,
 * the second at most half of the rest, and so on. In the queue, users take turns. Thread-safe.
 */
public final class SyncPool {
  /** A run that waits for a thread. */
  private record Waiting(long mountId, Runnable run) {}

  private final Executor threads;
  private final int size;
  // Guarded by this.
  private final FairQueue<Waiting> waiting;
  private final Map<Long, Integer> busyByMount = new HashMap<>();
  private int busy;
  private int mounts = 1;

  /**
   * @param threads starts each task immediately, without a queue
   * @param size the maximum number of concurrent tasks
   * @param mostWaiting the maximum number of queued runs
   */
  public SyncPool(Executor threads, int size, int mostWaiting) {
    this.threads = threads;
    this.size = size;
    this.waiting = new FairQueue<>(mostWaiting);
  }

  /**
   * Runs a sync of this mount as soon as a thread is available for it.
   *
   * @param mountCount the current number of mounts
   * @throws RejectedExecutionException if the queue is full
   */
  public void run(long mountId, User user, int mountCount, Runnable run) {
    synchronized (this) {
      mounts = mountCount;
      if (!hasRoom(mountId)) {
        if (!waiting.offer(user, new Waiting(mountId, run))) {
          throw new RejectedExecutionException("too many syncs are queued");
        }
        return;
      }
      take(mountId);
    }
    start(mountId, run);
  }

  /** Starts a helper for a sync of this mount, if a thread is free and no run is waiting. */
  public boolean help(long mountId, Runnable helper) {
    synchronized (this) {
      if (!waiting.isEmpty() || !hasRoom(mountId)) {
        return false;
      }
      take(mountId);
    }
    start(mountId, helper);
    return true;
  }

  /** Whether a run is waiting for a thread, so that helpers should release theirs. */
  public synchronized boolean isWanted() {
    return !waiting.isEmpty();
  }

  /** The number of busy threads. */
  public synchronized int busy() {
    return busy;
  }

  /** The number of runs that are waiting for a thread. */
  public synchronized int waiting() {
    return waiting.size();
  }

  private boolean hasRoom(long mountId) {
    int then = busyByMount.getOrDefault(mountId, 0) + 1;
    if (busy == size || then == 1) {
      return busy < size;
    }
    boolean othersMayCome = mounts > busyByMount.size();
    return then < size && (!othersMayCome || size - busy - 1 >= then);
  }

  private void take(long mountId) {
    busy++;
    busyByMount.merge(mountId, 1, Integer::sum);
  }

  private void start(long mountId, Runnable task) {
    try {
      threads.execute(() -> {
        try {
          task.run();
        } finally {
          free(mountId);
        }
      });
    } catch (RejectedExecutionException e) {
      release(mountId);
      throw e;
    }
  }

  private synchronized void release(long mountId) {
    busy--;
    busyByMount.computeIfPresent(mountId, (id, count) -> count == 1 ? null : count - 1);
  }

  private void free(long mountId) {
    release(mountId);
    for (Waiting next = next(); next != null; next = next()) {
      try {
        start(next.mountId(), next.run());
      } catch (RejectedExecutionException shutDown) {
        // The master is stopping, and has already failed the calls that wait.
        return;
      }
    }
  }

  /** Reserves a thread for the next run that may have one; null if there is no such run. */
  private synchronized Waiting next() {
    Waiting next = busy < size ? waiting.poll(run -> hasRoom(run.mountId())) : null;
    if (next != null) {
      take(next.mountId());
    }
    return next;
  }
}

package io.cadastre.server.transaction.lock;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.TimeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The path locks of one leadership term. Each term gets a new table. Closing the old one drops all
 * of its locks and waiters.
 *
 * <p>A request is granted as a whole, in order of arrival. It waits for conflicting holders of its
 * keys, and for earlier conflicting waiters. One exception keeps a slow exclusive request from
 * stalling others: new shared requests may pass it for {@link LockSettings#patience} after its
 * arrival. No request starves, even if it needs many keys.
 *
 * <p>Thread-safe; apart from {@code await}, methods block only on a short mutex. A future that had
 * to wait is completed on the given executor, never on the releasing thread. Only if the executor
 * rejects the task does the future fail on that thread. The executor must not run tasks on the
 * calling thread.
 *
 * <p>The class is not final, so that tests can show what happens to a cluster with broken locks.
 */
public class LockTable implements AutoCloseable {
  private final long term;
  private final LockSettings settings;
  private final TimeSource time;
  private final Executor resumer;

  /** Guards the fields below and their contents. LockTableMeasurement shows why one is enough. */
  private final Object mutex = new Object();

  private final LockStates states;
  private final Deadlines deadlines;
  private final LockMetrics metrics;
  private long waited;
  private long timedOut;
  private long refused;
  private boolean closed;

  /**
   * @param term the leadership term, which errors and handles report
   * @param timer runs a short task when a deadline passes; must not be shut down before this is
   *     closed
   * @param resumer resumes the requests that had to wait; if it rejects a task, that request fails
   *     with BUSY and its locks are freed
   */
  public LockTable(
      long term,
      LockSettings settings,
      TimeSource time,
      ScheduledExecutorService timer,
      Executor resumer) {
    this(term, settings, time, timer, resumer, LockMetrics.NONE);
  }

  /** Creates a table that reports waits to the given metrics. */
  public LockTable(
      long term,
      LockSettings settings,
      TimeSource time,
      ScheduledExecutorService timer,
      Executor resumer,
      LockMetrics metrics) {
    this.term = term;
    this.metrics = metrics;
    this.settings = settings;
    this.time = time;
    this.resumer = resumer;
    this.states = new LockStates(time);
    this.deadlines = new Deadlines(time, timer, this::expireDue);
  }

  public long term() {
    return term;
  }

  /**
   * Requests locks. If they are free, the returned future is already complete. Cancelling the
   * future leaves the queue.
   *
   * <p>The future fails with a {@link MetadataException}, and nothing is held: LOCK_TIMEOUT if the
   * deadline passes first, BUSY if too many requests are waiting or too many keys are in use, or
   * NOT_LEADER if the table is closed.
   *
   * @param deadlineNanos on the time source's monotonic clock; if it has passed, only locks that
   *     are free immediately are granted
   */
  public CompletableFuture<LockedPaths> acquire(LockRequest request, long deadlineNanos) {
    return acquire(request, deadlineNanos, null, true);
  }

  /**
   * @param bounded false for a thread that waits, because the number of threads is its bound
   */
  private CompletableFuture<LockedPaths> acquire(
      LockRequest request, long deadlineNanos, Object owner, boolean bounded) {
    LockedPaths handle = new LockedPaths(this, request, owner);
    KeyState[] found = new KeyState[request.size()];
    Waiter waiter;
    synchronized (mutex) {
      if (closed) {
        return CompletableFuture.failedFuture(LockErrors.notLeader(term));
      }
      if (bounded && !states.hasRoom(request)) {
        refused++;
        return CompletableFuture.failedFuture(LockErrors.tooManyKeys(LockStates.MAX_LARGE_KEYS));
      }
      int blockedOn = states.tryGrant(handle, found);
      if (blockedOn < 0) {
        return CompletableFuture.completedFuture(handle);
      }
      if (states.waiting() >= settings.maxWaiters()) {
        refused++;
        return CompletableFuture.failedFuture(LockErrors.tooManyWaiters(settings.maxWaiters()));
      }
      long now = time.nanoTime();
      if (now - deadlineNanos >= 0) {
        timedOut++;
        return CompletableFuture.failedFuture(
            LockErrors.timeout(request.key(blockedOn).toString(), 0));
      }
      long patientUntil = now + settings.patience().toNanos();
      waiter = new Waiter(handle, waited++, now, deadlineNanos, patientUntil, blockedOn);
      deadlines.add(waiter);
      states.enqueue(waiter);
    }
    waiter.future.whenComplete((locked, failure) -> {
      if (failure != null) {
        giveUp(waiter);
      }
    });
    return waiter.future;
  }

  /**
   * Like {@link #acquire}, but blocks the calling thread.
   *
   * @throws ExecutionException with the failure of {@link #acquire}
   * @throws InterruptedException if the thread is interrupted; nothing is held or granted later
   */
  public LockedPaths await(LockRequest request, long deadlineNanos)
      throws InterruptedException, ExecutionException {
    return await(request, deadlineNanos, null);
  }

  /** Also records the owner of the locks, for {@link #heldByOthers}. */
  public LockedPaths await(LockRequest request, long deadlineNanos, Object owner)
      throws InterruptedException, ExecutionException {
    CompletableFuture<LockedPaths> asked = acquire(request, deadlineNanos, owner, false);
    try {
      return asked.get();
    } catch (InterruptedException e) {
      if (!asked.cancel(false) && !asked.isCompletedExceptionally()) {
        asked.join().close();
      }
      throw e;
    }
  }

  /**
   * Takes the locks if they are free, and no waiter with precedence needs one of them.
   *
   * @throws MetadataException NOT_LEADER if the table is closed
   */
  public Optional<LockedPaths> tryAcquire(LockRequest request) {
    return tryAcquire(request, null);
  }

  /** Also records the owner of the locks, for {@link #heldByOthers}. */
  public Optional<LockedPaths> tryAcquire(LockRequest request, Object owner) {
    LockedPaths handle = new LockedPaths(this, request, owner);
    KeyState[] found = new KeyState[request.size()];
    synchronized (mutex) {
      if (closed) {
        throw LockErrors.notLeader(term);
      }
      return states.tryGrant(handle, found) < 0 ? Optional.of(handle) : Optional.empty();
    }
  }

  /**
   * The locks of all but this owner, including at least those that would block a write of the path.
   */
  public List<LockedPaths> heldByOthers(NamespacePath path, Object owner) {
    LockRequest write = LockRequest.forWrite(path);
    synchronized (mutex) {
      return states.isContended(write) ? states.grantedToOthers(owner) : List.of();
    }
  }

  boolean isHeld(LockedPaths handle) {
    synchronized (mutex) {
      return !closed && handle.states != null;
    }
  }

  void release(LockedPaths handle) {
    List<Waiter> granted = free(handle);
    if (!granted.isEmpty()) {
      resume(granted);
    }
  }

  /** Frees the keys, unless they are already freed, and returns the waiters that got them. */
  private List<Waiter> free(LockedPaths handle) {
    synchronized (mutex) {
      if (closed || handle.states == null) {
        return List.of();
      }
      List<Waiter> granted = states.release(handle);
      stopWaiting(granted);
      return granted;
    }
  }

  /** Dequeues a waiter whose future was cancelled. One that has failed is already dequeued. */
  private void giveUp(Waiter waiter) {
    List<Waiter> granted = new ArrayList<>(0);
    synchronized (mutex) {
      if (states.isWaiting(waiter)) {
        deadlines.remove(waiter);
        states.abandon(waiter, granted);
        stopWaiting(granted);
      }
    }
    resume(granted);
  }

  private void stopWaiting(List<Waiter> granted) {
    for (Waiter waiter : granted) {
      deadlines.remove(waiter);
      waiter.handle.waitedNanos = Math.max(1, time.nanoTime() - waiter.arrivedNanos);
      metrics.waited(waiter.handle.waitedNanos);
    }
  }

  /** Completes futures outside the mutex. Does not recurse, however many tasks are rejected. */
  private void resume(List<Waiter> granted) {
    ArrayDeque<Waiter> open = new ArrayDeque<>(granted);
    for (Waiter waiter = open.poll(); waiter != null; waiter = open.poll()) {
      Waiter next = waiter;
      try {
        resumer.execute(() -> handOver(next));
      } catch (RejectedExecutionException e) {
        open.addAll(free(next.handle));
        next.future.completeExceptionally(LockErrors.noThread(e));
      }
    }
  }

  /** Releases the locks if the caller has cancelled the future, because no one else would. */
  private static void handOver(Waiter waiter) {
    if (!waiter.future.complete(waiter.handle)) {
      waiter.handle.close();
    }
  }

  private void fail(Waiter waiter, MetadataException failure) {
    try {
      resumer.execute(() -> waiter.future.completeExceptionally(failure));
    } catch (RejectedExecutionException e) {
      // The failure must not be lost, and delivering it is cheap enough for this thread.
      failure.addSuppressed(e);
      waiter.future.completeExceptionally(failure);
    }
  }

  /**
   * Fails all waiters whose deadline has passed. The timer calls this; an early call is harmless.
   */
  void expireDue() {
    List<Waiter> due = new ArrayList<>();
    List<Waiter> granted = new ArrayList<>();
    long now;
    synchronized (mutex) {
      if (closed) {
        return;
      }
      now = time.nanoTime();
      for (Waiter waiter = deadlines.pollDue(now);
          waiter != null;
          waiter = deadlines.pollDue(now)) {
        // Removing an earlier waiter in this loop may have granted this one.
        if (states.isWaiting(waiter)) {
          states.abandon(waiter, granted);
          due.add(waiter);
          metrics.timedOut();
        }
      }
      stopWaiting(granted);
      timedOut += due.size();
      deadlines.setAlarmForNext();
    }
    for (Waiter waiter : due) {
      fail(waiter, LockErrors.timeout(waiter.blockedOnKey(), now - waiter.arrivedNanos));
    }
    resume(granted);
  }

  /** Ends the term. All waiters fail with NOT_LEADER, and all held locks become void. */
  @Override
  public void close() {
    List<Waiter> left = new ArrayList<>();
    synchronized (mutex) {
      closed = true;
      states.waiters().forEach(left::add);
      states.clear();
      deadlines.clear();
    }
    for (Waiter waiter : left) {
      fail(waiter, LockErrors.notLeader(term));
    }
  }

  /**
   * Returns the current numbers of holders and waiters.
   *
   * @param mostBlocked how many of the most contended keys to report; unless it is 0, this visits
   *     every waiter
   */
  public LockSnapshot snapshot(int mostBlocked) {
    Map<String, LockSnapshot.BlockedKey> blocked = new HashMap<>();
    LockSnapshot counts;
    synchronized (mutex) {
      long now = time.nanoTime();
      long longest = states.waiting() == 0 ? 0 : now - states.oldest().arrivedNanos;
      if (mostBlocked > 0) {
        for (Waiter waiter : states.waiters()) {
          String key = waiter.blockedOnKey();
          blocked.merge(
              key,
              new LockSnapshot.BlockedKey(key, 1, now - waiter.arrivedNanos),
              LockSnapshot.BlockedKey::plus);
        }
      }
      counts =
          new LockSnapshot(
              term,
              states.handles(),
              states.locks(),
              states.keys(),
              states.waiting(),
              longest,
              waited,
              timedOut,
              refused,
              List.of());
    }
    return counts.withMostBlocked(blocked.values(), mostBlocked);
  }
}

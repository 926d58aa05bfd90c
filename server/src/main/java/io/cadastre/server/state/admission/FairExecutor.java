package io.cadastre.server.state.admission;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks on a bounded number of threads, with one queue for each user, in round-robin order. A
 * user's first task therefore waits for one task of each other user, however many those have
 * queued. Tasks get their user from {@link User#on}. A task without a user continues work that was
 * admitted earlier, so it is never overtaken by a newer task. Thread-safe.
 */
public final class FairExecutor implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(FairExecutor.class);

  /**
   * @param resumed whether it is the rest of a task that has already started
   */
  record UserTask(User user, Runnable task, boolean resumed) implements Runnable {
    @Override
    public void run() {
      task.run();
    }
  }

  private record Entry(Lane lane, Runnable task, long sequence) {}

  /** The tasks of one user. Exists while one of them is queued or running. */
  private static final class Lane {
    final User user;
    final ArrayDeque<Entry> queued = new ArrayDeque<>(4);
    int running;

    Lane(User user) {
      this.user = user;
    }
  }

  private final Executor pool;
  private final int threads;
  private final int threadsPerUser;
  private final int capacity;

  // Guarded by this.
  private final Map<User, Lane> lanes = new HashMap<>();
  private final Lane shared = new Lane(null);

  /** The users' lanes that have a queued task, in the order of their turns. */
  private final ArrayDeque<Lane> rotation = new ArrayDeque<>();

  private int running;
  private int queued;
  private long sequence;
  private boolean closed;
  private long finished;

  /**
   * @param pool has at least {@code threads} threads, and rejects tasks only after its shutdown
   * @param threadsPerUser if below {@code threads}, tasks are expected to be long: a user then also
   *     gets no further thread while it has as many as are idle
   * @param capacity the number of tasks that may be queued; each user gets a share
   */
  public FairExecutor(Executor pool, int threads, int threadsPerUser, int capacity) {
    this.pool = pool;
    this.threads = threads;
    this.threadsPerUser = threadsPerUser;
    this.capacity = capacity;
  }

  @Override
  public void execute(Runnable task) {
    Entry first;
    synchronized (this) {
      add(task);
      first = next();
    }
    if (first != null) {
      start(first);
    }
  }

  private void add(Runnable task) {
    UserTask owned = task instanceof UserTask known ? known : null;
    boolean resumed = owned != null && owned.resumed();
    Lane lane = owned == null ? shared : lanes.get(owned.user());
    int waiting = lane == null ? 0 : lane.queued.size();
    if (closed || !(resumed || Shares.isWithinShare(waiting + 1, capacity - queued - 1))) {
      throw new RejectedExecutionException(closed ? "The pool is closed" : "The queue is full");
    }
    if (lane == null) {
      lane = new Lane(owned.user());
      lanes.put(lane.user, lane);
    }
    if (waiting == 0 && lane != shared) {
      rotation.add(lane);
    }
    Entry entry = new Entry(lane, task, sequence++);
    if (resumed) {
      lane.queued.addFirst(entry);
    } else {
      lane.queued.addLast(entry);
    }
    queued++;
  }

  /** Removes the task whose turn it is and counts it as running; null if none may start. */
  private Entry next() {
    if (queued == 0 || running == threads || closed) {
      return null;
    }
    Lane lane = !shared.queued.isEmpty() && mayRun(shared) ? shared : null;
    // Skips only lanes that have a running task, so at most one for each thread.
    for (Iterator<Lane> turns = rotation.iterator(); turns.hasNext(); ) {
      Lane candidate = turns.next();
      if (mayRun(candidate)) {
        if (lane == null || oldest(candidate) < oldest(shared)) {
          turns.remove();
          lane = candidate;
        }
        break;
      }
    }
    if (lane == null) {
      return null;
    }
    Entry entry = lane.queued.remove();
    if (lane != shared && !lane.queued.isEmpty()) {
      rotation.add(lane);
    }
    queued--;
    running++;
    lane.running++;
    return entry;
  }

  private static long oldest(Lane lane) {
    return lane.queued.element().sequence();
  }

  private boolean mayRun(Lane lane) {
    return threadsPerUser == threads || lane.running < Math.min(threadsPerUser, threads - running);
  }

  private void start(Entry first) {
    pool.execute(() -> work(first));
  }

  private void work(Entry first) {
    Entry entry = first;
    while (entry != null) {
      try {
        entry.task().run();
      } catch (RuntimeException e) {
        LOG.error("A task failed", e);
      } catch (Error e) {
        // It ends this thread, so another one takes over.
        Entry successor = finish(entry);
        if (successor != null) {
          start(successor);
        }
        throw e;
      }
      entry = finish(entry);
    }
  }

  /** Returns the current thread's next task, or null. */
  private synchronized Entry finish(Entry done) {
    Lane lane = done.lane();
    finished++;
    running--;
    lane.running--;
    if (lane != shared && lane.running == 0 && lane.queued.isEmpty()) {
      lanes.remove(lane.user);
    }
    Entry own = next();
    // One more idle thread can allow more than one user to start a task.
    for (Entry other = next(); other != null; other = next()) {
      start(other);
    }
    return own;
  }

  /** The number of tasks that have ended. */
  public synchronized long finished() {
    return finished;
  }

  /** Starts no more tasks. Must be called before the pool is shut down. */
  public synchronized void close() {
    closed = true;
  }
}

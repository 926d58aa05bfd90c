package io.cadastre.server.transaction;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.state.admission.FairQueue;
import io.cadastre.server.state.admission.User;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares one pool of threads between mounts, so that a store that hangs takes its own share and not
 * the others': each mount has at most `perMount` tasks running and `queuePerMount` waiting. Users
 * share that queue and take turns. Thread-safe; never blocks.
 *
 * <p>A mount whose tasks are short runs fewer of them at a time. They keep a processor busy instead
 * of waiting, so further threads would only compete with the journal.
 */
public final class StoreExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(StoreExecutor.class);

  /** A mount runs at least this many tasks at a time, if its share allows. */
  private static final int MIN_RUNNING =
      Math.max(8, 2 * Runtime.getRuntime().availableProcessors());

  /** A mount runs one task for each such part of a task's duration. */
  private static final long NANOS_PER_THREAD = 125_000;

  /** The factor by which one task moves the estimate of the median duration. */
  private static final double STEP = 1.1;

  private static final int MAX_ESTIMATES = 10_000;

  private final Executor pool;
  private final LongSupplier nanos;
  private final int perMount;
  private final int queuePerMount;
  // Guarded by this. Only mounts with something to do have a lane.
  private final Map<Long, Lane> lanes = new HashMap<>();

  /** By mount id: how many tasks it may run. A mount begins with its whole share. */
  private final Cache<Long, Double> limits =
      Caffeine.newBuilder().maximumSize(MAX_ESTIMATES).executor(Runnable::run).build();

  private final class Lane {
    private final FairQueue<Runnable> waiting = new FairQueue<>(queuePerMount);
    private int running;
  }

  /**
   * @param pool bounded; must not run tasks on the calling thread
   * @param perMount tasks of one mount at once
   * @param queuePerMount tasks of one mount that may wait
   */
  public StoreExecutor(Executor pool, int perMount, int queuePerMount, LongSupplier nanos) {
    this.pool = pool;
    this.nanos = nanos;
    this.perMount = perMount;
    this.queuePerMount = queuePerMount;
  }

  /**
   * Says early that a task would not be taken now.
   *
   * @throws MetadataException BUSY
   */
  public synchronized void checkRoom(long mountId, User user) {
    Lane lane = lanes.get(mountId);
    if (lane != null && !lane.waiting.hasRoom(user)) {
      throw tooManyWait(user);
    }
  }

  private static MetadataException tooManyWait(User user) {
    return busy(
        "Too many changes are waiting for the store; it is slow or does not respond. The queue's share for "
            + user.text()
            + " is full; retry later, or raise "
            + ConfigKeys.UFS_THREADS.name());
  }

  /**
   * Runs a task, now or when one of the mount's tasks has ended.
   *
   * @param mountId 0 for what belongs to no mount yet
   * @throws MetadataException BUSY; the task will not run
   */
  public void execute(long mountId, User user, Runnable task) {
    synchronized (this) {
      Lane lane = lanes.computeIfAbsent(mountId, unused -> new Lane());
      if (lane.running >= limit(mountId)) {
        if (!lane.waiting.offer(user, task)) {
          throw tooManyWait(user);
        }
        return;
      }
      lane.running++;
    }
    try {
      pool.execute(() -> run(mountId, task));
    } catch (RejectedExecutionException e) {
      left(mountId);
      throw busy("The master has too many calls to stores in progress");
    }
  }

  private static MetadataException busy(String text) {
    return new MetadataException(ErrorCode.BUSY, text);
  }

  /** Goes on with what waits on the same thread, so that a full pool refuses nothing accepted. */
  private void run(long mountId, Runnable first) {
    for (Runnable task = first; task != null; task = next(mountId)) {
      long begin = nanos.getAsLong();
      try {
        task.run();
        measured(mountId, nanos.getAsLong() - begin);
      } catch (RuntimeException | Error e) {
        // An Error too, as of a store's library that lacks a class: its place would be lost.
        LOG.error("A task of mount {} failed with an internal error", mountId, e);
      }
    }
  }

  /** Follows the median, so that neither a quick refusal nor a paused thread has much effect. */
  private void measured(long mountId, long durationNanos) {
    limits
        .asMap()
        .compute(
            mountId,
            (_, known) -> {
              double limit = known == null ? perMount : known;
              double next = durationNanos > limit * NANOS_PER_THREAD ? limit * STEP : limit / STEP;
              return Math.clamp(next, Math.min(MIN_RUNNING, perMount), perMount);
            });
  }

  private int limit(long mountId) {
    Double limit = limits.getIfPresent(mountId);
    return limit == null ? perMount : limit.intValue();
  }

  private synchronized Runnable next(long mountId) {
    Lane lane = lanes.get(mountId);
    Runnable next = lane.running > limit(mountId) ? null : lane.waiting.poll(task -> true);
    if (next == null) {
      left(mountId);
    }
    return next;
  }

  private synchronized void left(long mountId) {
    Lane lane = lanes.get(mountId);
    lane.running--;
    if (lane.running == 0 && lane.waiting.isEmpty()) {
      lanes.remove(mountId);
    }
  }
}

package io.cadastre.server.sync.event;

import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.InvalidationRuns;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Compares invalidated paths in the background, so that their first reader does not have to. Each
 * mount sends as many requests at a time as its backlog needs, up to half of its concurrent
 * requests. A hung store holds up only its own mount.
 *
 * <p>Nothing depends on this task: a path stays invalid until some sync has compared it. The task
 * therefore journals no position. A new leader finds what is left in the invalidations themselves.
 */
public final class InvalidatedPaths implements LeaderTask {
  private static final long IDLE_MILLIS = 1_000;

  private final InvalidationRuns runs;
  private final BackgroundRate rate;
  private final ToIntFunction<MountPoint> concurrency;
  private final Metrics metrics;
  private final Consumer<Map<Long, Duration>> lags;
  private volatile long lagSeconds;

  /**
   * @param rate 0 disables the task
   * @param concurrency a mount's limit on concurrent requests
   * @param lags receives, by mount id, how long the oldest invalidation has waited
   */
  public InvalidatedPaths(
      InvalidationRuns runs,
      BackgroundRate rate,
      ToIntFunction<MountPoint> concurrency,
      Consumer<Map<Long, Duration>> lags,
      Metrics metrics) {
    this.lags = lags;
    this.runs = runs;
    this.rate = rate;
    this.concurrency = concurrency;
    this.metrics = metrics;
    metrics.gauge(MetricNames.SYNC_INVALIDATED_LAG, () -> lagSeconds);
    metrics.counter(MetricNames.SYNC_INVALIDATED_RUNS, "ok");
    metrics.counter(MetricNames.SYNC_INVALIDATED_RUNS, "failed");
  }

  @Override
  public String name() {
    return "invalidated-paths";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    if (rate.requestsPerSecond() == 0) {
      return TimeUnit.DAYS.toMillis(1);
    }
    RequestBudget budget = new RequestBudget(rate.requestsPerSecond(), TimeSource.system());
    Semaphore runEnded = new Semaphore(0);
    Map<Long, InvalidatedMount> mounts = new TreeMap<>();
    try {
      while (!leadership.isClosed()) {
        runEnded.drainPermits();
        if (!stepAll(leadership, mounts, budget, runEnded::release)) {
          boolean unused = runEnded.tryAcquire(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        }
      }
    } finally {
      mounts.values().forEach(InvalidatedMount::cancel);
      lagSeconds = 0;
      lags.accept(Map.of());
    }
    return IDLE_MILLIS;
  }

  /** Whether any mount can take another step immediately. */
  private boolean stepAll(
      Leadership leadership,
      Map<Long, InvalidatedMount> mounts,
      RequestBudget budget,
      Runnable runEnded)
      throws InterruptedException {
    Map<Long, MountPoint> compared = new TreeMap<>();
    try (AppliedView view = leadership.view()) {
      for (MountPoint mount : view.mounts().all()) {
        // Inactive and guarded mounts wait for an operator.
        if (!mount.inactive() && !mount.guarded()) {
          compared.put(mount.mountId(), mount);
        }
      }
    }
    for (long id : List.copyOf(mounts.keySet())) {
      if (!compared.containsKey(id)) {
        mounts.remove(id).cancel();
      }
    }
    boolean busy = false;
    Map<Long, Duration> waited = new TreeMap<>();
    for (MountPoint mount : compared.values()) {
      InvalidatedMount state =
          mounts.computeIfAbsent(
              mount.mountId(),
              id -> new InvalidatedMount(leadership, runs, rate, budget, metrics, runEnded));
      busy |= state.step(mount, concurrency.applyAsInt(mount) / 2);
      waited.put(mount.mountId(), Duration.ofNanos(System.nanoTime() - state.handledNanos()));
    }
    lagSeconds = waited.values().stream().mapToLong(Duration::toSeconds).max().orElse(0);
    lags.accept(waited);
    return busy;
  }
}

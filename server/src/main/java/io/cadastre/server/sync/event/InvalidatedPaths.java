package io.cadastre.server.sync.event;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.sync.trigger.InvalidationRuns;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

  /** The shortest time between two checks of the mounts that have no pass. */
  private static final long SWEEP_MILLIS = 100;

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
    Mounts mounts =
        new Mounts(
            leadership,
            () -> new InvalidatedMount(leadership, runs, rate, budget, metrics, runEnded::release));
    try {
      while (!leadership.isClosed()) {
        runEnded.drainPermits();
        if (!mounts.step()) {
          boolean unused = runEnded.tryAcquire(mounts.idleMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } finally {
      mounts.cancel();
      lagSeconds = 0;
      lags.accept(Map.of());
    }
    return IDLE_MILLIS;
  }

  /** A mount with its limit on background requests, and its state. */
  private record Compared(MountPoint mount, int maxRequests, InvalidatedMount state) {}

  /** The mounts of one term. A step costs by the mounts that have work, and not by all. */
  private final class Mounts {
    private final Leadership leadership;
    private final Supplier<InvalidatedMount> newState;
    private Map<Long, Compared> all = Map.of();
    private List<Compared> active = List.of();
    private MountTable known;
    private long sweptNanos;
    private boolean swept;

    Mounts(Leadership leadership, Supplier<InvalidatedMount> newState) {
      this.leadership = leadership;
      this.newState = newState;
    }

    /** Whether any mount can take another step immediately. */
    boolean step() throws InterruptedException {
      swept =
          follow() || System.nanoTime() - sweptNanos >= TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS);
      boolean busy = false;
      List<Compared> stillActive = new ArrayList<>();
      for (Compared one : swept ? all.values() : active) {
        busy |= one.state().step(one.mount(), one.maxRequests());
        if (one.state().isInPass()) {
          stillActive.add(one);
        }
      }
      active = stillActive;
      if (swept) {
        sweptNanos = System.nanoTime();
        reportLags();
      }
      return busy;
    }

    /** A step that left mounts out must not postpone their turn by a whole idle period. */
    long idleMillis() {
      return swept ? IDLE_MILLIS : SWEEP_MILLIS;
    }

    /** Whether the mount table has changed. */
    private boolean follow() {
      MountTable table;
      try (AppliedView view = leadership.view()) {
        table = view.mounts();
      }
      if (table == known) {
        return false;
      }
      Map<Long, Compared> next = new TreeMap<>();
      for (MountPoint mount : table.all()) {
        // Inactive mounts wait for an operator.
        if (!mount.inactive()) {
          Compared old = all.get(mount.mountId());
          InvalidatedMount state = old == null ? newState.get() : old.state();
          next.put(mount.mountId(), new Compared(mount, concurrency.applyAsInt(mount) / 2, state));
        }
      }
      all.forEach((id, old) -> {
        if (!next.containsKey(id)) {
          old.state().cancel();
        }
      });
      all = next;
      known = table;
      return true;
    }

    private void reportLags() {
      Map<Long, Duration> waited = new HashMap<>();
      all.forEach(
          (id, one) -> waited.put(id, Duration.ofNanos(sweptNanos - one.state().handledNanos())));
      lagSeconds = waited.values().stream().mapToLong(Duration::toSeconds).max().orElse(0);
      lags.accept(waited);
    }

    void cancel() {
      all.values().forEach(one -> one.state().cancel());
    }
  }
}

package io.cadastre.server.sync.event;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.sync.InvalidationRuns;
import io.cadastre.server.sync.freshness.Backlog;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.Resolution;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background comparison of one mount in one term: passes of an {@link InvalidationWalk}, with
 * one run at a time, and a growing pause after each failure. Used by one thread.
 */
final class InvalidatedMount {
  private static final Logger LOG = LoggerFactory.getLogger(InvalidatedMount.class);

  /** Between passes, so that a burst of events in one directory takes one listing. */
  private static final long PASS_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Backoff FAILURE_BACKOFF =
      Backoff.of(Duration.ofNanos(PASS_PAUSE_NANOS), Duration.ofMinutes(10));

  private final Leadership leadership;
  private final InvalidationRuns runs;
  private final RequestBudget budget;
  private final Metrics metrics;
  private final Runnable runEnded;

  /** All invalidations up to this state index were handled. */
  private long handledIndex;

  /** When the last pass without a failure began, or nothing was invalid. */
  private long handledNanos = System.nanoTime();

  private boolean loaded;
  private long resumeNanos = System.nanoTime();
  private int failures;

  // The current pass; walk is null between passes.
  private InvalidationWalk walk;
  private long passIndex;
  private long passNanos;
  private boolean passFailed;
  private InvalidationRuns.Run run;

  /**
   * @param runEnded called on any thread when a step is possible again
   */
  InvalidatedMount(
      Leadership leadership,
      InvalidationRuns runs,
      RequestBudget budget,
      Metrics metrics,
      Runnable runEnded) {
    this.leadership = leadership;
    this.runs = runs;
    this.budget = budget;
    this.metrics = metrics;
    this.runEnded = runEnded;
  }

  long handledNanos() {
    return handledNanos;
  }

  /**
   * Does a bounded amount of work, and never waits for the store.
   *
   * @return whether another step is possible immediately
   */
  boolean step(MountPoint mount) throws InterruptedException {
    if (run != null) {
      if (!run.done().isDone()) {
        return false;
      }
      endRun(mount);
    }
    if (System.nanoTime() - resumeNanos < 0 || (walk == null && !beginPass(mount))) {
      return false;
    }
    if (walk.isDone()) {
      endPass();
      return false;
    }
    walk.step().ifPresent(due -> startRun(mount, due));
    return true;
  }

  private boolean beginPass(MountPoint mount) {
    passNanos = System.nanoTime();
    resumeNanos = passNanos + PASS_PAUSE_NANOS;
    long belowIndex;
    try (AppliedView view = leadership.view()) {
      Backlog backlog = runs.backlog(leadership);
      long root = backlog.rules().directory(view, mount.path()).map(Resolution::id).orElse(0L);
      belowIndex = SyncRow.of(view, root).belowIndex();
      passIndex = view.stateIndex();
      if (!loaded && backlog.marks().has(view, root, PutSyncMark.Depth.ALL)) {
        // Passes during the first load have left out what requires a completely loaded mount.
        loaded = true;
        handledIndex = 0;
      }
    }
    if (belowIndex <= handledIndex) {
      handledNanos = passNanos;
      return false;
    }
    resumeNanos = passNanos;
    passFailed = false;
    walk = new InvalidationWalk(leadership, runs, budget, mount, handledIndex);
    return true;
  }

  private void endPass() {
    walk = null;
    resumeNanos = System.nanoTime() + PASS_PAUSE_NANOS;
    if (!passFailed) {
      handledIndex = passIndex;
      handledNanos = passNanos;
      failures = 0;
    }
  }

  private void startRun(MountPoint mount, Backlog.Finding due) {
    try {
      run = runs.start(leadership, mount, due, budget);
      var unused = run.done().whenComplete((progress, failure) -> runEnded.run());
    } catch (MetadataException e) {
      failed(mount, e.getMessage());
    }
  }

  private void endRun(MountPoint mount) throws InterruptedException {
    InvalidationRuns.Run ended = run;
    run = null;
    Optional<String> failure = failureOf(ended);
    metrics.counter(MetricNames.SYNC_INVALIDATED_RUNS, failure.isEmpty() ? "ok" : "failed").inc();
    ended.pay();
    failure.ifPresent(reason -> failed(mount, reason));
  }

  /**
   * Returns a failure that is worth a retry. A refusal by the store, and deletes that a guard
   * blocks, are left to the next access, which reports them.
   */
  private static Optional<String> failureOf(InvalidationRuns.Run ended) {
    try {
      SyncProgress progress = ended.done().join();
      return progress.isBlocked() && progress.blockedCode() != ErrorCode.STORE_REFUSED
          ? Optional.of(progress.firstFailure())
          : Optional.empty();
    } catch (CompletionException e) {
      return Optional.of(MetadataExceptions.unwrap(e).getMessage());
    }
  }

  /** The pass continues after the pause, so that one bad directory does not block the others. */
  private void failed(MountPoint mount, String reason) {
    passFailed = true;
    long failurePauseNanos = FAILURE_BACKOFF.nanos(failures++);
    resumeNanos = System.nanoTime() + failurePauseNanos;
    LOG.info(
        "Pausing the comparison of invalidated paths in {} for {} s: {}",
        mount.path(),
        TimeUnit.NANOSECONDS.toSeconds(failurePauseNanos),
        reason);
  }

  void cancel() {
    if (run != null) {
      run.progress.cancel();
    }
  }
}

package io.cadastre.server.sync.event;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.time.Backoff;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.sync.freshness.Backlog;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.trigger.InvalidationRuns;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background comparison of one mount in one term: one {@link InvalidationPass} after the other,
 * with concurrent runs for its findings, and a growing pause after each failure. Used by one
 * thread.
 */
final class InvalidatedMount {
  private static final Logger LOG = LoggerFactory.getLogger(InvalidatedMount.class);

  /** Between passes, so that a burst of events in one directory takes one listing. */
  private static final long PASS_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Backoff FAILURE_BACKOFF =
      Backoff.of(Duration.ofNanos(PASS_PAUSE_NANOS), Duration.ofMinutes(10));

  /** A run over a subtree can hold many pages and deletes in memory. */
  private static final int MAX_SUBTREE_RUNS = 8;

  /** A run for lookups takes directories until it has this many entries. */
  private static final int BATCH_ENTRIES = 256;

  /** A run, and the number of requests that it may have in flight. */
  private record Started(
      List<Backlog.Finding> findings, int concurrency, InvalidationRuns.Run run) {}

  private final Leadership leadership;
  private final InvalidationRuns runs;
  private final BackgroundRate rate;
  private final RequestBudget budget;
  private final Metrics metrics;
  private final Runnable runEnded;

  /** All invalidations up to this state index were handled. */
  private long handledIndex;

  /** When the last pass without a failure began, or nothing was invalid. */
  private long handledNanos = System.nanoTime();

  private boolean loaded;
  private long newTotals;
  private long resumeNanos = System.nanoTime();
  private int failures;
  private boolean probing;

  // The current pass; null between passes.
  private InvalidationPass pass;
  private long passIndex;
  private long passNanos;
  private boolean passFailed;
  private long searchNanos;
  private int subtreeRuns;
  private int requestsInUse;
  private final List<Backlog.Finding> batch = new ArrayList<>();
  private int batchEntries;
  private final Set<Started> running = new HashSet<>();
  private final Queue<Started> ended = new ConcurrentLinkedQueue<>();

  /**
   * @param runEnded called on any thread when a step is possible again
   */
  InvalidatedMount(
      Leadership leadership,
      InvalidationRuns runs,
      BackgroundRate rate,
      RequestBudget budget,
      Metrics metrics,
      Runnable runEnded) {
    this.leadership = leadership;
    this.runs = runs;
    this.rate = rate;
    this.budget = budget;
    this.metrics = metrics;
    this.runEnded = runEnded;
  }

  /** Between passes, no run is in progress, and a step only checks for new invalidations. */
  boolean isInPass() {
    return pass != null;
  }

  long handledNanos() {
    return handledNanos;
  }

  /**
   * Does a bounded amount of work, and never waits for the store.
   *
   * @return whether another step is possible immediately
   */
  boolean step(MountPoint mount, int maxRequests) throws InterruptedException {
    for (Started next = ended.poll(); next != null; next = ended.poll()) {
      endRun(mount, next);
    }
    // After a failure, one request at a time probes the store.
    int free = (probing ? 1 : Math.max(1, maxRequests)) - requestsInUse;
    if (free <= 0 || subtreeRuns == MAX_SUBTREE_RUNS) {
      return false;
    }
    if (System.nanoTime() - resumeNanos < 0 || (pass == null && !beginPass(mount))) {
      return false;
    }
    if (batchEntries >= batchLimit() || (pass.isDone() && !batch.isEmpty())) {
      // Two batches overlap, so that the store is not idle while one of them is journaled.
      int share = pass.isDone() ? free : Math.min(free, (maxRequests + 1) / 2);
      startRun(mount, List.copyOf(batch), Math.max(1, Math.min(share, batchEntries)));
      batch.clear();
      batchEntries = 0;
      return true;
    }
    if (pass.isDone()) {
      if (running.isEmpty()) {
        endPass();
      }
      return false;
    }
    // Before the inspection, so that a run starts from a current finding.
    budget.pay(rate.configured() ? pass.takeCost() : 0);
    long begin = System.nanoTime();
    Optional<Backlog.Finding> due = pass.step();
    searchNanos += System.nanoTime() - begin;
    if (due.isPresent() && due.get().need() == Backlog.Need.LOOKUPS) {
      batch.add(due.get());
      batchEntries += due.get().names().size();
    } else {
      due.ifPresent(finding -> startRun(mount, List.of(finding), 1));
    }
    return true;
  }

  /**
   * A configured rate is paid after each run, so a run takes only a tenth of a second's requests.
   */
  private int batchLimit() {
    int paid = rate.configured() ? (int) Math.max(1, rate.requestsPerSecond() / 10) : BATCH_ENTRIES;
    return probing ? 1 : Math.min(BATCH_ENTRIES, paid);
  }

  private boolean beginPass(MountPoint mount) {
    passNanos = System.nanoTime();
    resumeNanos = passNanos + PASS_PAUSE_NANOS;
    long belowIndex;
    try (AppliedView view = leadership.view()) {
      Backlog backlog = runs.backlog(leadership);
      long root = backlog.rules().directoryId(view, mount.path()).orElse(0L);
      belowIndex = SyncRow.of(view, root).belowIndex();
      passIndex = view.stateIndex();
      if (!loaded && backlog.marks().has(view, root, PutSyncMark.Depth.ALL)) {
        // Passes during the first load have left out what requires a completely loaded mount.
        loaded = true;
        handledIndex = 0;
      }
      long totals = backlog.rules().readPaths().newTotals();
      if (totals != newTotals && view.image(EventRows.TABLE).all().contains(mount.mountId())) {
        // Earlier passes have left out what nobody read.
        newTotals = totals;
        handledIndex = 0;
      }
    }
    if (belowIndex <= handledIndex) {
      handledNanos = passNanos;
      return false;
    }
    resumeNanos = passNanos;
    passFailed = false;
    searchNanos = 0;
    pass = new InvalidationPass(leadership, runs.backlog(leadership), mount, handledIndex);
    return true;
  }

  private void endPass() {
    pass = null;
    // The searches take at most half of one core.
    resumeNanos = System.nanoTime() + Math.max(PASS_PAUSE_NANOS, searchNanos);
    if (!passFailed) {
      handledIndex = passIndex;
      handledNanos = passNanos;
      failures = 0;
    }
  }

  private void startRun(MountPoint mount, List<Backlog.Finding> due, int concurrency) {
    try {
      Started started =
          new Started(
              due,
              concurrency,
              runs.start(leadership, mount, due, concurrency, budget, rate.freeRequests()));
      running.add(started);
      requestsInUse += concurrency;
      subtreeRuns += due.get(0).need() == Backlog.Need.SUBTREE ? 1 : 0;
      var unused =
          started
              .run()
              .done()
              .whenComplete((progress, failure) -> {
                ended.add(started);
                runEnded.run();
              });
    } catch (MetadataException e) {
      failed(mount, e.getMessage());
    }
  }

  private void endRun(MountPoint mount, Started started) throws InterruptedException {
    running.remove(started);
    requestsInUse -= started.concurrency();
    if (started.findings().get(0).need() == Backlog.Need.SUBTREE) {
      subtreeRuns--;
    } else {
      started.findings().forEach(pass::descend);
    }
    Optional<String> failure = failureOf(started.run());
    metrics.counter(MetricNames.SYNC_INVALIDATED_RUNS, failure.isEmpty() ? "ok" : "failed").inc();
    probing = failure.isPresent();
    if (rate.configured()) {
      started.run().pay();
    }
    failure.ifPresent(reason -> failed(mount, reason));
  }

  /**
   * Returns a failure that is worth a retry. A refusal by the store is left to the next access,
   * which reports it.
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
    if (System.nanoTime() - resumeNanos < 0) {
      // Concurrent runs fail together, and count as one failure.
      return;
    }
    long failurePauseNanos = FAILURE_BACKOFF.nanos(failures++);
    resumeNanos = System.nanoTime() + failurePauseNanos;
    LOG.info(
        "Pausing the comparison of invalidated paths in {} for {} s: {}",
        mount.path(),
        TimeUnit.NANOSECONDS.toSeconds(failurePauseNanos),
        reason);
  }

  void cancel() {
    running.forEach(started -> started.run().progress.cancel());
  }
}

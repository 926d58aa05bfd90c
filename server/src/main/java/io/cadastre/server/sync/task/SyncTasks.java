package io.cadastre.server.sync.task;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background loads that are journaled as RUNNING, a limited number at a time, in the order
 * of their requests. A new leader finds them in the inode store and resumes them. A load that its
 * caller waits for becomes such a task after a few seconds. Only the leader's thread calls {@link
 * #runOnce}; the other methods are thread-safe.
 */
public final class SyncTasks implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(SyncTasks.class);
  private static final long PERIOD_MILLIS = 100;

  /** A load that its caller waits for becomes a task after this time, to survive a failover. */
  private static final long ADOPT_MILLIS = 5_000;

  private static final long LOCK_SECONDS = 10;

  private final SyncService sync;
  private final int mostRunning;
  private final int kept;
  private final Metrics metrics;
  private final Map<Long, TaskRun> runs = new ConcurrentHashMap<>();
  private volatile List<PutTask> open = List.of();
  private volatile long changedIndex;
  private long lookedIndex;
  private volatile Leadership current;
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();

  /** A load that its caller waits for, and the task that it may become. */
  private record Call(Leadership leadership, Loads.Load load, PutTask task) {}

  /**
   * @param mostRunning the maximum number of concurrent loads
   * @param kept the number of finished loads that are remembered
   */
  public SyncTasks(SyncService sync, int mostRunning, int kept, Metrics metrics) {
    this.sync = sync;
    this.mostRunning = mostRunning;
    this.kept = kept;
    this.metrics = metrics;
    metrics.gauge(MetricNames.SYNC_TASKS_RUNNING, () -> isLeading() ? runs.size() : 0);
    metrics.gauge(
        MetricNames.SYNC_TASKS_WAITING,
        () -> isLeading() ? Math.max(0, open.size() - runs.size()) : 0);
    metrics.counter(MetricNames.SYNC_TASKS_ENDED, PutTask.State.DONE.name());
  }

  private boolean isLeading() {
    Leadership leadership = current;
    return leadership != null && !leadership.isClosed();
  }

  /** Records that task rows have changed at this state index, which is not published yet. */
  public void changed(long stateIndex) {
    changedIndex = stateIndex;
  }

  /** The run of a task, if it is running on this master. */
  Optional<TaskRun> run(long taskId) {
    return Optional.ofNullable(runs.get(taskId));
  }

  @Override
  public String name() {
    return "loads";
  }

  /**
   * Journals the end of finished loads, and starts those that may start.
   *
   * @return the milliseconds until the next call
   */
  @Override
  public synchronized long runOnce(Leadership leadership) throws InterruptedException {
    if (leadership != current) {
      if (leadership.isClosed()) {
        return PERIOD_MILLIS;
      }
      current = leadership;
      runs.clear();
      lookedIndex = -1;
    }
    if (lookedIndex < changedIndex) {
      look(leadership);
    }
    endRuns(leadership);
    beginRuns(leadership);
    adoptCalls(leadership);
    for (Map.Entry<Long, TaskRun> run : runs.entrySet()) {
      if (run.getValue().isDueForNote(leadership.clock().millis())) {
        note(leadership, run.getKey(), run.getValue());
      }
    }
    return PERIOD_MILLIS;
  }

  /** Journals a load's progress, for the next leader. */
  private void note(Leadership leadership, long taskId, TaskRun run) throws InterruptedException {
    List<FlatPosition> positions = run.positions();
    if (!positions.isEmpty()) {
      // The next leader will not mark the directories that these positions have passed.
      sync.flushMarks(leadership);
    }
    put(leadership, taskId, row -> run.noted(row, positions));
  }

  /**
   * Journals a running load as a task, unless it ends soon.
   *
   * @param task without an id
   */
  void offer(Leadership leadership, Loads.Load load, PutTask task) {
    Call call = new Call(leadership, load, task);
    calls.add(call);
    load.done().whenComplete((progress, failure) -> calls.remove(call));
  }

  private void adoptCalls(Leadership leadership) throws InterruptedException {
    for (Call call : calls) {
      if (call.leadership() == leadership
          && leadership.clock().millis() - call.task().getStartMillis() >= ADOPT_MILLIS) {
        calls.remove(call);
        adopt(leadership, call);
      }
    }
  }

  private void adopt(Leadership leadership, Call call) throws InterruptedException {
    try (LockedPaths locks = lock(leadership)) {
      PutTask task;
      try (AppliedView view = leadership.view()) {
        task = call.task().toBuilder().setTaskId(TaskRows.nextId(view)).build();
      }
      append(leadership, List.of(Records.of(task)));
      runs.put(task.getTaskId(), new TaskRun(task, call.load(), task.getStartMillis()));
      call.load().progress().becameTask(task.getTaskId());
    }
  }

  private void look(Leadership leadership) throws InterruptedException {
    List<PutTask> all;
    long index;
    try (AppliedView view = leadership.view()) {
      index = view.stateIndex();
      all = TaskRows.all(view);
    }
    open = all.stream().filter(task -> task.getState() == PutTask.State.RUNNING).toList();
    for (PutTask task : open) {
      if (!task.getCancelledBy().isEmpty()) {
        cancel(leadership, task);
      }
    }
    forget(leadership, all);
    lookedIndex = index;
  }

  private void cancel(Leadership leadership, PutTask task) throws InterruptedException {
    TaskRun run = runs.get(task.getTaskId());
    if (run != null) {
      run.progress().cancel();
    } else {
      end(
          leadership,
          task,
          row ->
              row.toBuilder()
                  .setState(PutTask.State.CANCELLED)
                  .setEndedMillis(leadership.clock().millis())
                  .build());
    }
  }

  /** Removes the oldest finished loads, but never the highest id, from which new ids continue. */
  private void forget(Leadership leadership, List<PutTask> all) throws InterruptedException {
    List<JournalRecord> removals = new ArrayList<>();
    all.stream()
        .filter(task -> !TaskRows.isOpen(task))
        .sorted(
            Comparator.comparingLong(PutTask::getEndedMillis)
                .thenComparingLong(PutTask::getTaskId)
                .reversed())
        .skip(kept)
        .filter(task -> task != all.get(all.size() - 1))
        .forEach(task -> removals.add(Records.removeTask(task.getTaskId())));
    if (!removals.isEmpty()) {
      append(leadership, removals);
    }
  }

  private void endRuns(Leadership leadership) throws InterruptedException {
    for (Iterator<Map.Entry<Long, TaskRun>> all = runs.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, TaskRun> entry = all.next();
      TaskRun run = entry.getValue();
      if (!run.isDone()) {
        continue;
      }
      if (leadership.isClosed()) {
        // The run may have been cut short whatever its result, so the next leader resumes it.
        throw new InterruptedException("the leader's term has ended");
      }
      MetadataException failure = run.failure();
      if (failure != null && failure.code() == ErrorCode.NOT_LEADER) {
        // A leadership transfer has failed, so this leader resumes the load as a new one would.
        note(leadership, entry.getKey(), run);
      } else if (failure == null || failure.code() != ErrorCode.BUSY) {
        Optional<PutTask> row = row(leadership, entry.getKey());
        if (row.isPresent()) {
          long now = leadership.clock().millis();
          end(leadership, row.get(), newest -> run.ended(newest, now));
        }
      }
      all.remove();
    }
  }

  private static Optional<PutTask> row(Leadership leadership, long taskId) {
    try (AppliedView view = leadership.view()) {
      return TaskRows.find(view, taskId);
    }
  }

  private void beginRuns(Leadership leadership) throws InterruptedException {
    for (PutTask task : open) {
      if (runs.values().stream().filter(run -> !run.hasCaller()).count() >= mostRunning) {
        return;
      }
      if (!runs.containsKey(task.getTaskId()) && task.getCancelledBy().isEmpty()) {
        begin(leadership, task);
      }
    }
  }

  private void begin(Leadership leadership, PutTask open) throws InterruptedException {
    // The task may have ended since the list was read.
    Optional<PutTask> found = row(leadership, open.getTaskId()).filter(TaskRows::isOpen);
    if (found.isEmpty() || !found.get().getCancelledBy().isEmpty()) {
      return;
    }
    PutTask task = found.get();
    try {
      Loads.Load load = sync.loads().resume(leadership, task);
      runs.put(task.getTaskId(), new TaskRun(task, load, leadership.clock().millis()));
      LOG.info("A background load is running: {} of {}", task.getTaskId(), task.getPath());
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_A_MOUNT) {
        throw e;
      }
      end(
          leadership,
          task,
          row ->
              TaskRun.failed(
                  row.toBuilder().setEndedMillis(leadership.clock().millis()),
                  e.code().name(),
                  e.getMessage()));
    }
  }

  private void end(Leadership leadership, PutTask task, UnaryOperator<PutTask> change)
      throws InterruptedException {
    put(leadership, task.getTaskId(), row -> change.apply(row.toBuilder().clearPositions().build()))
        .ifPresent(ended -> {
          metrics.counter(MetricNames.SYNC_TASKS_ENDED, ended.getState().name()).inc();
          LOG.info(
              "A background load has ended: {} of {}: {}",
              ended.getTaskId(),
              ended.getPath(),
              ended.getState());
        });
  }

  /** Journals a changed row, if the task is still open. */
  public static Optional<PutTask> put(
      Leadership leadership, long taskId, UnaryOperator<PutTask> change)
      throws InterruptedException {
    try (LockedPaths locks = lock(leadership)) {
      Optional<PutTask> row = row(leadership, taskId).filter(TaskRows::isOpen);
      if (row.isEmpty()) {
        return row;
      }
      PutTask changed = change.apply(row.get());
      append(leadership, List.of(Records.of(changed)));
      return Optional.of(changed);
    }
  }

  private static LockedPaths lock(Leadership leadership) throws InterruptedException {
    try {
      return leadership
          .locks()
          .await(
              LockRequest.nameLock(TaskRows.LOCK),
              System.nanoTime() + TimeUnit.SECONDS.toNanos(LOCK_SECONDS));
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }

  private static void append(Leadership leadership, List<JournalRecord> records)
      throws InterruptedException {
    try {
      leadership.appendBlocking(records).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}

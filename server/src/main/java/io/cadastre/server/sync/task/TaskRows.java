package io.cadastre.server.sync.task;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.RestoreState;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.TaskCounts;
import io.cadastre.journal.record.proto.TaskFailure;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.run.SyncProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rows of tasks in the background: bounded in number, so they are read as a whole. Stateless.
 */
public final class TaskRows {
  /** Name lock of whoever reads a row to put it back changed. */
  public static final String LOCK = "sync-tasks";

  /** Tasks that may wait and run; one more is answered BUSY. */
  public static final int MAX_OPEN = 1_000;

  private TaskRows() {}

  /** All rows, by id. */
  public static List<PutTask> all(AppliedView view) {
    List<PutTask> tasks = new ArrayList<>();
    try (RowCursor rows = view.scan(Family.TASKS, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        tasks.add(dated(view, parse(rows.value())));
      }
    }
    return tasks;
  }

  /**
   * The id of a new task.
   *
   * @throws MetadataException BUSY if too many have not ended
   */
  public static long nextId(AppliedView view) {
    List<PutTask> tasks = all(view);
    if (tasks.stream().filter(TaskRows::isOpen).count() >= MAX_OPEN) {
      throw new MetadataException(
          ErrorCode.BUSY, "Too many background tasks are queued; try again later");
    }
    return tasks.isEmpty() ? 1 : tasks.get(tasks.size() - 1).getTaskId() + 1;
  }

  /**
   * One row.
   *
   * @throws MetadataException NOT_FOUND
   */
  public static PutTask require(AppliedView view, long taskId) {
    return find(view, taskId)
        .orElseThrow(() ->
            new MetadataException(
                ErrorCode.NOT_FOUND, "There is no background load with the id " + taskId));
  }

  static Optional<PutTask> find(AppliedView view, long taskId) {
    return Optional.ofNullable(view.get(Family.TASKS, KeyLayout.id(taskId)))
        .map(row -> dated(view, parse(row)));
  }

  private static PutTask dated(AppliedView view, PutTask task) {
    return task.toBuilder()
        .setStartMillis(view.pastMillis(task.getStartMillis()))
        .setEndedMillis(view.pastMillis(task.getEndedMillis()))
        .build();
  }

  /** Whether it has not ended. */
  public static boolean isOpen(PutTask task) {
    return task.getState() == PutTask.State.RUNNING || isChange(task) || isRestore(task);
  }

  /** Whether it is the restore of a subtree that has not ended. */
  public static boolean isRestore(PutTask task) {
    return task.getState() == PutTask.State.RESTORING;
  }

  /** The source and progress of a restore; the default instance for any other task. */
  public static RestoreState restoreState(PutTask task) {
    try {
      return RestoreState.parseFrom(task.getRestore());
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored restore cannot be parsed", e);
    }
  }

  /** Whether it is a recursive change of attributes that has not ended. */
  public static boolean isChange(PutTask task) {
    return task.getState() == PutTask.State.CHANGING;
  }

  private static PutTask parse(byte[] row) {
    try {
      return PutTask.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored task cannot be parsed", e);
    }
  }

  /** What earlier leaders counted, and what a run has done since. */
  static TaskCounts sum(TaskCounts before, SyncProgress run) {
    LoadMetadataProgress since = run.toProto().build();
    return TaskCounts.newBuilder()
        .setDirectories(before.getDirectories() + since.getDirectories())
        .setFiles(before.getFiles() + since.getFiles())
        .setCreated(before.getCreated() + since.getCreated())
        .setUpdated(before.getUpdated() + since.getUpdated())
        .setReplaced(before.getReplaced() + since.getReplaced())
        .setDeleted(before.getDeleted() + since.getDeleted())
        .setUnchanged(before.getUnchanged() + since.getUnchanged())
        .setNotCompared(before.getNotCompared() + since.getNotCompared())
        .setSkipped(before.getSkipped() + since.getSkipped())
        .setFailed(before.getFailed() + since.getFailed())
        .setStoreListings(before.getStoreListings() + since.getStoreListings())
        .setStoreLookups(before.getStoreLookups() + since.getStoreLookups())
        .setElapsedMillis(before.getElapsedMillis() + since.getElapsedMillis())
        .putAllRequests(sum(before.getRequestsMap(), since.getRequestsMap()))
        .setPriceDollars(before.getPriceDollars() + since.getPriceDollars())
        .build();
  }

  private static Map<String, Long> sum(Map<String, Long> before, Map<String, Long> since) {
    Map<String, Long> sum = new HashMap<>(before);
    since.forEach((kind, count) -> sum.merge(kind, count, Long::sum));
    return sum;
  }

  static LoadMetadataProgress.Builder progress(TaskCounts counts) {
    return LoadMetadataProgress.newBuilder()
        .setDirectories(counts.getDirectories())
        .setFiles(counts.getFiles())
        .setCreated(counts.getCreated())
        .setUpdated(counts.getUpdated())
        .setReplaced(counts.getReplaced())
        .setDeleted(counts.getDeleted())
        .setUnchanged(counts.getUnchanged())
        .setNotCompared(counts.getNotCompared())
        .setSkipped(counts.getSkipped())
        .setFailed(counts.getFailed())
        .setStoreListings(counts.getStoreListings())
        .setStoreLookups(counts.getStoreLookups())
        .setElapsedMillis(counts.getElapsedMillis())
        .putAllRequests(counts.getRequestsMap())
        .setPriceDollars(counts.getPriceDollars());
  }

  static TaskFailure stored(SyncFailure failure) {
    return TaskFailure.newBuilder()
        .setPath(failure.getPath())
        .setCode(failure.getCode())
        .setMessage(failure.getMessage())
        .build();
  }

  static SyncFailure shown(TaskFailure failure) {
    return SyncFailure.newBuilder()
        .setPath(failure.getPath())
        .setCode(failure.getCode())
        .setMessage(failure.getMessage())
        .build();
  }
}

package io.cadastre.server.sync.task;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.TaskCounts;
import io.cadastre.journal.record.proto.TaskFailure;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** One background load at work under this leader. Its row is what it was when this began. */
final class TaskRun {
  private static final int MAX_FAILURES = 100;

  /** How often the counts are journaled, so that the next leader continues them. */
  private static final long COUNTS_MILLIS = 10_000;

  /** How often changed positions are journaled. A failover repeats about this much work. */
  private static final long POSITIONS_MILLIS = 1_000;

  /** Large positions are journaled less often: at most 32 KB a second. */
  private static final long POSITION_BYTES_PER_MILLI = 32;

  private static final long MAX_POSITION_BYTES = JournalWriter.MAX_OPERATION_BYTES / 4;

  private final PutTask begun;
  private final SyncProgress progress;
  private final CompletableFuture<SyncProgress> done;
  private long notedMillis;
  private List<FlatPosition> notedPositions = List.of();
  private long notedBytes;

  TaskRun(PutTask begun, Loads.Load load, long nowMillis) {
    this.begun = begun;
    this.progress = load.progress();
    this.done = load.done();
    this.notedMillis = nowMillis;
  }

  SyncProgress progress() {
    return progress;
  }

  boolean isDone() {
    return done.isDone();
  }

  /** Whether it began as a call, and so did not wait for its turn. */
  boolean hasCaller() {
    return progress.taskId() != 0;
  }

  /** Whether it is time to journal how far it is; if so, the next time is counted from now. */
  boolean isDueForNote(long nowMillis) {
    long since = nowMillis - notedMillis;
    boolean due =
        since >= COUNTS_MILLIS
            || (since >= Math.max(POSITIONS_MILLIS, notedBytes / POSITION_BYTES_PER_MILLI)
                && !progress.positions().current().equals(notedPositions));
    if (due) {
      notedMillis = nowMillis;
    }
    return due;
  }

  /** The positions to journal now; none if they are too large, so that the older ones stay. */
  List<FlatPosition> positions() {
    notedPositions = progress.positions().current();
    notedBytes = notedPositions.stream().mapToLong(FlatPosition::getSerializedSize).sum();
    return notedBytes <= MAX_POSITION_BYTES ? notedPositions : List.of();
  }

  /**
   * Of all leaders that worked on it. What one of them did twice counts twice, except the files of
   * a flat listing.
   */
  TaskCounts counts() {
    TaskCounts before = begun.getCounts();
    long repeated =
        begun.getPositionsList().stream().mapToLong(FlatPosition::getFilesToRepeat).sum();
    return TaskRows.sum(
        before.toBuilder().setFiles(Math.max(0, before.getFiles() - repeated)).build(), progress);
  }

  /** Failures of this and of earlier leaders, the first ones. */
  List<TaskFailure> failures() {
    List<TaskFailure> all = new ArrayList<>(begun.getFailuresList());
    progress.failures().stream()
        .limit(Math.max(0, MAX_FAILURES - all.size()))
        .forEach(failure -> all.add(TaskRows.stored(failure)));
    return all;
  }

  /** Adds what only a run at work knows. */
  void show(LoadMetadataProgress.Builder shown) {
    LoadMetadataProgress now = progress.toProto().clearFailures().build();
    shown
        .setQueuedDirectories(now.getQueuedDirectories())
        .setExpectedDirectories(now.getExpectedDirectories())
        .setExpectedFiles(now.getExpectedFiles())
        .setRetryReason(now.getRetryReason());
  }

  /** Why it did not come to its end, or null. */
  MetadataException failure() {
    try {
      done.getNow(null);
      return null;
    } catch (CompletionException e) {
      return MetadataExceptions.unwrap(e);
    }
  }

  /**
   * Puts into the row how far it is.
   *
   * @param positions empty to keep those of the row
   */
  PutTask noted(PutTask row, List<FlatPosition> positions) {
    PutTask.Builder noted = counted(row);
    return (positions.isEmpty() ? noted : noted.clearPositions().addAllPositions(positions))
        .build();
  }

  private PutTask.Builder counted(PutTask row) {
    return row.toBuilder().setCounts(counts()).clearFailures().addAllFailures(failures());
  }

  /** The row of a load that has ended. */
  PutTask ended(PutTask row, long nowMillis) {
    PutTask.Builder ended = counted(row).setEndedMillis(nowMillis);
    MetadataException failure = failure();
    if (failure != null) {
      return failed(ended, failure.code().name(), failure.getMessage());
    }
    if (progress.isCancelled()) {
      return ended.setState(PutTask.State.CANCELLED).build();
    }
    if (progress.isFruitless()) {
      TaskFailure first =
          progress.failures().stream()
              .findFirst()
              .map(TaskRows::stored)
              .orElseGet(() -> TaskFailure.newBuilder().setCode(ErrorCode.INTERNAL.name()).build());
      return failed(ended, first.getCode(), first.getMessage());
    }
    return ended.setState(PutTask.State.DONE).build();
  }

  static PutTask failed(PutTask.Builder row, String code, String message) {
    return row.setState(PutTask.State.FAILED).setErrorCode(code).setErrorMessage(message).build();
  }
}

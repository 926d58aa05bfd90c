package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.SetAttributes;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.TaskCounts;
import io.cadastre.journal.record.proto.TaskFailure;
import io.cadastre.journal.record.proto.TreeChange;
import io.cadastre.server.namespace.RequestDigest;
import io.cadastre.server.namespace.operation.ChangeEntryOperation;
import io.cadastre.server.namespace.operation.ChangeHiddenOperation;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.task.SyncTasks;
import io.cadastre.server.transaction.Applied;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.LateRequests;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.ReadOnlyGate;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.effects.SkippedEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One recursive change under one leader. Loads what is missing, as a recursive read does; then
 * changes a batch of entries at a time, each by an operation of its own. Position and counts are
 * journaled together, so what a leader did after it noted them last is done and counted again by
 * the next one. For one thread; never waits for a store.
 */
final class TreeChangeRun {
  private static final Logger LOG = LoggerFactory.getLogger(TreeChangeRun.class);
  private static final int MAX_FAILURES = 100;
  private static final int MAX_TRIES = 5;
  private static final long NOTE_MILLIS = 1_000;
  private static final long LOAD_HOURS = 24;
  private static final long ENTRY_SECONDS = 60;

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);

  /** What the store cannot tell in time is left out, and said. */
  private static final SyncOptions KNOWN_AT_LEAST =
      SyncOptions.newBuilder().setAllowStale(true).setLoadType(LoadType.ONCE).build();

  private final Leadership leadership;
  private final TreeChanger.Parts parts;
  private final PutTask task;
  private final Caller caller;
  private final TreeChange.Builder change;
  private final TaskCounts.Builder counts;
  private final List<TaskFailure> failures;
  private final List<Attempt> batch = new ArrayList<>();

  /** This run is a client of its own: its changes have operation ids, as all that reach stores. */
  private final long client = ThreadLocalRandom.current().nextLong() | 1;

  private long sequence;
  private CompletableFuture<String> loaded;

  /** Null until all entries are changed. */
  private RetainedChange retained;

  private boolean walks;

  private String condition = "";
  private long notedMillis;
  private boolean cancelled;

  /** How it has ended, and of FAILED why; null while it goes on. */
  private PutTask.State ending;

  private MetadataException failure;

  /**
   * An entry that is being changed.
   *
   * @param hidden whether the change is of its excluded entries
   * @param sequence of its operation id, which all tries share
   */
  private record Attempt(
      NamespacePath path,
      boolean hidden,
      long sequence,
      int tries,
      CompletableFuture<Applied> done) {}

  TreeChangeRun(Leadership leadership, TreeChanger.Parts parts, PutTask task) {
    this.leadership = leadership;
    this.parts = parts;
    this.task = task;
    this.change = task.getChange().toBuilder();
    this.counts = task.getCounts().toBuilder();
    this.failures = new ArrayList<>(task.getFailuresList());
    this.notedMillis = leadership.clock().millis();
    this.caller =
        new Caller(task.getUser(), change.getGroupsList(), change.getSuperuser(), "internal");
  }

  void cancel() {
    cancelled = true;
  }

  /** Goes on as far as that is possible without waiting; true once the change has ended. */
  boolean step() throws InterruptedException {
    if (leadership.isClosed()) {
      throw new InterruptedException("the leader's term has ended");
    }
    if (loaded == null) {
      loaded = load();
    }
    if ((!cancelled && !loaded.isDone())
        || batch.stream().anyMatch(attempt -> !attempt.done().isDone())) {
      return false;
    }
    if (ending == null) {
      if (!cancelled && leadership.readOnly().isOn()) {
        return false;
      }
      settle();
      goOn();
    }
    if (ending == null) {
      return false;
    }
    end();
    return true;
  }

  private void goOn() throws InterruptedException {
    if (cancelled) {
      ending = PutTask.State.CANCELLED;
      return;
    }
    try {
      condition = condition();
      // A name can be deleted or return during the walk, so its row is changed before and after.
      if (!walks) {
        walks = changeRetained();
        retained = walks ? null : retained;
      }
      if (walks && batch.isEmpty() && (retained != null || !begin()) && changeRetained()) {
        ending = PutTask.State.DONE;
      }
    } catch (MetadataException e) {
      if (e.code().fault() == ErrorCode.Fault.CLUSTER) {
        throw e;
      }
      ending = PutTask.State.FAILED;
      failure = e;
    }
  }

  /** Returns whether the retained permissions are changed too. */
  private boolean changeRetained() throws InterruptedException {
    if (retained == null) {
      NamespacePath top = NamespacePath.of(task.getPath());
      retained =
          new RetainedChange(
              leadership,
              caller,
              top,
              new ChangeEntryOperation(top, change.build(), parts.stores()));
    }
    return retained.step();
  }

  /** Loads what is missing, in the path's own mount and in those below it. */
  private CompletableFuture<String> load() {
    NamespacePath top = NamespacePath.of(task.getPath());
    List<NamespacePath> paths = new ArrayList<>(List.of(top));
    try (AppliedView view = leadership.view()) {
      view.mounts().mountsBelow(top).forEach(mount -> paths.add(mount.path()));
    }
    long until = System.nanoTime() + TimeUnit.HOURS.toNanos(LOAD_HOURS);
    CompletableFuture<String> all = CompletableFuture.completedFuture("");
    for (NamespacePath path : paths) {
      all =
          all.thenCompose(before ->
              parts
                  .sync()
                  .beforeRead(
                      leadership,
                      caller.share(),
                      new Query(path, SyncDepth.ALL, KNOWN_AT_LEAST),
                      until)
                  .thenApply(checked -> before.isEmpty() ? checked.staleReason() : before));
    }
    return all.thenApply(reason -> withSkipped(top, reason));
  }

  private String withSkipped(NamespacePath top, String staleReason) {
    ServedAt.Builder served = ServedAt.newBuilder().setStaleReason(staleReason);
    try (AppliedView view = leadership.view()) {
      SkippedEntries.report(view, parts.resolver(), top, true, served);
    }
    return served.getStaleReason();
  }

  /** Counts what has come of the batch; what may be tried again stays in it. */
  private void settle() {
    List<Attempt> ended = List.copyOf(batch);
    batch.clear();
    for (Attempt attempt : ended) {
      try {
        boolean changed = attempt.done().join().done().getChanged();
        if (!attempt.hidden()) {
          count(attempt.path(), changed);
        }
      } catch (CompletionException e) {
        failed(attempt, MetadataExceptions.unwrap(e));
      }
    }
  }

  /**
   * The excluded entries of a directory follow it, because its new mode may give access to them.
   */
  private void count(NamespacePath path, boolean changed) {
    if (changed) {
      counts.setUpdated(counts.getUpdated() + 1);
    } else {
      counts.setUnchanged(counts.getUnchanged() + 1);
    }
    changeHidden(path);
  }

  private void changeHidden(NamespacePath path) {
    try (AppliedView view = leadership.view()) {
      if (view.hasHidden()
          && !cancelled
          && parts
              .sync()
              .freshness(leadership)
              .rules()
              .directory(view, path)
              .filter(found -> HiddenRows.areIn(view, found.id()))
              .isPresent()) {
        batch.add(first(path, true));
      }
    }
  }

  private void failed(Attempt attempt, MetadataException e) {
    if (cancelled) {
      fail(attempt.path(), e);
    } else if (e.code() == ErrorCode.NOT_LEADER
        || ReadOnlyGate.isRefusal(e)
        || LateRequests.isRefusal(e)) {
      // The term outlasts a failed hand-over, the read-only switch is off again, and a guard ends.
      batch.add(again(attempt, attempt.tries()));
    } else if (e.code().retryable() && attempt.tries() < MAX_TRIES) {
      batch.add(again(attempt, attempt.tries() + 1));
    } else if (e.code() == ErrorCode.NOT_FOUND) {
      counts.setUnchanged(counts.getUnchanged() + 1);
    } else {
      fail(attempt.path(), e);
      if (!attempt.hidden()) {
        changeHidden(attempt.path());
      }
    }
  }

  private void fail(NamespacePath path, MetadataException e) {
    counts.setFailed(counts.getFailed() + 1);
    if (failures.size() < MAX_FAILURES) {
      failures.add(
          TaskFailure.newBuilder()
              .setPath(path.toString())
              .setCode(e.code().name())
              .setMessage(e.getMessage())
              .build());
    }
  }

  private Attempt again(Attempt last, int tries) {
    return new Attempt(
        last.path(),
        last.hidden(),
        last.sequence(),
        tries,
        CompletableFuture.runAsync(() -> {}, LATER)
            .thenCompose(unused -> changed(last.path(), last.hidden(), last.sequence())));
  }

  private Attempt first(NamespacePath path, boolean hidden) {
    sequence++;
    return new Attempt(path, hidden, sequence, 1, changed(path, hidden, sequence));
  }

  private CompletableFuture<Applied> changed(
      NamespacePath path, boolean hidden, long sequenceOfPath) {
    OperationId id =
        OperationId.newBuilder()
            .setMintedMillis(leadership.clock().millis())
            .setClient(client)
            .setSequence(sequenceOfPath)
            .build();
    CallRequest request =
        CallRequest.newBuilder()
            .setSetAttributes(SetAttributes.newBuilder().setPath(path.toString()))
            .build();
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(ENTRY_SECONDS);
    return parts
        .transactions()
        .run(
            leadership,
            new CallContext(caller, id, RequestDigest.of(request), until),
            hidden
                ? new ChangeHiddenOperation(path, change.build(), parts.stores())
                : new ChangeEntryOperation(path, change.build(), parts.stores()));
  }

  /** Begins the next batch; false if there is none. */
  private boolean begin() throws InterruptedException {
    leadership.operations().acknowledge(client, sequence + 1);
    if (leadership.clock().millis() - notedMillis >= NOTE_MILLIS) {
      notedMillis = leadership.clock().millis();
      SyncTasks.put(leadership, task.getTaskId(), row -> noted(row).build());
    }
    NextEntries next = new NextEntries(leadership, parts.resolver(), caller);
    next.look(NamespacePath.of(task.getPath()), change);
    next.skipped().forEach(skipped -> fail(skipped.path(), skipped.refusal()));
    next.paths().forEach(path -> batch.add(first(path, false)));
    next.after().ifPresent(change::setAfter);
    return next.after().isPresent();
  }

  /** The row with how far it is. */
  private PutTask.Builder noted(PutTask row) {
    return row.toBuilder()
        .setChange(change)
        .setCounts(counts)
        .clearFailures()
        .addAllFailures(failures)
        .setCondition(condition);
  }

  /** Why something may be missing that the stores have, from the load before. */
  private String condition() {
    try {
      return loaded.join();
    } catch (CompletionException e) {
      loaded = null;
      throw MetadataExceptions.unwrap(e);
    }
  }

  /** Journals that it has ended; if that fails, it is for the next step. */
  private void end() throws InterruptedException {
    SyncTasks.put(
        leadership,
        task.getTaskId(),
        row -> {
          PutTask.Builder ended =
              noted(row).setState(ending).setEndedMillis(leadership.clock().millis());
          if (failure != null) {
            ended.setErrorCode(failure.code().name()).setErrorMessage(failure.getMessage());
          }
          return ended.build();
        });
    LOG.info(
        "A recursive change has ended: {} of {}: {}", task.getTaskId(), task.getPath(), ending);
  }
}

package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Guards the paths of the changes that a new leader has repeated, while an earlier leader's request
 * may still reach the store. That duplicate does no harm as long as the store stays as the change
 * has left it. So only a change that would alter this state is refused, for example the delete of a
 * directory that a late request would create again.
 *
 * <p>A guard is a journaled intent without an effect or locks, so the next leader keeps it. It has
 * the client id 0, which no caller has. Thread-safe.
 *
 * <p>A change that the store already shows gets a guard too, because the old leader's client may
 * resend it. Some changes are not repeated, and keep their locks instead. A file under both names
 * of a rename may be about to lose its copy to the old leader's undo. The writer of an incomplete
 * file may still create the path that a late rename or delete would hit.
 *
 * <p>The old leader may also remove a new directory that it cannot give to its owner. A change in
 * steps continues immediately, but waits before it stops or undoes anything.
 */
public final class LateRequests {
  private static final String GUARD_MILLIS = "retryAfterMillis";

  private final Map<Long, Guard> guards = new ConcurrentHashMap<>();
  private final AtomicLong lastSequence = new AtomicLong();

  /**
   * @param change the id of the repeated change; the default instance if the guard was inherited
   * @param quietNanos the {@link System#nanoTime()} from which no request of the change can arrive
   */
  private record Guard(
      OpenIntent row,
      LockRequest conflicts,
      OperationId change,
      LongSupplier quietNanos,
      AtomicBoolean ending) {}

  static boolean isGuard(OpenIntent intent) {
    return intent.getKind().equals(IntentKind.LATE_REQUESTS.name());
  }

  /** Takes over the guards of earlier leaders. */
  public void inherit(AppliedView view, long quietNanos) {
    OpenIntents.rows(view).stream()
        .filter(LateRequests::isGuard)
        .forEach(row -> {
          lastSequence.accumulateAndGet(row.getSequence(), Math::max);
          add(row, OperationId.getDefaultInstance(), () -> quietNanos);
        });
  }

  /**
   * Journals the guard of a change, and blocks until it is applied. Call this under the change's
   * locks, before its first repeated request.
   *
   * @throws MetadataException if the change must not be repeated now
   */
  public void guard(Leadership leadership, OpenIntent change, LongSupplier quietNanos) {
    OpenIntent row =
        conflicts(change)
            .setSequence(lastSequence.incrementAndGet())
            .setKind(IntentKind.LATE_REQUESTS.name())
            .setMountId(change.getMountId())
            .setOpenedMillis(leadership.clock().millis())
            .build();
    try {
      leadership.append(List.of(Records.of(row))).join();
    } catch (CompletionException e) {
      throw MetadataExceptions.unwrap(e);
    }
    OperationId.Builder id =
        OperationId.newBuilder().setClient(change.getClient()).setSequence(change.getSequence());
    add(row, id.build(), quietNanos);
  }

  /** The paths that a late request of this change could affect, or that it relies on. */
  private static OpenIntent.Builder conflicts(OpenIntent change) {
    OpenIntent.Builder guard = OpenIntent.newBuilder();
    return switch (IntentKind.valueOf(change.getKind())) {
      case MKDIR -> {
        String deepest = change.getStorePaths(change.getStorePathsCount() - 1);
        yield guard.addKeptPaths(
            change.getPaths(0) + deepest.substring(change.getStorePaths(0).length()));
      }
      case SET_ATTRIBUTES -> guard.addKeptPaths(change.getPaths(0));
      case RENAME ->
          mayStillWriteDestination(change)
              ? guard.addAllPaths(change.getPathsList())
              : guard.addPaths(change.getPaths(0)).addKeptPaths(change.getPaths(1));
      case DELETE, DELETE_FILES, DELETE_RECURSIVE, MARKERS, LATE_REQUESTS ->
          guard.addAllPaths(change.getPathsList());
    };
  }

  /** A copy can end after its source is gone. A directory that needs no steps is not copied. */
  private static boolean mayStillWriteDestination(OpenIntent rename) {
    return rename.hasProgress()
        ? rename.getProgress().getPhase() != IntentProgress.Phase.DELETING
        : !rename.getBefore(0).startsWith("directory");
  }

  private void add(OpenIntent row, OperationId change, LongSupplier quietNanos) {
    LockRequest conflicts = LockRequest.forRead(NamespacePath.ROOT);
    if (row.getPathsCount() > 0) {
      conflicts = OpenIntents.locks(row);
    }
    conflicts =
        conflicts.withAllShared(row.getKeptPathsList().stream().map(NamespacePath::of).toList());
    guards.put(
        row.getSequence(), new Guard(row, conflicts, change, quietNanos, new AtomicBoolean()));
  }

  /**
   * @throws MetadataException LOCK_TIMEOUT if a late request could undo or damage a change that
   *     holds these locks. Clients retry; waiting with the locks would block the neighboring paths.
   */
  void check(LockRequest locks) {
    if (guards.isEmpty()) {
      return;
    }
    for (Guard guard : guards.values()) {
      if (guard.conflicts().excludes(locks)) {
        long nanos = Math.max(0, guard.quietNanos().getAsLong() - System.nanoTime());
        throw new MetadataException(
                ErrorCode.LOCK_TIMEOUT,
                "The previous leader's request for this path may still reach the store, and could undo"
                    + " this change. Nothing was done; try again in "
                    + (TimeUnit.NANOSECONDS.toSeconds(nanos) + 1)
                    + " s")
            .with(GUARD_MILLIS, TimeUnit.NANOSECONDS.toMillis(nanos));
      }
    }
  }

  /** Whether a guard caused this error, which therefore ends by itself. */
  public static boolean isRefusal(MetadataException error) {
    return error.context().containsKey(GUARD_MILLIS);
  }

  /**
   * Ends the guards whose requests can no longer arrive.
   *
   * @param hasStuckRequests tests a mount by its id
   */
  public void sweep(Leadership leadership, IntentJournal journal, LongPredicate hasStuckRequests) {
    for (Guard guard : guards.values()) {
      if (isOver(leadership, guard)
          && !hasStuckRequests.test(guard.row().getMountId())
          && guard.ending().compareAndSet(false, true)) {
        long sequence = guard.row().getSequence();
        PlannedOperation close =
            PlannedOperation.newBuilder().addRecords(Records.closeIntent(0, sequence)).build();
        var unused = journal.append(leadership, close).thenRun(() -> guards.remove(sequence));
      }
    }
  }

  /** A change that is still open may send more requests, and so moves its quiet time. */
  private static boolean isOver(Leadership leadership, Guard guard) {
    try (AppliedView view = leadership.view()) {
      return !OpenIntents.isOpen(view, guard.change())
          && System.nanoTime() - guard.quietNanos().getAsLong() >= 0;
    }
  }
}

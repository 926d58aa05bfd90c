package io.cadastre.server.sync.write;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.server.effects.WriteLeases;
import io.cadastre.server.sync.buffer.SpillQueue;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.SteppedIntent;
import java.util.function.Predicate;

/**
 * Holds a run's deletes until the listing has finished without errors and the mass-delete guard has
 * passed. So a store that was emptied by mistake, or briefly hides some entries, does not empty the
 * namespace. Deletes that do not fit in memory are spilled to disk. All threads of a run add
 * deletes; the run's own thread writes them after the others have finished.
 */
public final class DeleteCollector implements AutoCloseable {
  private final SyncContext context;
  private final SyncTarget target;
  private final MountPoint mount;
  private final SpillQueue<Pending> deletes;

  /** Tests a delete, and may consume it. */
  private interface Filter<E extends Exception> {
    boolean removes(Pending delete) throws E;
  }

  /**
   * @param target what the run compares
   */
  public DeleteCollector(SyncContext context, SyncTarget target) {
    this.context = context;
    this.target = target;
    this.mount = target.mount();
    SyncSettings settings = context.settings();
    this.deletes =
        new SpillQueue<>(
            settings.spillDirectory(),
            new SpillQueue.Room(
                settings.deletesInMemory(), MemoryBound.HELD_DELETE_BYTES, settings.queueMemory()),
            "deletes",
            new DeleteCodec(target));
  }

  /**
   * Holds a delete.
   *
   * @throws MetadataException UNAVAILABLE if there is no room for it
   */
  public synchronized void add(Pending delete) {
    if (deletes.spilledBytes() > context.settings().deletesSpillBytes()) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "The store lacks so many entries that the pending deletes do not fit in their spill"
                  + " file; sync the mount in parts")
          .with("bytes", context.settings().deletesSpillBytes());
    }
    deletes.add(delete);
  }

  /** Visits each delete once. Those that stay keep their order. */
  private <E extends Exception> void filter(Filter<E> filter) throws E {
    for (long left = deletes.size(); left > 0; left--) {
      Pending delete = deletes.poll();
      if (!filter.removes(delete)) {
        deletes.add(delete);
      }
    }
  }

  /** Drops the deletes that another held delete includes. */
  public synchronized void forget(Predicate<Pending> matches) {
    filter(matches::test);
  }

  /** Drops the deletes that may be wrong. Their directories get no mark. */
  public synchronized void drop(Predicate<Pending> matches) {
    filter(
        delete -> {
          boolean dropped = matches.test(delete);
          if (dropped) {
            context.progress().add(Count.SKIPPED);
            context.unsettled().add(delete.directoryId());
          }
          return dropped;
        });
  }

  /**
   * Writes the held deletes, unless a guard blocks them.
   *
   * @param wholeMount whether the run has compared the whole mount, and so may clear its GUARDED
   *     state
   */
  public void finish(Decisions writer, boolean wholeMount) throws InterruptedException {
    if (deletes.size() > 0 && context.how().guardsDeletes()) {
      guard(writer, wholeMount);
    } else if (context.mode().writes() && (context.how().overrideGuard() || isReload(wholeMount))) {
      context.recentDeletes().forget(mount.mountId());
    }
    write(writer, delete -> true);
    // A part that could not be read may contain the deletes that tripped the guard.
    if (wholeMount && mount.guarded() && context.mode().writes() && context.progress().isWhole()) {
      new DeleteGuard(context, mount).clear();
    }
  }

  /** Whether an operator has compared the whole mount, for example after files have returned. */
  private boolean isReload(boolean wholeMount) {
    return wholeMount
        && context.how().origin() == SyncContext.How.Origin.LOAD
        && context.progress().isWhole();
  }

  private void write(Decisions writer, Predicate<Pending> matches) throws InterruptedException {
    filter(
        delete -> {
          boolean written = matches.test(delete);
          if (written) {
            writer.write(delete);
          }
          return written;
        });
  }

  /** Whether the bucket's own events have named each file as removed. */
  private boolean areReportedAsRemoved() throws InterruptedException {
    boolean[] all = {true};
    try (AppliedView view = context.leadership().view()) {
      filter(
          delete -> {
            all[0] =
                all[0]
                    && context
                            .marks()
                            .stale(view, delete.directoryId())
                            .of(delete.decision().name())
                            .file()
                        == StoreChanged.File.REMOVED;
            return false;
          });
    }
    return all[0];
  }

  private void guard(Decisions writer, boolean wholeMount) throws InterruptedException {
    // If the mount's root is empty without explanation, an absent path below it proves nothing.
    if (!areReportedAsRemoved()
        && context.isListedEmpty(target.at(mount.path()))
        && EmptyRoot.holdsDeletes(context, mount.path(), true)) {
      drop(delete -> true);
    }
    // What a rename or delete of this cluster removes from the store must not trip the guard.
    if (context.leadership().intents().stepped().stream().anyMatch(SteppedIntent::isLengthy)) {
      drop(delete -> context.skipsForLengthyChange(delete.path()));
    }
    // Reported deletes, however many, are no sign that the store has lost data.
    try (AppliedView view = context.leadership().view()) {
      if (StaleEntries.areAnywhere(view) || view.leaseCount() > 0) {
        write(
            writer,
            delete ->
                StaleEntries.wasAnnounced(view, delete.directoryId(), delete.decision().name())
                    || WriteLeases.row(view, delete.path()).keyLeases() > 0);
      }
    }
    if (deletes.size() > 0 && held(wholeMount)) {
      drop(delete -> true);
    }
  }

  private boolean held(boolean wholeMount) throws InterruptedException {
    // Only a comparison of the whole mount can show that a guarded store is intact again.
    if (mount.guarded() && !wholeMount) {
      context.progress().condition("GUARDED: " + mount.guardReason());
      return true;
    }
    DeleteGuard guard = new DeleteGuard(context, mount);
    try (AppliedView view = context.leadership().view()) {
      filter(
          delete -> {
            guard.count(view, delete);
            return false;
          });
    }
    return guard.holds();
  }

  @Override
  public void close() {
    deletes.close();
  }
}

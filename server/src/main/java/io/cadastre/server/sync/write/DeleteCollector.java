package io.cadastre.server.sync.write;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.server.lock.LockRequest;
import io.cadastre.server.lock.LockedPaths;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.WriteLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Holds a run's deletes until the listing has finished without errors and the mass-delete guard has
 * passed. So a store that was emptied by mistake, or briefly hides some entries, does not empty the
 * namespace. Deletes that do not fit in memory are spilled to disk. All threads of a run add
 * deletes; the run's own thread writes them after the others have finished.
 */
public final class DeleteCollector implements AutoCloseable {
  private final SyncContext context;
  private final SyncWriter writer;
  private final SyncTarget target;
  private final MountPoint mount;
  private final DeleteSpill deletes;
  // The held deletes of invalid entries. Guarded by this.
  private final List<Pending> toMark = new ArrayList<>();
  private long entries;

  /**
   * @param target what the run compares
   */
  public DeleteCollector(SyncContext context, SyncWriter writer, SyncTarget target) {
    this.context = context;
    this.writer = writer;
    this.target = target;
    this.mount = target.mount();
    this.deletes = new DeleteSpill(target, context.settings());
  }

  /**
   * Holds a delete.
   *
   * @throws MetadataException UNAVAILABLE if there is no room for it
   */
  public synchronized void add(Pending delete) {
    deletes.add(delete);
  }

  /**
   * Marks an invalid entry as compared once this delete is written. Past a limit, entries stay
   * invalid, which costs one lookup each.
   */
  public synchronized void markAfter(Pending delete) {
    if (toMark.size() < SyncWriter.MAX_UNSETTLED) {
      toMark.add(delete);
    }
  }

  /** Writes the deferred marks. Call it after all held deletes were written or dropped. */
  public synchronized void mark() {
    for (Pending delete : toMark) {
      if (writer.isSettled(delete.directoryId()) && !context.how().dryRun()) {
        context
            .marks()
            .entry(delete.directoryId(), delete.decision().name(), delete.listingIndex());
      }
    }
    toMark.clear();
  }

  /** Takes the deletes of a directory whose listing has succeeded, and empties the stage. */
  public synchronized void take(DeleteSpill staged) throws InterruptedException {
    if (!staged.isEmpty()) {
      staged.forEach(0, deletes::add);
      staged.truncate(0);
    }
  }

  /** Drops the deletes of a directory whose listing has failed, and empties the stage. */
  public void drop(DeleteSpill staged) throws InterruptedException {
    staged.forEach(0, this::drop);
    staged.truncate(0);
  }

  /**
   * Drops staged deletes that may be wrong.
   *
   * @param from the position of the first staged delete that may match
   */
  public void drop(DeleteSpill staged, long from, Predicate<Pending> matches)
      throws InterruptedException {
    staged.removeIf(from, matches, this::drop);
  }

  /** Drops the deletes of these directories. */
  public synchronized void dropOf(Set<Long> directoryIds) throws InterruptedException {
    deletes.removeIf(0, delete -> directoryIds.contains(delete.directoryId()), this::drop);
  }

  /** Forgets the deletes in these directories, because the directories themselves are deleted. */
  public void forgetOf(Set<Long> directoryIds) throws InterruptedException {
    forget(delete -> directoryIds.contains(delete.directoryId()));
  }

  /** Forgets deletes that another removal includes. */
  public synchronized void forget(Predicate<Pending> matches) throws InterruptedException {
    deletes.removeIf(0, matches, delete -> {});
  }

  /** Drops all held deletes. */
  public void discard() throws InterruptedException {
    drop(deletes);
  }

  private void drop(Pending delete) {
    context.progress().skipped.increment();
    context.unsettled().add(delete.directoryId());
  }

  /**
   * Writes the held deletes, unless a guard blocks them.
   *
   * @param wholeMount whether the run has compared the whole mount, and so may clear its GUARDED
   *     state
   */
  public void finish(boolean wholeMount) throws InterruptedException {
    write(wholeMount);
    // A part that could not be read may contain the deletes that tripped the guard.
    if (wholeMount && mount.guarded() && !context.how().dryRun() && context.progress().isWhole()) {
      journalGuard("");
    }
  }

  private void write(boolean wholeMount) throws InterruptedException {
    if (deletes.isEmpty()) {
      return;
    }
    if (!context.how().overrideGuard() && !context.how().dryRun()) {
      if (heldByEmptyRoot()) {
        discard();
        return;
      }
      dropOwnChanges();
      writeAnnounced();
      if (deletes.isEmpty()) {
        return;
      }
      if (held(wholeMount)) {
        discard();
        return;
      }
    }
    deletes.forEach(0, writer::write);
    deletes.truncate(0);
  }

  /** What a rename or delete of this cluster removes from the store must not trip the guard. */
  private void dropOwnChanges() throws InterruptedException {
    OpenIntents intents = context.leadership().intents();
    if (intents.stepped().stream().anyMatch(SteppedIntent::isLengthy)) {
      deletes.removeIf(0, delete -> context.skipsForLengthyChange(delete.path()), this::drop);
    }
  }

  /**
   * Writes the deletes of entries that were reported as changed. Reported deletes, however many,
   * are no sign that the store has lost data.
   */
  private void writeAnnounced() throws InterruptedException {
    try (AppliedView view = context.leadership().view()) {
      if (StaleEntries.areAnywhere(view) || view.leaseCount() > 0) {
        deletes.removeIf(
            0,
            delete ->
                StaleEntries.wasAnnounced(view, delete.directoryId(), delete.decision().name())
                    || WriteLeases.row(view, delete.path()).keyLeases() > 0,
            writer::write);
      }
    }
  }

  /** If the mount's root is empty without explanation, an absent path below it proves nothing. */
  private boolean heldByEmptyRoot() throws InterruptedException {
    if (!context.isListedEmpty(target.at(mount.path()))) {
      return false;
    }
    EmptyRoot root;
    try (AppliedView view = context.leadership().view()) {
      Resolution top = context.resolver().resolve(view, mount.path(), context.caller());
      root = top.isDirectory() ? EmptyRoot.of(view, mount.path(), top.id()) : EmptyRoot.UNEXPLAINED;
      // A directory that is kept for a mount below it may hold entries of this store.
      if (root == EmptyRoot.EXPECTED && view.mounts().holdsMountBelow(mount.path())) {
        root = EmptyRoot.UNEXPLAINED;
      }
    }
    if (root.holdsDeletes()) {
      root.report(context.progress(), mount.path());
    }
    return root.holdsDeletes();
  }

  private boolean held(boolean wholeMount) throws InterruptedException {
    // Only a comparison of the whole mount can show that a guarded store is intact again.
    if (mount.guarded() && !wholeMount) {
      context.progress().condition("GUARDED: " + mount.guardReason());
      return true;
    }
    if (tripped()) {
      hold();
      return true;
    }
    return false;
  }

  /** Whether the deletes exceed both the guard's count and its share of the mount. */
  private boolean tripped() throws InterruptedException {
    try (AppliedView view = context.leadership().view()) {
      long limit = context.settings().guardCount();
      PlaceCheck places = new PlaceCheck(context);
      deletes.forEach(
          0,
          delete -> {
            // The cluster may have renamed or deleted the directory since it was listed.
            if (places.isInPlace(view, delete)) {
              entries += 1 + EntryCounter.below(view, delete.decision().inodeId(), Long.MAX_VALUE);
            }
          });
      if (entries <= limit) {
        return false;
      }
      // Only entries from before the run count, so that its creates do not offset its deletes.
      long all =
          EntryCounter.ofMount(view, context.resolver(), context.caller(), mount.path())
              - context.progress().created.sum()
              - context.progress().positions().createdEarlier(mount.mountId());
      return entries > context.settings().guardShare() * all;
    }
  }

  private void hold() throws InterruptedException {
    String reason =
        "the store lacks "
            + entries
            + " of the known entries, more than the mass-delete guard allows; check the store, then"
            + " run `cadastre fs load-metadata -R -F --override-guard "
            + ShellWords.quote(mount.path())
            + "` to delete them from the namespace";
    context.progress().condition("GUARDED: " + reason);
    journalGuard(reason);
  }

  /** Journals the mount's guard state, so that every replica and the next leader know. */
  private void journalGuard(String reason) throws InterruptedException {
    NamespacePath path = mount.path();
    try (LockedPaths locks =
        context
            .leadership()
            .locks()
            .await(
                LockRequest.nameLock("mounts"), System.nanoTime() + TimeUnit.SECONDS.toNanos(10))) {
      PutMount row;
      try (AppliedView view = context.leadership().view()) {
        MountPoint current = view.mounts().at(path).orElse(null);
        if (current == null
            || current.mountId() != mount.mountId()
            || current.guardReason().equals(reason)) {
          return;
        }
        row =
            view.storedMount(current.mountId()).toBuilder()
                .setGuardReason(reason)
                .setGuardMillis(reason.isEmpty() ? 0 : context.leadership().clock().millis())
                .build();
      }
      context.leadership().append(List.of(Records.of(row))).get();
    } catch (ExecutionException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.progress().fail(path.toString(), cause.code().name(), cause.getMessage());
    }
  }

  @Override
  public void close() {
    deletes.close();
  }
}

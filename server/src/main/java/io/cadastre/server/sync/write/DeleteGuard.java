package io.cadastre.server.sync.write;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.lock.LockRequest;
import io.cadastre.server.lock.LockedPaths;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.RecentDeletes;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Judges the unannounced deletes of one run by the limits of the mass-delete guard, and journals
 * the state GUARDED. Used once, by one thread.
 */
final class DeleteGuard {
  private final SyncContext context;
  private final MountPoint mount;
  private final PutMount stored;
  private final PlaceCheck places;
  private final NavigableSet<Long> times;
  private final NavigableMap<Long, Long> deletes = new TreeMap<>();
  private long entries;

  /** The part of the entries that belongs to the loss for which the mount is guarded. */
  private long entriesOfLoss;

  DeleteGuard(SyncContext context, MountPoint mount) {
    this.context = context;
    this.mount = mount;
    try (AppliedView view = context.leadership().view()) {
      boolean guarded = view.mounts().byId(mount.mountId()).filter(MountPoint::guarded).isPresent();
      this.stored = guarded ? view.storedMount(mount.mountId()) : PutMount.getDefaultInstance();
    }
    this.places = new PlaceCheck(context);
    this.times = context.recentDeletes().times(mount.mountId());
  }

  /** Counts one delete, with everything below its entry. */
  void count(AppliedView view, Pending delete) {
    byte[] row =
        view.get(Family.CHILDREN, KeyLayout.child(delete.directoryId(), delete.decision().name()));
    // The cluster may have renamed or deleted the entry or its directory since it was listed.
    if (row != null && places.isInPlace(view, delete)) {
      long count = 1 + EntryCounter.below(view, delete.decision().inodeId(), Long.MAX_VALUE);
      // The entries of an old directory may be new, and must not count against earlier states.
      boolean walks =
          count > 1
              && count <= EntryCounter.MAX_COUNTED_ROWS
              && times.ceiling(created(view, row)) != null;
      add(created(view, row), walks ? 1 : count);
      if (walks) {
        EntryCounter.allRows(
            view,
            delete.decision().inodeId(),
            below -> {
              add(created(view, below), 1);
              return true;
            });
      }
      entriesOfLoss += created(view, row) < stored.getGuardFromMillis() ? count : 0;
    }
  }

  private static long created(AppliedView view, byte[] row) {
    return view.pastMillis(InodeRow.body(row).getCreatedMillis());
  }

  private void add(long createdMillis, long count) {
    Long existed = times.ceiling(createdMillis);
    deletes.merge(existed == null ? context.run().beginMillis() : existed, count, Long::sum);
    entries += count;
  }

  /** Whether the counted deletes must wait for an operator. If so, the mount is now GUARDED. */
  boolean holds() throws InterruptedException {
    SyncSettings.Guard limits = context.settings().guard();
    if (stored.getGuardDeletes() > 0 && entriesOfLoss >= stored.getGuardDeletes()) {
      context.progress().condition("GUARDED: " + stored.getGuardReason());
      return true;
    }
    long before;
    try (AppliedView view = context.leadership().view()) {
      // Without totals, the size of the mount takes a walk.
      if (entries == 0 || (!view.hasTotals() && entries <= limits.count())) {
        return false;
      }
      // Only entries from before the run count, so that its creates do not offset its deletes.
      before =
          size(view)
              - context.progress().sum(Count.CREATED)
              - context.progress().positions().createdEarlier(mount.mountId());
    }
    RecentDeletes.Loss own = new RecentDeletes.Loss(context.run().beginMillis(), before, entries);
    Optional<RecentDeletes.Loss> loss =
        context.recentDeletes().add(mount.mountId(), own, deletes, limits);
    if (loss.isPresent()) {
      hold(loss.get());
    }
    return loss.isPresent();
  }

  private long size(AppliedView view) {
    return context
        .directory(view, mount.path())
        .map(
            top ->
                EntryCounter.onMount(view, context.freshness().rules(), top, Long.MAX_VALUE)
                    .entries())
        .orElse(0L);
  }

  private void hold(RecentDeletes.Loss loss) throws InterruptedException {
    String reason =
        "the store lacks "
            + loss.lost()
            + " of the known entries, more than the mass-delete guard allows; check the store, then"
            + " run `cadastre fs load-metadata -R --override-guard "
            + ShellWords.quote(mount.path())
            + "` to delete them from the namespace";
    context.progress().condition("GUARDED: " + reason);
    // A later run sees neither the earlier deletes, nor the mount without this run's creates.
    long excess = loss.lost() - context.settings().guard().limit(loss.entries());
    journal(reason, Math.max(1, entries - excess + 1), loss.millis());
  }

  /** Ends the state GUARDED. */
  void clear() throws InterruptedException {
    context.recentDeletes().forget(mount.mountId());
    journal("", 0, 0);
  }

  /** Journals the mount's guard state, so that every replica and the next leader know. */
  private void journal(String reason, long leastDeletes, long fromMillis)
      throws InterruptedException {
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
        boolean recordsLoss = view.formatLevel() >= FormatVersion.GUARD_DELETES;
        row =
            view.storedMount(current.mountId()).toBuilder()
                .setGuardReason(reason)
                .setGuardMillis(reason.isEmpty() ? 0 : context.leadership().clock().millis())
                .setGuardDeletes(recordsLoss ? leastDeletes : 0)
                .setGuardFromMillis(recordsLoss ? fromMillis : 0)
                .build();
      }
      context.leadership().appendBlocking(List.of(Records.of(row))).get();
    } catch (ExecutionException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.progress().fail(path, cause.code(), cause.getMessage());
    }
  }
}

package io.cadastre.server.sync.write;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowReader;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.RemovedNames;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.util.List;

/**
 * Checks that a listed directory is still at its path. Caches the last result, because the entries
 * of a directory are checked in a row. Used by one thread.
 */
public final class PlaceCheck {
  private final SyncContext context;
  private long checkedIndex = -1;
  private long checkedDirectory = -1;
  private long checkedListing = -1;

  /** Null until it is needed. */
  private Loss checkedLoss;

  /** What a directory may have lost since a listing. */
  private enum Loss {
    NONE,
    ENTRIES,
    DIRECTORY
  }

  PlaceCheck(SyncContext context) {
    this.context = context;
  }

  /** Whether the directory of this entry is still where it was when it was listed. */
  boolean isInPlace(AppliedView view, Pending pending) {
    if (checkedIndex == view.stateIndex()
        && checkedDirectory == pending.directoryId()
        && checkedListing == pending.listingIndex()) {
      return true;
    }
    boolean there =
        isInPlace(
            context, view, pending.directory(), pending.directoryId(), pending.listingIndex());
    if (there) {
      checkedIndex = view.stateIndex();
      checkedDirectory = pending.directoryId();
      checkedListing = pending.listingIndex();
      checkedLoss = null;
    } else {
      context.run().displaced = true;
    }
    return there;
  }

  /**
   * Whether a directory has been at this path ever since this index. That requires that no other
   * store was mounted at or above it, and that neither it nor an ancestor was renamed. After a
   * rename away and back, the listing could be that of another directory.
   */
  public static boolean isInPlace(
      SyncContext context, AppliedView view, SyncTarget directory, long directoryId, long index) {
    if (!directory.isOn(view.mounts())) {
      return false;
    }
    if (context.how().origin() == SyncContext.How.Origin.INVALIDATION && !context.run().listsAll) {
      // The search for invalid entries has cached the directory. A load must not fill the cache
      // with all of its own.
      List<DirectoryEntry> way = context.freshness().rules().directoriesTo(view, directory.path());
      return !way.isEmpty()
          && way.get(way.size() - 1).id() == directoryId
          && stayed(view, way, index);
    }
    Resolution found = context.directory(view, directory.path()).orElse(null);
    if (found == null || found.id() != directoryId) {
      return false;
    }
    return stayed(view, found.directories(), index) && reparentIndex(view, directoryId) <= index;
  }

  /**
   * Whether the responses since an index were about this directory, so that it or its entries may
   * get a mark. A client's rename reaches the store before the namespace, and meanwhile only its
   * lock shows it.
   */
  public static boolean mayMark(
      SyncContext context, SyncTarget directory, long directoryId, long index) {
    for (LockedPaths held :
        context.leadership().locks().heldByOthers(directory.path(), context.run())) {
      if (!held.hasOwner() && held.request().excludes(LockRequest.forRead(directory.path()))) {
        return false;
      }
    }
    // Taken after the check of the locks, so it shows a rename that has just freed them.
    try (AppliedView view = context.leadership().view()) {
      return isInPlace(context, view, directory, directoryId, index);
    }
  }

  /**
   * Whether none of a path's directories was renamed since this index. A directory that has been
   * cached since before the index was not. Only the others need a read, so a deep path costs little
   * more than a short one.
   */
  static boolean stayed(RowReader rows, List<DirectoryEntry> way, long index) {
    for (DirectoryEntry directory : way) {
      if (directory.readIndex() > index && reparentIndex(rows, directory.id()) > index) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether this entry, which must be in the directory of the last checked one, may have been
   * removed since its listing, alone or with a directory above it.
   */
  boolean mayHaveLeft(AppliedView view, Pending pending) {
    RemovedNames removed = context.marks().facts().removed();
    long index = pending.listingIndex();
    if (checkedLoss == null) {
      checkedLoss = removalIndex(view, pending.directoryId()) <= index ? Loss.NONE : Loss.ENTRIES;
      if (checkedLoss == Loss.ENTRIES) {
        NamespacePath path = pending.directory().path();
        List<DirectoryEntry> above = context.freshness().rules().require(view, path).directories();
        for (int depth = 0; depth < path.depth(); depth++) {
          if (removed.mayHaveLeft(above.get(depth).id(), path.component(depth), index)) {
            checkedLoss = Loss.DIRECTORY;
          }
        }
      }
    }
    return checkedLoss == Loss.DIRECTORY
        || (checkedLoss == Loss.ENTRIES
            && removed.mayHaveLeft(pending.directoryId(), pending.decision().name(), index));
  }

  private static long reparentIndex(RowReader rows, long directoryId) {
    byte[] row = rows.get(Family.DIRECTORIES, KeyLayout.id(directoryId));
    return row == null ? Long.MAX_VALUE : DirectoryRow.decode(row).reparentIndex();
  }

  private static long removalIndex(AppliedView view, long directoryId) {
    byte[] row = view.get(Family.DIRECTORIES, KeyLayout.id(directoryId));
    return row == null ? Long.MAX_VALUE : DirectoryRow.decode(row).removalIndex();
  }
}

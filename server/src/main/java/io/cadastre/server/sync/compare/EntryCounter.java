package io.cadastre.server.sync.compare;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.PathResolver;
import io.cadastre.server.transaction.Resolution;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;

/**
 * Counts the entries below a directory, and checks for incomplete files. Each answer comes from the
 * directory's totals, or from a walk while the view has none.
 */
public final class EntryCounter {
  private EntryCounter() {}

  /** Entries below a directory, itself not counted; at most the limit. A file has none. */
  public static long below(AppliedView view, long directoryId, long limit) {
    if (!view.hasTotals()) {
      return walk(view, directoryId, limit, Set.of());
    }
    TotalsRow totals = view.totals(directoryId);
    return Math.min(limit, totals.files() + totals.directories());
  }

  private static long walk(AppliedView view, long directoryId, long limit, Set<Long> without) {
    long count = 0;
    ArrayDeque<Long> pending = new ArrayDeque<>();
    pending.add(directoryId);
    while (!pending.isEmpty() && count < limit) {
      long id = pending.removeLast();
      try (RowCursor rows = view.children(id)) {
        for (; rows.valid() && count < limit; rows.next()) {
          byte[] row = rows.value();
          if (!InodeRow.isDirectory(row)) {
            count++;
          } else if (!without.contains(InodeRow.id(row))) {
            count++;
            pending.add(InodeRow.id(row));
          }
        }
      }
    }
    return count;
  }

  /** Directories below a directory, itself counted; 0 if a walk needs more than so many rows. */
  public static long directories(AppliedView view, long directoryId, long mostRows) {
    if (view.hasTotals()) {
      return 1 + view.totals(directoryId).directories();
    }
    long rows = 0;
    long count = 0;
    ArrayDeque<Long> pending = new ArrayDeque<>();
    pending.add(directoryId);
    while (!pending.isEmpty()) {
      long id = pending.removeLast();
      count++;
      try (RowCursor cursor = view.children(id)) {
        for (; cursor.valid(); cursor.next()) {
          if (++rows > mostRows) {
            return 0;
          }
          byte[] row = cursor.value();
          if (InodeRow.isDirectory(row)) {
            pending.add(InodeRow.id(row));
          }
        }
      }
    }
    return count;
  }

  /**
   * Whether a directory that the decision removes must stay, because a file below it is still being
   * written. Call it under the directory's lock, so that no such file is created meanwhile.
   */
  public static boolean staysForIncomplete(AppliedView view, SyncDecision decision, byte[] row) {
    return decision.removes()
        && InodeRow.isDirectory(row)
        && holdsIncomplete(view, InodeRow.id(row));
  }

  private static boolean holdsIncomplete(AppliedView view, long directoryId) {
    if (view.hasTotals()) {
      return view.totals(directoryId).incompleteFiles() > 0;
    }
    ArrayDeque<Long> pending = new ArrayDeque<>();
    pending.add(directoryId);
    while (!pending.isEmpty()) {
      long id = pending.removeLast();
      try (RowCursor rows = view.children(id)) {
        for (; rows.valid(); rows.next()) {
          byte[] row = rows.value();
          if (InodeRow.isDirectory(row)) {
            pending.add(InodeRow.id(row));
          } else if (InodeRow.body(row).getIncomplete()) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Entries of a mount, without those of mounts in it; 0 if its mount point is not there. */
  public static long ofMount(
      AppliedView view, PathResolver resolver, Caller caller, NamespacePath mountPath) {
    Resolution mount = resolver.resolve(view, mountPath, caller);
    if (!mount.isDirectory()) {
      return 0;
    }
    Set<Long> nested = new HashSet<>();
    for (MountPoint below : view.mounts().mountsBelow(mountPath)) {
      Resolution point = resolver.resolve(view, below.path(), caller);
      if (point.isDirectory() && isDirectlyIn(view, below.path(), mountPath)) {
        nested.add(point.id());
      }
    }
    if (!view.hasTotals()) {
      return walk(view, mount.id(), Long.MAX_VALUE, nested);
    }
    return below(view, mount.id(), Long.MAX_VALUE)
        - nested.stream().mapToLong(id -> 1 + below(view, id, Long.MAX_VALUE)).sum();
  }

  /** The totals of a nested mount include the mounts inside it, which must not count twice. */
  private static boolean isDirectlyIn(AppliedView view, NamespacePath inner, NamespacePath outer) {
    return view.mounts()
        .resolve(inner.parent())
        .filter(parent -> parent.mount().path().equals(outer))
        .isPresent();
  }
}

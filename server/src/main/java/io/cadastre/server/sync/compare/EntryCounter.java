package io.cadastre.server.sync.compare;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Counts the entries below a directory, and checks for incomplete files. */
public final class EntryCounter {
  private EntryCounter() {}

  /** A directory and everything below it. */
  public record Size(long directories, long files) {
    public static final Size UNKNOWN = new Size(0, 0);

    public Size plus(Size other, int sign) {
      return new Size(directories + sign * other.directories, files + sign * other.files);
    }

    /** Without the directory itself. */
    public long entries() {
      return directories + files - 1;
    }
  }

  /** Whether all rows below a directory pass a test. Stops at the first that does not. */
  public static boolean allRows(AppliedView view, long directoryId, Predicate<byte[]> test) {
    Deque<Long> pending = new ArrayDeque<>(List.of(directoryId));
    while (!pending.isEmpty()) {
      try (RowCursor rows = view.children(pending.removeLast())) {
        for (; rows.valid(); rows.next()) {
          byte[] row = rows.value();
          if (!test.test(row)) {
            return false;
          }
          if (InodeRow.isDirectory(row)) {
            pending.add(InodeRow.id(row));
          }
        }
      }
    }
    return true;
  }

  public static Size size(AppliedView view, long directoryId) {
    TotalsRow totals = view.totals(directoryId);
    return new Size(totals.directories() + 1, totals.files());
  }

  /** The size of a subtree without the mounts in it. */
  public static Size onMount(AppliedView view, SyncRules rules, Resolution top) {
    Size size = size(view, top.id());
    for (MountPoint below : view.mounts().mountsBelow(top.path())) {
      // The totals of a nested mount include the mounts inside it, which must not count twice.
      MountPoint around = view.mounts().around(below);
      Optional<Resolution> point = rules.directory(view, below.path());
      if (point.isPresent() && (around == null || around.path().depth() <= top.path().depth())) {
        size = size.plus(size(view, point.get().id()), -1);
      }
    }
    return size;
  }

  /**
   * Whether a directory that the decision removes must stay, because a file below it is still being
   * written. Call it under the directory's lock, so that no such file is created meanwhile.
   */
  public static boolean staysForIncomplete(AppliedView view, SyncDecision decision, byte[] row) {
    return decision.removes()
        && InodeRow.isDirectory(row)
        && view.totals(InodeRow.id(row)).incompleteFiles() > 0;
  }
}

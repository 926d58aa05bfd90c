package io.cadastre.server.sync.flat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.traversal.SyncRun;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.server.sync.write.SyncWriter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Files that have become directories, and the reverse, where a split point separates the two keys.
 * The range with the new key replaces the entry, unless it was listed before the change. So the
 * replacement is repeated after all ranges, if it is still needed. Thread-safe.
 */
final class KindChanges {
  // By the id of the replaced inode.
  private final Map<Long, Pending> replacements = new ConcurrentHashMap<>();

  void add(Pending replacement) {
    replacements.put(replacement.decision().inodeId(), replacement);
  }

  /** Call this after all ranges have finished. */
  void write(SyncContext context, SyncRun run) throws InterruptedException {
    if (replacements.isEmpty()) {
      return;
    }
    // The mass-delete guard must count each removal once.
    run.deletes().forget(delete -> replacements.containsKey(delete.decision().inodeId()));
    SyncWriter writer = run.newWriter(null);
    for (Pending replacement : replacements.values()) {
      if (replacement.decision().removes()) {
        run.deletes().add(replacement);
      } else if (isUnwritten(context, replacement)) {
        writer.write(replacement);
      }
    }
    writer.finish();
  }

  private static boolean isUnwritten(SyncContext context, Pending replacement) {
    try (AppliedView view = context.leadership().view()) {
      byte[] key = KeyLayout.child(replacement.directoryId(), replacement.decision().name());
      byte[] row = view.get(Family.CHILDREN, key);
      return row == null || !InodeRow.isDirectory(row);
    }
  }
}

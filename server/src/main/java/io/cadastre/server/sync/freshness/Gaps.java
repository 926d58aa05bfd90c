package io.cadastre.server.sync.freshness;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.transaction.access.Resolution;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the subtrees that a sync cannot have covered, because they have arrived or become outdated
 * since a state index. It descends only where {@link Evidence#arrivalIndex} is newer, stays on one
 * mount, and sends no request to a store. Used by one thread.
 *
 * <p>A run for a read compares new arrivals until its deadline. A background run stops after three
 * passes, and the next read compares the rest.
 *
 * @param found receives the top of each gap
 */
public record Gaps(AppliedView view, Marks marks, long since, Consumer<NamespacePath> found) {
  /** Searches what a request of this depth shows of a directory; returns the number of gaps. */
  public long of(Resolution directory, SyncDepth depth) {
    if (isOutdated(directory.id())
        || directory.directories().stream().anyMatch(above -> isOutdated(above.id()))) {
      found.accept(directory.path());
      return 1;
    }
    boolean arrivals = SyncRow.of(view, directory.id()).evidence().arrivalIndex() > since;
    return depth == SyncDepth.ALL && arrivals ? below(directory.path(), directory.id()) : 0;
  }

  private boolean isOutdated(long directoryId) {
    return SyncRow.of(view, directoryId).evidence().subtreeIndex() > since;
  }

  long below(NamespacePath path, long directoryId) {
    long gaps = 0;
    Optional<List<String>> arrived = marks.facts().arrivedBelow().since(directoryId, since);
    if (arrived.isPresent()) {
      for (String name : arrived.get()) {
        gaps += at(path, name, view.get(Family.CHILDREN, KeyLayout.child(directoryId, name)));
      }
      return gaps;
    }
    try (RowCursor rows = view.children(directoryId)) {
      for (; rows.valid(); rows.next()) {
        gaps += at(path, KeyLayout.nameOf(rows.key()), rows.value());
      }
    }
    return gaps;
  }

  private long at(NamespacePath parent, String name, byte[] row) {
    if (row == null || !InodeRow.isDirectory(row)) {
      return 0;
    }
    long id = InodeRow.id(row);
    SyncRow sync = SyncRow.of(view, id);
    boolean gap =
        sync.evidence().subtreeIndex() > since
            || !marks.isListed(view, id)
            || (InodeRow.changeIndex(row) > since && wasMoved(id));
    if (!gap && sync.evidence().arrivalIndex() <= since) {
      return 0;
    }
    NamespacePath path;
    try {
      path = parent.child(name);
    } catch (MetadataException tooLong) {
      // A rename can put entries beyond the longest path. No call can reach them.
      return 0;
    }
    if (view.mounts().isMountPoint(path)) {
      return 0;
    }
    if (gap) {
      found.accept(path);
      return 1;
    }
    return below(path, id);
  }

  private boolean wasMoved(long directoryId) {
    return DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(directoryId)))
            .reparentIndex()
        > since;
  }
}

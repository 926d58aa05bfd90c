package io.cadastre.server.namespace.feed;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Walks the rest of a pending listing in path order, and stays out of directories that the reader
 * may not list. Used by one thread.
 */
final class ExistingEntries implements AutoCloseable {
  record Entry(NamespacePath path, InodeBody inode, long mtimeMillis) {}

  private record Level(NamespacePath path, RowCursor rows) {}

  private final AppliedView view;
  private final FeedAccess access;
  private final Deque<Level> levels = new ArrayDeque<>();

  ExistingEntries(AppliedView view, FeedAccess access, PendingListings.Range range) {
    this.view = view;
    this.access = access;
    NamespacePath after = range.after();
    List<InodeBody> inodes = FeedAccess.along(view, after);
    for (int depth = 0;
        depth < inodes.size() && access.mayEnter(inodes.get(depth), depth);
        depth++) {
      long id = inodes.get(depth).getId();
      if (depth >= range.root().depth()) {
        byte[] from =
            depth == after.depth()
                ? KeyLayout.firstChild(id)
                : KeyLayout.after(KeyLayout.child(id, after.component(depth)));
        levels.push(
            new Level(
                after.ancestor(depth),
                view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(id))));
      }
    }
  }

  /** Empty at the end. */
  Optional<Entry> next() {
    while (!levels.isEmpty()) {
      Level level = levels.element();
      if (!level.rows().valid()) {
        levels.pop().rows().close();
        continue;
      }
      Optional<NamespacePath> path =
          FeedRows.child(level.path(), KeyLayout.nameOf(level.rows().key()));
      byte[] row = level.rows().value();
      level.rows().next();
      if (path.isPresent()) {
        return Optional.of(visit(path.get(), row));
      }
    }
    return Optional.empty();
  }

  private Entry visit(NamespacePath path, byte[] row) {
    InodeBody inode = InodeRow.body(row);
    if (access.mayEnter(inode, path.depth())) {
      levels.push(new Level(path, view.children(inode.getId())));
    }
    return new Entry(path, inode, InodeRow.isDirectory(row) ? 0 : InodeRow.mtimeMillis(row));
  }

  @Override
  public void close() {
    levels.forEach(level -> level.rows().close());
  }
}

package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Optional;

/** Finds the rows below a locked directory by relative path. Used by one thread at a time. */
final class SubtreeRows {
  private final long topId;

  // Consecutive paths usually have the same parent.
  private String lastParent = "";
  private long nearestId;
  private boolean parentExists = true;

  /** A row and its place in the tree. */
  record Entry(long parentId, String name, byte[] row) {}

  SubtreeRows(long topId) {
    this.topId = topId;
    this.nearestId = topId;
  }

  Optional<Entry> find(AppliedView view, String path) {
    long parentId = nearestDirectory(view, path);
    String name = UfsPath.name(path);
    return Optional.ofNullable(
            parentExists ? view.get(Family.CHILDREN, KeyLayout.child(parentId, name)) : null)
        .map(row -> new Entry(parentId, name, row));
  }

  /** The id of the deepest known directory above a path. */
  long nearestDirectory(AppliedView view, String path) {
    String parent = path.substring(0, path.lastIndexOf('/') + 1);
    if (!parent.equals(lastParent)) {
      lastParent = parent;
      nearestId = topId;
      parentExists = true;
      String[] names = path.split("/", -1);
      for (int i = 0; parentExists && i < names.length - 1; i++) {
        byte[] row = view.get(Family.CHILDREN, KeyLayout.child(nearestId, names[i]));
        parentExists = row != null && InodeRow.isDirectory(row);
        nearestId = parentExists ? InodeRow.id(row) : nearestId;
      }
    }
    return nearestId;
  }
}

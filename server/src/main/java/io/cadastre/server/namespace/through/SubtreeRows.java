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
  private long lastParentId;

  /** A row and its place in the tree. */
  record Entry(long parentId, String name, byte[] row) {}

  SubtreeRows(long topId) {
    this.topId = topId;
    this.lastParentId = topId;
  }

  Optional<Entry> find(AppliedView view, String path) {
    String parent = path.substring(0, path.lastIndexOf('/') + 1);
    if (!parent.equals(lastParent)) {
      long id = topId;
      String[] names = path.split("/", -1);
      for (int i = 0; i < names.length - 1; i++) {
        byte[] row = view.get(Family.CHILDREN, KeyLayout.child(id, names[i]));
        if (row == null) {
          return Optional.empty();
        }
        id = InodeRow.id(row);
      }
      lastParent = parent;
      lastParentId = id;
    }
    String name = UfsPath.name(path);
    return Optional.ofNullable(view.get(Family.CHILDREN, KeyLayout.child(lastParentId, name)))
        .map(row -> new Entry(lastParentId, name, row));
  }
}

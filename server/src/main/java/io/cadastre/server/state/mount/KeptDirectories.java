package io.cadastre.server.state.mount;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.InodeAccess;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The directories of a bucket that stay in the namespace without any key. A bucket cannot hold the
 * owner, group and mode that a user has chosen, so the next key would otherwise bring the directory
 * back with other ones. A directory that agrees with its parent is not kept.
 */
public final class KeptDirectories {
  private static final int OTHERS = 07;

  private KeptDirectories() {}

  /** Records that a user has chosen the ownership, if this is an entry of a bucket. */
  public static InodeBody chosen(Optional<MountResolution> mount, InodeBody body) {
    return mount.filter(on -> on.mount().isBucket()).isPresent()
        ? body.toBuilder().setOwnershipSet(true).build()
        : body;
  }

  /** Most clients send a mode with every new directory, so only a private one counts as chosen. */
  public static InodeBody created(Optional<MountResolution> mount, InodeBody body) {
    return (body.getMode() & OTHERS) == 0 ? chosen(mount, body) : body;
  }

  /** Whether an entry is such a directory, or is above one. Hidden directories count too. */
  static boolean holdsOne(AppliedView view, long parentId, InodeBody body) {
    return body.getKind() == InodeKind.DIRECTORY
        && holdsOne(view, () -> accessOf(view, parentId), body);
  }

  private static boolean holdsOne(AppliedView view, Supplier<InodeAccess> parent, InodeBody body) {
    if (body.getKind() != InodeKind.DIRECTORY) {
      return false;
    }
    if (body.getOwnershipSet() && !InodeAccess.of(body).equals(parent.get())) {
      return true;
    }
    Supplier<InodeAccess> own = () -> InodeAccess.of(body);
    if (!HiddenRows.visit(view, body.getId(), "", (name, hidden) -> !holdsOne(view, own, hidden))) {
      return true;
    }
    if (view.totals(body.getId()).directories() == 0) {
      return false;
    }
    try (RowCursor rows = view.children(body.getId())) {
      for (; rows.valid(); rows.next()) {
        byte[] row = rows.value();
        if (InodeRow.isDirectory(row) && holdsOne(view, own, InodeRow.body(row))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Null if the directory is gone. */
  private static InodeAccess accessOf(AppliedView view, long directoryId) {
    byte[] place = view.get(Family.DIRECTORIES, KeyLayout.id(directoryId));
    if (place == null) {
      return null;
    }
    DirectoryRow directory = DirectoryRow.decode(place);
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(directory.parentId(), directory.name()));
    return row == null ? null : InodeAccess.of(InodeRow.body(row));
  }
}

package io.cadastre.server.mount;

import io.cadastre.core.inode.InodeAccess;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.Optional;

/**
 * The directories of a bucket that stay in the namespace without any key. A bucket cannot hold the
 * owner, group and mode that a user has chosen, so the next key would otherwise bring the directory
 * back with other ones. A directory that agrees with its parent is not kept.
 */
public final class KeptDirectories {
  private static final int OTHERS = 07;

  private KeptDirectories() {}

  /** Records that a user has chosen the ownership, if this is a directory of a bucket. */
  public static InodeBody chosen(
      AppliedView view, Optional<MountResolution> mount, InodeBody body) {
    return body.getKind() == InodeKind.DIRECTORY
            && view.formatLevel() >= FormatVersion.KEPT_DIRECTORIES
            && mount.filter(on -> on.mount().isBucket()).isPresent()
        ? body.toBuilder().setOwnershipSet(true).build()
        : body;
  }

  /** Most clients send a mode with every new directory, so only a private one counts as chosen. */
  public static InodeBody created(
      AppliedView view, Optional<MountResolution> mount, InodeBody body) {
    return (body.getMode() & OTHERS) == 0 ? chosen(view, mount, body) : body;
  }

  /**
   * Whether an entry is such a directory, or is above one.
   *
   * @param row null if the namespace lacks the entry
   */
  public static boolean holdsOne(AppliedView view, MountPoint mount, long parentId, byte[] row) {
    if (row == null || !InodeRow.isDirectory(row) || !mount.isBucket()) {
      return false;
    }
    InodeBody body = InodeRow.body(row);
    if (body.getOwnershipSet() && !agreesWithParent(view, parentId, body)) {
      return true;
    }
    if (view.hasTotals() && view.totals(body.getId()).directories() == 0) {
      return false;
    }
    try (RowCursor rows = view.children(body.getId())) {
      for (; rows.valid(); rows.next()) {
        if (holdsOne(view, mount, body.getId(), rows.value())) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean agreesWithParent(AppliedView view, long parentId, InodeBody body) {
    byte[] place = view.get(Family.DIRECTORIES, KeyLayout.id(parentId));
    if (place == null) {
      return false;
    }
    DirectoryRow parent = DirectoryRow.decode(place);
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parent.parentId(), parent.name()));
    return row != null && InodeAccess.of(InodeRow.body(row)).equals(InodeAccess.of(body));
  }
}

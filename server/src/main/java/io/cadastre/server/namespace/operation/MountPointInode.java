package io.cadastre.server.namespace.operation;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.ufs.spi.UfsStatus;

/**
 * The directory that a store's root is shown as. What the store does not hold is that of the
 * directory that was there, else as of one that the caller makes. Stateless.
 */
final class MountPointInode {
  private MountPointInode() {}

  /**
   * Its row, with an id of its own.
   *
   * @param ownership whether the store holds owner, group and mode
   */
  static byte[] row(PlanContext context, Resolution target, UfsStatus root, boolean ownership) {
    InodeBody.Builder body = NewInode.body(context, InodeKind.DIRECTORY, NewInode.DIRECTORY_MODE);
    long mtime = context.nowMillis();
    if (target.exists()) {
      body = target.body().toBuilder().setId(body.getId());
      mtime = InodeRow.mtimeMillis(target.row());
    } else {
      body.setGroup(target.parent().access().group());
    }
    if (ownership) {
      body.setMode(root.mode());
      if (!root.owner().isEmpty()) {
        body.setOwner(root.owner());
      }
      if (!root.group().isEmpty()) {
        body.setGroup(root.group());
      }
    }
    // A root that is a name and nothing more has no time either.
    return InodeRow.encode(
        root.fingerprint().isEmpty() ? mtime : root.mtimeMillis(),
        context.nowMillis(),
        body.setFingerprint(root.fingerprint()).build());
  }
}

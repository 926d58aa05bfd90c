package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Mount;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsStatus;

/**
 * Builds the directory that represents a store's root. Attributes that the store lacks come from
 * the request, or from the directory that was at the path, or else are those of a directory that
 * the caller creates. Only the request can open the mode to other users. Stateless.
 */
final class MountPointInode {
  /** The masters' credentials can list a bucket that its policy closes to everybody else. */
  private static final int PRIVATE_MODE = 0700;

  private MountPointInode() {}

  /** Returns the directory's row, with a new inode id. */
  static byte[] row(
      PlanContext context,
      Resolution target,
      UfsStatus root,
      StoreRows.Holds holds,
      Mount request) {
    InodeBody.Builder body = NewInode.body(context, InodeKind.DIRECTORY, NewInode.DIRECTORY_MODE);
    long mtime = context.nowMillis();
    if (target.exists()) {
      body = InodeAcls.without(target.body()).toBuilder().setId(body.getId());
      mtime = InodeRow.mtimeMillis(target.row());
    } else {
      body.setGroup(target.parent().access().group());
    }
    StoreRows.Merged merged =
        StoreRows.merge(InodeRow.encode(mtime, mtime, body.build()), body.build(), root, holds);
    body = merged.body().toBuilder();
    if (request.hasOwner()) {
      body.setOwner(request.getOwner());
    }
    if (request.hasGroup()) {
      body.setGroup(request.getGroup());
    }
    if (!holds.ownership()) {
      body.setMode(request.hasMode() ? request.getMode() : PRIVATE_MODE);
    }
    return InodeRow.encode(merged.mtimeMillis(), context.nowMillis(), body.build());
  }
}

package io.cadastre.server.namespace.operation;

import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.UfsAttributes;

/**
 * The mode that a caller wants for a new entry. A default ACL replaces the umask, so the mode is
 * kept both after and before the umask.
 */
public record RequestedMode(int mode, int unmasked) {
  /** For a directory without a requested mode. */
  public static final RequestedMode DIRECTORY = new RequestedMode(NewInode.DIRECTORY_MODE, 0777);

  /** For a file without a requested mode. */
  public static final RequestedMode FILE = new RequestedMode(NewInode.FILE_MODE, 0666);

  private static final int PERMISSIONS = 0777;
  private static final int OWNER_WRITE_EXECUTE = 0300;

  /** Returns the modes of a request, with this value as the default. */
  RequestedMode orRequested(boolean hasMode, int wanted, boolean hasUnmasked, int wantedUnmasked) {
    int masked = hasMode ? NewInode.checkMode(wanted) : mode;
    int otherwise = hasMode ? masked : unmasked;
    return new RequestedMode(masked, hasUnmasked ? NewInode.checkMode(wantedUnmasked) : otherwise);
  }

  /**
   * The mode for the missing parents of a new entry that has this mode. HDFS derives it from the
   * nearest ancestor for a file, and from this mode for a directory.
   */
  public RequestedMode ofParents(PermissionRules rules, Resolution entry, boolean isFile) {
    if (TrashDirectory.isMissingAbove(entry)) {
      return TrashDirectory.PRIVATE;
    }
    if (rules != PermissionRules.HDFS) {
      return DIRECTORY;
    }
    int base =
        isFile ? entry.directories().get(entry.directories().size() - 1).access().mode() : mode;
    int parents = (base & PERMISSIONS) | OWNER_WRITE_EXECUTE;
    return new RequestedMode(parents, isFile ? parents : unmasked);
  }

  /** The store applies its own default ACL, which may be newer than the namespace's. */
  public UfsAttributes forStore() {
    return UfsAttributes.NONE.withMode(mode).withUnmaskedMode(unmasked);
  }

  /** Gives a new inode the mode and the ACL that it gets in a directory with this ACL. */
  InodeBody below(Acl parent, InodeBody.Builder body) {
    return InodeAcls.set(body, parent.inherited(body.getKind() == InodeKind.DIRECTORY))
        .setMode(parent.inheritedMode(mode, unmasked))
        .build();
  }
}

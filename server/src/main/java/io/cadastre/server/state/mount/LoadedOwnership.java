package io.cadastre.server.state.mount;

import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.state.cache.InodeAccess;

/**
 * The owner, group and mode that a sync gives to a new entry of a store without owners, such as a
 * bucket.
 */
public record LoadedOwnership(String owner, String group, int mode) {
  /** A file gets neither the execute bits nor the special bits of its directory. */
  private static final int FILE_BITS = 0666;

  /** Whether the new entries of this mount inherit from their directory. */
  public static boolean isInherited(MountPoint mount) {
    return mount
        .option(MountOption.INHERIT)
        .filter(value -> Boolean.parseBoolean(value.strip()))
        .isPresent();
  }

  /** On a mount that inherits. */
  public static LoadedOwnership inherited(InodeAccess parent, boolean isDirectory) {
    return new LoadedOwnership(
        parent.owner(), parent.group(), isDirectory ? parent.mode() : parent.mode() & FILE_BITS);
  }

  /**
   * On a mount that does not inherit.
   *
   * @param storeMode the fixed mode that the store reports for this kind of entry
   */
  public static LoadedOwnership ofMountPoint(InodeAccess mountPoint, int storeMode) {
    return new LoadedOwnership(mountPoint.owner(), mountPoint.group(), storeMode);
  }

  public boolean matches(InodeBody body) {
    return body.getOwner().equals(owner) && body.getGroup().equals(group) && body.getMode() == mode;
  }

  public InodeBody applyTo(InodeBody body) {
    return body.toBuilder().setOwner(owner).setGroup(group).setMode(mode).build();
  }
}

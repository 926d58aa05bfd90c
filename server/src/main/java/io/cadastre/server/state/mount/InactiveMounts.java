package io.cadastre.server.state.mount;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;

/**
 * Mounts that were restored from a backup. Their stores may be those of the cluster that was backed
 * up, so no request goes there before somebody says so. Stateless.
 */
public final class InactiveMounts {
  private static final String REMEDY = "`cadastre fs update-mount --activate`";

  private InactiveMounts() {}

  /** Why a read of such a mount may be stale, and what the mount table says. */
  public static String condition(MountPoint mount) {
    return "INACTIVE: "
        + mount.path()
        + " was restored from a backup, and its store is not accessed until you run "
        + REMEDY;
  }

  /** What a request that needs the store gets. */
  public static MetadataException refused(MountPoint mount) {
    return new MetadataException(
            ErrorCode.MOUNT_INACTIVE,
            "The mount was restored from a backup and is not active, so its store is neither read"
                + " nor changed. Activate it with "
                + REMEDY)
        .with("mount", mount.path());
  }
}

package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.transaction.access.Resolution;

/**
 * A query of a mounted path in one view, with the settings that are in force for it.
 *
 * @param target null if the path is below a file; resolved without permission checks
 * @param options the caller's, with the interval 0 for a table's log and for an upload
 */
public record Read(
    MountResolution mount,
    NamespacePath path,
    Resolution target,
    SyncDepth depth,
    SyncOptions options,
    long interval,
    LoadType loadType) {
  public NamespacePath mountPoint() {
    return mount.mount().path();
  }

  public boolean isDirectory() {
    return target != null && target.isDirectory();
  }

  public boolean exists() {
    return target != null && target.exists();
  }
}

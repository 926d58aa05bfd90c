package io.cadastre.core.mount;

/**
 * Where a path lies in a store.
 *
 * @param mount the mount it belongs to
 * @param relativePath what of the path lies below the mount point, without a leading slash; empty
 *     for the mount point itself
 */
public record MountResolution(MountPoint mount, String relativePath) {
  public boolean isMountPoint() {
    return relativePath.isEmpty();
  }

  /** The path's URI in the store. Only the URI of a store's top ends with a slash. */
  public String storeUri() {
    String root = mount.storeUri();
    return isMountPoint() || root.endsWith("/") ? root + relativePath : root + "/" + relativePath;
  }
}

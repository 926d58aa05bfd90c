package io.cadastre.server.sync.run;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.ufs.spi.UnderFileSystem;

/** A path in a mount, and where that is in the store. */
public record SyncTarget(MountPoint mount, UnderFileSystem store, NamespacePath path) {
  /** The path in the store, relative to the mount's root; empty for the root. */
  public String storePath() {
    return path.relativeTo(mount.path());
  }

  public SyncTarget at(NamespacePath other) {
    return new SyncTarget(mount, store, other);
  }

  /** The directory with this key, which is relative to the path. */
  public SyncTarget below(String key) {
    NamespacePath below = path;
    for (String name : key.split("/", -1)) {
      below = name.isEmpty() ? below : below.child(name);
    }
    return at(below);
  }

  /** Limits the concurrency for a store on this host, whose requests cost only processor time. */
  public int atOnce(int allowed, int onThisHost) {
    return store.isOnThisHost() ? Math.min(allowed, Math.max(1, onThisHost)) : allowed;
  }

  /** See {@link StoreKinds#hasOnlyPrefixes}. */
  public boolean hasOnlyPrefixes() {
    return StoreKinds.hasOnlyPrefixes(mount, store);
  }

  public boolean isRoot() {
    return path.equals(mount.path());
  }

  /**
   * Whether the path belongs to this mount by that table, and not to a mount inside it. False also
   * if the mount has other settings by now.
   */
  public boolean isOn(MountTable mounts) {
    return mounts
        .resolve(path)
        .filter(found -> MountedFileSystems.isSameStore(found.mount(), mount))
        .isPresent();
  }
}

package io.cadastre.server.state.mount;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.ufs.spi.UnderFileSystem;

/**
 * Decides what kind of store a mount has. A store's factory declares the kind, the mount journals
 * it, and {@link MountPoint#isBucket} reports it on every master.
 *
 * <p>A plug-in may lack real directories without declaring itself an object store. It is not a
 * bucket, because it has not promised a bucket's fingerprints to clients. But its directories still
 * vanish with their last key, so rules about directories use {@link #hasOnlyPrefixes}.
 */
public final class StoreKinds {
  private StoreKinds() {}

  /** The value of {@code PutMount.object_store}. The URI of an S3 bucket already implies it. */
  public static boolean declaresObjectStore(
      MountedFileSystems stores, String uri, UnderFileSystem store) {
    return !MountPoint.isS3(uri) && stores.traits(uri).isBucket(store);
  }

  /** Whether the mount's directories are only prefixes of keys. True for every bucket. */
  public static boolean hasOnlyPrefixes(MountPoint mount, UnderFileSystem store) {
    return mount.isBucket() || hasOnlyPrefixesUnmounted(store);
  }

  /** As {@link #hasOnlyPrefixes}, before a mount has journaled the store's kind. */
  public static boolean hasOnlyPrefixesUnmounted(UnderFileSystem store) {
    return !store.supportsDirectories();
  }
}

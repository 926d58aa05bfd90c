package io.cadastre.hadoop.store;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides whether a store is an object store: one that publishes a file whole, with an ETag, and
 * has no permissions of its own. The store's mount reports that. Thread-safe.
 */
public final class StoreKinds {
  private final Mounts.Source cluster;
  private final Map<String, Boolean> byStore = new ConcurrentHashMap<>();

  public StoreKinds(Mounts.Source cluster) {
    this.cluster = cluster;
  }

  /** Reads the mount table once for each store, unless the scheme decides. False outside mounts. */
  public boolean isObjectStore(String storeUri) throws IOException {
    if (Stores.isS3(storeUri)) {
      return true;
    } else if (storeUri.isEmpty() || storeUri.startsWith("file:") || storeUri.startsWith("hdfs:")) {
      return false;
    }
    String store = Stores.storeOf(storeUri);
    if (!byStore.containsKey(store)) {
      Optional<Map<?, ?>> mount = cluster.mounts().ofStore(store);
      mount.ifPresent(found -> byStore.put(store, "object-store".equals(found.get("storeKind"))));
    }
    return byStore.getOrDefault(store, false);
  }
}

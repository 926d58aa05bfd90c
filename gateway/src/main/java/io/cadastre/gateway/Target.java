package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.KeyQuery;
import io.cadastre.core.api.proto.KeyEntry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A key or prefix within the caller's prefixes.
 *
 * @param cluster makes calls on the mount as the caller's user
 */
record Target(Mount mount, String key, BucketKeys cluster) {
  String relative() {
    return mount.relative(key);
  }

  CompletableFuture<Optional<KeyEntry>> checkRead() {
    return cluster.checkRead(relative());
  }

  CompletableFuture<Void> checkListAll() {
    return cluster.checkListed(KeyQuery.of(relative()), Optional.empty());
  }

  CompletableFuture<Void> checkWrite() {
    return cluster.checkWrite(relative());
  }
}

package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.KeyQuery;
import io.cadastre.core.api.proto.KeyStatus;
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

  CompletableFuture<KeyStatus> checkRead() {
    return cluster.status(relative());
  }

  CompletableFuture<Void> checkList() {
    return cluster
        .list(new KeyQuery(relative(), "/", Optional.empty(), 0, true))
        .thenAccept(page -> {});
  }

  CompletableFuture<Void> checkListAll() {
    return cluster.checkListed(KeyQuery.of(relative()), Optional.empty());
  }

  CompletableFuture<Void> checkWrite() {
    return cluster.checkWrite(relative());
  }
}

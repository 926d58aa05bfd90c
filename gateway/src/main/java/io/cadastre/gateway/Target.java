package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.KeyQuery;
import io.cadastre.core.api.proto.KeyEntry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A key or prefix within the caller's prefixes.
 *
 * @param cluster makes calls on the mount as the caller's user
 */
record Target(Mount mount, String key, BucketKeys cluster) {
  String relative() {
    return mount.relative(key);
  }

  /**
   * The relative keys that a request may reach. Some stores drop leading or doubled slashes, so
   * checks and leases also cover the key without them.
   */
  Stream<String> aliases() {
    String given = relative();
    return given.startsWith("/") || given.contains("//")
        ? Stream.of(given, given.replaceAll("^/+|(?<=/)/+", ""))
        : Stream.of(given);
  }

  /** Returns the entry that a listing may have shown, as {@link BucketKeys#checkRead} does. */
  CompletableFuture<Optional<KeyEntry>> checkRead() {
    return Async.all(aliases().skip(1).map(cluster::checkRead))
        .thenCompose(allowed -> cluster.checkRead(relative()));
  }

  CompletableFuture<Void> checkListAll() {
    return Async.all(
        aliases().map(prefix -> cluster.checkListed(KeyQuery.of(prefix), Optional.empty())));
  }

  CompletableFuture<Void> checkWrite() {
    return Async.all(aliases().map(cluster::checkWrite));
  }
}

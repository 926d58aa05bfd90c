package io.cadastre.core.config;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/**
 * The keys that the previous release accepted under another name. Only the error about an unknown
 * key uses this table, because the most similar name is often that of an unrelated key.
 */
final class RenamedKeys {
  private static final String PREFIX = "cadastre.master.";

  /** The current name by the former one; both without the prefix. */
  static final Map<String, String> CURRENT =
      Map.ofEntries(
          entry("store.threads", "ufs.threads"),
          entry("store.events.gap.pause", "ufs.events.gap.pause"),
          entry("store.events.compare.interval", "ufs.events.compare.interval"),
          entry("store.changes.max", "ufs.changes.max"),
          entry("store.changes.life", "ufs.changes.ttl"),
          entry("clusters.silence", "cross.cluster.silence"),
          entry("clusters.followers.max", "cross.cluster.subscribers.max"),
          entry("list.view.life", "list.view.ttl"),
          entry("lock.exclusive.patience", "lock.exclusive.grace"),
          entry("operations.life", "operations.ttl"),
          entry("checkpoint.rate", "snapshot.transfer.rate"),
          entry("checkpoint.transfers", "snapshot.transfer.concurrency"),
          entry("checkpoint.life", "snapshot.transfer.ttl"));

  private RenamedKeys() {}

  static Optional<String> current(String name) {
    return name.startsWith(PREFIX)
        ? Optional.ofNullable(CURRENT.get(name.substring(PREFIX.length()))).map(PREFIX::concat)
        : Optional.empty();
  }
}

package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;

/** Clusters that mount the same stores, and the log of store changes that they read. */
@ConfigSection("Peer clusters")
public interface CrossClusterKeys {
  ConfigKey<Integer> STORE_CHANGES_MAX =
      key("cadastre.master.ufs.changes.max", ValueTypes.integer(1, 100_000_000, "changes"))
          .machineDefault(MachineDefault.STORE_CHANGES)
          .doc(
              "The maximum number of store changes that are retained in the inode store for"
                  + " peer clusters to read.");

  ConfigKey<Duration> STORE_CHANGES_LIFE =
      key("cadastre.master.ufs.changes.ttl", DurationType.retention("1min", "365d"))
          .defaultValue("7d")
          .doc("The maximum time for which a store change is retained for peer clusters to read.");

  ConfigKey<Duration> CLUSTERS_SILENCE =
      key("cadastre.master.cross.cluster.silence", DurationType.between("1s", "1h"))
          .defaultValue("10s")
          .doc(
              "A peer cluster is considered out of contact if this cluster has not caught up"
                  + " with its changes for this long. Shared paths that never expire are then exact,"
                  + " and responses for the others report it.");

  ConfigKey<Integer> CLUSTERS_FOLLOWERS_MAX =
      key(
              "cadastre.master.cross.cluster.subscribers.max",
              ValueTypes.integer(1, 10_000, "clusters"))
          .defaultValue("512")
          .doc(
              "The maximum number of peer clusters that read changes from this master"
                  + " concurrently. Further ones use another master.");
}

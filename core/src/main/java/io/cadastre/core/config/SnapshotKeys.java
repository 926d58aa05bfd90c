package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;

/** When snapshots are taken, and how they are transferred to lagging members. */
@ConfigSection("Snapshots")
public interface SnapshotKeys {
  ConfigKey<Long> SNAPSHOT_ENTRIES =
      key(
              "cadastre.master.snapshot.entries",
              ValueTypes.longInteger(1, 1_000_000_000_000L, "entries"))
          .defaultValue("400000")
          .doc("A master takes a snapshot after this many log entries.");

  ConfigKey<Long> SNAPSHOT_BYTES =
      key("cadastre.master.snapshot.bytes", ByteSizeType.between("1MB", "1TB"))
          .defaultValue("1GB")
          .doc("A master takes a snapshot after the log has grown by this size.");

  ConfigKey<Duration> SNAPSHOT_INTERVAL =
      key("cadastre.master.snapshot.interval", DurationType.between("1s", "30d"))
          .defaultValue("1h")
          .doc("A master takes a snapshot after this time, if anything was written.");

  ConfigKey<Long> CHECKPOINT_RATE =
      key("cadastre.master.snapshot.transfer.rate", ByteSizeType.between("1MB", "1TB"))
          .defaultValue("100MB")
          .doc(
              "The bandwidth limit, in bytes per second, for all snapshot transfers that one"
                  + " master sends and receives.");

  ConfigKey<Integer> CHECKPOINT_TRANSFERS =
      key("cadastre.master.snapshot.transfer.concurrency", ValueTypes.integer(1, 100, "masters"))
          .defaultValue("2")
          .doc(
              "The maximum number of members to which this master transfers a snapshot"
                  + " concurrently. Each transfer keeps files on disk that the inode store has already"
                  + " deleted.");

  ConfigKey<Duration> CHECKPOINT_LIFE =
      key("cadastre.master.snapshot.transfer.ttl", DurationType.between("1m", "7d"))
          .defaultValue("1h")
          .doc(
              "The snapshot of a transfer is deleted if the receiving member reads nothing from"
                  + " it for this long.");
}

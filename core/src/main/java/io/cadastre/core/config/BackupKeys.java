package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;
import java.util.Map;

/** Scheduled backups and the log archive. */
@ConfigSection("Backups")
public interface BackupKeys {
  ConfigKey<String> BACKUP_REPOSITORY =
      key("cadastre.master.backup.repository", ValueTypes.directoryOrUri())
          .defaultValue("")
          .doc(
              "The repository for scheduled backups: a directory that all masters share, or the"
                  + " URI of a store other than Azure. If empty, no backups are scheduled. Use the"
                  + " same value on every master.");

  ConfigKey<Map<String, String>> BACKUP_OPTIONS =
      key("cadastre.master.backup.options", ValueTypes.options())
          .defaultValue("")
          .doc(
              "The options of the repository's store, the same as for a mount. Give a secret as"
                  + " a reference: NAME=env:VARIABLE or NAME=file:PATH.");

  ConfigKey<Duration> BACKUP_INTERVAL =
      key("cadastre.master.backup.interval", DurationType.between("1s", "3650d"))
          .defaultValue("6h")
          .doc("A new backup is made when the newest one in the repository reaches this age.");

  ConfigKey<Duration> BACKUP_KEEP =
      key("cadastre.master.backup.keep", DurationType.retention("1min", "36500d"))
          .defaultValue("7d")
          .doc(
              "The retention of this cluster's backups. Older ones are deleted before the next"
                  + " backup is made. The newest three are always kept.");

  ConfigKey<Long> BACKUP_RATE =
      key("cadastre.master.backup.rate", ByteSizeType.between("100KB", "1TB"))
          .defaultValue("100MB")
          .doc(
              "The bandwidth limit, in bytes per second, for writing a backup and reading it"
                  + " back. It applies to every backup that a master makes, in any repository.");

  ConfigKey<Duration> ARCHIVE_INTERVAL =
      key("cadastre.master.archive.interval", DurationType.between("0s", "1h"))
          .defaultValue("5s")
          .doc(
              "How often the leader archives its log in the repository, for point-in-time"
                  + " restore. 0 disables the log archive.");

  ConfigKey<Long> ARCHIVE_HOLD =
      key("cadastre.master.archive.hold", ByteSizeType.between("1MB", "1TB"))
          .defaultValue("1GB")
          .doc(
              "The maximum size of the log that is retained because it is not archived yet."
                  + " Entries that are purged before they are archived leave a gap, after which a new"
                  + " backup is made.");
}

package io.cadastre.core.metrics;

/** The metrics of backups and the log archive. */
public interface BackupMetricNames {
  MetricGroup BACKUPS = new MetricGroup("Backups");
  MetricName BACKUP_AGE_SECONDS =
      BACKUPS
          .gauge("cadastre.backup.age.seconds")
          .unit("seconds")
          .advice(
              "Above twice `cadastre.master.backup.interval`, the leader's log gives the"
                  + " reason. `/health` has the same value in `backupAgeSeconds`.")
          .help(
              "On the leader: age of the newest confirmed backup or, if the first one is"
                  + " overdue, the time since the leader first checked. -1 on other masters, without a"
                  + " repository, and before the first backup is confirmed or overdue.");
  MetricName ARCHIVE_LAG_SECONDS =
      BACKUPS
          .gauge("cadastre.archive.lag.seconds")
          .unit("seconds")
          .advice("Above a minute, the log is not being archived, and `/health` gives the reason.")
          .help(
              "On the leader: how long changes have been waiting to be archived. 0 on other"
                  + " masters.");
  MetricName ARCHIVE_GAPS =
      BACKUPS
          .gauge("cadastre.archive.gaps")
          .unit("gaps")
          .help("Ranges of the log that this master has purged before they were archived.");
}

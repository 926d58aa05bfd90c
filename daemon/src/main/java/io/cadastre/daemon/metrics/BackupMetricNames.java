package io.cadastre.daemon.metrics;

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
  MetricName BACKUP_CONFIRMED_SECONDS =
      BACKUPS
          .gauge("cadastre.backup.confirmed.seconds")
          .unit("seconds")
          .advice("If it stays at 0, the cluster has no backup, or cannot read its repository.")
          .help(
              "On the leader: Unix time of the newest confirmed backup; 0 if it knows none. -1 on"
                  + " other masters and without a repository.");
  MetricName BACKUP_INTERVAL_SECONDS =
      BACKUPS
          .gauge("cadastre.backup.interval.seconds")
          .unit("seconds")
          .help("The configured interval of scheduled backups; 0 without a repository.");
  MetricName ARCHIVE_INTERVAL_SECONDS =
      BACKUPS
          .gauge("cadastre.archive.interval.seconds")
          .unit("seconds")
          .help("The configured interval of log archiving; 0 if the log is not archived.");
  MetricName ARCHIVE_LAG_SECONDS =
      BACKUPS
          .gauge("cadastre.archive.lag.seconds")
          .unit("seconds")
          .advice(
              "A minute above the interval, the log is not being archived, and `/health` gives the reason.")
          .help(
              "On the leader: how long changes have been waiting to be archived. 0 on other"
                  + " masters.");
  MetricName ARCHIVE_GAPS =
      BACKUPS
          .gauge("cadastre.archive.gaps")
          .unit("gaps")
          .help("Ranges of the log that this master has purged before they were archived.");
}

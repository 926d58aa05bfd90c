package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.version.Build;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.server.cluster.backup.BackupScheduler;
import io.cadastre.server.cluster.backup.BackupShelf;
import io.cadastre.server.cluster.backup.LogArchiver;
import io.cadastre.server.cluster.backup.MemberBackup;
import io.cadastre.server.cluster.backup.Repositories;
import io.cadastre.server.cluster.backup.RepositoryClaim;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.StateCheckService;
import io.cadastre.server.cluster.quorum.WarningCode;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Backups: what this master makes of the state behind each CheckState record, and what the leader
 * has made.
 */
record BackupParts(
    Repositories repositories,
    RepositoryClaim claim,
    MemberBackup backup,
    BackupShelf shelf,
    LogArchiver archiver,
    BackupScheduler scheduler)
    implements AutoCloseable {
  static BackupParts of(
      Configuration configuration,
      UnderFileSystems storeTypes,
      Duration deadline,
      StorageParts storage,
      JournalMember journal,
      StateCheckService checks,
      BooleanSupplier isDiskLow,
      Dialer dialer,
      Metrics metrics) {
    String name = configuration.get(ConfigKeys.MASTER_NAME);
    Repositories repositories =
        new Repositories(
            storeTypes,
            deadline,
            new Repositories.Place(
                configuration.get(ConfigKeys.BACKUP_REPOSITORY),
                configuration.get(ConfigKeys.BACKUP_OPTIONS)),
            configuration.get(ConfigKeys.BACKUP_RATE));
    RepositoryClaim claim =
        new RepositoryClaim(
            repositories, storage.identity().clusterId(), storage.groupId(), journal::view);
    MemberBackup backup =
        new MemberBackup(
            new MemberBackup.Maker(name, Build.VERSION, storage.groupId()),
            repositories,
            claim,
            () -> storage.store().rows(),
            () -> journal.engine().applied().term(),
            checks::progress);
    follow(journal, backup, checks);
    BackupShelf shelf =
        new BackupShelf(
            repositories,
            storage.groupId(),
            configuration.get(ConfigKeys.BACKUP_INTERVAL),
            configuration.get(ConfigKeys.BACKUP_KEEP),
            () -> journal.leadingTerm() > 0);
    LogArchiver archiver =
        new LogArchiver(
            repositories,
            claim,
            storage.groupId(),
            journal,
            configuration.get(ConfigKeys.ARCHIVE_INTERVAL));
    if (archiver.isOn()) {
      journal.waitForArchive(configuration.get(ConfigKeys.ARCHIVE_HOLD), isDiskLow);
    }
    register(metrics, configuration, shelf, archiver);
    BackupScheduler scheduler =
        new BackupScheduler(
            name,
            repositories.configured(),
            configuration.get(ConfigKeys.BACKUP_INTERVAL),
            claim,
            shelf,
            archiver,
            backup,
            checks,
            journal::members,
            dialer);
    return new BackupParts(repositories, claim, backup, shelf, archiver, scheduler);
  }

  private static void register(
      Metrics metrics, Configuration configuration, BackupShelf shelf, LogArchiver archiver) {
    long interval =
        configuration.get(ConfigKeys.BACKUP_REPOSITORY).isEmpty()
            ? 0
            : configuration.get(ConfigKeys.BACKUP_INTERVAL).toSeconds();
    metrics.gauge(MetricNames.BACKUP_INTERVAL_SECONDS, () -> interval);
    metrics.gauge(MetricNames.BACKUP_AGE_SECONDS, shelf::ageSeconds);
    metrics.gauge(MetricNames.BACKUP_CONFIRMED_SECONDS, shelf::confirmedSeconds);
    metrics.gauge(MetricNames.ARCHIVE_INTERVAL_SECONDS, archiver::intervalSeconds);
    metrics.gauge(MetricNames.ARCHIVE_LAG_SECONDS, archiver::lagSeconds);
    metrics.gauge(MetricNames.ARCHIVE_GAPS, archiver::gaps);
  }

  private static void follow(JournalMember journal, MemberBackup backup, StateCheckService checks) {
    journal
        .engine()
        .onStateCheck(view -> {
          backup.checked(view);
          checks.hash(view, journal.store()::rows);
        });
    journal
        .engine()
        .addListener((changes, stateIndex) -> {
          if (changes.verdict() != null) {
            backup.judged(changes.verdict());
          }
        });
  }

  /** What an operator should know. */
  List<HealthWarning> warnings() {
    List<HealthWarning> warnings =
        new ArrayList<>(WarningCode.BACKUP_OVERDUE.warnings(shelf.warnings()));
    List<String> mismatch = claim.mismatchWarnings();
    warnings.addAll(
        WarningCode.BACKUP_FAILING.warnings(
            mismatch.isEmpty() ? shelf.failureWarnings() : mismatch));
    warnings.addAll(WarningCode.BACKUP_FAILING.warnings(shelf.damageWarnings(false)));
    warnings.addAll(WarningCode.LOG_ARCHIVE_INCOMPLETE.warnings(shelf.damageWarnings(true)));
    warnings.addAll(WarningCode.BACKUP_REPOSITORY_IN_USE.warnings(claim.warnings()));
    warnings.addAll(WarningCode.LOG_ARCHIVE_INCOMPLETE.warnings(archiver.warnings()));
    return warnings;
  }

  /** Before the store is closed: the view of a backup is given back. */
  @Override
  public void close() {
    backup.close();
    archiver.close();
    repositories.close();
  }
}

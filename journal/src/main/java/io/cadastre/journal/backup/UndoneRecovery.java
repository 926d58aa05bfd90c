package io.cadastre.journal.backup;

import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * Distinguishes an undone recovery from old masters that kept running, and from a wrong clock.
 * Stateless.
 */
final class UndoneRecovery {
  /** A master that resumes dates its first empty log file shortly before its start. */
  private static final long MAX_BACKDATING_MILLIS = 60_000;

  private UndoneRecovery() {}

  /**
   * Whether a backup's epoch was stopped while all higher epochs ran, and made the backup after
   * their end.
   *
   * @param all the backups of the cluster
   */
  static boolean precedes(Repository repository, Backup resumed, List<Backup> all)
      throws IOException {
    List<Backup> higher =
        all.stream().filter(it -> BackupOrder.IDS.compare(it.id(), resumed.id()) > 0).toList();
    if (resumed.manifest() == null || higher.stream().anyMatch(it -> it.manifest() == null)) {
      return false;
    }
    LongSummaryStatistics ran =
        higher.stream().mapToLong(UndoneRecovery::millis).summaryStatistics();
    long start = ran.getMin();
    for (String folder : higher.stream().map(Backup::folder).distinct().toList()) {
      new LogArchive(repository.files(), folder)
          .files(start)
          .forEach(file -> ran.accept(file.millis()));
    }
    long end = ran.getMax();
    boolean hasRightDate =
        BackupFolder.manifestFile(repository.files(), resumed.folder(), resumed.id())
            .filter(file -> !BackupOrder.isDatedAhead(resumed.id(), file.modifiedMillis()))
            .isPresent();
    boolean backedUpMeanwhile =
        all.stream()
            .filter(it -> it.folder().equals(resumed.folder()) && it.manifest() != null)
            .anyMatch(it -> millis(it) > start && millis(it) <= end);
    boolean archivedMeanwhile =
        repository.archive(resumed).files(start).stream()
            .filter(file -> file.millis() > start)
            .anyMatch(
                file -> file.millis() <= (file.hasEntries() ? end : end - MAX_BACKDATING_MILLIS));
    return hasRightDate && millis(resumed) > end && !backedUpMeanwhile && !archivedMeanwhile;
  }

  private static long millis(Backup backup) {
    return backup.manifest().source().clusterMillis();
  }
}

package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A period in which any point in time can be restored. It starts at a backup, and ends at the first
 * gap in the archived log or at its end.
 */
public record RecoveryWindow(
    String groupId, long fromMillis, long toMillis, long fromIndex, long toIndex) {
  /**
   * The windows of all clusters in the repository, in order.
   *
   * @throws MetadataException UNAVAILABLE if the repository cannot be read
   */
  public static List<RecoveryWindow> of(Repository repository) {
    List<Backup> backups = repository.summaries();
    backups.forEach(Backup::requireReadable);
    List<RecoveryWindow> windows = new ArrayList<>();
    Map<String, List<LogFile>> logs = new HashMap<>();
    try {
      for (Backup backup : backups) {
        if (backup.isWhole()) {
          if (!logs.containsKey(backup.folder())) {
            // The oldest backup of a cluster comes first.
            long since = backup.manifest().source().clusterMillis();
            logs.put(backup.folder(), repository.archive(backup).files(since));
          }
          add(windows, backup, logs.get(backup.folder()));
        }
      }
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The archived log cannot be listed: " + IoErrors.text(e), e);
    }
    return windows;
  }

  private static void add(List<RecoveryWindow> windows, Backup backup, List<LogFile> files) {
    Manifest.Source source = backup.manifest().source();
    boolean within =
        windows.stream()
            .anyMatch(one ->
                one.groupId().equals(source.groupId())
                    && one.fromIndex() <= source.stateIndex()
                    && one.toIndex() >= source.stateIndex());
    LogRun run = LogRun.of(files, source.raftIndex());
    // A backup from before a repair of cluster time leads to every time after that repair.
    long fromMillis =
        run.files().stream()
            .map(LogFile::era)
            .filter(era -> era.first() > source.raftIndex())
            .mapToLong(Era::millis)
            .reduce(source.clusterMillis(), Math::min);
    if (!within && run.millis() > fromMillis) {
      windows.add(
          new RecoveryWindow(
              source.groupId(),
              fromMillis,
              run.millis(),
              source.stateIndex(),
              source.stateIndex() + run.end() - run.after()));
    }
  }
}

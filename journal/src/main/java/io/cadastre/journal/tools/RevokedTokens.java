package io.cadastre.journal.tools;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.BackupRows;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.LogRun;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.store.Family;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Finds the tokens of a restore point that a take-over must not revive. A token stays only if the
 * latest state of its epoch, and of each later epoch, still has it. Where damage or a gap hides
 * such a state, no token stays.
 *
 * <p>The ids of the removed tokens are part of the group id, so all members remove the same ones.
 */
final class RevokedTokens {
  private final Repository repository;
  private final RestorePlan plan;

  RevokedTokens(Repository repository, RestorePlan plan) {
    this.repository = repository;
    this.plan = plan;
  }

  /** The ids of all tokens at the restore point. */
  SortedSet<String> all() {
    return tokens(plan.backup(), plan.files(), plan.end());
  }

  /**
   * The ids of the tokens to remove.
   *
   * @param backups summaries, the oldest first; they may include other clusters, and folders
   *     outside the repository
   * @param newGroup the group that this restore creates, whose backups do not count; may be null
   * @throws MetadataException UNAVAILABLE if a request fails
   */
  SortedSet<String> find(List<Backup> backups, UUID newGroup) {
    try {
      List<String> folders = repository.folders();
      SortedSet<String> restored = null;
      SortedSet<String> revoked = new TreeSet<>();
      for (Backup newest : newestOfEachEpoch(backups, newGroup)) {
        boolean isOwn = group(newest).equals(group(plan.backup()));
        Backup here = isOwn ? inFolder(plan.backup().folder(), newest) : newest;
        if (!here.isWhole() || !folders.contains(here.folder())) {
          return all();
        }
        List<LogFile> log =
            repository.archive(here).files(here.manifest().source().clusterMillis());
        LogRun run = LogRun.of(log, here.manifest().source().raftIndex());
        if (log.stream().anyMatch(file -> file.last() > run.end())) {
          return all();
        }
        if (!isOwn || run.end() > plan.end()) {
          restored = restored == null ? all() : restored;
          Set<String> latest = restored.isEmpty() ? restored : latest(here, run);
          restored.stream().filter(id -> !latest.contains(id)).forEach(revoked::add);
        }
      }
      return revoked;
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The archived log cannot be read: " + IoErrors.text(e), e);
    }
  }

  /** Of the restored backup and those after it. A damaged manifest counts in a known epoch. */
  private List<Backup> newestOfEachEpoch(List<Backup> backups, UUID newGroup) {
    Map<String, Backup> newest = new HashMap<>(Map.of(group(plan.backup()), plan.backup()));
    backups.stream()
        .dropWhile(backup -> !backup.id().equals(plan.backup().id()))
        .filter(backup -> !group(backup).equals(String.valueOf(newGroup)) && !isReplayed(backup))
        .filter(backup ->
            backup.clusterId().equals(plan.backup().clusterId())
                || newest.containsKey(group(backup)))
        .forEachOrdered(backup -> newest.put(group(backup), backup));
    return List.copyOf(newest.values());
  }

  /** The restore passes this backup's state, so its damage hides nothing. */
  private boolean isReplayed(Backup backup) {
    return group(backup).equals(group(plan.backup()))
        && Manifest.stateIndex(backup.id()) <= plan.stateIndex();
  }

  private String group(Backup backup) {
    if (backup.manifest() != null) {
      return backup.manifest().source().groupId();
    }
    return backup.folder().isEmpty() ? group(plan.backup()) : backup.folder().replace("/", "");
  }

  /** The repository may be one folder of the one that has listed the backup. */
  private static Backup inFolder(String folder, Backup backup) {
    return new Backup(
        folder,
        backup.clusterId(),
        backup.id(),
        backup.manifest(),
        backup.state(),
        backup.problem());
  }

  private Set<String> latest(Backup backup, LogRun run) {
    try {
      return tokens(backup, run.files(), run.end());
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.CORRUPT) {
        throw e;
      }
      return Set.of();
    }
  }

  private SortedSet<String> tokens(Backup backup, List<LogFile> log, long end) {
    SortedSet<String> ids = new TreeSet<>();
    new BackupRows(repository, backup)
        .scan(Family.TOKENS, (key, value) -> ids.add(new String(key, StandardCharsets.UTF_8)));
    long start = backup.manifest().source().raftIndex();
    LogArchive archive = repository.archive(backup);
    for (LogFile file : log) {
      archive.read(
          file,
          entry -> {
            if (entry.getIndex() > start && entry.getIndex() <= end) {
              apply(entry, ids);
            }
          });
    }
    return ids;
  }

  private static void apply(ArchivedEntry entry, Set<String> ids) throws IOException {
    // An entry without a time is empty, or was fenced and had no effect.
    if (entry.getRecords().isEmpty() || LogArchive.millis(entry) == 0) {
      return;
    }
    for (PlannedOperation operation :
        EntryCodec.decode(entry.getRecords().asReadOnlyByteBuffer()).getOperationsList()) {
      for (JournalRecord record : operation.getRecordsList()) {
        if (record.hasPutToken()) {
          ids.add(record.getPutToken().getId());
        } else if (record.hasRemoveToken()) {
          ids.remove(record.getRemoveToken().getId());
        }
      }
    }
  }
}

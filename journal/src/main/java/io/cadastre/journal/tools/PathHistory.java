package io.cadastre.journal.tools;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.BackupRows;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The history of one path, from the backups and the archived log of a repository. It needs neither
 * a cluster nor a disk.
 *
 * <p>Records address an inode by its parent's id and its name. So the path is resolved in a backup,
 * and a {@link HistoryStretch} follows those few edges through the log. After a gap in the log, the
 * next backup starts another stretch. Used by one thread, once.
 *
 * <p>A replay of the whole log would cost a full restore.
 */
public final class PathHistory {
  /** The detail of a delete that removed a directory without entries. */
  public static final String EMPTY_DIRECTORY = "empty directory";

  /**
   * What to read. Times are cluster times, and both are included.
   *
   * @param withChildren also report the entries of the directory that were deleted or renamed
   * @param backup the id of the only backup to start from; empty for all
   */
  public record Query(
      NamespacePath path,
      boolean withChildren,
      String backup,
      long sinceMillis,
      long untilMillis) {}

  /** A state index and its cluster time. */
  public record Position(long index, long millis) {
    static Position of(Backup backup) {
      Manifest.Source source = backup.manifest().source();
      return new Position(source.stateIndex(), source.clusterMillis());
    }
  }

  /**
   * A part of the history that cannot be read.
   *
   * @param from the last known state before it
   * @param to the backup after it, or the end of the archive if there is none
   */
  public record Gap(Position from, Position to, String reason) {}

  /**
   * What was read.
   *
   * @param archiveEnd the newest state in the repository; later changes are not archived yet
   * @param existingDepth the depth of the longest prefix of the path that exists at {@code to}
   */
  public record Summary(Position from, Position to, Position archiveEnd, int existingDepth) {}

  /** Gets events and gaps as they are found, the oldest first. */
  public interface Listener {
    void event(PathEvent event);

    void gap(Gap gap);
  }

  private final Repository repository;
  private final Query query;
  private final Listener listener;
  private final Progress progress;

  public PathHistory(Repository repository, Query query, Listener listener, Progress progress) {
    this.repository = repository;
    this.query = query;
    this.listener = listener;
    this.progress = progress;
  }

  /**
   * Reads the history. A damaged log file is reported as a gap.
   *
   * @throws MetadataException as {@link Repository#find}; INVALID_ARGUMENT if the period ends
   *     before the oldest backup
   */
  public Summary read() {
    List<Backup> all = repository.fitting(query.backup());
    all.forEach(Backup::requireReadable);
    List<Backup> backups = all.stream().filter(Backup::isWhole).toList();
    if (backups.isEmpty()) {
      // Fails with the reason.
      backups = List.of(repository.find(query.backup()));
    }
    long earliest = Position.of(backups.get(0)).millis();
    if (query.untilMillis() < earliest) {
      throw MetadataException.invalid(
          "until",
          "got "
              + Json.utc(query.untilMillis())
              + ", but the history starts with the oldest backup, at "
              + Json.utc(earliest));
    }
    try {
      return read(backups, archiveEnd(backups.get(backups.size() - 1)));
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The archived log cannot be listed: " + IoErrors.text(e), e);
    }
  }

  private Summary read(List<Backup> backups, Position archiveEnd) throws IOException {
    int at = 0;
    while (at + 1 < backups.size()
        && Position.of(backups.get(at + 1)).millis() < query.sinceMillis()) {
      at++;
    }
    PathSeeds seeds = seeds(backups.get(at));
    // A long delete or rename may have begun before that backup.
    while (at > 0
        && seeds.intents().stream().anyMatch(open -> PathFollower.removes(open, query.path()))) {
      seeds = seeds(backups.get(--at));
    }
    Position from = Position.of(backups.get(at));
    HistoryStretch stretch = stretch(backups, at, seeds);
    while (true) {
      stretch.read(listener::event, progress);
      while (at < backups.size() && stretch.covers(backups.get(at))) {
        at++;
      }
      Position next = at < backups.size() ? Position.of(backups.get(at)) : archiveEnd;
      boolean isComplete =
          stretch.end().millis() >= query.untilMillis()
              || (at == backups.size() && archiveEnd.index() <= stretch.end().index());
      if (!isComplete && next.millis() >= query.sinceMillis()) {
        boolean recovered = at < backups.size() && !stretch.isOfEpoch(backups.get(at));
        listener.gap(new Gap(stretch.end(), next, reason(stretch, recovered)));
      }
      if (isComplete || at == backups.size() || next.millis() > query.untilMillis()) {
        stretch.running().forEach(listener::event);
        Position newest = stretch.end().index() < archiveEnd.index() ? archiveEnd : stretch.end();
        return new Summary(from, stretch.end(), newest, stretch.existingDepth());
      }
      HistoryStretch following = stretch(backups, at, seeds(backups.get(at)));
      reportDifference(stretch, following);
      stretch = following;
    }
  }

  private PathSeeds seeds(Backup backup) {
    return new PathSeeds(new BackupRows(repository, backup), query.path());
  }

  /** A stretch ends where another epoch begins, even if old masters have archived more. */
  private HistoryStretch stretch(List<Backup> backups, int at, PathSeeds seeds) throws IOException {
    Backup backup = backups.get(at);
    long endMillis =
        backups.subList(at, backups.size()).stream()
            .filter(later -> !later.folder().equals(backup.folder()))
            .mapToLong(later -> later.manifest().createdMillis())
            .findFirst()
            .orElse(Long.MAX_VALUE);
    return new HistoryStretch(
        repository, backup, seeds, query, Math.min(endMillis, query.untilMillis()));
  }

  private static String reason(HistoryStretch stretch, boolean recovered) {
    return stretch
        .damage()
        .orElse(
            recovered
                ? "The cluster was recovered, which may have undone earlier changes"
                : "The archive does not have these log entries");
  }

  /** Across a gap, only the result is known. */
  private void reportDifference(HistoryStretch before, HistoryStretch after) {
    if (before.inodeId() == after.inodeId() || after.end().millis() < query.sinceMillis()) {
      return;
    }
    if (before.inodeId() != 0) {
      listener.event(inGap(PathEvent.Kind.DELETED, before.end(), after.end()));
    }
    if (after.inodeId() != 0) {
      listener.event(inGap(PathEvent.Kind.CREATED, before.end(), after.end()));
    }
  }

  private PathEvent inGap(PathEvent.Kind kind, Position from, Position to) {
    return new PathEvent(
        to.index(),
        from.index() + 1,
        to.millis(),
        PathEvent.Cause.GAP,
        "",
        new PathEvent.Change(kind, query.path().toString(), "", "", List.of()));
  }

  private Position archiveEnd(Backup newest) throws IOException {
    Manifest.Source source = newest.manifest().source();
    Optional<LogFile> file = repository.archive(newest).newest();
    long entries = file.map(LogFile::last).orElse(0L) - source.raftIndex();
    long millis = file.map(LogFile::millis).orElse(0L);
    return new Position(
        source.stateIndex() + Math.max(0, entries),
        entries > 0 ? millis : Math.max(source.clusterMillis(), millis));
  }
}

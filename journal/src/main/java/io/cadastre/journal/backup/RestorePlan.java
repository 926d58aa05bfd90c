package io.cadastre.journal.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.journal.record.proto.ArchivedEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The plan for a point-in-time restore: the newest backup at or before the target, and the archived
 * log to replay after it.
 *
 * @param files the log files with the entries to replay, in order; they may also hold earlier and
 *     later entries
 * @param end the Raft index of the last entry to replay
 * @param millis the cluster time at that entry
 * @param nextMillis the cluster time of the following entry; 0 if none is known
 */
public record RestorePlan(
    Backup backup, List<LogFile> files, long end, long millis, long nextMillis) {
  private static RestorePlan to(Backup backup) {
    Manifest.Source source = backup.manifest().source();
    return new RestorePlan(backup, List.of(), source.raftIndex(), source.clusterMillis(), 0);
  }

  /** The number of entries to replay after the backup. */
  public long entries() {
    return end - backup.manifest().source().raftIndex();
  }

  /** The state index after the replay. */
  public long stateIndex() {
    return backup.manifest().source().stateIndex() + entries();
  }

  /**
   * Plans the restore to a point.
   *
   * @param id the backup to start from; empty for the nearest one
   * @throws MetadataException as {@link Repository#find}; INVALID_ARGUMENT, with the nearest
   *     restorable points, if the point cannot be restored
   */
  public static RestorePlan find(Repository repository, String id, RestorePoint point) {
    if (point.kind() == RestorePoint.Kind.BACKUP) {
      return to(repository.find(id));
    }
    List<Backup> all = repository.fitting(id);
    if (all.stream().noneMatch(Backup::isWhole)) {
      all.forEach(Backup::requireReadable);
      return to(repository.find(id));
    }
    try {
      return find(repository, all, point);
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The archived log cannot be read: " + IoErrors.text(e), e);
    }
  }

  private static RestorePlan find(Repository repository, List<Backup> all, RestorePoint point)
      throws IOException {
    Map<String, List<Era>> eras = new HashMap<>();
    Backup backup = null;
    Backup next = null;
    for (Backup one : all) {
      if (!eras.containsKey(one.folder())) {
        eras.put(one.folder(), repository.archive(one).eras());
      }
      if (one.isWhole() && !point.isBefore(one.manifest().source(), eras.get(one.folder()))) {
        // After an undone recovery, a newer backup may have a lower index.
        boolean hasLowerIndex =
            point.kind() == RestorePoint.Kind.INDEX
                && backup != null
                && one.manifest().source().stateIndex() < backup.manifest().source().stateIndex();
        if (!hasLowerIndex) {
          backup = one;
        }
      } else if (one.isWhole() && next == null) {
        next = one;
      }
    }
    if (backup == null) {
      all.forEach(Backup::requireReadable);
      throw unreachable(point, "The earliest backup is " + text(next));
    }
    if (point.kind() == RestorePoint.Kind.END) {
      repository.requireOneEnd(all);
      // A later backup may lie beyond a gap in the log.
      all.subList(all.indexOf(backup), all.size()).forEach(Backup::requireReadable);
    }
    backup = repository.load(backup);
    LogRun run = repository.run(backup);
    Optional<RestorePlan> restorePlan =
        along(repository.archive(backup), backup, run, point, eras.get(backup.folder()));
    if (restorePlan.isPresent()) {
      return restorePlan.get();
    }
    all.forEach(Backup::requireReadable);
    throw unreachable(
        point,
        "From backup "
            + text(backup)
            + ", the archived log reaches index "
            + (backup.manifest().source().stateIndex() + run.end() - run.after())
            + " at "
            + Json.utc(run.reachedMillis(backup.manifest().source()))
            + (next == null
                ? "; use --to-end to restore up to there"
                : "; the next backup is " + text(next)));
  }

  private static String text(Backup backup) {
    Manifest.Source source = backup.manifest().source();
    return backup.id()
        + ", index "
        + source.stateIndex()
        + " at "
        + Json.utc(source.clusterMillis());
  }

  private static MetadataException unreachable(RestorePoint point, String nearest) {
    return MetadataException.invalid(
        "point in time", "cannot restore to " + point + ". " + nearest);
  }

  /** Follows the log from the backup to the point. Empty if the log ends before the point. */
  private static Optional<RestorePlan> along(
      LogArchive archive, Backup backup, LogRun run, RestorePoint point, List<Era> eras)
      throws IOException {
    Manifest.Source source = backup.manifest().source();
    long last =
        point.kind() == RestorePoint.Kind.INDEX
            ? source.raftIndex() + point.value() - source.stateIndex()
            : Long.MAX_VALUE;
    long until = point.kind() == RestorePoint.Kind.TIME ? point.value() : Long.MAX_VALUE;
    Era era = point.era(eras);
    Era reached = Era.ofIndex(eras, run.end());
    boolean isThere =
        switch (point.kind()) {
          case INDEX -> run.end() >= last;
          case TIME ->
              reached.isAfter(era) || (reached.equals(era) && run.reachedMillis(source) >= until);
          default -> true;
        };
    if (!isThere) {
      return Optional.empty();
    }
    Position position = new Position(source.raftIndex(), source.clusterMillis());
    List<LogFile> files = new ArrayList<>();
    for (LogFile file : run.files()) {
      if (position.isPassed()) {
        break;
      }
      files.add(file);
      if (file.era().first() > position.index) {
        if (file.era().first() > last || (file.era().isAfter(era) && until < Long.MAX_VALUE)) {
          position.nextMillis = file.era().millis();
          break;
        }
        position.millis = file.era().millis();
      }
      // All entries of earlier eras come before the point, whatever their times.
      if (file.last() <= last && (file.millis() <= until || era.isAfter(file.era()))) {
        position.reach(file.last(), file.millis());
      } else {
        archive.read(file, entry -> position.look(entry, last, until));
      }
    }
    RestorePlan plan =
        new RestorePlan(
            backup, List.copyOf(files), position.index, position.millis, position.nextMillis);
    Optional<Era> repair =
        eras.stream()
            .filter(later -> later.isAfter(era))
            .min(Comparator.comparingLong(Era::millis));
    if (point.kind() == RestorePoint.Kind.TIME && repair.isPresent()) {
      plan.requireRightDate(archive, point, era, repair.get());
    }
    return Optional.of(plan);
  }

  /** If a wrong clock has dated the next entry, that entry may be older than the point. */
  private void requireRightDate(LogArchive archive, RestorePoint point, Era era, Era repair)
      throws IOException {
    LongStream dates =
        LongStream.concat(
            archive.files(0).stream()
                .filter(file -> file.era().equals(era))
                .mapToLong(LogFile::millis),
            LongStream.of(millis, nextMillis));
    long lastRight = WrongDates.lastRight(dates.filter(date -> date > 0), repair.millis());
    if (Math.max(nextMillis, point.value()) > lastRight) {
      throw unreachable(
          point,
          "The changes after index "
              + stateIndex()
              + " may have been dated by a wrong clock, until cluster time was repaired at "
              + Json.utc(repair.millis())
              + " (index "
              + (stateIndex() + repair.first() - end)
              + "). Use --to-index, or a time after the repair");
    }
  }

  /** The last entry to replay that has been found so far. */
  private static final class Position {
    private long index;
    private long millis;
    private long nextMillis;

    Position(long index, long millis) {
      this.index = index;
      this.millis = millis;
    }

    boolean isPassed() {
      return nextMillis > 0;
    }

    void reach(long entry, long entryMillis) {
      index = entry;
      millis = Math.max(millis, entryMillis);
    }

    void look(ArchivedEntry entry, long last, long until) throws InvalidProtocolBufferException {
      if (entry.getIndex() <= index || isPassed()) {
        return;
      }
      long at = Math.max(millis, LogArchive.millis(entry));
      if (entry.getIndex() <= last && at <= until) {
        reach(entry.getIndex(), at);
      } else {
        nextMillis = at;
      }
    }
  }
}

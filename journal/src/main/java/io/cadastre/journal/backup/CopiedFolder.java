package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The backups in one folder of a copy, with their retention and age. An intruder at the source can
 * forge every date and index in a manifest. So both depend on a file's <i>arrival</i>, which is its
 * modification time in the copy's store. For one thread.
 */
final class CopiedFolder {
  /** A backup's summary, and its manifest file in the copy. */
  record Arrival(Backup backup, RepositoryFiles.Entry manifest) {
    long millis() {
      return manifest.modifiedMillis();
    }

    private boolean canReplaceOthers() {
      return backup.isWhole() && !BackupOrder.isDatedAhead(backup.id(), millis());
    }
  }

  private static final Comparator<Arrival> BY_STATE =
      Comparator.comparing(arrival -> arrival.backup().id(), BackupOrder.IDS);
  private static final Comparator<Arrival> BY_ARRIVAL =
      Comparator.comparingLong(Arrival::millis).thenComparing(BY_STATE);

  private final RepositoryFiles files;
  private final String name;
  private final Map<String, Arrival> arrivals = new TreeMap<>();
  private FileSet chunks;
  private boolean hasArchivedChunks;

  /** Lists the folder, and checks that each backup has its chunks. */
  CopiedFolder(RepositoryFiles files, String name) throws IOException {
    this.files = files;
    this.name = name;
    for (Backup backup : repository().summaries()) {
      backup.requireReadable();
      add(backup);
    }
  }

  /** With a slash at the end. */
  String name() {
    return name;
  }

  private Repository repository() {
    return new Repository(files, name.substring(0, name.length() - 1));
  }

  /** Records a backup whose manifest is in the copy. */
  void add(Backup backup) throws IOException {
    BackupFolder.manifestFile(files, name, backup.id())
        .ifPresent(file -> arrivals.put(backup.id(), new Arrival(backup.summary(), file)));
  }

  Optional<Arrival> find(String id) {
    return Optional.ofNullable(arrivals.get(id));
  }

  List<Backup> backups() {
    return arrivals.values().stream().map(Arrival::backup).toList();
  }

  /** The readable chunks with their sizes. The caller adds those that it writes. */
  FileSet chunks() throws IOException {
    if (chunks == null) {
      FileSet listed = new FileSet();
      for (int format = 1; format <= Manifest.FORMAT; format++) {
        ChunkFiles.list(
            files,
            name,
            format,
            (path, entry) -> {
              if (entry.isArchived()) {
                hasArchivedChunks = true;
              } else {
                listed.add(path, entry.bytes());
              }
            });
      }
      chunks = listed;
    }
    return chunks;
  }

  /** Returns the place of a chunk of this whole backup that is in an archive storage class. */
  Optional<String> archivedChunk(Backup summary) throws IOException {
    FileSet readable = chunks();
    if (hasArchivedChunks) {
      Backup backup = repository().load(summary);
      for (ChunkCursor cursor = new ChunkCursor(files, backup); cursor.hasNext(); ) {
        Manifest.Chunk chunk = cursor.next();
        if (!readable.contains(backup.chunkFile(chunk), chunk.bytes())) {
          return Optional.of(files.place(backup.chunkFile(chunk)));
        }
      }
    }
    return Optional.empty();
  }

  /** The whole backup with the latest state. */
  Optional<Backup> newest() {
    return arrivals.values().stream()
        .filter(it -> it.backup().isWhole())
        .max(BY_STATE)
        .map(Arrival::backup);
  }

  /** The Raft index from which the backups need the log. */
  long logStart() {
    return backups().stream()
        .filter(Backup::isWhole)
        .mapToLong(backup -> backup.manifest().source().raftIndex())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Deletes a backup once {@link Pruning#LEAST_KEPT} later ones have been here for the whole
   * period. So nothing that arrives today can cause a deletion of the latest backups within that
   * period.
   *
   * @return the ids of the deleted backups
   */
  List<String> prune(Duration keep, long nowMillis, Progress progress) {
    List<Arrival> latestFirst =
        arrivals.values().stream()
            .filter(arrival -> arrival.millis() > 0)
            .sorted(BY_ARRIVAL.reversed())
            .toList();
    // The clocks of this host and of the store must both say that the period has passed.
    long now = latestFirst.isEmpty() ? 0 : Math.min(nowMillis, latestFirst.get(0).millis());
    List<Backup> expired = new ArrayList<>();
    NavigableSet<String> settled = new TreeSet<>(BackupOrder.IDS);
    for (Arrival arrival : latestFirst) {
      // Older states can arrive later, for example after the period is raised.
      int replacements = settled.tailSet(arrival.backup().id(), false).size();
      if (replacements >= Pruning.LEAST_KEPT && arrival.backup().state() != Backup.State.NEWER) {
        expired.add(0, arrival.backup());
      } else if (arrival.millis() <= now - keep.toMillis() && arrival.canReplaceOthers()) {
        settled.add(arrival.backup().id());
      }
    }
    if (!expired.isEmpty()) {
      new Pruning(expired, List.of(), List.of(), 0).run(repository());
      expired.forEach(backup -> arrivals.remove(backup.id()));
      Duration keepAll = Duration.ofMillis(Long.MAX_VALUE);
      Pruning.of(repository(), keepAll, now).run(repository(), progress);
    }
    return expired.stream().map(Backup::id).toList();
  }

  /** The latest restorable time, by cluster id. No file proves a time after its own arrival. */
  Map<String, Long> recoveryPoints() throws IOException {
    Map<String, Long> points = new TreeMap<>();
    List<Arrival> whole = arrivals.values().stream().filter(it -> it.backup().isWhole()).toList();
    for (Arrival arrival : whole) {
      long created = arrival.backup().manifest().createdMillis();
      points.merge(arrival.backup().clusterId(), Math.min(created, arrival.millis()), Math::max);
    }
    if (!whole.isEmpty()) {
      Backup last = Collections.max(whole, BY_ARRIVAL).backup();
      Backup newest = Collections.max(whole, BY_STATE).backup();
      for (Backup backup : last.equals(newest) ? List.of(last) : List.of(last, newest)) {
        points.merge(backup.clusterId(), logEndMillis(backup.manifest().source()), Math::max);
      }
    }
    return points;
  }

  /**
   * Raft indexes that the log lacks, although it has later ones.
   *
   * @param afterNewest whether no backup is later, so that no restore gets past the gap
   */
  record Gap(long first, long last, boolean afterNewest) {}

  /**
   * Lists the log for its gaps.
   *
   * @param all whether to start at the oldest backup instead of the newest
   */
  List<Gap> gaps(boolean all) throws IOException {
    Manifest.Source newest = newest().map(backup -> backup.manifest().source()).orElse(null);
    if (newest == null) {
      return List.of();
    }
    List<LogFile> log =
        new ArrayList<>(new LogArchive(files, name).files(all ? 0 : newest.clusterMillis()));
    log.sort(Comparator.comparingLong(LogFile::first));
    List<Gap> gaps = new ArrayList<>();
    long end = all ? logStart() : newest.raftIndex();
    for (LogFile file : log) {
      if (file.first() > end + 1) {
        gaps.add(new Gap(end + 1, file.first() - 1, file.first() - 1 > newest.raftIndex()));
      }
      end = Math.max(end, file.last());
    }
    return gaps;
  }

  private long logEndMillis(Manifest.Source backup) throws IOException {
    List<LogFile> log = new LogArchive(files, name).files(backup.clusterMillis());
    LogRun run = LogRun.of(log, backup.raftIndex());
    for (LogFile file : log) {
      if (file.last() == run.end() && file.millis() == run.millis()) {
        return ChunkFiles.entry(files, name + file.path())
            .map(entry -> Math.min(file.millis(), entry.modifiedMillis()))
            .orElse(0L);
      }
    }
    return 0;
  }
}

package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.ObjectLock;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.Workers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One run that brings a second repository up to date. It only reads the source, and does not trust
 * it: {@link CopyTransfer} verifies each file, and {@link CopiedFolder} decides what expires. The
 * copy's files are the only state, so a run can be killed at any point. Runs must not overlap.
 *
 * <p>All files have the same lock date, which advances in steps. A marker in {@code copy-locks/}
 * records that all existing files have that lock, and each new file gets the lock with its PUT. So
 * a backup can reuse any chunk, and most runs extend no lock.
 */
public final class RepositoryCopy {
  static final String LOCKS = "copy-locks";

  /**
   * @param keep the copy's retention period
   * @param lock for every file of the copy; see {@link #lockFor}
   * @param verifies whether to read the files that earlier runs have copied, and repair them
   * @param acceptsSource whether the source may be another repository than in earlier runs
   */
  public record Settings(
      Duration keep, Optional<ObjectLock> lock, boolean verifies, boolean acceptsSource) {}

  /**
   * What a run has copied and found.
   *
   * @param deleted the ids of the backups that have expired
   * @param recoveryPoints the latest time that the copy can restore, by cluster id
   * @param warnings about the past, which no later run can change
   * @param requestFailed whether one of the problems is a failed request, which may be temporary
   */
  public record Result(
      long backups,
      long chunks,
      long logFiles,
      long bytes,
      long extendedLocks,
      long repairedFiles,
      List<String> deleted,
      Map<String, Long> recoveryPoints,
      List<String> problems,
      List<String> warnings,
      boolean requestFailed) {}

  private final RepositoryFiles copy;
  private final CopyTransfer transfer;
  private final Settings settings;
  private final Progress progress;
  private final CopyProblems problems = new CopyProblems();
  private final AtomicLong repairedFiles = new AtomicLong();
  private long extendedLocks;
  private boolean sourceHasBackup;
  private boolean isAnotherSource;
  private boolean wasLocked;

  public RepositoryCopy(
      RepositoryFiles source, RepositoryFiles copy, Settings settings, Progress progress) {
    this.copy = copy;
    this.transfer = new CopyTransfer(source, copy, settings.lock());
    this.settings = settings;
    this.progress = progress;
  }

  /** A lock that lasts for 1 to 1.5 periods, and whose date changes twice in a period. */
  public static ObjectLock lockFor(ObjectLock.Mode mode, Duration period, long nowMillis) {
    long stepMillis = Math.max(1, period.toSeconds() / 2) * 1_000;
    long steps = (nowMillis + period.toMillis()) / stepMillis + 1;
    return new ObjectLock(mode, Instant.ofEpochMilli(steps * stepMillis));
  }

  /**
   * Call it once.
   *
   * @throws MetadataException UNAVAILABLE if the copy cannot be read or locked; UNSUPPORTED if its
   *     store has no locks; INVALID_ARGUMENT if either place is a folder of a repository
   */
  public Result run(long nowMillis) {
    try {
      Set<String> names = new TreeSet<>(folders(copy));
      // Before the first request to the source, whose failure must not let a lock expire.
      renewLocks(names);
      if (settings.verifies()) {
        forEachFile(names, "verifying", this::verify);
      }
      Set<String> offered = new TreeSet<>();
      problems.attempt("The source cannot be read", () -> offered.addAll(folders(transfer.source)));
      if (!offered.isEmpty() && !transfer.nesting().isEmpty()) {
        transfer.requireSeparate();
      }
      refuseAnotherSource(names, offered);
      names.addAll(offered);
      List<CopiedFolder> folders = new ArrayList<>();
      for (String name : names) {
        CopiedFolder folder = new CopiedFolder(copy, name);
        folders.add(folder);
        if (offered.contains(name)) {
          problems.attempt(
              transfer.source.place(name.replace("/", "")) + " was not copied completely",
              () -> update(folder, nowMillis));
        }
      }
      if (!sourceHasBackup && !problems.requestFailed() && !isAnotherSource) {
        problems.add(
            "There is no backup in "
                + transfer.source.place("")
                + ". Check the location, and whether its backups were deleted");
      }
      return finish(folders, nowMillis);
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The copy cannot be updated: " + IoErrors.text(e), e);
    }
  }

  /** Whether the previous run had locked all files. Valid after {@link #run}. */
  public boolean wasLocked() {
    return wasLocked;
  }

  private static List<String> folders(RepositoryFiles files) throws IOException {
    List<String> folders = new Repository(files).folders();
    if (folders.equals(List.of("")) && !new Repository(files).summaries().isEmpty()) {
      throw MetadataException.invalid(
          "repository",
          files.place("") + " is the folder of one cluster; pass the repository that contains it");
    }
    return folders.stream().filter(name -> !name.isEmpty()).toList();
  }

  /** The folders of the copy identify its source, which the copy's credentials cannot mark. */
  private void refuseAnotherSource(Set<String> held, Set<String> offered) {
    isAnotherSource =
        !settings.acceptsSource()
            && !held.isEmpty()
            && !offered.isEmpty()
            && Collections.disjoint(held, offered);
    if (isAnotherSource) {
      offered.clear();
      problems.add(
          transfer.source.place("")
              + " is not the source of the earlier runs: it has none of the copy's folders. Check the"
              + " location. To copy from it, run this command once with --init");
    }
  }

  private void update(CopiedFolder folder, long nowMillis) throws IOException {
    long sinceMillis = nowMillis - settings.keep().toMillis();
    sourceHasBackup |= new BackupCopier(transfer, folder, progress).copyAll(sinceMillis, problems);
    new LogCopier(transfer, folder.name()).copyFrom(folder.logStart(), problems, progress);
  }

  private Result finish(List<CopiedFolder> folders, long nowMillis) throws IOException {
    boolean prunes = problems.messages().isEmpty();
    List<String> deleted = new ArrayList<>();
    Map<String, Long> points = new TreeMap<>();
    for (CopiedFolder folder : folders) {
      if (prunes) {
        deleted.addAll(folder.prune(settings.keep(), nowMillis, progress));
      }
      folder.gaps(settings.verifies()).forEach(gap -> report(folder, gap));
      folder.recoveryPoints().forEach((id, millis) -> points.merge(id, millis, Math::max));
      reportArchived(folder);
      for (Backup backup : folder.backups()) {
        if (!backup.isWhole()) {
          problems.add("Backup " + backup.id() + " of the copy is unusable: " + backup.problem());
        }
      }
    }
    return new Result(
        transfer.backups.get(),
        transfer.chunks.get(),
        transfer.logFiles.get(),
        transfer.bytes.get(),
        extendedLocks,
        repairedFiles.get(),
        deleted,
        points,
        problems.messages(),
        List.copyOf(transfer.warnings),
        problems.requestFailed());
  }

  /** Earlier backups may stay in an archive storage class once the source has deleted them. */
  private void reportArchived(CopiedFolder folder) throws IOException {
    Backup newest = folder.newest().orElse(null);
    Optional<String> chunk = newest == null ? Optional.empty() : folder.archivedChunk(newest);
    if (chunk.isPresent()) {
      problems.add(
          "Backup "
              + newest.id()
              + " of the copy is unusable: "
              + chunk.get()
              + " is in an archive storage class. Retrieve the chunks, and change their class");
    }
  }

  private void report(CopiedFolder folder, CopiedFolder.Gap gap) {
    String lacks =
        "The log in "
            + copy.place(folder.name().replace("/", ""))
            + " lacks the entries "
            + gap.first()
            + " to "
            + gap.last();
    if (gap.afterNewest()) {
      problems.add(
          lacks
              + ", so no later change can be restored. Run `cadastre journal backup`, and then copy again");
    } else {
      transfer.warnings.add(
          lacks + ", so no time between them and the next backup can be restored");
    }
  }

  private void renewLocks(Set<String> folders) throws IOException {
    ObjectLock lock = settings.lock().orElse(null);
    String marker = lock == null ? "" : lock.mode() + "-" + lock.until().getEpochSecond();
    List<String> markers = copy.list(LOCKS).stream().map(RepositoryFiles.Entry::name).toList();
    wasLocked = !markers.isEmpty();
    if (lock != null && !markers.contains(marker)) {
      extendedLocks = forEachFile(folders, "extending locks", file -> copy.lock(file, lock));
      copy.createLocked(LOCKS + "/" + marker, new byte[0], lock);
    }
    // The files that this run writes would not have the locks that other markers promise.
    for (String other : markers) {
      if (!other.equals(marker)) {
        copy.delete(LOCKS + "/" + other);
      }
    }
  }

  private void verify(String file) throws IOException {
    if (!transfer.isIntact(file)) {
      problems.attempt(
          copy.place(file) + " is damaged, and was not repaired",
          () -> {
            transfer.store(file, transfer.require(file));
            repairedFiles.incrementAndGet();
          });
    }
  }

  /** Runs a task for each chunk, manifest and log file of the copy, and returns their number. */
  private long forEachFile(Set<String> folders, String activity, Workers.Task<String> task)
      throws IOException {
    AtomicLong done = new AtomicLong();
    Workers.Task<String> counted =
        file -> {
          task.run(file);
          progress.at(activity, done.incrementAndGet(), 0, "files");
        };
    for (String folder : folders) {
      List<String> paths = new ChunkPaths();
      for (int format = 1; format <= Manifest.FORMAT; format++) {
        ChunkFiles.list(copy, folder, format, (path, entry) -> paths.add(path));
      }
      for (String id : BackupFolder.directories(copy, folder)) {
        BackupFolder.manifestFile(copy, folder, id)
            .ifPresent(file -> paths.add(Backup.directory(folder, id) + "/" + file.name()));
      }
      ChunkFiles.inParallel(paths, counted);
      LogArchive archive = new LogArchive(copy, folder);
      for (String hour : archive.hours()) {
        ChunkFiles.inParallel(archive.hour(hour), file -> counted.run(folder + file.path()));
      }
    }
    return done.get();
  }
}

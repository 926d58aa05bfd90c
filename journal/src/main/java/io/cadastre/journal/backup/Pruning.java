package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Which backups are old enough to go, and which chunks and entries of the log nobody needs then.
 * The newest ones of each cluster stay whatever their age: a cluster that has been down for long
 * must not lose its last ones. Only one manifest and one chunk list are in memory at a time.
 *
 * @param backups summaries of those that go, the oldest first
 * @param chunks files that go
 * @param log files of the archived log that lead to no backup any more
 * @param bytes of these chunks
 * @param youngChunks chunks that no backup needs, and that stay until they are {@link #CHUNK_AGE}
 *     old
 */
public record Pruning(
    List<Backup> backups, List<String> chunks, List<String> log, long bytes, int youngChunks) {
  /** Whole backups of each cluster that always stay. */
  public static final int LEAST_KEPT = 3;

  /** A younger chunk may belong to a backup that is being written. */
  public static final Duration CHUNK_AGE = Duration.ofHours(48);

  /** A plan that spares no young chunks. */
  public Pruning(List<Backup> backups, List<String> chunks, List<String> log, long bytes) {
    this(backups, chunks, log, bytes, 0);
  }

  /**
   * Looks, and changes nothing.
   *
   * @param keep how long backups are kept
   * @param nowMillis wall clock
   * @throws MetadataException UNAVAILABLE if any listing or manifest cannot be read
   */
  public static Pruning of(Repository repository, Duration keep, long nowMillis) {
    List<Backup> old = new ArrayList<>();
    Unneeded chunks = new Unneeded(nowMillis - CHUNK_AGE.toMillis());
    List<String> log = new ArrayList<>();
    try {
      for (String folder : repository.folders()) {
        Needs needs = new Needs(repository.files(), folder, keep, nowMillis);
        old.addAll(needs.old);
        needs.findUnneededChunks(chunks);
        log.addAll(needs.unneededLog());
      }
    } catch (IOException e) {
      throw failed(e);
    }
    return new Pruning(old, chunks.paths, log, chunks.bytes, chunks.young);
  }

  /** Collects the chunks that no backup needs. */
  private static final class Unneeded {
    private final long beforeMillis;
    private final List<String> paths = new ChunkPaths();
    private long bytes;
    private int young;

    Unneeded(long beforeMillis) {
      this.beforeMillis = beforeMillis;
    }

    void add(String path, RepositoryFiles.Entry file) {
      if (file.modifiedMillis() > 0 && file.modifiedMillis() < beforeMillis) {
        paths.add(path);
        bytes += file.bytes();
      } else {
        young++;
      }
    }
  }

  /** What the backups of one folder need, if those from before some time go. */
  private static final class Needs {
    private final RepositoryFiles files;
    private final String folder;
    private final Deque<Backup> old = new ArrayDeque<>();
    private final FileSet needed = new FileSet();

    /** False if the folder has no backup, or one that may need any file. */
    private boolean knowsNeeds;

    /** Raft index of the oldest backup that stays. */
    private long logStart = Long.MAX_VALUE;

    Needs(RepositoryFiles files, String folder, Duration keep, long nowMillis) throws IOException {
      this.files = files;
      this.folder = folder;
      BackupFolder listed = new BackupFolder(files, folder);
      knowsNeeds = !listed.ids().isEmpty();
      int newerWhole = 0;
      long millis = nowMillis;
      for (String id : listed.ids().descendingSet()) {
        Backup backup = listed.unchecked(id).orElse(null);
        if (backup == null) {
          continue;
        }
        backup.requireReadable();
        // A backup with a date in the future expires with its successor.
        millis = BackupOrder.isDatedAhead(id, nowMillis) ? millis : date(backup);
        if (millis < nowMillis - keep.toMillis() && mayGo(backup, newerWhole)) {
          old.addFirst(backup.summary());
          continue;
        }
        Backup checked =
            listed.check(backup, chunk -> needed.add(backup.chunkFile(chunk))).orElse(null);
        if (checked != null) {
          keep(checked);
          newerWhole += checked.isWhole() ? 1 : 0;
        }
      }
    }

    /** A backup is no older than its state, whatever the clock of its writer showed. */
    private static long date(Backup backup) {
      Manifest manifest = backup.manifest();
      return manifest == null
          ? Manifest.createdMillis(backup.id())
          : Math.max(manifest.createdMillis(), manifest.source().clusterMillis());
    }

    private static boolean mayGo(Backup backup, int newerWhole) {
      if (newerWhole < LEAST_KEPT) {
        // Also a broken one: the next backup may write its missing chunks again.
        return false;
      }
      return backup.manifest() != null
          || (backup.state() == Backup.State.BROKEN && date(backup) > 0);
    }

    private void keep(Backup backup) {
      backup.requireReadable();
      if (backup.manifest() == null) {
        // It is damaged or of a later release, and may need any file.
        knowsNeeds = false;
        logStart = 0;
      } else {
        addLists(backup, needed);
        logStart = Math.min(logStart, backup.manifest().source().raftIndex());
      }
    }

    void findUnneededChunks(Unneeded unneeded) throws IOException {
      for (int format = 1; format <= Manifest.FORMAT && knowsNeeds; format++) {
        ChunkFiles.list(
            files,
            folder,
            format,
            (path, file) -> {
              if (!needed.contains(path)) {
                unneeded.add(path, file);
              }
            });
      }
    }

    List<String> unneededLog() throws IOException {
      if (logStart == 0 || logStart == Long.MAX_VALUE) {
        return List.of();
      }
      return new LogArchive(files, folder)
          .files(0).stream()
              .filter(file -> file.last() < logStart)
              .map(file -> folder + file.path())
              .toList();
    }
  }

  private static void addLists(Backup backup, FileSet needed) {
    backup.manifest().chunkLists().forEach(list -> needed.add(backup.file(list.id())));
  }

  private static MetadataException failed(IOException e) {
    return new MetadataException(
        ErrorCode.UNAVAILABLE, "The repository cannot be pruned: " + IoErrors.text(e), e);
  }

  public boolean isEmpty() {
    return backups.isEmpty() && chunks.isEmpty() && log.isEmpty();
  }

  /** Deletes them: manifests first, so that no backup is listed whose chunks go. */
  public void run(Repository repository) {
    run(repository, Progress.NONE);
  }

  /** As above, with progress. */
  public void run(Repository repository, Progress progress) {
    AtomicLong deleted = new AtomicLong();
    Workers.Task<String> delete =
        file -> {
          repository.files().delete(file);
          progress.at(
              "deleting", deleted.incrementAndGet(), (long) chunks.size() + log.size(), "files");
        };
    RepositoryFiles files = repository.files();
    try {
      for (Backup backup : backups) {
        String directory = Backup.directory(backup.folder(), backup.id());
        for (RepositoryFiles.Entry file : files.list(directory)) {
          if (BackupFolder.isManifest(file)) {
            files.delete(directory + "/" + file.name());
          }
        }
        files.delete(directory);
      }
      deleteChunks(repository, delete);
      ChunkFiles.inParallel(log, delete);
      Set<String> hours = new TreeSet<>();
      log.forEach(file -> hours.add(file.substring(0, file.lastIndexOf('/'))));
      for (String hour : hours) {
        if (files.list(hour).isEmpty()) {
          files.delete(hour);
        }
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** A backup that was completed after the plan was made may have reused an old chunk. */
  private void deleteChunks(Repository repository, Workers.Task<String> delete) throws IOException {
    if (chunks.isEmpty()) {
      return;
    }
    FileSet needed = new FileSet();
    Set<String> unknownFolders = new HashSet<>();
    repository.forEach(
        (backup, chunk) -> needed.add(backup.chunkFile(chunk)),
        backup -> {
          backup.requireReadable();
          if (backup.manifest() == null) {
            unknownFolders.add(backup.folder());
          } else {
            addLists(backup, needed);
          }
        });
    ChunkFiles.inParallel(
        chunks,
        file -> {
          if (!needed.contains(file) && unknownFolders.stream().noneMatch(file::startsWith)) {
            delete.run(file);
          }
        });
  }
}

package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.core.repository.RepositoryFiles.Entry;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Checks again and again that one folder can restore the present state: the newest backup has all
 * its files, and the log leads from it to the last archived entry. A problem lasts until there is a
 * newer backup.
 *
 * <p>A pass has a bounded cost. It lists the log after the backup and some directories of chunks,
 * and reads the files that it has not yet read with their present size and time, the latest first.
 * It deletes a damaged chunk, because the next backup would reuse it. For one thread.
 *
 * <p>With the archive, the passes cost an idle cluster with a small namespace about 54 requests a
 * minute in a bucket, of which 28 are LIST and 6 are PUT.
 */
public final class RestoreCheck {
  private static final int MAX_READ_FILES = 256;
  private static final long MAX_READ_BYTES = 32 << 20;

  /** What prevents a restore of the present state. */
  public record Problem(boolean isInLog, String text) {}

  private record Listed(String path, Entry entry, boolean isLog) {
    long version() {
      return 31 * entry.modifiedMillis() + entry.bytes();
    }
  }

  private final String folder;
  private final int maxDirectories;
  private String id = "";
  private Entry manifestFile;
  private Manifest.Source source;
  private Problem problem;

  /** The backup's chunks with their sizes, and its chunk lists. */
  private FileSet needed = new FileSet();

  private final Map<String, Integer> neededByDirectory = new TreeMap<>();
  private int nextDirectory;

  /** The versions that were intact. The set of the previous backup is dropped with the next one. */
  private FileSet intact = new FileSet();

  private FileSet intactBefore = new FileSet();

  /**
   * @param maxDirectories how many of the 256 directories of chunks one pass lists
   */
  public RestoreCheck(String groupId, int maxDirectories) {
    this.folder = groupId + "/";
    this.maxDirectories = maxDirectories;
  }

  /** The id of the newest backup in the last pass; empty if there was none. */
  public String backupId() {
    return id;
  }

  /** The first problem that was found in the newest backup. */
  public Optional<Problem> problem() {
    return Optional.ofNullable(problem);
  }

  /**
   * Runs one pass.
   *
   * @param archivedIndex the Raft index up to which the archive had the log before this call; -1 if
   *     it is unknown
   * @throws IOException if a request fails, which is no proof of damage
   */
  public void run(RepositoryFiles files, long archivedIndex) throws IOException {
    findNewest(files);
    if (source != null) {
      List<Listed> unread = new ArrayList<>();
      listChunks(files, unread);
      listLog(files, archivedIndex, unread);
      read(files, unread);
    }
  }

  private void report(boolean isInLog, String text) {
    if (problem == null) {
      problem = new Problem(isInLog, text);
    }
  }

  private void findNewest(RepositoryFiles files) throws IOException {
    List<String> ids = BackupFolder.directories(files, folder);
    for (int i = ids.size() - 1; i >= 0; i--) {
      Optional<Entry> file = BackupFolder.manifestFile(files, folder, ids.get(i));
      if (file.isPresent()) {
        if (!ids.get(i).equals(id) || !file.get().equals(manifestFile)) {
          load(files, ids.get(i), file.get());
        }
        return;
      }
    }
    if (!id.isEmpty()) {
      forget();
      report(false, "All backups in " + files.place(folder + Repository.BACKUPS) + " are gone");
    }
  }

  private void forget() {
    id = "";
    source = null;
    problem = null;
    needed = new FileSet();
    neededByDirectory.clear();
  }

  private void load(RepositoryFiles files, String newest, Entry file) throws IOException {
    Backup backup = BackupFolder.read(files, folder, newest, file).orElse(null);
    if (backup == null) {
      return;
    } else if (backup.state() == Backup.State.UNREADABLE) {
      throw new IOException(backup.problem());
    }
    forget();
    if (backup.isWhole()) {
      loadChunks(files, backup);
    } else if (backup.state() == Backup.State.BROKEN) {
      report(false, "Backup " + newest + " cannot be restored: " + backup.problem());
    }
    id = newest;
    manifestFile = file;
    intactBefore = intact;
    intact = new FileSet();
  }

  private void loadChunks(RepositoryFiles files, Backup backup) throws IOException {
    backup.manifest().chunkLists().forEach(list -> need(backup.file(list.id()), 0));
    try {
      for (ChunkCursor chunks = new ChunkCursor(files, backup); chunks.hasNext(); ) {
        Manifest.Chunk chunk = chunks.next();
        need(backup.chunkFile(chunk), chunk.bytes());
      }
      source = backup.manifest().source();
    } catch (ChunkCursor.DamagedListException e) {
      report(false, "Backup " + backup.id() + " cannot be restored: " + e.getMessage());
    } catch (Manifest.NewerException e) {
      // Only the release that wrote the backup can check it.
    }
  }

  private void need(String path, long bytes) {
    if (needed.add(path, bytes)) {
      neededByDirectory.merge(path.substring(0, path.lastIndexOf('/')), 1, Integer::sum);
    }
  }

  private void listChunks(RepositoryFiles files, List<Listed> unread) throws IOException {
    List<String> all = List.copyOf(neededByDirectory.keySet());
    for (int i = 0; i < Math.min(maxDirectories, all.size()); i++) {
      nextDirectory = (nextDirectory + 1) % all.size();
      String directory = all.get(nextDirectory);
      int lacking = neededByDirectory.get(directory);
      for (Entry entry : files.list(directory)) {
        String path = directory + "/" + entry.name();
        if (!entry.isArchived()
            && (needed.contains(path, entry.bytes()) || needed.contains(path))) {
          lacking--;
          addIfUnread(new Listed(path, entry, false), unread);
        }
      }
      if (lacking > 0) {
        report(
            false,
            "Backup "
                + id
                + " cannot be restored: its files in "
                + files.place(directory)
                + " are missing, truncated or in an archive storage class");
      }
    }
  }

  private void listLog(RepositoryFiles files, long archivedIndex, List<Listed> unread)
      throws IOException {
    if (archivedIndex <= source.raftIndex()) {
      return;
    }
    Map<LogFile, Entry> log = new HashMap<>();
    new LogArchive(files, folder).forEach(source.clusterMillis(), log::put);
    log.values().removeIf(Entry::isArchived);
    LogRun run = LogRun.of(List.copyOf(log.keySet()), source.raftIndex());
    if (run.end() < archivedIndex) {
      report(
          true,
          "The archived log has a gap after backup "
              + id
              + ": "
              + files.place(folder + Repository.LOG)
              + " lacks entry "
              + (run.end() + 1));
    }
    for (LogFile file : run.files()) {
      addIfUnread(new Listed(folder + file.path(), log.get(file), true), unread);
    }
  }

  private void addIfUnread(Listed file, List<Listed> unread) {
    if (intactBefore.contains(file.path(), file.version())) {
      intact.add(file.path(), file.version());
    } else if (!intact.contains(file.path(), file.version())) {
      unread.add(file);
    }
  }

  private void read(RepositoryFiles files, List<Listed> unread) throws IOException {
    unread.sort(Comparator.comparingLong((Listed it) -> it.entry().modifiedMillis()).reversed());
    int count = 0;
    for (long bytes = 0;
        count < Math.min(MAX_READ_FILES, unread.size()) && bytes < MAX_READ_BYTES; ) {
      bytes += unread.get(count++).entry().bytes();
    }
    List<Listed> chosen = unread.subList(0, count);
    ConcurrentLinkedQueue<Listed> damaged = new ConcurrentLinkedQueue<>();
    ChunkFiles.inParallel(
        chosen,
        file -> {
          if (isDamaged(files, file.path())) {
            damaged.add(file);
          }
        });
    for (Listed file : chosen) {
      if (!damaged.contains(file)) {
        intact.add(file.path(), file.version());
        continue;
      }
      report(
          file.isLog(),
          files.place(file.path()) + " is damaged: its SHA-256 does not match its name");
      if (!file.isLog()) {
        files.delete(file.path());
      }
    }
  }

  /** Reads twice, because one bad read does not prove damage. The next listing shows a deletion. */
  private static boolean isDamaged(RepositoryFiles files, String path) throws IOException {
    for (int attempt = 0; attempt < 2; attempt++) {
      if (ListedFile.read(files, path).map(Sha256::of).map(path::endsWith).orElse(true)) {
        return false;
      }
    }
    return true;
  }
}

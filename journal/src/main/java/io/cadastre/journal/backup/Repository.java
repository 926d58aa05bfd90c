package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Backups of one or more clusters, for reading. Each life of a cluster has a log of its own, and so
 * a folder, named by its Raft group. That of the first life is the cluster id.
 *
 * <pre>
 * GROUP-ID/chunks2/AB/SHA256         chunks of rows, and chunk lists; shared between backups
 * GROUP-ID/chunks/SHA256             chunks of backups of format 1
 * GROUP-ID/backups/ID/SHA256.json    the manifest of a backup, written last
 * GROUP-ID/log/                      {@link LogArchive}
 * </pre>
 *
 * Every file is named by the SHA-256 of its content. A repository may also be the folder of one
 * cluster alone. Files of other programs are ignored. A request that fails is never taken for
 * damage or absence. Thread-safe; looks at the files anew each time.
 */
public final class Repository {
  static final String CHUNKS = "chunks";
  static final String CHUNKS_2 = "chunks2";
  static final String BACKUPS = "backups";
  static final String LOG = "log";

  private static final Pattern CLUSTER =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private final RepositoryFiles files;
  private final String groupId;

  public Repository(RepositoryFiles files) {
    this(files, "");
  }

  /**
   * @param groupId whose backups are looked at; empty for those of all
   */
  public Repository(RepositoryFiles files, String groupId) {
    this.files = files;
    this.groupId = groupId;
  }

  /** Whether a directory of this name is the folder of a Raft group. */
  public static boolean isFolder(String name) {
    return CLUSTER.matcher(name).matches();
  }

  RepositoryFiles files() {
    return files;
  }

  /** Where it is, for people. */
  public String place() {
    return files.place("");
  }

  /**
   * All backups, the oldest first. Those that cannot be restored say so, as far as can be seen
   * without reading them. Holds every manifest in memory; see {@link #summaries}.
   *
   * @throws MetadataException UNAVAILABLE if the repository cannot be listed
   */
  public List<Backup> backups() {
    return map(backup -> backup);
  }

  /** As {@link #backups}, but the manifests have no lists of chunks. */
  public List<Backup> summaries() {
    return map(Backup::summary);
  }

  private List<Backup> map(UnaryOperator<Backup> kept) {
    List<Backup> backups = new ArrayList<>();
    forEach(backup -> backups.add(kept.apply(backup)));
    return BackupOrder.oldestFirst(backups);
  }

  /**
   * Reads the backups one at a time: folder by folder, and in each folder the oldest first.
   *
   * @throws MetadataException UNAVAILABLE if the repository cannot be listed
   */
  public void forEach(Consumer<Backup> visitor) {
    forEach((backup, chunk) -> {}, visitor);
  }

  /**
   * As {@link #forEach}.
   *
   * @param visitor also gets the bytes of the backup's chunks that no earlier backup has
   */
  public void forEachWithNewBytes(ObjLongConsumer<Backup> visitor) {
    FileSet known = new FileSet();
    Map<String, Long> newBytes = new HashMap<>();
    forEach(
        (backup, chunk) -> {
          if (known.add(backup.chunkFile(chunk), chunk.bytes())) {
            newBytes.merge(backup.key(), chunk.bytes(), Long::sum);
          }
        },
        backup -> visitor.accept(backup, newBytes.getOrDefault(backup.key(), 0L)));
  }

  /**
   * @param chunks gets the chunks of each backup before the visitor gets that backup
   */
  void forEach(BiConsumer<Backup, Manifest.Chunk> chunks, Consumer<Backup> visitor) {
    try {
      for (String name : folders()) {
        BackupFolder folder = new BackupFolder(files, name);
        for (String id : folder.ids()) {
          Backup backup = folder.unchecked(id).orElse(null);
          if (backup != null) {
            folder.check(backup, chunk -> chunks.accept(backup, chunk)).ifPresent(visitor);
          }
        }
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /**
   * Reads the full manifest of a whole backup of which the caller has the summary.
   *
   * @throws MetadataException UNAVAILABLE if it cannot be read; NOT_FOUND if it was deleted
   */
  Backup load(Backup summary) {
    try {
      Backup backup =
          BackupFolder.read(files, summary.folder(), summary.id())
              .orElseThrow(() -> pruned(summary));
      requireWhole(backup, List.of());
      return backup;
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private static MetadataException pruned(Backup backup) {
    return new MetadataException(
            ErrorCode.NOT_FOUND,
            "Backup "
                + backup.id()
                + " was deleted while it was being read, probably by pruning. Restore a newer"
                + " one")
        .with("backup", backup.id());
  }

  /**
   * The backups with the latest states.
   *
   * @param millis the date of the newest one; 0 if there is none
   * @param stateIndex of the newest one; -1 if there is none
   * @param confirmedMillis the cluster time of the newest one that a majority has confirmed; 0 if
   *     there is none
   */
  public record Newest(long millis, long stateIndex, long confirmedMillis) {}

  /** Looks for the newest backups, as below. */
  public Newest newest() {
    return newest(new HashMap<>());
  }

  /**
   * Looks for the newest backups, and reads no more than it must.
   *
   * @param known caches the results of {@link #confirmedMillis} by id, for the next call
   * @throws MetadataException UNAVAILABLE if the repository cannot be read
   */
  public Newest newest(Map<String, Long> known) {
    long newest = 0;
    long stateIndex = -1;
    try {
      for (String folder : folders()) {
        List<String> backups = BackupFolder.directories(files, folder);
        for (int i = backups.size() - 1; i >= 0; i--) {
          String id = backups.get(i);
          long made = Manifest.createdMillis(id);
          Optional<Long> confirmed =
              made == 0 ? Optional.empty() : confirmedMillis(folder, id, known);
          if (confirmed.isPresent()) {
            if (Manifest.stateIndex(id) > stateIndex) {
              newest = made;
              stateIndex = Manifest.stateIndex(id);
            }
            if (confirmed.get() > 0) {
              return new Newest(newest, stateIndex, confirmed.get());
            }
          }
        }
      }
      return new Newest(newest, stateIndex, 0);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** The cluster time of a backup; 0 if it is not confirmed; empty if it was never completed. */
  private Optional<Long> confirmedMillis(String folder, String id, Map<String, Long> known)
      throws IOException {
    if (!known.containsKey(id)) {
      Optional<Backup> backup = BackupFolder.read(files, folder, id);
      if (backup.isPresent()) {
        backup.get().requireReadable();
        boolean isConfirmed = backup.get().state() == Backup.State.CONFIRMED;
        known.put(id, isConfirmed ? backup.get().manifest().source().clusterMillis() : 0);
      }
    }
    return Optional.ofNullable(known.get(id));
  }

  private MetadataException unreadable(IOException e) {
    return new MetadataException(
            ErrorCode.UNAVAILABLE, "The repository cannot be read: " + IoErrors.text(e), e)
        .with("repository", place());
  }

  /** Folders of Raft groups, each with a slash at the end; empty for the root itself. */
  public List<String> folders() throws IOException {
    if (!groupId.isEmpty()) {
      return List.of(groupId + "/");
    }
    List<String> directories =
        files.list("").stream()
            .filter(RepositoryFiles.Entry::isDirectory)
            .map(RepositoryFiles.Entry::name)
            .toList();
    List<String> folders = new ArrayList<>();
    for (String name : directories) {
      if (isFolder(name)) {
        folders.add(name + "/");
      }
    }
    // Other programs also have directories called "backups".
    boolean hasChunks = directories.contains(CHUNKS) || directories.contains(CHUNKS_2);
    if (directories.contains(BACKUPS) && (folders.isEmpty() || hasChunks)) {
      folders.add("");
    }
    return folders;
  }

  /**
   * The backup to restore.
   *
   * @param id empty for the newest one
   * @throws MetadataException NOT_FOUND if there is none, INVALID_ARGUMENT if several clusters have
   *     backups here and none is named, CORRUPT if it is damaged, UNSUPPORTED if a later release
   *     made it, UNAVAILABLE if its manifest cannot be read
   */
  public Backup find(String id) {
    List<Backup> all = summaries();
    List<Backup> fitting = fitting(id, all);
    requireOneEnd(fitting);
    Backup found = fitting.get(fitting.size() - 1);
    requireWhole(found, all);
    return load(found);
  }

  /**
   * Summaries of the backups of one cluster, the oldest first.
   *
   * @param id empty for all
   * @throws MetadataException NOT_FOUND and INVALID_ARGUMENT as {@link #find}
   */
  public List<Backup> fitting(String id) {
    return fitting(id, summaries());
  }

  private List<Backup> fitting(String id, List<Backup> all) {
    List<Backup> fitting =
        id.isEmpty() ? all : all.stream().filter(backup -> backup.id().equals(id)).toList();
    if (fitting.isEmpty()) {
      throw new MetadataException(
              ErrorCode.NOT_FOUND,
              all.isEmpty()
                  ? "There is no backup in "
                      + place()
                      + ": no manifest was found"
                      + (place().startsWith("s3")
                          ? ". In a versioned bucket, --as-of selects the time at which it is read"
                          : "")
                  : "There is no backup "
                      + id
                      + " in "
                      + place()
                      + ". Available backups: "
                      + ids(all))
          .with("repository", place());
    }
    requireOneCluster(fitting);
    return fitting;
  }

  /** The log archive of a backup's cluster. */
  public LogArchive archive(Backup backup) {
    return new LogArchive(files, backup.folder());
  }

  /**
   * The archived log behind a whole backup.
   *
   * @throws IOException if it cannot be listed
   */
  public LogRun run(Backup backup) throws IOException {
    Manifest.Source source = backup.manifest().source();
    return LogRun.of(archive(backup).files(source.clusterMillis()), source.raftIndex());
  }

  private static String ids(List<Backup> backups) {
    int most = 10;
    String newest =
        backups.stream()
            .skip(Math.max(0, backups.size() - most))
            .map(Backup::id)
            .collect(Collectors.joining(", "));
    return backups.size() > most ? (backups.size() - most) + " older ones, " + newest : newest;
  }

  private void requireOneCluster(List<Backup> backups) {
    // The last backup of each folder whose cluster is known, or else its last backup.
    Map<String, Backup> newest = new TreeMap<>();
    for (Backup backup : backups) {
      newest.merge(
          backup.folder(),
          backup,
          (older, newer) -> newer.manifest() == null && older.manifest() != null ? older : newer);
    }
    if (newest.values().stream().map(Backup::clusterId).distinct().count() > 1) {
      newest.values().forEach(Backup::requireReadable);
      throw MetadataException.invalid(
          "backup",
          "the repository has backups of several clusters; pass one of these folders to --from, or"
              + " a backup to --backup:"
              + newest.values().stream().map(this::choice).collect(Collectors.joining()));
    }
  }

  /**
   * Refuses to choose the newest state if the dates contradict the epochs, except after an undone
   * recovery.
   *
   * @param backups of one cluster, the oldest first
   */
  void requireOneEnd(List<Backup> backups) {
    Backup last = backups.get(backups.size() - 1);
    Backup highest = Collections.max(backups, Comparator.comparing(Backup::id, BackupOrder.IDS));
    if (!last.id().equals(highest.id()) && !hasResumed(last, backups)) {
      last.requireReadable();
      highest.requireReadable();
      throw MetadataException.invalid(
          "backup",
          "the backup with the latest date is not of the latest recovery. That recovery was undone,"
              + " old masters kept running, or a clock was wrong; pass one of these folders to"
              + " --from, or a backup to --backup:"
              + choice(highest)
              + choice(last));
    }
  }

  private boolean hasResumed(Backup backup, List<Backup> all) {
    try {
      return UndoneRecovery.precedes(this, backup, all);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** The newest backup of a higher epoch that this backup has outlived. */
  public Optional<Backup> undoneBefore(Backup backup) {
    try {
      if (folders().size() < 2) {
        return Optional.empty();
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
    return summaries().stream()
        .takeWhile(it -> !it.key().equals(backup.key()))
        .filter(it -> BackupOrder.IDS.compare(it.id(), backup.id()) > 0)
        .max(Comparator.comparing(Backup::id, BackupOrder.IDS));
  }

  private String choice(Backup newest) {
    String folder = newest.folder();
    return "\n  "
        + files.place(folder.isEmpty() ? "" : folder.substring(0, folder.length() - 1))
        + ": newest backup "
        + newest.id()
        + " of "
        + newest.clusterId()
        + (newest.manifest() == null
            ? ""
            : ", epoch " + Math.max(1, newest.manifest().source().epoch()));
  }

  private static void requireWhole(Backup backup, List<Backup> all) {
    backup.requireReadable();
    if (backup.state() == Backup.State.NEWER) {
      throw new MetadataException(
              ErrorCode.UNSUPPORTED,
              "This release cannot read backup "
                  + backup.id()
                  + ": "
                  + backup.problem()
                  + ". Use the release that created it")
          .with("backup", backup.id());
    }
    if (!backup.isWhole()) {
      throw damaged(backup, backup.problem(), all);
    }
  }

  private static MetadataException damaged(Backup backup, String why, List<Backup> all) {
    Optional<String> other =
        all.stream()
            .filter(one -> one.isWhole() && one.clusterId().equals(backup.clusterId()))
            .filter(one -> !one.id().equals(backup.id()))
            .map(Backup::id)
            .reduce((older, newer) -> newer);
    return new MetadataException(
            ErrorCode.CORRUPT,
            "Backup "
                + backup.id()
                + " is damaged: "
                + why
                + other
                    .map(id -> ". The newest other backup that has all its files is " + id)
                    .orElse(". No other backup of this cluster has all its files"))
        .with("backup", backup.id());
  }

  /**
   * A chunk of a backup, unpacked.
   *
   * @throws MetadataException CORRUPT, naming the file, if it is missing or damaged; UNAVAILABLE if
   *     it cannot be read now; NOT_FOUND if the backup was deleted
   */
  ChunkReader chunk(Backup backup, Manifest.Chunk chunk) {
    Optional<byte[]> content;
    try {
      content = ListedFile.read(files, backup.chunkFile(chunk));
    } catch (IOException e) {
      throw unreadable(e);
    }
    if (content.isEmpty()) {
      requireListed(backup);
      throw damaged(backup, chunk, "is missing");
    }
    try {
      return new ChunkReader(chunk, content.get());
    } catch (IOException | ArithmeticException e) {
      throw damaged(backup, chunk, e);
    }
  }

  /** What to throw when a {@link ChunkCursor} of a backup has failed. */
  MetadataException failed(Backup backup, IOException failure) {
    if (!(failure instanceof ChunkCursor.DamagedListException)) {
      return unreadable(failure);
    }
    requireListed(backup);
    return damaged(backup, failure.getMessage(), summaries());
  }

  private void requireListed(Backup backup) {
    try {
      if (BackupFolder.read(files, backup.folder(), backup.id()).isEmpty()) {
        throw pruned(backup);
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** What to throw when the content of a chunk turns out to be damaged. */
  MetadataException damaged(Backup backup, Manifest.Chunk chunk, Exception failure) {
    return damaged(backup, chunk, "is damaged (" + failure.getMessage() + ")");
  }

  private MetadataException damaged(Backup backup, Manifest.Chunk chunk, String what) {
    String file = backup.chunkFile(chunk);
    Set<String> affected = new HashSet<>();
    List<Backup> others = new ArrayList<>();
    forEach(
        (one, used) -> {
          if (used.id().equals(chunk.id()) && one.chunkFile(used).equals(file)) {
            affected.add(one.key());
          }
        },
        one -> others.add(one.summary()));
    others.removeIf(one -> affected.contains(one.key()));
    return damaged(backup, backup.damage(files, chunk, what), BackupOrder.oldestFirst(others));
  }
}

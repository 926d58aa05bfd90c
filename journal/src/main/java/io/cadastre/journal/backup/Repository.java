package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Backups of one or more clusters, for reading. Each life of a cluster has a log of its own, and so
 * a folder, named by its Raft group. That of the first life is the cluster id.
 *
 * <pre>
 * GROUP-ID/chunks/SHA256             rows; one chunk may belong to many backups
 * GROUP-ID/backups/ID/SHA256.json    the manifest of a backup, written last
 * GROUP-ID/log/                      {@link LogArchive}
 * </pre>
 *
 * Every file is named by the SHA-256 of its content. A repository may also be the folder of one
 * cluster alone. Thread-safe; looks at the files anew each time.
 */
public final class Repository {
  static final String CHUNKS = "chunks";
  static final String BACKUPS = "backups";
  static final String LOG = "log";

  private static final Pattern CLUSTER =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final Pattern MANIFEST = Pattern.compile("([0-9a-f]{64})\\.json");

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

  RepositoryFiles files() {
    return files;
  }

  /** Where it is, for people. */
  public String place() {
    return files.place("");
  }

  /**
   * All backups, the oldest first. Those that cannot be restored say so, as far as can be seen
   * without reading them.
   *
   * @throws MetadataException UNAVAILABLE if the repository cannot be listed
   */
  public List<Backup> backups() {
    List<Backup> backups = new ArrayList<>();
    try {
      for (String folder : folders()) {
        Map<String, Long> chunks = chunks(folder);
        for (RepositoryFiles.Entry entry : files.list(folder + BACKUPS)) {
          if (entry.isDirectory()) {
            backup(folder, entry.name(), chunks).ifPresent(backups::add);
          }
        }
      }
    } catch (IOException e) {
      throw unreadable(e);
    }
    backups.sort(Comparator.comparing(Backup::id).thenComparing(Backup::clusterId));
    return backups;
  }

  /**
   * When the newest backups were made, by wall clock; 0 if there is none.
   *
   * @param stateIndex of the newest one; -1 if there is none
   * @param confirmedMillis of the newest one that a majority has confirmed
   */
  public record Newest(long millis, long stateIndex, long confirmedMillis) {}

  /** Looks for the newest backups, as below. */
  public Newest newest() {
    return newest(new HashMap<>());
  }

  /**
   * Looks for the newest backups, and reads no more than it must.
   *
   * @param known whether a backup is confirmed, by id; for the next call
   * @throws MetadataException UNAVAILABLE if the repository cannot be read
   */
  public Newest newest(Map<String, Boolean> known) {
    long newest = 0;
    long stateIndex = -1;
    try {
      for (String folder : folders()) {
        List<RepositoryFiles.Entry> backups = files.list(folder + BACKUPS);
        for (int i = backups.size() - 1; i >= 0; i--) {
          String id = backups.get(i).name();
          long made = Manifest.createdMillis(id);
          Optional<Boolean> confirmed = made == 0 ? Optional.empty() : confirmed(folder, id, known);
          if (confirmed.isPresent()) {
            if (made > newest) {
              newest = made;
              stateIndex = Manifest.stateIndex(id);
            }
            if (confirmed.get()) {
              return new Newest(newest, stateIndex, made);
            }
          }
        }
      }
      return new Newest(newest, stateIndex, 0);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  /** Empty if it was never completed. */
  private Optional<Boolean> confirmed(String folder, String id, Map<String, Boolean> known)
      throws IOException {
    if (!known.containsKey(id)) {
      String directory = folder + BACKUPS + "/" + id;
      for (RepositoryFiles.Entry file : files.list(directory)) {
        if (file.name().endsWith(".json")) {
          known.put(id, isConfirmed(directory + "/" + file.name(), file.name()));
        }
      }
    }
    return Optional.ofNullable(known.get(id));
  }

  private boolean isConfirmed(String file, String name) throws IOException {
    try {
      return !manifest(file, name).confirmedBy().isEmpty();
    } catch (IllegalArgumentException e) {
      // Damaged, or of a later release.
      return false;
    }
  }

  private MetadataException unreadable(IOException e) {
    return new MetadataException(
            ErrorCode.UNAVAILABLE, "The repository cannot be read: " + IoErrors.text(e), e)
        .with("repository", place());
  }

  private List<String> folders() throws IOException {
    if (!groupId.isEmpty()) {
      return List.of(groupId + "/");
    }
    List<RepositoryFiles.Entry> all =
        files.list("").stream().filter(RepositoryFiles.Entry::isDirectory).toList();
    if (all.stream().anyMatch(entry -> entry.name().equals(BACKUPS))) {
      return List.of("");
    }
    return all.stream()
        .map(RepositoryFiles.Entry::name)
        .filter(name -> CLUSTER.matcher(name).matches())
        .map(name -> name + "/")
        .toList();
  }

  /** Names and sizes of the chunks in a folder. */
  Map<String, Long> chunks(String folder) throws IOException {
    Map<String, Long> chunks = new HashMap<>();
    for (RepositoryFiles.Entry entry : files.list(folder + CHUNKS)) {
      chunks.put(entry.name(), entry.bytes());
    }
    return chunks;
  }

  /** Empty if it was never completed. */
  private Optional<Backup> backup(String folder, String id, Map<String, Long> chunks)
      throws IOException {
    String directory = folder + BACKUPS + "/" + id;
    List<String> manifests =
        files.list(directory).stream()
            .map(RepositoryFiles.Entry::name)
            .filter(name -> name.endsWith(".json"))
            .toList();
    if (manifests.isEmpty()) {
      return Optional.empty();
    }
    String file = directory + "/" + manifests.get(0);
    String owner = folder.isEmpty() ? "" : folder.substring(0, folder.length() - 1);
    Backup unread = new Backup(folder, owner, id, null, Backup.State.BROKEN, "");
    try {
      Manifest manifest = manifest(file, manifests.get(0));
      if (!manifest.id().equals(id)
          || !(owner.isEmpty() || manifest.source().groupId().equals(owner))) {
        throw new IllegalArgumentException("it is the manifest of another backup");
      }
      Backup whole = Backup.whole(folder, manifest);
      if (manifest.source().formatLevel() > FormatVersion.LEVEL) {
        return Optional.of(whole.but(Backup.State.NEWER, madeBy(manifest.source().release())));
      }
      return Optional.of(
          missing(whole, chunks).map(why -> whole.but(Backup.State.BROKEN, why)).orElse(whole));
    } catch (Manifest.NewerException e) {
      return Optional.of(unread.but(Backup.State.NEWER, madeBy(e.getMessage())));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(
          unread.but(
              Backup.State.BROKEN,
              "the manifest " + files.place(file) + " is damaged: " + text(e)));
    }
  }

  private static String madeBy(String release) {
    return "release " + release + " made it, which is newer than this one";
  }

  private static String text(Exception failure) {
    return failure instanceof IOException io ? IoErrors.text(io) : failure.getMessage();
  }

  private Manifest manifest(String file, String name) throws IOException {
    byte[] content = files.read(file);
    var named = MANIFEST.matcher(name);
    if (!named.matches() || !Sha256.hex(Sha256.digest().digest(content)).equals(named.group(1))) {
      throw new IllegalArgumentException("its SHA-256 is not its name");
    }
    return Manifest.of(new String(content, StandardCharsets.UTF_8));
  }

  private Optional<String> missing(Backup backup, Map<String, Long> chunks) {
    for (Manifest.Chunk chunk : backup.manifest().chunks()) {
      Long bytes = chunks.get(chunk.id());
      if (bytes == null || bytes != chunk.bytes()) {
        return Optional.of(
            damage(
                backup,
                chunk,
                bytes == null
                    ? "is missing"
                    : "has " + bytes + " bytes instead of " + chunk.bytes()));
      }
    }
    return Optional.empty();
  }

  private String damage(Backup backup, Manifest.Chunk chunk, String what) {
    return files.place(backup.chunkFile(chunk))
        + " "
        + what
        + "; it holds "
        + chunk.rows()
        + " rows of "
        + chunk.family().storedName();
  }

  /**
   * The backup to restore.
   *
   * @param id empty for the newest one
   * @throws MetadataException NOT_FOUND if there is none, INVALID_ARGUMENT if several clusters have
   *     backups here and none is named, CORRUPT if it is damaged, UNSUPPORTED if a later release
   *     made it
   */
  public Backup find(String id) {
    List<Backup> all = backups();
    List<Backup> fitting = fitting(id, all);
    Backup found = fitting.get(fitting.size() - 1);
    requireWhole(found, all);
    return found;
  }

  /**
   * Backups of one cluster, the oldest first.
   *
   * @param id empty for all
   * @throws MetadataException NOT_FOUND and INVALID_ARGUMENT as {@link #find}
   */
  List<Backup> fitting(String id) {
    return fitting(id, backups());
  }

  private List<Backup> fitting(String id, List<Backup> all) {
    List<Backup> fitting =
        id.isEmpty() ? all : all.stream().filter(backup -> backup.id().equals(id)).toList();
    if (fitting.isEmpty()) {
      throw new MetadataException(
              ErrorCode.NOT_FOUND,
              all.isEmpty()
                  ? "There is no backup in " + place() + ": none has a manifest"
                  : "There is no backup " + id + " in " + place() + ". There are " + ids(all))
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

  private static void requireOneCluster(List<Backup> backups) {
    Map<String, String> newest = new HashMap<>();
    // Of a backup whose manifest cannot be read only the folder is known.
    Map<String, String> owners = new HashMap<>();
    backups.stream()
        .filter(backup -> backup.manifest() != null)
        .forEach(backup -> owners.put(backup.folder(), backup.clusterId()));
    for (Backup backup : backups) {
      newest.put(owners.getOrDefault(backup.folder(), backup.clusterId()), backup.id());
    }
    if (newest.size() > 1) {
      throw MetadataException.invalid(
          "backup",
          "the repository has backups of several clusters; name one of them, or the folder of its"
              + " cluster. The newest of each: "
              + newest.entrySet().stream()
                  .map(entry -> entry.getValue() + " of " + entry.getKey())
                  .sorted()
                  .collect(Collectors.joining(", ")));
    }
  }

  private static void requireWhole(Backup backup, List<Backup> all) {
    if (backup.state() == Backup.State.NEWER) {
      throw new MetadataException(
              ErrorCode.UNSUPPORTED,
              "This release cannot read backup "
                  + backup.id()
                  + ": "
                  + backup.problem()
                  + ". Use that release")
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
                    .map(id -> ". The newest other one with all its files is " + id)
                    .orElse(". No other one of this cluster has all its files"))
        .with("backup", backup.id());
  }

  /**
   * A chunk of a backup, unpacked.
   *
   * @throws MetadataException CORRUPT, naming the file, if it is missing or damaged
   */
  ChunkReader chunk(Backup backup, Manifest.Chunk chunk) {
    try {
      return new ChunkReader(chunk, files.read(backup.chunkFile(chunk)));
    } catch (IOException | ArithmeticException e) {
      throw damaged(backup, chunk, e);
    }
  }

  /** What to throw when a chunk turns out to be damaged. */
  MetadataException damaged(Backup backup, Manifest.Chunk chunk, Exception failure) {
    List<Backup> others =
        backups().stream()
            .filter(
                one ->
                    one.manifest() != null
                        && one.manifest().chunks().stream()
                            .noneMatch(used -> used.id().equals(chunk.id())))
            .toList();
    String what =
        failure instanceof NoSuchFileException
            ? "is missing"
            : "is damaged (" + text(failure) + ")";
    return damaged(backup, damage(backup, chunk, what), others);
  }
}

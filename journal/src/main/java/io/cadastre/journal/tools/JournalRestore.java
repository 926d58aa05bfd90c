package io.cadastre.journal.tools;

import com.google.protobuf.ByteString;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.BackupReader;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.EarlierFiles;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.RestoredStorage;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StorageLock;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Builds a master's storage from a backup, either for a clone or to recover the cluster that was
 * backed up. The backup is first loaded, read back and verified next to the existing storage. Only
 * then is the existing storage moved aside.
 *
 * <p>The record {@code BeginLife} must have the same effect in every release, so the rules that
 * keep a clone away from its original's repository and event queues are not part of it. It is entry
 * 1 of each restored log, and no log has entry 0. A member with empty storage must therefore fetch
 * a checkpoint, and cannot start its own history.
 */
public final class JournalRestore {
  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT);

  /**
   * The master to create.
   *
   * @param groupId the Raft group that the first master's restore has created; null for the first
   * @param takeOver true to recover the backed-up cluster in its next epoch; false for a clone
   */
  public record Target(Path storage, String node, UUID groupId, boolean takeOver) {
    /** Creates the target of a clone, whose Raft group is its cluster id. */
    public Target(Path storage, String node, UUID clusterId) {
      this(storage, node, clusterId, false);
    }

    private Target in(UUID group) {
      return new Target(storage, node, group, takeOver);
    }
  }

  /**
   * What a restore will do.
   *
   * @param restorePlan what is restored
   * @param goesOn whether it completes an interrupted restore
   * @param replaced the identity of the storage that is moved aside; empty if there is none
   * @param replacedMillis the cluster time of that storage's last change; 0 if it is unknown
   * @param neededBytes the estimated disk space
   * @param revokedTokens the ids of the tokens that a take-over removes
   */
  public record Preview(
      RestorePlan restorePlan,
      Target target,
      boolean goesOn,
      Optional<NodeIdentity> replaced,
      long replacedMillis,
      long neededBytes,
      long freeBytes,
      SortedSet<String> revokedTokens) {
    /** The backup that the restore starts from. */
    public Backup backup() {
      return restorePlan.backup();
    }

    /** The id of the cluster that the restored master belongs to. */
    public UUID clusterId() {
      return target.takeOver() ? UUID.fromString(backup().clusterId()) : target.groupId();
    }
  }

  /**
   * The result of a restore.
   *
   * @param identity the storage's new identity
   * @param hash the hash of the restored state, before the new epoch began; empty if an interrupted
   *     restore had already begun it
   */
  public record Restored(NodeIdentity identity, Optional<StateHash> hash) {}

  private final Repository repository;
  private final RepositoryFiles files;
  private final Progress progress;
  private final Runnable step;
  private final List<Backup> siblings;

  /**
   * @param directory the repository
   */
  public JournalRestore(Path directory, Progress progress) {
    this(new DirectoryFiles(directory), progress);
  }

  /**
   * @param files the repository
   */
  public JournalRestore(RepositoryFiles files, Progress progress) {
    this(files, progress, () -> {});
  }

  /**
   * @param files the folder of one Raft group
   * @param siblings summaries of the backups in the repository around that folder; a take-over
   *     comes after their epochs too
   */
  public JournalRestore(RepositoryFiles files, List<Backup> siblings, Progress progress) {
    this(files, siblings, progress, () -> {});
  }

  /**
   * @param step runs before each change of the storage
   */
  JournalRestore(RepositoryFiles files, Progress progress, Runnable step) {
    this(files, List.of(), progress, step);
  }

  private JournalRestore(
      RepositoryFiles files, List<Backup> siblings, Progress progress, Runnable step) {
    this.siblings = siblings;
    this.step = step;
    this.files = files;
    this.repository = new Repository(files);
    this.progress = progress;
  }

  /**
   * Reads and verifies a whole backup. Needs no disk space.
   *
   * @param id empty for the newest one
   * @throws MetadataException as {@link Repository#find}; CORRUPT, naming the damaged file
   */
  public Backup verify(String id) {
    Backup backup = repository.find(id);
    new BackupReader(repository, backup, progress).verify();
    return backup;
  }

  /**
   * Reads and verifies a whole backup and the archived log after it. Needs no disk space.
   *
   * @return what would be restored
   * @throws MetadataException as {@link RestorePlan#find}; CORRUPT, naming the damaged file
   */
  public RestorePlan verify(String id, RestorePoint point) {
    RestorePlan restorePlan = RestorePlan.find(repository, id, point);
    new BackupReader(repository, restorePlan.backup(), progress).verify();
    new Replay(repository, restorePlan, progress).read(entry -> {});
    return restorePlan;
  }

  /** Previews the restore of a backup, without the archived log. */
  public Preview preview(String id, Target target) {
    return preview(id, RestorePoint.BACKUP, target);
  }

  /**
   * Runs all checks that do not need to read the backup, and changes nothing.
   *
   * @param id the backup to start from; empty for the nearest one
   * @throws MetadataException as {@link RestorePlan#find}; BUSY if a master runs on the storage;
   *     ALREADY_EXISTS if the directory holds other files; INVALID_ARGUMENT for an unusable cluster
   *     id
   * @throws UncheckedIOException if the disk has too little space
   */
  public Preview preview(String id, RestorePoint point, Target target) {
    RestorePlan restorePlan = RestorePlan.find(repository, id, point);
    JournalBackup.requireApart(target.storage(), files);
    NodeIdentity.requireStorageOrNothing(target.storage());
    Optional<UUID> goesOn = goesOn(restorePlan, target);
    if (goesOn.isPresent()) {
      Target same = target.in(goesOn.get());
      return new Preview(
          restorePlan, same, true, Optional.empty(), 0, 0, free(target.storage()), new TreeSet<>());
    }
    SortedSet<String> revoked = revokedTokens(restorePlan, target);
    UUID groupId = cluster(restorePlan, target, revoked).groupId();
    Optional<NodeIdentity> replaced = Optional.empty();
    long replacedMillis = 0;
    if (Files.exists(target.storage().resolve(NodeIdentity.FILE))) {
      try (StoppedStorage stopped = StoppedStorage.open(target.storage())) {
        replaced = Optional.of(stopped.identity());
        replacedMillis = lastChange(stopped);
      }
      if (replaced.get().groupId().equals(groupId)) {
        throw MetadataException.invalid(
            "cluster-id",
            "the storage already belongs to a member of that cluster. If it was just restored,"
                + " start the master. To replace a lost member, do not restore; see \"Lost disk\""
                + " in docs/operating/recovery.md");
      }
    }
    long needed = neededBytes(restorePlan);
    long free = free(target.storage());
    if (free < needed) {
      throw new UncheckedIOException(
          new IOException(
              "not enough disk space: about "
                  + needed
                  + " more bytes are needed, and "
                  + free
                  + " are free"));
    }
    return new Preview(
        restorePlan, target.in(groupId), false, replaced, replacedMillis, needed, free, revoked);
  }

  /** An estimate of the disk space for the restored inode store. */
  static long neededBytes(RestorePlan restorePlan) {
    return restorePlan.backup().manifest().plainBytes() / 2 + (32L << 20);
  }

  private SortedSet<String> revokedTokens(RestorePlan restorePlan, Target target) {
    if (!target.takeOver()) {
      return new TreeSet<>();
    }
    RevokedTokens tokens = new RevokedTokens(repository, restorePlan);
    // An earlier view of the repository hides later revocations.
    return files instanceof EarlierFiles ? tokens.all() : tokens.find(backups(), target.groupId());
  }

  private List<Backup> backups() {
    return siblings.isEmpty() ? repository.summaries() : siblings;
  }

  private NewCluster cluster(RestorePlan restorePlan, Target target, Set<String> revoked) {
    if (!target.takeOver()) {
      return NewCluster.copy(restorePlan, target.groupId());
    }
    UUID clusterId = UUID.fromString(restorePlan.backup().clusterId());
    long highest =
        target.groupId() == null
            ? new EarlierStorages(target.storage(), clusterId).highestEpoch()
            : 0;
    return NewCluster.recovery(restorePlan, target.groupId(), backups(), highest, revoked);
  }

  private RestoredStorage restored(Target target) {
    return new RestoredStorage(new StorageDirectory(target.storage()), step);
  }

  /** The new Raft group, if the same restore was interrupted in its last step. */
  private Optional<UUID> goesOn(RestorePlan restorePlan, Target target) {
    try {
      return restored(target)
          .underWay()
          .filter(found -> found.backup().equals(name(restorePlan)))
          .map(RestoredStorage.UnderWay::identity)
          .filter(found -> found.nodeName().equals(target.node()))
          .filter(found -> target.takeOver() != found.groupId().equals(found.clusterId()))
          .map(NodeIdentity::groupId)
          .filter(found -> target.groupId() == null || target.groupId().equals(found));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long lastChange(StoppedStorage stopped) {
    if (!stopped.hasStore()) {
      return 0;
    }
    try (RocksInodeStore store = stopped.openStore()) {
      return StoredState.of(store).clusterMillis();
    } catch (StoreException | MetadataException e) {
      // A damaged store may be the reason for the restore.
      return 0;
    }
  }

  private static long free(Path storage) {
    Path there = storage.toAbsolutePath();
    while (!Files.exists(there)) {
      there = there.getParent();
    }
    try {
      return Files.getFileStore(there).getUsableSpace();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs the previewed restore. If this process ends first, the master does not start, and the same
   * command resumes or restarts the restore.
   *
   * @throws MetadataException CORRUPT, naming the file, if the backup is damaged; nothing has
   *     changed then
   */
  public Restored restore(Preview preview) throws InterruptedException {
    Target target = preview.target();
    try {
      Files.createDirectories(target.storage());
      try (StorageLock lock = StorageLock.acquire(target.storage())) {
        RestoredStorage restored = restored(target);
        if (restored.underWay().isPresent()) {
          restored.putInPlace();
        }
        Optional<StateHash> hash = Optional.empty();
        if (!preview.goesOn()) {
          hash = Optional.of(prepare(restored, preview));
          restored.putInPlace();
        }
        return new Restored(NodeIdentity.read(target.storage()), hash);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Formats the time for the name of the directory that is moved aside. */
  static String second(Instant now) {
    return SECOND.format(now.atOffset(ZoneOffset.UTC));
  }

  /** Identifies a restore, so that an interrupted one can be recognized. */
  private static String name(RestorePlan restorePlan) {
    String backup = restorePlan.backup().id();
    return restorePlan.entries() == 0 ? backup : backup + " to " + restorePlan.stateIndex();
  }

  private StateHash prepare(RestoredStorage restored, Preview preview)
      throws IOException, InterruptedException {
    boolean whole = false;
    restored.begin();
    try {
      RestorePlan restorePlan = preview.restorePlan();
      StateHash hash = restorePlan.backup().manifest().hash();
      JournalEntry first;
      try (RocksInodeStore store =
          Replay.load(repository, restorePlan, restored.store(), progress)) {
        if (restorePlan.entries() > 0) {
          long expected = store.rows();
          hash = StateHash.of(store, rows -> progress.at("hashing", rows, expected));
        }
        OfflineApply.forgetLog(store);
        first = firstEntry(preview, store);
        FirstEntry.apply(store, first);
        store.sync();
      }
      restored.complete(preview.target().node(), first, second(Instant.now()), name(restorePlan));

      whole = true;
      return hash;
    } finally {
      if (!whole) {
        restored.abandon();
      }
    }
  }

  /** The entry is identical for all members that are restored to this point in this cluster. */
  private JournalEntry firstEntry(Preview preview, RocksInodeStore store) {
    RestorePlan restorePlan = preview.restorePlan();
    Target target = preview.target();
    StoredState state = StoredState.of(store);
    Manifest manifest = restorePlan.backup().manifest();
    NewCluster cluster = cluster(restorePlan, target, preview.revokedTokens());
    long lives = Math.max(1, cluster.epoch() - manifest.source().epoch());
    if (state.nextInodeId() == 0) {
      throw new MetadataException(
          ErrorCode.CORRUPT,
          "The manifest of backup " + manifest.id() + " lacks the next inode id");
    }
    BeginLife life =
        BeginLife.newBuilder()
            .setClusterId(cluster.id().toString())
            .setGroupId(target.takeOver() ? cluster.groupId().toString() : "")
            .setEpoch(cluster.epoch())
            .setIndexBase(cluster.indexBase())
            .setNextInodeId(state.nextInodeId() + lives * FirstEntry.AHEAD_INODE_IDS)
            .setOrigin(ByteString.copyFrom(cluster.origin()))
            .setFromClusterId(manifest.source().clusterId())
            .setFromEpoch(manifest.source().epoch())
            .build();
    // A clone never learns which tokens its original has revoked after the restored state.
    return FirstEntry.of(
        life,
        state.clusterMillis(),
        target.takeOver()
            ? preview.revokedTokens().stream().map(TokenRows::remove).toList()
            : TokenRows.removeAll(store));
  }
}

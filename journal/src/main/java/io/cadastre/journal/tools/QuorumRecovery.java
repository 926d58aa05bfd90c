package io.cadastre.journal.tools;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.backup.HistoryChain;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.raft.storage.LogEnd;
import io.cadastre.journal.raft.storage.LogSegments;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.RestoredStorage;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StorageLock;
import io.cadastre.journal.raft.storage.Survivor;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.journal.store.RocksInodeStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Begins the next life of a cluster with one master, when a majority is lost for good, or can no
 * longer run. All of its log takes effect, also what the others may never have acknowledged. What
 * was there is moved aside.
 *
 * <p>An inode store that is damaged, and what the log lacks, can come from the cluster's backups;
 * an entry on which every member halts can be left out.
 */
public final class QuorumRecovery {
  private static final String TABLE = ".sst";

  /**
   * What is there, and will be the new life's.
   *
   * @param voters Raft ids of the old cluster's voters; a reader is not among them
   * @param lastTerm term of the last entry of the log
   * @param lastIndex its Raft index
   * @param lastMillis its cluster time; 0 if no entry behind the store's has one
   * @param replayed entries that the store has not applied
   * @param restorePlan what comes from the backups; empty if they are not used
   * @param skipped the entry that is left out, as `journal dump` shows it; empty if there is none
   */
  public record Preview(
      Path storage,
      NodeIdentity identity,
      List<String> voters,
      long lastTerm,
      long lastIndex,
      long lastMillis,
      long replayed,
      Optional<RestorePlan> restorePlan,
      String skipped) {}

  private static final long NONE = -1;

  private final Path storage;
  private final RepositoryFiles backups;
  private final long skip;
  private final Progress progress;

  /** Of what the storage has, and all of it. */
  public QuorumRecovery(Path storage) {
    this(storage, null, NONE);
  }

  /**
   * @param backups of the cluster, in the place of the inode store; null for the one that is there
   * @param skip Raft index of an entry that is left out; -1 for none
   */
  public QuorumRecovery(Path storage, RepositoryFiles backups, long skip) {
    this(storage, backups, skip, Progress.NONE);
  }

  /**
   * @param progress of the restore from the backups
   */
  public QuorumRecovery(Path storage, RepositoryFiles backups, long skip, Progress progress) {
    this.progress = progress;
    this.storage = storage;
    this.backups = backups;
    this.skip = skip;
  }

  /** The log behind what the store has applied, in order. */
  private interface Sink {
    void entry(LogSegments.Entry entry) throws InvalidProtocolBufferException;
  }

  /** Ends a recovery that was interrupted after it had begun to change the storage. */
  public Optional<NodeIdentity> completeInterrupted() {
    RestoredStorage restored = new RestoredStorage(new StorageDirectory(storage), () -> {});
    try {
      if (!Files.isDirectory(storage) || restored.underWay().isEmpty()) {
        return Optional.empty();
      }
      try (StorageLock lock = StorageLock.acquire(storage)) {
        restored.putInPlace();
        return Optional.of(NodeIdentity.read(storage));
      }
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  /**
   * Looks at the storage, and changes nothing.
   *
   * @throws MetadataException BUSY if a master runs on it; CORRUPT if entries are missing or
   *     damaged; NOT_FOUND if it has no namespace
   */
  public Preview preview() {
    try (StoppedStorage stopped = StoppedStorage.open(storage)) {
      return preview(stopped);
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  private Preview preview(StoppedStorage stopped) throws IOException {
    Survivor survivor = Survivor.of(new StorageDirectory(storage), stopped.identity());
    Optional<RestorePlan> restorePlan =
        Optional.ofNullable(backups).map(files -> restorePlan(stopped.identity()));
    long[] last = restorePlan.isPresent() ? end(restorePlan.get()) : applied(stopped);
    long applied = last[1];
    String[] skipped = {""};
    replay(
        stopped.log(),
        new ApplyEngine.Applied(last[0], applied),
        entry -> {
          last[0] = entry.term();
          last[1] = entry.index();
          if (entry.kind() == LogSegments.Kind.RECORDS) {
            last[2] = EntryCodec.decode(entry.data()).getClusterMillis();
          }
          if (entry.index() == skip) {
            skipped[0] = JournalDump.render(entry);
          }
          last[3]++;
        });
    if (skip != NONE && skipped[0].isEmpty()) {
      throw MetadataException.invalid(
          "skip-entry",
          "entry "
              + skip
              + (skip <= applied ? " has already been applied" : " is not in this log")
              + "; expected "
              + (applied + 1)
              + " to "
              + last[1]);
    }
    return new Preview(
        storage,
        stopped.identity(),
        survivor.voters(),
        last[0],
        last[1],
        last[2],
        last[3],
        restorePlan,
        skipped[0]);
  }

  /** As far as the cluster's backups and their log lead: all of that has taken effect. */
  private RestorePlan restorePlan(NodeIdentity identity) {
    return RestorePlan.find(
        new Repository(backups, identity.groupId().toString()), "", RestorePoint.END);
  }

  private static long[] end(RestorePlan restorePlan) {
    return new long[] {
      restorePlan.backup().manifest().source().term(), restorePlan.end(), restorePlan.millis(), 0
    };
  }

  private long[] applied(StoppedStorage stopped) {
    if (!stopped.hasStore()) {
      throw noNamespace();
    }
    try (RocksInodeStore store = stopped.openStore()) {
      StoredState state = StoredState.of(store);
      return new long[] {state.appliedTerm(), state.appliedIndex(), state.clusterMillis(), 0};
    }
  }

  /** A torn end is left out, as the next start of the master would do. */
  private static void replay(LogSegments log, ApplyEngine.Applied after, Sink sink)
      throws IOException {
    long applied = after.index();
    HistoryChain chain = new HistoryChain(after.term(), applied);
    OptionalLong torn = LogEnd.mendedAt(log, applied);
    if (log.start() > applied + 1) {
      throw new IOException(
          "the log begins at " + log.start() + ", leaving a gap after entry " + applied);
    }
    for (LogSegments.Segment segment : log.segments()) {
      if (!segment.isOpen() && segment.end() <= applied) {
        continue;
      }
      try {
        LogSegments.read(
            segment,
            entry -> {
              chain.add(
                  entry.term(),
                  entry.index(),
                  HistoryChain.UNKNOWN_TERM,
                  entry.kind() == LogSegments.Kind.RECORDS);
              if (entry.index() > applied) {
                hand(sink, entry);
              }
            });
      } catch (IOException e) {
        if (torn.isEmpty() || !segment.isOpen()) {
          throw e;
        }
      }
    }
  }

  private static void hand(Sink sink, LogSegments.Entry entry) {
    try {
      sink.entry(entry);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MetadataException noNamespace() {
    return new MetadataException(
            ErrorCode.NOT_FOUND, "This master has no namespace, so there is nothing to recover")
        .with("directory", storage);
  }

  private MetadataException damaged(IOException e) {
    return new MetadataException(
            ErrorCode.CORRUPT, "This master's storage is damaged: " + IoErrors.text(e), e)
        .with("directory", storage);
  }

  /**
   * Recovers as the preview says. If this process ends before it has, the same command begins anew
   * or goes on; a master does not start before.
   *
   * @return who the storage belongs to now
   */
  public NodeIdentity recover(Preview preview) throws InterruptedException {
    return recover(preview, Optional.empty());
  }

  /**
   * As above.
   *
   * @param place where the master runs from now on; empty: where its old cluster knew it
   */
  public NodeIdentity recover(Preview preview, Optional<ClusterMember> place)
      throws InterruptedException {
    StorageDirectory directory = new StorageDirectory(storage);
    RestoredStorage restored = new RestoredStorage(directory, () -> {});
    try (StorageLock lock = StorageLock.acquire(storage)) {
      boolean whole = false;
      restored.begin();
      try {
        prepare(restored, preview, directory, place);
        whole = true;
      } finally {
        if (!whole) {
          restored.abandon();
        }
      }
      restored.putInPlace();
      return NodeIdentity.read(storage);
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  /** Tables never change, so they are linked; what RocksDB writes on is copied. */
  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = to.resolve(file.getFileName());
        if (file.toString().endsWith(TABLE)) {
          Files.createLink(target, file);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }

  private void prepare(
      RestoredStorage restored,
      Preview preview,
      StorageDirectory directory,
      Optional<ClusterMember> place)
      throws IOException, InterruptedException {
    NodeIdentity old = preview.identity();

    JournalEntry first;
    try (RocksInodeStore store = store(directory, restored.store(), preview)) {
      apply(store, LogSegments.of(directory.raft(), old.groupId()));
      StoredState state = StoredState.of(store);
      if (state.appliedIndex() != preview.lastIndex()) {
        throw new IOException(
            "its log ends at "
                + preview.lastIndex()
                + ", but the inode store has applied entries up to "
                + state.appliedIndex());
      }
      if (state.clusterId().isEmpty()) {
        throw noNamespace();
      }
      OfflineApply.forgetLog(store);
      long highest = new EarlierStorages(storage, old.clusterId()).highestEpoch();
      first = FirstEntry.of(life(state, highest), state.clusterMillis(), List.of());
      FirstEntry.apply(store, first);
      store.sync();
    }
    Survivor survivor = Survivor.of(directory, old);
    restored.complete(
        old.nodeName(),
        first,
        JournalRestore.second(Instant.now()),
        "recovery",
        place.isPresent() ? survivor.aloneAt(place.get()) : survivor.alone());
  }

  private RocksInodeStore store(StorageDirectory directory, Path target, Preview preview)
      throws IOException, InterruptedException {
    if (preview.restorePlan().isPresent()) {
      String group = preview.identity().groupId().toString();
      return Replay.load(
          new Repository(backups, group), preview.restorePlan().get(), target, progress);
    }
    copy(directory.store(), target);
    return RocksInodeStore.open(target, StoppedStorage.SETTINGS);
  }

  /**
   * The group is random: two survivors that are both recovered must not hear each other.
   *
   * @param highest the highest epoch known here. Clients may have seen it, its state indexes and
   *     its inode ids, so the new ones are above all of these
   */
  private static BeginLife life(StoredState state, long highest) {
    long epoch = NewCluster.nextEpoch(Math.max(highest, state.recoveryEpoch()));
    long skipped = epoch - NewCluster.nextEpoch(state.recoveryEpoch());
    String from = state.clusterId() + " " + state.appliedTerm() + " " + state.appliedIndex();
    return BeginLife.newBuilder()
        .setClusterId(state.clusterId())
        .setGroupId(UUID.randomUUID().toString())
        .setEpoch(epoch)
        .setIndexBase(
            NewCluster.indexBase(state.indexBase() + state.appliedIndex())
                + skipped * ClusterEpoch.INDEXES)
        .setNextInodeId(state.nextInodeId() + (skipped + 1) * FirstEntry.AHEAD_INODE_IDS)
        .setOrigin(
            ByteString.copyFrom(Sha256.digest().digest(from.getBytes(StandardCharsets.US_ASCII))))
        .setFromClusterId(state.clusterId())
        .setFromEpoch(state.recoveryEpoch())
        .build();
  }

  private void apply(RocksInodeStore store, LogSegments log)
      throws IOException, InterruptedException {
    OfflineApply.run(
        store,
        "An entry of the log cannot be applied",
        engine ->
            replay(
                log,
                engine.applied(),
                entry -> {
                  if (entry.kind() == LogSegments.Kind.RECORDS && entry.index() != skip) {
                    engine.apply(
                        entry.term(), entry.index(), EntryCodec.decode(entry.data()), null);
                  } else {
                    engine.advance(entry.term(), entry.index());
                  }
                }));
  }
}

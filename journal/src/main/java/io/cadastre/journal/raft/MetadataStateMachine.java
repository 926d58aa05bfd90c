package io.cadastre.journal.raft;

import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.raft.storage.VoteFile;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine that Ratis calls. It passes committed entries to the {@link ApplyEngine} and
 * events to the {@link RoleManager}, and decides nothing. Callbacks run under Ratis' locks and must
 * not block. Only {@code applyTransaction}, on the log's updater thread, may wait for room in the
 * applier's queue.
 *
 * <p>The inode store itself is the snapshot. A snapshot only guarantees that everything up to its
 * index is on disk, so it has a term and an index, but no files.
 */
final class MetadataStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

  private final RocksInodeStore store;
  private final ApplyEngine engine;
  private final RoleManager roles;
  private final FatalHandler fatal;
  private final Supplier<Membership> members;
  private final ApplyMetrics metrics;
  private final LogHold hold;
  private final ArchiveHold archive;
  private final LongConsumer behind;
  private volatile SnapshotInfo snapshot;
  private volatile RaftServer.Division division;
  // The three below are used by the log's updater thread.
  private long purgeLimit;
  private boolean becomesLeader;
  private RaftProtos.LogEntryProto configuration;
  private volatile boolean closing;

  /**
   * @param behind notified, under Ratis' lock, if the leader's log no longer reaches back to this
   *     member's; receives the index that a useful checkpoint must include
   */
  MetadataStateMachine(
      Supplier<Membership> members,
      RocksInodeStore store,
      ApplyEngine engine,
      RoleManager roles,
      ApplyMetrics metrics,
      LogHold hold,
      ArchiveHold archive,
      LongConsumer behind,
      FatalHandler fatal) {
    this.hold = hold;
    this.archive = archive;
    this.behind = behind;
    this.members = members;
    this.store = store;
    this.engine = engine;
    this.roles = roles;
    this.metrics = metrics;
    this.fatal = fatal;
    // Opening the store has synced all of it to disk.
    this.snapshot = snapshotAt(engine.applied());
    this.purgeLimit = engine.applied().index();
  }

  private static SnapshotInfo snapshotAt(ApplyEngine.Applied applied) {
    return applied.index() < 0
        ? null
        : new FileListSnapshotInfo(List.of(), TermIndex.valueOf(applied.term(), applied.index()));
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    VoteFile.install(storage);
    getLifeCycle().startAndTransition(() -> {});
  }

  @Override
  public TermIndex getLastAppliedTermIndex() {
    ApplyEngine.Applied applied = engine.applied();
    return TermIndex.valueOf(applied.term(), applied.index());
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    return snapshot;
  }

  /** Index of the latest snapshot, -1 if there is none. */
  long snapshotIndex() {
    SnapshotInfo latest = snapshot;
    return latest == null ? RaftLog.INVALID_LOG_INDEX : latest.getIndex();
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    TransactionContext.Builder context =
        TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
    if (request.getMessage() instanceof EntryMessage message) {
      return context
          .setLogData(message.getContent())
          .setStateMachineContext(message.pending())
          .build();
    }
    TransactionContext refused = context.build();
    refused.setException(
        new IOException(
            "Only the master itself may write to the journal; this request came over the network"));
    return refused;
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    return transaction;
  }

  @Override
  public TransactionContext applyTransactionSerial(TransactionContext transaction) {
    return transaction;
  }

  /** Decodes the payload of a Ratis log entry. */
  static JournalEntry decode(RaftProtos.LogEntryProto entry) throws IOException {
    return EntryCodec.decode(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    RaftProtos.LogEntryProto entry = transaction.getLogEntry();
    PendingEntry pending = (PendingEntry) transaction.getStateMachineContext();
    JournalEntry parsed;
    try {
      parsed = pending != null ? pending.entry() : decode(entry);
    } catch (IOException e) {
      fatal.halt(
          "The journal entry at term "
              + entry.getTerm()
              + " index "
              + entry.getIndex()
              + " cannot be parsed",
          e);
      return CompletableFuture.failedFuture(e);
    }
    return engine
        .apply(entry.getTerm(), entry.getIndex(), parsed, pending)
        .thenApply(unused -> Message.EMPTY);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    RaftProtos.LogEntryProto members = configuration;
    configuration = null;
    if (members == null) {
      engine.advance(term, index);
    } else {
      engine.configure(term, index, members.toByteArray());
    }
    if (becomesLeader) {
      becomesLeader = false;
      engine.afterAll(() -> roles.leaderReady(term));
    }
  }

  /**
   * Makes all applied entries durable.
   *
   * @return the index up to which the log may be purged, or -1 if that has not advanced
   */
  @Override
  public long takeSnapshot() throws IOException {
    CountDownLatch drained = new CountDownLatch(1);
    long start = System.nanoTime();
    try {
      engine.afterAll(drained::countDown);
      while (!drained.await(1, TimeUnit.SECONDS)) {
        if (!engine.isRunning()) {
          throw new IOException("cannot take a snapshot: the applier has stopped");
        }
      }
      ApplyEngine.Applied applied = engine.applied();
      store.sync();
      snapshot = snapshotAt(applied);
      metrics.snapshot(System.nanoTime() - start);
      long limit = archive.within(purgeLimit(applied.index()));
      // Ratis requires that this number never decreases.
      if (limit <= purgeLimit) {
        return RaftLog.INVALID_LOG_INDEX;
      }
      purgeLimit = limit;
      return limit;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while taking a snapshot", e);
    } catch (StoreException e) {
      fatal.halt("The inode store cannot be written. Check the disk, then restart this master", e);
      throw e;
    }
  }

  private long purgeLimit(long applied) {
    Membership current = members.get();
    Collection<RaftProtos.CommitInfoProto> reported = division().getCommitInfos();
    long everybody = PurgeLimit.of(current, applied, reported);
    return PurgeLimit.within(
        everybody, applied, hold.startIndex(), hold.neededIndex(applied, reported));
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    // Ratis has confirmed by now that this node may serve; the caller reads the store itself.
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftProtos.RaftConfigurationProto members) {
    // Ratis calls this just before notifyTermIndexUpdated for the same entry.
    configuration =
        RaftProtos.LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(members)
            .build();
  }

  @Override
  public void notifyLeaderReady() {
    // Ratis calls this for the configuration entry that starts this leader's term, between
    // notifyConfigurationChanged and notifyTermIndexUpdated. The leader must see that entry
    // applied, because a repair of cluster time takes effect with it.
    becomesLeader = true;
  }

  private RaftServer.Division division() {
    RaftServer.Division known = division;
    if (known == null) {
      try {
        known = getServer().join().getDivision(getGroupId());
      } catch (IOException e) {
        throw new IllegalStateException("the Raft group no longer exists", e);
      }
      // Cached, because Ratis no longer returns it while it closes.
      division = known;
    }
    return known;
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    roles.notLeader(division().getInfo().getCurrentTerm());
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    // Ratis reports every new leader, but not the loss of one.
    roles.leaderChanged(
        Membership.nameOf(leader.toString()), division().getInfo().getCurrentTerm());
  }

  @Override
  public void notifyLogFailed(Throwable cause, RaftProtos.LogEntryProto failed) {
    fatal.halt("The Raft log cannot be written. Check the disk, then restart this master", cause);
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RaftProtos.RoleInfoProto role, TermIndex firstInLog) {
    // Raft never installs a snapshot, because that would close the store under its readers. When
    // the leader hears that there is none, it sends heartbeats and asks again.
    RaftLog log = division().getRaftLog();
    long first = firstInLog.getIndex();
    if (first <= Math.max(RaftLog.LEAST_VALID_LOG_INDEX, engine.applied().index())
        || firstInLog.equals(log.getTermIndex(first))) {
      LOG.info("The log reaches the leader's first entry {}; no checkpoint is needed", firstInLog);
    } else {
      behind.accept(Math.max(first, log.getNextIndex() - 1));
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Records that any later shutdown is intended. */
  void closing() {
    closing = true;
  }

  @Override
  public void close() {
    getLifeCycle().checkStateAndClose(() -> LOG.debug("The state machine is closed"));
    // A member learns of its removal when it stands for election, and may never have seen the new
    // list.
    if (!closing) {
      fatal.halt(
          "Raft has shut down on this master, most likely because the master was removed from the"
              + " cluster",
          null);
    }
  }
}

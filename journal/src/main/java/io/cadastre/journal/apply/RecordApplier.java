package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountTable;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.CloseIntent;
import io.cadastre.journal.record.proto.CountRows;
import io.cadastre.journal.record.proto.ExpireOperations;
import io.cadastre.journal.record.proto.InitCluster;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutPolicy;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Turns records into rows. It is the only writer of the inode store, and is deterministic on every
 * replica: it uses no clock, randomness or business rule, and no I/O outside the store. It asserts
 * each record's preconditions, and a record that does not fit halts the replica ({@link
 * ApplyException}).
 *
 * <p>{@link TreeRows} applies the records that change inodes, and each {@link ReplicatedTable}
 * applies its own. Used by the apply thread.
 */
final class RecordApplier {
  private static final int MAX_SINGLE_DELETES = 16;

  private final StoreBatch batch;
  private final ClusterState state;
  private final AnswerWindows answers;
  private final ReplicatedTables tables;
  private final SyncMarks marks;
  private final KeyRows keys;
  private final ChangeLog storeChanges;
  private final PeerRows peers;
  private final PlaceMarks placeMarks;
  private final DirectoryTotals totals;
  private final FeedLog feeds;
  private final SkippedRows skipped;
  private final HiddenRows hidden;
  private final TreeRows tree;
  private AppliedChanges changes = new AppliedChanges();
  private MountTable mounts;
  private long stateIndex;
  private boolean mayCheckState;

  /**
   * @param mounts the stored mount table
   */
  RecordApplier(
      StoreBatch batch,
      ClusterState state,
      AnswerWindows answers,
      ReplicatedTables tables,
      MountTable mounts) {
    this.batch = batch;
    this.state = state;
    this.answers = answers;
    this.tables = tables;
    this.mounts = mounts;
    this.marks = new SyncMarks(batch, state, () -> changes);
    this.keys = new KeyRows(batch, state);
    this.storeChanges = new ChangeLog(batch, state);
    this.peers = new PeerRows(batch, state);
    this.placeMarks = new PlaceMarks(batch, state, marks);
    this.totals = new DirectoryTotals(batch, state);
    this.feeds = new FeedLog(batch, state);
    this.skipped = new SkippedRows(batch, state);
    this.hidden = new HiddenRows(batch, state);
    // The feeds read the totals of a moved directory, so the totals come first.
    List<TreeObserver> observers =
        List.of(totals, new FeedObserver(batch, state, feeds, this::mounts), skipped, hidden);
    this.tree = new TreeRows(batch, state, marks, observers, () -> changes);
  }

  /**
   * Applies one operation at the current state index of `state`.
   *
   * @param checksState whether its entry may hold a CheckState record
   */
  void apply(PlannedOperation operation, boolean checksState) {
    stateIndex = state.stateIndex();
    mayCheckState = checksState;
    if (operation.hasAnswer()) {
      putAnswer(operation.getAnswer());
    }
    for (JournalRecord record : operation.getRecordsList()) {
      apply(record);
    }
  }

  /** Lets the pending repair of cluster time take effect. The batch must be empty. */
  void setTimeBack() {
    state.timeRepairs = state.timeRepairs.complete(state.stateIndex(), batch);
    state.clusterMillis = state.timeRepairs.millis();
    TokenRows.redate(batch, state.clusterMillis);
    tables.reload(TokenRows.TABLE);
  }

  /** The mount table with everything applied so far. */
  MountTable mounts() {
    return mounts;
  }

  /** Writes pending sums into the batch, and returns the changes since the last call. */
  AppliedChanges finish() {
    tree.settleAll();
    tree.flushObservers();
    AppliedChanges done = changes;
    changes = new AppliedChanges();
    return done;
  }

  private void apply(JournalRecord record) {
    switch (record.getKindCase()) {
      case INIT_CLUSTER -> initCluster(record.getInitCluster());
      case CREATE_INODE -> tree.create(record.getCreateInode());
      case CREATE_INODES -> tree.createAll(record.getCreateInodes());
      case UPDATE_INODE -> tree.update(record.getUpdateInode());
      case DELETE_INODE -> tree.delete(record.getDeleteInode());
      case RENAME_INODE -> tree.rename(record.getRenameInode());
      case DETACH_SUBTREE -> tree.detach(record.getDetachSubtree());
      case RECLAIM_DETACHED -> tree.reclaim(record.getReclaimDetached());
      case PUT_MOUNT -> putMount(record.getPutMount());
      case REMOVE_MOUNT -> removeMount(record.getRemoveMount().getMountId());
      case PUT_POLICY -> {
        PutPolicy policy = record.getPutPolicy();
        batch.put(Family.POLICIES, tree.policyKey(policy.getPath()), policy.toByteArray());
        changes.policiesChanged();
      }
      case REMOVE_POLICY -> {
        batch.delete(Family.POLICIES, KeyLayout.policy(record.getRemovePolicy().getPath()));
        changes.policiesChanged();
      }
      case PUT_SYNC_MARK -> marks.apply(record.getPutSyncMark());
      case OPEN_INTENT -> {
        OpenIntent intent = record.getOpenIntent();
        byte[] key = KeyLayout.operation(intent.getClient(), intent.getSequence());
        require(batch.get(Family.INTENTS, key) == null, "OpenIntent of an open intent");
        batch.put(Family.INTENTS, key, intent.toByteArray());
      }
      case UPDATE_INTENT -> IntentRows.update(batch, record.getUpdateIntent());
      case CLOSE_INTENT -> closeIntent(record.getCloseIntent());
      case EXPIRE_OPERATIONS -> expire(record.getExpireOperations());
      case CHECK_STATE -> {
        require(mayCheckState, "CheckState in an entry that is not marked as a state check");
        changes.checkState(stateIndex);
      }
      case STATE_VERDICT -> {
        batch.put(Family.STATE, StateKeys.VERDICT, record.getStateVerdict().toByteArray());
        changes.verdict(record.getStateVerdict());
      }
      case SET_FORMAT_LEVEL -> upgrade(record.getSetFormatLevel().getLevel());
      case RESERVE_INODE_IDS ->
          state.nextInodeId = Math.max(state.nextInodeId, record.getReserveInodeIds().getNext());
      case PUT_TASK -> putTask(record.getPutTask());
      case REMOVE_TASK -> {
        byte[] key = KeyLayout.id(record.getRemoveTask().getTaskId());
        require(batch.get(Family.TASKS, key) != null, "RemoveTask of an unknown task");
        batch.delete(Family.TASKS, key);
        changes.tasksChanged();
      }
      case BEGIN_LIFE -> beginLife(record.getBeginLife());
      case STORE_CHANGED -> storeChanged(record.getStoreChanged());
      case TRIM_CHANGES -> storeChanges.trim(record.getTrimChanges());
      case PUT_PEER -> peers.put(record.getPutPeer());
      case REMOVE_PEER -> peers.remove(record.getRemovePeer());
      case PUT_POSITION -> peers.put(record.getPutPosition());

      case COUNT_ROWS -> countRows(record.getCountRows());
      case WRITE_LEASE -> LeaseRows.apply(batch, state, record.getWriteLease());
      case PUT_KEY_LEASE -> LeaseRows.apply(batch, state, record.getPutKeyLease());
      case REMOVE_KEY_LEASE -> LeaseRows.apply(batch, state, record.getRemoveKeyLease());
      case PUT_FEED -> feeds.put(record.getPutFeed());
      case DROP_FEED -> feeds.drop(record.getDropFeed().getId());
      case TRIM_FEED -> feeds.trim(record.getTrimFeed());
      case PUT_SKIPPED -> skipped.put(record.getPutSkipped());
      case PUT_HIDDEN -> hidden.put(record.getPutHidden());
      case SET_TIME_BACK -> {
        require(state.formatLevel >= OldLevels.TIME_REPAIRS, "SetTimeBack is too new");
        state.timeRepairs =
            state.timeRepairs.request(record.getSetTimeBack(), state.appliedTerm, batch);
      }
      case KIND_NOT_SET ->
          throw new ApplyException(
              "The journal contains a record type that this release does not know. Start this"
                  + " master with the release that the leader runs");
      default -> tables.apply(record);
    }
  }

  private void closeIntent(CloseIntent intent) {
    byte[] key = KeyLayout.operation(intent.getClient(), intent.getSequence());
    byte[] row = batch.get(Family.INTENTS, key);
    require(row != null, "CloseIntent of an unknown intent");
    batch.delete(Family.INTENTS, key);
    keys.closed(row, mounts);
  }

  private void putMount(PutMount mount) {
    // Rejects an invalid path, and a second mount at one path, before anything is written.
    mounts = mounts.with(Tables.mount(mount));
    batch.put(Family.MOUNTS, KeyLayout.id(mount.getMountId()), mount.toByteArray());
    changes.mountsChanged();
  }

  private void removeMount(long mountId) {
    byte[] key = KeyLayout.id(mountId);
    require(batch.get(Family.MOUNTS, key) != null, "RemoveMount of an unknown mount");
    mounts = mounts.without(mountId);
    batch.delete(Family.MOUNTS, key);
    changes.mountsChanged();
  }

  private void storeChanged(StoreChanged change) {
    require(
        change.getFileValue() == 0 || state.formatLevel >= OldLevels.FILE_EVENTS,
        "StoreChanged with a file is too new");
    require(
        !change.getEntries() || state.formatLevel >= OldLevels.DIRECTORY_CHANGES,
        "StoreChanged with entries is too new");
    placeMarks.changed(change, mounts);
    if (!change.getTold()) {
      storeChanges.add(change);
      changes.storeChanged();
    }
  }

  private void countRows(CountRows limits) {
    require(state.formatLevel >= OldLevels.TOTALS, "CountRows is too new");
    // The count reads the times and change indexes of directories.
    tree.settleAll();
    new RowCount(batch, state, totals, limits).apply();
  }

  private void upgrade(int level) {
    if (state.formatLevel < OldLevels.TOTALS && level >= OldLevels.TOTALS) {
      RowCount.begin(batch, state);
    }
    if (state.formatLevel < OldLevels.SYNC_EVIDENCE && level >= OldLevels.SYNC_EVIDENCE) {
      state.evidenceFrom = stateIndex;
    }
    if (state.formatLevel < OldLevels.ACLS && level >= OldLevels.ACLS) {
      state.aclsFrom = stateIndex;
      state.firstAclInodeId = state.nextInodeId;
    }
    raiseFormat(level);
  }

  private void raiseFormat(int level) {
    require(level <= FormatVersion.LEVEL, "the cluster's format level is too new for this release");
    state.formatLevel = Math.max(state.formatLevel, level);
    if (state.changesFrom == 0 && level >= OldLevels.STORE_CHANGES) {
      state.changesFrom = state.stateIndex();
    }
  }

  private void initCluster(InitCluster init) {
    state.indexBase = init.getIndexBase();
    stateIndex = state.stateIndex();
    byte[] key = KeyLayout.child(InodeRow.ROOT_PARENT_ID, new byte[0]);
    require(batch.get(Family.CHILDREN, key) == null, "InitCluster of a cluster that has a root");
    byte[] row = InodeRow.check(init.getRootRow().toByteArray());
    require(
        InodeRow.id(row) == InodeRow.ROOT_ID && InodeRow.isDirectory(row),
        "InitCluster with an invalid root");
    InodeRow.setChangeIndex(row, stateIndex);
    batch.put(Family.CHILDREN, key, row);
    batch.put(
        Family.DIRECTORIES,
        KeyLayout.id(InodeRow.ROOT_ID),
        new DirectoryRow(0, 0, InodeRow.ROOT_PARENT_ID, new byte[0]).encode());
    state.clusterId = init.getClusterId();
    state.groupId = init.getClusterId();
    raiseFormat(init.getFormatLevel());
    state.recoveryEpoch = init.getRecoveryEpoch();
    state.nextInodeId = Math.max(state.nextInodeId, InodeRow.ROOT_ID + 1);
  }

  private void beginLife(BeginLife life) {
    require(
        life.getFromClusterId().equals(state.clusterId)
            && life.getFromEpoch() == state.recoveryEpoch,
        "BeginLife does not match the state that it is applied to; see \"Restore\" in"
            + " docs/operating/backup.md");
    state.indexBase = life.getIndexBase();
    stateIndex = state.stateIndex();
    mounts = new NewLife(batch, state, placeMarks, tables).begin(life, mounts);
    changes.mountsChanged();
    changes.tasksChanged();
  }

  private void putTask(PutTask task) {
    byte[] key = KeyLayout.id(task.getTaskId());
    boolean known = batch.get(Family.TASKS, key) != null;
    require(task.getTaskId() != 0, "PutTask without an id");
    require(
        known == (task.getStartIndex() != 0),
        "PutTask of a task that "
            + (known ? "already exists" : "was started earlier but does not exist"));
    PutTask row = known ? task : task.toBuilder().setStartIndex(stateIndex).build();
    batch.put(Family.TASKS, key, row.toByteArray());
    changes.tasksChanged();
  }

  private void putAnswer(OperationAnswer answer) {
    byte[] key = KeyLayout.operation(answer.getClient(), answer.getSequence());
    require(
        answer.getSequence() != KeyLayout.WATERMARK,
        "an operation uses the sequence number that is reserved for watermarks");
    require(
        !answers.mayHave(answer.getClient(), answer.getSequence())
            || batch.get(Family.OPERATIONS, key) == null,
        "an operation took effect a second time");
    answers.stored(batch, answer.getClient(), answer.getSequence());
    batch.put(
        Family.OPERATIONS, key, answer.toBuilder().setStateIndex(stateIndex).build().toByteArray());
    state.operationCount++;
  }

  private void expire(ExpireOperations expire) {
    for (ExpireOperations.Client client : expire.getClientsList()) {
      deleteAnswers(client.getClient(), client.getFrom(), client.getBelow());
      byte[] watermark =
          ByteBuffer.allocate(16)
              .putLong(client.getBelow())
              .putLong(watermarkMillis(client))
              .array();
      batch.put(
          Family.OPERATIONS,
          KeyLayout.operation(client.getClient(), KeyLayout.WATERMARK),
          watermark);
      answers.watermark(client.getClient(), client.getBelow());
      state.operationCount = Math.max(0, state.operationCount - client.getCount());
    }
    for (long client : expire.getForgottenList()) {
      batch.delete(Family.OPERATIONS, KeyLayout.operation(client, KeyLayout.WATERMARK));
    }
  }

  /** A watermark must outlast its ids, also those that were minted by a clock that was ahead. */
  private long watermarkMillis(ExpireOperations.Client client) {
    if (state.timeRepairs.index() == 0) {
      return state.clusterMillis;
    }
    byte[] old =
        batch.get(Family.OPERATIONS, KeyLayout.operation(client.getClient(), KeyLayout.WATERMARK));
    long oldMillis = old == null ? 0 : ByteBuffer.wrap(old).getLong(Long.BYTES);
    return Math.max(state.clusterMillis, Math.max(oldMillis, client.getMintedMillis()));
  }

  /** Thousands of range deletes, one for each client, would slow down every read of the family. */
  private void deleteAnswers(long client, long from, long below) {
    if (from >= 0 && from <= below && below - from <= MAX_SINGLE_DELETES) {
      for (long sequence = from; sequence < below; sequence++) {
        batch.delete(Family.OPERATIONS, KeyLayout.operation(client, sequence));
      }
    } else {
      batch.deleteRange(
          Family.OPERATIONS, KeyLayout.operation(client, from), KeyLayout.operation(client, below));
    }
  }

  private void require(boolean condition, String what) {
    if (!condition) {
      throw new ApplyException(what, stateIndex);
    }
  }
}

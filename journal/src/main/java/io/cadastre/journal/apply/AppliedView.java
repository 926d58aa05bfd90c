package io.cadastre.journal.apply;

import io.cadastre.core.mount.MountTable;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreView;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.journal.store.UncountedRows;

/**
 * The namespace at one state index: its rows, mount table, policies, table images and counters.
 * Thread-safe. Each holder closes the view exactly once.
 */
public final class AppliedView implements RowReader, AutoCloseable {
  private final StoreView rows;
  private final long stateIndex;
  private final long raftIndex;
  private final long term;
  private final long clusterMillis;
  private final TimeRepairs timeRepairs;
  private final StoredMounts mounts;
  private final PolicyTable policies;
  private final ReplicatedTables.Images images;
  private final String clusterId;
  private final String groupId;
  private final long recoveryEpoch;
  private final long nextInodeId;
  private final long operationCount;
  private final long invalidatedIndex;
  private final long changeCount;
  private final long changesFrom;
  private final long leaseCount;
  private final long skippedRows;
  private final long excludedRows;
  private final long retainedRows;
  private final long evidenceFrom;
  private final long aclsFrom;
  private final long firstAclInodeId;
  private final long formatLevel;
  private final UncountedRows uncounted;
  private final long detachIndex;
  private final AnswerWindows answers;

  AppliedView(
      StoreView rows,
      ClusterState state,
      StoredMounts mounts,
      PolicyTable policies,
      ReplicatedTables.Images images,
      AnswerWindows answers) {
    this.rows = rows;
    this.stateIndex = state.stateIndex();
    this.raftIndex = state.appliedIndex;
    this.term = state.appliedTerm;
    this.clusterMillis = state.clusterMillis;
    this.timeRepairs = state.timeRepairs;
    this.mounts = mounts;
    this.policies = policies;
    this.images = images;
    this.clusterId = state.clusterId;
    this.groupId = state.groupId;
    this.recoveryEpoch = state.recoveryEpoch;
    this.nextInodeId = state.nextInodeId;
    this.operationCount = state.operationCount;
    this.invalidatedIndex = state.invalidatedIndex;
    this.changeCount = state.changeCount;
    this.changesFrom = state.changesFrom;
    this.leaseCount = state.leaseCount;
    this.skippedRows = state.skippedRows;
    this.excludedRows = state.excludedRows;
    this.retainedRows = state.hiddenRows - state.excludedRows;
    this.evidenceFrom = state.evidenceFrom;
    this.aclsFrom = state.aclsFrom;
    this.firstAclInodeId = state.firstAclInodeId;
    this.formatLevel = state.formatLevel;
    this.uncounted = state.uncounted;
    this.detachIndex = state.detachIndex;
    this.answers = answers;
  }

  /** Adds a reference; false if the view is already released. */
  public boolean retain() {
    return rows.retain();
  }

  @Override
  public byte[] get(Family family, byte[] key) {
    return rows.get(family, key);
  }

  @Override
  public RowCursor scan(Family family, byte[] from, byte[] to) {
    return rows.scan(family, from, to);
  }

  @Override
  public byte[] firstKey(Family family, byte[] from, byte[] to) {
    return rows.firstKey(family, from, to);
  }

  public long stateIndex() {
    return stateIndex;
  }

  /** Raft index of the last applied entry. */
  public long raftIndex() {
    return raftIndex;
  }

  /** Term of the last applied entry. */
  public long term() {
    return term;
  }

  /** Cluster time of the last applied entry, UTC milliseconds. */
  public long clusterMillis() {
    return clusterMillis;
  }

  public TimeRepairs timeRepairs() {
    return timeRepairs;
  }

  /**
   * A stored cluster time, for measuring an age. One that lies in the future was stored before the
   * time was set back, and counts as the time of that repair. So nothing expires early, and nothing
   * is kept for more than twice its TTL after the repair.
   */
  public long pastMillis(long storedMillis) {
    return timeRepairs.pastMillis(storedMillis, clusterMillis);
  }

  /** The newest state index at which a directory was invalidated; 0 if none ever was. */
  public long invalidatedIndex() {
    return invalidatedIndex;
  }

  public MountTable mounts() {
    return mounts.table();
  }

  /** The complete row of an existing mount, for a caller that journals a changed copy. */
  public PutMount storedMount(long mountId) {
    return mounts.row(rows, mountId);
  }

  public PolicyTable policies() {
    return policies;
  }

  /** The in-memory image of a table, such as {@link TokenRows#TABLE}. */
  public <T> T image(ReplicatedTable<T> table) {
    return images.of(table);
  }

  /** Empty before the cluster's first record. */
  public String clusterId() {
    return clusterId;
  }

  /** The Raft group of the cluster's current epoch. */
  public String groupId() {
    return groupId;
  }

  public long recoveryEpoch() {
    return recoveryEpoch;
  }

  /** The next inode id to allocate. */
  public long nextInodeId() {
    return nextInodeId;
  }

  /** The number of stored responses. */
  public long operationCount() {
    return operationCount;
  }

  /** The number of rows in the log of store changes. */
  public long changeCount() {
    return changeCount;
  }

  /** The state index from which the log of store changes is complete; 0 if there is no log. */
  public long changesFrom() {
    return changesFrom;
  }

  /** The number of paths with a write lease. */
  public long leaseCount() {
    return leaseCount;
  }

  /** False if no directory has {@link SkippedRows}, so that a read need not look them up. */
  public boolean hasSkipped() {
    return skippedRows > 0;
  }

  /** False if there are no {@link HiddenRows}, so that nobody needs to look them up. */
  public boolean hasHidden() {
    return excludedRows > 0;
  }

  /** The same for {@link RetainedRows}. */
  public boolean hasRetained() {
    return retainedRows > 0;
  }

  /** The state index of the upgrade to format level 7, or 0. Older sync marks may be wrong. */
  public long evidenceFrom() {
    return evidenceFrom;
  }

  /** The state index of the upgrade to format level 8, or 0. Older syncs have ignored ACLs. */
  public long aclsFrom() {
    return aclsFrom;
  }

  /** Inodes with a lower id are older than that upgrade; 0 if there was none. */
  public long firstAclInodeId() {
    return firstAclInodeId;
  }

  /**
   * Shows which operation ids need no lookup in this view. It may be ahead of the view, but only by
   * operations that are in flight.
   */
  public AnswerWindows answers() {
    return answers;
  }

  public long formatLevel() {
    return formatLevel;
  }

  /**
   * Whether {@link #totals} and {@link #incompleteFiles} are available: the cluster has reached
   * format level 5, and has counted all older rows.
   */
  public boolean hasTotals() {
    return formatLevel >= OldLevels.TOTALS && uncounted.isEmpty();
  }

  /**
   * The totals of everything below a directory, including nested mounts. Costs one lookup.
   *
   * @throws IllegalStateException unless {@link #hasTotals}
   */
  public TotalsRow totals(long directoryId) {
    requireTotals();
    return TotalsRow.decode(rows.get(Family.TOTALS, KeyLayout.id(directoryId)));
  }

  /**
   * The incomplete files from this key on. A key is the file's key in `children`, and a value is
   * its creation time ({@link KeyLayout#idOf}). Files in a deleted subtree may be listed until they
   * are reclaimed. Close the cursor.
   *
   * @throws IllegalStateException unless {@link #hasTotals}
   */
  public RowCursor incompleteFiles(byte[] fromKey) {
    requireTotals();
    return rows.scan(Family.INCOMPLETE, fromKey, null);
  }

  private void requireTotals() {
    if (!hasTotals()) {
      throw new IllegalStateException("the totals are not complete at state index " + stateIndex);
    }
  }

  /** The progress of the count that follows an upgrade to format level 5. */
  public UncountedRows uncounted() {
    return uncounted;
  }

  /** The state index of the last recursive delete since this master started; 0 if none. */
  public long detachIndex() {
    return detachIndex;
  }

  @Override
  public void close() {
    rows.close();
  }
}

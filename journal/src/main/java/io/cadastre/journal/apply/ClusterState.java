package io.cadastre.journal.apply;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.UncountedRows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * The applier's in-memory copy of the rows of the `state` family, which it writes back with each
 * batch. Used by the apply thread. Other threads see the values through {@link AppliedView}.
 */
final class ClusterState {
  long appliedTerm;
  long appliedIndex;
  long nextInodeId;
  String clusterId;
  String groupId;
  long formatLevel;
  long recoveryEpoch;
  long indexBase;
  long clusterMillis;
  long operationCount;
  long invalidatedIndex;
  long changeCount;
  long changesFrom;
  long leaseCount;
  long skippedRows;
  long hiddenRows;
  long evidenceFrom;
  long aclsFrom;
  long firstAclInodeId;

  /** The part of the hidden rows that belongs to excluded entries. Not stored. */
  long excludedRows;

  /** Stores itself when it changes. */
  TimeRepairs timeRepairs;

  /** Stored by {@link RowCount} when it changes. */
  UncountedRows uncounted;

  /** State index of the last DetachSubtree that this process has applied. Not stored. */
  long detachIndex;

  /** The last value that was saved under each of the {@link StateKeys}. */
  private final Map<byte[], byte[]> saved = new IdentityHashMap<>();

  /** Reads the stored state. A new store has term 0 and index -1. */
  static ClusterState load(RowReader store) {
    ClusterState state = new ClusterState();
    byte[] applied = store.get(Family.STATE, StateKeys.APPLIED);
    if (applied == null) {
      state.appliedIndex = -1;
    } else {
      ByteBuffer in = ByteBuffer.wrap(applied);
      state.appliedTerm = in.getLong();
      state.appliedIndex = in.getLong();
    }
    byte[] cluster = store.get(Family.STATE, StateKeys.CLUSTER_ID);
    state.clusterId = cluster == null ? "" : new String(cluster, StandardCharsets.UTF_8);
    state.groupId = StateKeys.groupId(store);
    state.nextInodeId = number(store, StateKeys.NEXT_INODE_ID);
    state.formatLevel = number(store, StateKeys.FORMAT_LEVEL);
    state.recoveryEpoch = number(store, StateKeys.RECOVERY_EPOCH);
    state.indexBase = number(store, StateKeys.INDEX_BASE);
    state.clusterMillis = number(store, StateKeys.CLUSTER_MILLIS);
    state.operationCount = number(store, StateKeys.OPERATION_COUNT);
    state.invalidatedIndex = number(store, StateKeys.INVALIDATED_INDEX);
    state.changeCount = number(store, StateKeys.CHANGE_COUNT);
    state.changesFrom = number(store, StateKeys.CHANGES_FROM);
    state.leaseCount = number(store, StateKeys.LEASE_COUNT);
    state.skippedRows = number(store, StateKeys.SKIPPED_ROWS);
    state.hiddenRows = number(store, StateKeys.HIDDEN_ROWS);
    state.excludedRows = state.hiddenRows == 0 ? 0 : HiddenRows.count(store);
    state.evidenceFrom = number(store, StateKeys.EVIDENCE_FROM);
    state.aclsFrom = number(store, StateKeys.ACLS_FROM);
    state.firstAclInodeId = number(store, StateKeys.FIRST_ACL_INODE_ID);
    state.uncounted = UncountedRows.of(store);
    state.timeRepairs = TimeRepairs.load(store);
    return state;
  }

  private static long number(RowReader store, byte[] key) {
    byte[] value = store.get(Family.STATE, key);
    return value == null ? 0 : KeyLayout.idOf(value);
  }

  /** Puts what has changed since the last call into the batch; the first call puts everything. */
  void save(StoreBatch batch) {
    put(
        batch,
        StateKeys.APPLIED,
        ByteBuffer.allocate(16).putLong(appliedTerm).putLong(appliedIndex).array());
    put(batch, StateKeys.NEXT_INODE_ID, KeyLayout.id(nextInodeId));
    put(batch, StateKeys.CLUSTER_MILLIS, KeyLayout.id(clusterMillis));
    put(batch, StateKeys.OPERATION_COUNT, KeyLayout.id(operationCount));
    if (invalidatedIndex > 0) {
      put(batch, StateKeys.INVALIDATED_INDEX, KeyLayout.id(invalidatedIndex));
    }
    if (changesFrom > 0) {
      put(batch, StateKeys.CHANGE_COUNT, KeyLayout.id(changeCount));
      put(batch, StateKeys.CHANGES_FROM, KeyLayout.id(changesFrom));
    }
    if (formatLevel >= OldLevels.WRITE_LEASES) {
      put(batch, StateKeys.LEASE_COUNT, KeyLayout.id(leaseCount));
    }
    if (formatLevel >= OldLevels.SKIPPED_ENTRIES) {
      put(batch, StateKeys.SKIPPED_ROWS, KeyLayout.id(skippedRows));
    }
    if (formatLevel >= OldLevels.HIDDEN_ENTRIES) {
      put(batch, StateKeys.HIDDEN_ROWS, KeyLayout.id(hiddenRows));
    }
    if (evidenceFrom > 0) {
      put(batch, StateKeys.EVIDENCE_FROM, KeyLayout.id(evidenceFrom));
    }
    if (aclsFrom > 0) {
      put(batch, StateKeys.ACLS_FROM, KeyLayout.id(aclsFrom));
      put(batch, StateKeys.FIRST_ACL_INODE_ID, KeyLayout.id(firstAclInodeId));
    }
    put(batch, StateKeys.FORMAT_LEVEL, KeyLayout.id(formatLevel));
    put(batch, StateKeys.RECOVERY_EPOCH, KeyLayout.id(recoveryEpoch));
    put(batch, StateKeys.INDEX_BASE, KeyLayout.id(indexBase));
    put(batch, StateKeys.CLUSTER_ID, clusterId.getBytes(StandardCharsets.UTF_8));
  }

  private void put(StoreBatch batch, byte[] key, byte[] value) {
    if (!Arrays.equals(saved.put(key, value), value)) {
      batch.put(Family.STATE, key, value);
    }
  }

  /** See {@link AppliedView#pastMillis}. */
  long pastMillis(long storedMillis) {
    return timeRepairs.pastMillis(storedMillis, clusterMillis);
  }

  long stateIndex() {
    return indexBase + Math.max(0, appliedIndex);
  }
}

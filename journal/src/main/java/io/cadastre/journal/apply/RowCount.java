package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.proto.CountRows;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.UncountedRows;

/**
 * Applies one CountRows record: adds the next rows from before format level 5 to the totals. Every
 * replica reads the rows itself, at the record's place in the log, so the count needs no locks and
 * a new leader has nothing to recover. Used by the apply thread.
 */
final class RowCount {
  private final StoreBatch batch;
  private final ClusterState state;
  private final DirectoryTotals totals;
  private final CountRows limits;
  private long rows;
  private long directories;
  private long directoryId = -1;
  private UncountedRows remaining = UncountedRows.NONE;

  RowCount(StoreBatch batch, ClusterState state, DirectoryTotals totals, CountRows limits) {
    this.batch = batch;
    this.state = state;
    this.totals = totals;
    this.limits = limits;
  }

  /** Marks the entries of all existing directories as uncounted. */
  static void begin(StoreBatch batch, ClusterState state) {
    setUncounted(batch, state, UncountedRows.below(state.nextInodeId));
  }

  /** Does nothing if the count is complete. */
  void apply() {
    if (!state.uncounted.isEmpty()) {
      batch.scan(Family.CHILDREN, state.uncounted.from(), this::count);
      setUncounted(batch, state, remaining);
    }
  }

  private boolean count(byte[] key, byte[] row) {
    if (!state.uncounted.contains(key)) {
      return false;
    }
    if (KeyLayout.parentOf(key) != directoryId) {
      directoryId = KeyLayout.parentOf(key);
      directories++;
    }
    if (rows >= limits.getMaxRows() || directories > limits.getMaxDirectories()) {
      remaining = state.uncounted.after(rows, key);
      return false;
    }
    rows++;
    totals.include(key, row, Math.min(InodeRow.ctimeMillis(row), state.clusterMillis));
    return true;
  }

  private static void setUncounted(StoreBatch batch, ClusterState state, UncountedRows uncounted) {
    state.uncounted = uncounted;
    if (uncounted.isEmpty()) {
      batch.delete(Family.STATE, StateKeys.UNCOUNTED);
    } else {
      batch.put(Family.STATE, StateKeys.UNCOUNTED, uncounted.encode());
    }
  }
}

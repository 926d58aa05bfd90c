package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.TotalsRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maintains the families `totals` and `incomplete` from format level 5 on. Used by the apply
 * thread.
 *
 * <p>Invariant, after each fold ({@link #flush}), for every directory that has a row in
 * `directories`: its sums are those of its counted entries plus the sums of all its subdirectories,
 * and `incomplete` lists exactly its counted incomplete files. An entry is counted unless its key
 * is in {@link ClusterState#uncounted}. Other directories have no rows in either family.
 *
 * <p>Differences are collected by directory, and a fold writes each affected ancestor once. Sums
 * and maxima commute, and everything pending is folded before a directory moves or is removed, so
 * the result does not depend on where batches end. No cache holds totals, so nothing here is
 * reported to {@link AppliedChanges}.
 */
final class DirectoryTotals implements TreeObserver {
  private final StoreBatch batch;
  private final ClusterState state;
  private Map<Long, Pending> pending = new HashMap<>();

  /** The difference that a directory has yet to receive, and its place in a fold. */
  private static final class Pending {
    final long id;
    TotalsRow difference = TotalsRow.EMPTY;
    boolean linked;
    boolean exists;
    Pending parent;

    /** Subdirectories whose differences have not arrived yet; -1 once this one is written. */
    int waiting;

    Pending(long id) {
      this.id = id;
    }
  }

  DirectoryTotals(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  @Override
  public void added(byte[] key, byte[] row) {
    if (isIncluded(key)) {
      include(key, row, state.clusterMillis);
    }
  }

  @Override
  public void updated(byte[] key, byte[] oldRow, byte[] row) {
    if (isIncluded(key)) {
      exclude(key, oldRow);
      include(key, row, state.clusterMillis);
    }
  }

  @Override
  public void removed(byte[] key, byte[] row) {
    if (!isActive()) {
      return;
    }
    if (InodeRow.isDirectory(row)) {
      flush();
      add(KeyLayout.parentOf(key), stored(InodeRow.id(row)).negated());
    }
    if (isIncluded(key)) {
      exclude(key, row);
    }
  }

  @Override
  public void moved(byte[] oldKey, byte[] oldRow, byte[] key, byte[] row) {
    removed(oldKey, oldRow);
    if (isActive() && InodeRow.isDirectory(row)) {
      add(KeyLayout.parentOf(key), stored(InodeRow.id(row)));
    }
    added(key, row);
  }

  @Override
  public void entriesChanged(long directoryId, long mtimeMillis) {
    if (isActive()) {
      add(directoryId, TotalsRow.ofChange(state.stateIndex(), state.clusterMillis, mtimeMillis));
    }
  }

  /** Nothing is pending at or below the directory, because a fold has preceded this call. */
  @Override
  public void forgotten(long directoryId) {
    byte[] key = KeyLayout.id(directoryId);
    byte[] row = isActive() ? batch.get(Family.TOTALS, key) : null;
    if (row == null) {
      return;
    }
    if (TotalsRow.decode(row).incompleteFiles() > 0) {
      batch.deleteAll(
          Family.INCOMPLETE,
          KeyLayout.firstChild(directoryId),
          KeyLayout.afterChildren(directoryId));
    }
    batch.delete(Family.TOTALS, key);
  }

  /** Adds one row to the totals above it. */
  void include(byte[] key, byte[] row, long changeMillis) {
    long parentId = KeyLayout.parentOf(key);
    TotalsRow inode = TotalsRow.ofInode(row, changeMillis);
    add(parentId, inode);
    if (inode.incompleteFiles() > 0 && parentRow(parentId) != null) {
      batch.put(Family.INCOMPLETE, key, KeyLayout.id(InodeRow.body(row).getCreatedMillis()));
    }
  }

  private void exclude(byte[] key, byte[] row) {
    TotalsRow inode = TotalsRow.ofInode(row, 0);
    add(KeyLayout.parentOf(key), inode.negated());
    if (inode.incompleteFiles() > 0) {
      batch.delete(Family.INCOMPLETE, key);
    }
  }

  private boolean isActive() {
    return state.formatLevel >= OldLevels.TOTALS;
  }

  private boolean isIncluded(byte[] key) {
    return isActive() && !state.uncounted.contains(key);
  }

  private void add(long directoryId, TotalsRow difference) {
    Pending directory = pending.computeIfAbsent(directoryId, Pending::new);
    directory.difference = directory.difference.plus(difference);
  }

  /** Writes all pending differences into the batch, each directory after its subdirectories. */
  @Override
  public void flush() {
    if (pending.isEmpty()) {
      return;
    }
    List<Pending> changed = List.copyOf(pending.values());
    changed.forEach(this::linkAncestors);
    for (Pending start : changed) {
      for (Pending next = start; next != null && next.waiting == 0; next = next.parent) {
        write(next);
      }
    }
    // Clearing would take time in proportion to the largest batch so far.
    pending = new HashMap<>();
  }

  /** The chain ends above the root, and at the top of a detached subtree. */
  private void linkAncestors(Pending start) {
    for (Pending next = start; next != null && !next.linked; next = next.parent) {
      next.linked = true;
      byte[] row = parentRow(next.id);
      next.exists = row != null;
      if (next.exists && next.id != InodeRow.ROOT_ID) {
        next.parent = pending.computeIfAbsent(DirectoryRow.decode(row).parentId(), Pending::new);
        next.parent.waiting++;
      }
    }
  }

  private void write(Pending directory) {
    directory.waiting = -1;
    if (directory.exists) {
      TotalsRow totals = stored(directory.id).plus(directory.difference);
      batch.put(Family.TOTALS, KeyLayout.id(directory.id), totals.encode());
    }
    if (directory.parent != null) {
      directory.parent.difference = directory.parent.difference.plus(directory.difference);
      directory.parent.waiting--;
    }
  }

  private byte[] parentRow(long directoryId) {
    return batch.getOften(Family.DIRECTORIES, KeyLayout.id(directoryId));
  }

  private TotalsRow stored(long directoryId) {
    return TotalsRow.decode(batch.getOften(Family.TOTALS, KeyLayout.id(directoryId)));
  }
}

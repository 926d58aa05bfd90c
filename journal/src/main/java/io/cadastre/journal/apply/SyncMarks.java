package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.SyncRow;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * Applies marks of comparisons and invalidations. Both are planned without locks, so one whose
 * inode has gone is without effect. Used by the apply thread.
 *
 * <p>Always holds: what a directory's row says of the newest invalidation below it is at least what
 * each directory in it says. So a way up ends where nothing is new, and what is invalidated by one
 * operation costs one way, however many entries that are.
 */
final class SyncMarks {
  /**
   * More single entries of a directory become "all its entries". Part of the format: all replicas
   * must do the same.
   */
  static final int MAX_NAMES = 1_000;

  private final StoreBatch batch;
  private final ClusterState state;
  private final LongConsumer changed;

  /**
   * @param changed receives the ids for {@link AppliedChanges#directories}
   */
  SyncMarks(StoreBatch batch, ClusterState state, LongConsumer changed) {
    this.changed = changed;
    this.batch = batch;
    this.state = state;
  }

  void apply(PutSyncMark mark) {
    if (state.formatLevel < requiredLevel(mark.getDepth())) {
      throw new ApplyException(
          "An invalidation requires a later format level than the cluster has");
    }
    switch (mark.getDepth()) {
      case SELF -> {
        if (mark.getId() == 0) {
          comparedName(mark);
        } else {
          self(mark);
        }
      }
      case ENTRY -> invalidEntry(mark);
      case PATH -> invalidPath(mark);
      case INHERIT -> inherit(mark);
      case CHILDREN, ALL, INVALIDATED, SUBTREE -> directory(mark);
      default -> throw new ApplyException("A sync mark has an unknown depth");
    }
  }

  private static int requiredLevel(PutSyncMark.Depth depth) {
    return switch (depth) {
      case ENTRY, SUBTREE -> FormatVersion.ENTRY_INVALIDATIONS;
      case PATH, INHERIT -> FormatVersion.NAME_INVALIDATIONS;
      default -> 0;
    };
  }

  private void self(PutSyncMark mark) {
    byte[] key = entryKey(mark);
    byte[] row = batch.get(Family.CHILDREN, key);
    if (row != null && InodeRow.id(row) == mark.getId()) {
      byte[] marked = row.clone();
      InodeRow.applySyncMark(marked, mark.getMillis(), mark.getStateIndex());
      batch.put(Family.CHILDREN, key, marked);
      changed.accept(mark.getParentId());
    }
  }

  private void directory(PutSyncMark mark) {
    long id = mark.getId();
    if (!isThere(id)) {
      return;
    }
    long index = mark.getStateIndex();
    SyncRow row = row(id);
    switch (mark.getDepth()) {
      case CHILDREN -> put(id, compared(id, row.withChildren(mark.getMillis(), index), mark));
      case ALL -> {
        SyncRow marked = row.withChildren(mark.getMillis(), index).withAll(mark.getMillis(), index);
        put(id, compared(id, marked, mark));
      }
      case INVALIDATED -> {
        state.invalidatedIndex = Math.max(state.invalidatedIndex, index);
        put(id, row.withInvalidation(index));
      }
      default -> invalidSubtree(id, index);
    }
  }

  private void invalidSubtree(long id, long index) {
    put(id, row(id).withInvalidation(index));
    noteAbove(id, index);
  }

  private void invalidPath(PutSyncMark mark) {
    directoryAt(mark)
        .ifPresentOrElse(id -> invalidSubtree(id, mark.getStateIndex()), () -> invalidEntry(mark));
  }

  private void inherit(PutSyncMark mark) {
    SyncRow parent = row(mark.getParentId());
    byte[] stale = parent.names() == 0 ? null : batch.get(Family.STALE, entryKey(mark));
    long since = Math.max(parent.entriesIndex(), stale == null ? 0 : KeyLayout.idOf(stale));
    long compared = parent.childrenMillis() > SyncRow.LOADED_MILLIS ? parent.childrenIndex() : 0;
    if (since > compared) {
      directoryAt(mark).ifPresent(id -> invalidSubtree(id, since));
    }
  }

  private OptionalLong directoryAt(PutSyncMark mark) {
    byte[] row = batch.get(Family.CHILDREN, entryKey(mark));
    return row != null && InodeRow.isDirectory(row) && isThere(InodeRow.id(row))
        ? OptionalLong.of(InodeRow.id(row))
        : OptionalLong.empty();
  }

  private static byte[] entryKey(PutSyncMark mark) {
    return KeyLayout.child(mark.getParentId(), mark.getName().toByteArray());
  }

  /** Who has compared all entries of a directory has compared those that might differ. */
  private SyncRow compared(long id, SyncRow row, PutSyncMark mark) {
    boolean all = mark.getMillis() > SyncRow.LOADED_MILLIS;
    return all && row.names() > 0 && row.namesIndex() <= mark.getStateIndex()
        ? withoutNames(id, row)
        : row;
  }

  private SyncRow withoutNames(long id, SyncRow row) {
    batch.deleteRange(Family.STALE, KeyLayout.firstChild(id), KeyLayout.afterChildren(id));
    return row.withNames(0, 0);
  }

  private void invalidEntry(PutSyncMark mark) {
    long parent = mark.getParentId();
    if (!isThere(parent)) {
      return;
    }
    long index = mark.getStateIndex();
    SyncRow row = row(parent);
    byte[] key = entryKey(mark);
    byte[] known = batch.get(Family.STALE, key);
    if (known == null && row.names() == MAX_NAMES) {
      put(parent, withoutNames(parent, row.withAllNames(index)));
    } else {
      // One that may differ already does so from now on: a comparison under way has seen one change
      // only.
      long since = known == null ? index : Math.max(index, KeyLayout.idOf(known));
      batch.put(Family.STALE, key, KeyLayout.id(since));
      put(
          parent,
          row.withNames(Math.max(row.namesIndex(), index), row.names() + (known == null ? 1 : 0)));
    }
    noteAbove(parent, index);
  }

  private void comparedName(PutSyncMark mark) {
    long parent = mark.getParentId();
    byte[] key = entryKey(mark);
    byte[] since = batch.get(Family.STALE, key);
    if (since != null && KeyLayout.idOf(since) <= mark.getStateIndex()) {
      SyncRow row = row(parent);
      batch.delete(Family.STALE, key);
      put(parent, row.withNames(row.names() == 1 ? 0 : row.namesIndex(), row.names() - 1));
    }
  }

  /** Notes an invalidation in this directory and in all above it. */
  private void noteAbove(long directoryId, long index) {
    long id = directoryId;
    while (id != InodeRow.ROOT_PARENT_ID) {
      byte[] directory = batch.getOften(Family.DIRECTORIES, KeyLayout.id(id));
      SyncRow row = row(id);
      if (directory == null || row.belowIndex() >= index) {
        return;
      }
      // Not reported as a change: no cache holds this field.
      batch.put(Family.SYNC, KeyLayout.id(id), row.withBelow(index).encode());
      id = DirectoryRow.decode(directory).parentId();
    }
  }

  /** A directory hangs in another one: what may differ below it does so below that. */
  void moved(long id, long parentId) {
    long below = row(id).belowIndex();
    if (below > 0) {
      noteAbove(parentId, below);
    }
  }

  /** A directory goes. */
  void forget(long id) {
    byte[] key = KeyLayout.id(id);
    byte[] row = batch.get(Family.SYNC, key);
    if (row != null) {
      if (SyncRow.decode(row).names() > 0) {
        batch.deleteAll(Family.STALE, KeyLayout.firstChild(id), KeyLayout.afterChildren(id));
      }
      batch.delete(Family.SYNC, key);
    }
  }

  private boolean isThere(long id) {
    return batch.get(Family.DIRECTORIES, KeyLayout.id(id)) != null;
  }

  private SyncRow row(long id) {
    return SyncRow.decode(batch.get(Family.SYNC, KeyLayout.id(id)));
  }

  private void put(long id, SyncRow row) {
    batch.put(Family.SYNC, KeyLayout.id(id), row.encode());
    changed.accept(id);
  }
}

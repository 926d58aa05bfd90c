package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Evidence;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.SyncRow;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Applies marks, invalidations and {@link Evidence}. They are planned without locks, so a record
 * whose inode is gone has no effect. Used by the apply thread.
 *
 * <p>Invariant: an index that describes what lies below a directory is at least as high as in each
 * of its subdirectories. An update of the ancestors can therefore stop at the first that has it.
 */
final class SyncMarks {
  /**
   * More invalid entries in one directory are merged into an invalidation of all its entries. This
   * limit is part of the format, because all replicas must use the same one.
   */
  static final int MAX_NAMES = 1_000;

  private final StoreBatch batch;
  private final ClusterState state;
  private final Supplier<AppliedChanges> changes;
  private final KeyRows keys;

  /**
   * @param changes returns those of the current batch
   */
  SyncMarks(StoreBatch batch, ClusterState state, Supplier<AppliedChanges> changes) {
    this.changes = changes;
    this.batch = batch;
    this.state = state;
    this.keys = new KeyRows(batch, state);
  }

  void apply(PutSyncMark mark) {
    if (state.formatLevel < requiredLevel(mark.getDepth())
        || (mark.getCompleteIndex() > 0 && state.formatLevel < OldLevels.SYNC_EVIDENCE)) {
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
      case ARRIVED -> {
        inherit(mark);
        changes.get().arrivedBelow(mark.getParentId(), mark.getName().toByteArray());
        raise(mark.getParentId(), new Evidence(0, 0, 0, state.stateIndex(), 0));
      }
      case OUTDATED_LISTING, OUTDATED_SUBTREE -> outdated(mark);
      case LEAVING -> leaving(mark);
      case KEYS -> keys.mark(mark.getId(), mark.getKeys());
      case CHILDREN, ALL, INVALIDATED, SUBTREE -> directory(mark);
      default -> throw new ApplyException("A sync mark has an unknown depth");
    }
  }

  private static int requiredLevel(PutSyncMark.Depth depth) {
    return switch (depth) {
      case ENTRY, SUBTREE -> OldLevels.ENTRY_INVALIDATIONS;
      case PATH, INHERIT -> OldLevels.NAME_INVALIDATIONS;
      case ARRIVED, OUTDATED_LISTING, OUTDATED_SUBTREE, LEAVING -> OldLevels.SYNC_EVIDENCE;
      case KEYS -> OldLevels.KEYS;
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
      changes.get().markedEntry(mark.getParentId());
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
        // A listing from before an upgrade stays recognizable until it is repeated.
        boolean old =
            row.childrenIndex() > 0
                && row.childrenIndex() < Math.max(state.evidenceFrom, state.aclsFrom);
        SyncRow listed = old ? row : row.withChildren(mark.getMillis(), index);
        put(
            id,
            compared(id, listed.withAll(mark.getMillis(), index, mark.getCompleteIndex()), mark));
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

  /** Any entry of a directory may have changed. */
  void invalidEntries(long id) {
    if (isThere(id)) {
      put(id, row(id).withUnannouncedEntries(state.stateIndex()));
      noteAbove(id, state.stateIndex());
    }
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

  private void outdated(PutSyncMark mark) {
    long id = mark.getId();
    if (!isThere(id)) {
      return;
    }
    long index = mark.getStateIndex() == 0 ? state.stateIndex() : mark.getStateIndex();
    long subtree = mark.getDepth() == PutSyncMark.Depth.OUTDATED_SUBTREE ? index : 0;
    SyncRow row = row(id);
    put(id, row.withEvidence(row.evidence().and(new Evidence(index, subtree, 0, 0, 0))));
    raise(id, new Evidence(0, 0, index, subtree, 0));
  }

  /** Adds evidence to this directory and to all above it. */
  private void raise(long directoryId, Evidence evidence) {
    updateUpwards(directoryId, row -> row.withEvidence(row.evidence().and(evidence)));
  }

  /** The invalidations below a directory leave with it, but the store may have a new one there. */
  private void leaving(PutSyncMark mark) {
    OptionalLong id = directoryAt(mark);
    if (id.isPresent() && row(id.getAsLong()).belowIndex() > mark.getStateIndex()) {
      invalidEntry(mark.toBuilder().setStateIndex(state.stateIndex()).build());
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

  /** A comparison of all entries also covers the invalid ones. */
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
    invalidEntry(mark, StoreChanged.File.NONE);
  }

  /**
   * The row of an invalid entry holds a state index. While all its invalidations have named only
   * the file, one more byte holds what the last one said.
   */
  void invalidEntry(PutSyncMark mark, StoreChanged.File file) {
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
      // An already invalid entry gets the newer index: a running sync may miss the second change.
      long since = known == null ? index : Math.max(index, KeyLayout.idOf(known));
      byte[] value = KeyLayout.id(since);
      if (file != StoreChanged.File.NONE && (known == null || known.length > Long.BYTES)) {
        value = Arrays.copyOf(value, Long.BYTES + 1);
        value[Long.BYTES] = (byte) file.getNumber();
      }
      batch.put(Family.STALE, key, value);
      put(
          parent,
          row.withNames(Math.max(row.namesIndex(), index), row.names() + (known == null ? 1 : 0)));
    }
    noteAbove(parent, index);
    keys.changed(parent, mark.getName().toByteArray());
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

  /** Records an invalidation in this directory and in all its ancestors. */
  private void noteAbove(long directoryId, long index) {
    updateUpwards(directoryId, row -> row.withBelow(index));
  }

  private void updateUpwards(long directoryId, UnaryOperator<SyncRow> update) {
    long id = directoryId;
    while (id != InodeRow.ROOT_PARENT_ID) {
      byte[] directory = batch.getOften(Family.DIRECTORIES, KeyLayout.id(id));
      SyncRow row = row(id);
      SyncRow updated = update.apply(row);
      if (directory == null || updated.equals(row)) {
        return;
      }
      // Not reported as a change: no cache holds these fields.
      batch.put(Family.SYNC, KeyLayout.id(id), updated.encode());
      DirectoryRow place = DirectoryRow.decode(directory);
      if (updated.belowIndex() > row.belowIndex()
          || updated.evidence().belowIndex() > row.evidence().belowIndex()) {
        changes.get().invalidBelow(place.parentId(), place.name());
      }
      if (updated.evidence().arrivalIndex() > row.evidence().arrivalIndex()) {
        changes.get().arrivedBelow(place.parentId(), place.name());
      }
      id = place.parentId();
    }
  }

  /** A directory has a new parent, which takes over what is invalid or outdated below it. */
  void moved(long id, long parentId, byte[] name) {
    SyncRow row = row(id);
    if (row.belowIndex() > 0 || row.evidence().belowIndex() > 0) {
      changes.get().invalidBelow(parentId, name);
    }
    if (row.belowIndex() > 0) {
      noteAbove(parentId, row.belowIndex());
    }
    if (row.evidence().belowIndex() > 0) {
      raise(parentId, new Evidence(0, 0, row.evidence().belowIndex(), 0, 0));
    }
  }

  /** Removes the marks and invalidations of a deleted directory. */
  void forget(long id) {
    keys.forget(id);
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
    return batch.getOften(Family.DIRECTORIES, KeyLayout.id(id)) != null;
  }

  private SyncRow row(long id) {
    return SyncRow.decode(batch.getOften(Family.SYNC, KeyLayout.id(id)));
  }

  private void put(long id, SyncRow row) {
    batch.put(Family.SYNC, KeyLayout.id(id), row.encode());
    changes.get().directory(id);
  }
}

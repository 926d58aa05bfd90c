package io.cadastre.journal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.CreateInode;
import io.cadastre.journal.record.proto.CreateInodes;
import io.cadastre.journal.record.proto.DeleteInode;
import io.cadastre.journal.record.proto.DetachSubtree;
import io.cadastre.journal.record.proto.PolicyMove;
import io.cadastre.journal.record.proto.PutPolicy;
import io.cadastre.journal.record.proto.ReclaimDetached;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.record.proto.UpdateInode;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The part of {@link RecordApplier} that creates, changes, moves and removes inodes. It reports
 * these changes to each {@link TreeObserver}.
 *
 * <p>The effects of entries on their parent's child count and times are summed for each directory.
 * They are written once in a batch, or before a record that moves or replaces that directory's own
 * row. Used by the apply thread.
 */
final class TreeRows {
  private final StoreBatch batch;
  private final ClusterState state;
  private final SyncMarks marks;
  private final TreeObserver[] observers;
  private final Supplier<AppliedChanges> changes;
  private final Map<Long, DirectoryDelta> deltas = new HashMap<>();

  /**
   * @param changes supplies the changes of the current batch
   */
  TreeRows(
      StoreBatch batch,
      ClusterState state,
      SyncMarks marks,
      List<TreeObserver> observers,
      Supplier<AppliedChanges> changes) {
    this.batch = batch;
    this.state = state;
    this.marks = marks;
    this.observers = observers.toArray(TreeObserver[]::new);
    this.changes = changes;
  }

  /** The pending changes of one directory. They are written before its parent or name changes. */
  private static final class DirectoryDelta {
    final DirectoryRow directory;
    long childCount;
    long millis;

    /** After a repair of cluster time: the directory's times are wrong if they are later. */
    long latestMillis = Long.MAX_VALUE;

    long stateIndex;
    long removalIndex;

    DirectoryDelta(DirectoryRow directory) {
      this.directory = directory;
    }
  }

  void create(CreateInode create) {
    create(create.getParentId(), create.getName().toByteArray(), create.getRow().toByteArray());
    addToDirectory(create.getParentId(), 1, create.getParentMillis());
  }

  void createAll(CreateInodes create) {
    int count = create.getNamesCount();
    require(count > 0, "CreateInodes without inodes");
    require(
        create.getRowsCount() == count, "CreateInodes with different numbers of names and rows");
    for (int i = 0; i < count; i++) {
      create(
          create.getParentId(), create.getNames(i).toByteArray(), create.getRows(i).toByteArray());
    }
    addToDirectory(create.getParentId(), count, create.getParentMillis());
  }

  private void create(long parentId, byte[] name, byte[] row) {
    byte[] key = KeyLayout.child(parentId, name);
    require(name.length > 0, "CreateInode without a name");
    require(batch.isAbsentChild(key), "CreateInode over an existing inode");
    InodeRow.check(row);
    InodeRow.setChangeIndex(row, state.stateIndex());
    batch.put(Family.CHILDREN, key, row);
    for (TreeObserver observer : observers) {
      observer.added(key, row);
    }
    long id = InodeRow.id(row);
    state.nextInodeId = Math.max(state.nextInodeId, id + 1);
    if (InodeRow.isDirectory(row)) {
      require(
          batch.get(Family.DIRECTORIES, KeyLayout.id(id)) == null,
          "CreateInode of a directory with an id that is in use");
      batch.put(
          Family.DIRECTORIES,
          KeyLayout.id(id),
          new DirectoryRow(inheritedRemoval(parentId), 0, parentId, name).encode());
    }
  }

  /**
   * A new directory may take the place of a removed one. A listing from before that removal must
   * not fill it with the old entries.
   */
  private long inheritedRemoval(long parentId) {
    if (state.formatLevel < OldLevels.INHERITED_REMOVALS) {
      return 0;
    }
    DirectoryDelta pending = deltas.get(parentId);
    return Math.max(directory(parentId).removalIndex(), pending == null ? 0 : pending.removalIndex);
  }

  void update(UpdateInode update) {
    byte[] name = update.getName().toByteArray();
    byte[] key = KeyLayout.child(update.getParentId(), name);
    settle(update.getId());
    byte[] old = existing(key, update.getId(), "UpdateInode");
    byte[] row = InodeRow.check(update.getRow().toByteArray());
    require(InodeRow.id(row) == update.getId(), "UpdateInode that changes the id");
    require(
        InodeRow.isDirectory(row) == InodeRow.isDirectory(old),
        "UpdateInode that turns a file into a directory or back");
    InodeRow.carryOver(row, old);
    InodeRow.setChangeIndex(row, state.stateIndex());
    batch.put(Family.CHILDREN, key, row);
    for (TreeObserver observer : observers) {
      if (update.getCopied()) {
        observer.copied(key, old, row);
      } else {
        observer.updated(key, old, row);
      }
    }
    if (InodeRow.isDirectory(row)) {
      changes.get().directoryEdge(update.getParentId(), name);
    } else {
      changes.get().directory(update.getParentId());
    }
  }

  void delete(DeleteInode delete) {
    byte[] name = delete.getName().toByteArray();
    byte[] key = KeyLayout.child(delete.getParentId(), name);
    settle(delete.getId());
    byte[] row = existing(key, delete.getId(), "DeleteInode");
    unlink(key, row);
    if (InodeRow.isDirectory(row)) {
      require(InodeRow.childCount(row) == 0, "DeleteInode of a directory with entries");
      forgetDirectory(delete.getId());
      changes.get().directoryEdge(delete.getParentId(), name);
    }
    removeFromDirectory(delete.getParentId(), name, delete.getParentMillis());
  }

  void rename(RenameInode rename) {
    byte[] fromName = rename.getFromName().toByteArray();
    byte[] toName = rename.getToName().toByteArray();
    byte[] from = KeyLayout.child(rename.getFromParentId(), fromName);
    byte[] to = KeyLayout.child(rename.getToParentId(), toName);
    settle(rename.getId());
    byte[] moved = existing(from, rename.getId(), "RenameInode");
    require(toName.length > 0, "RenameInode without a name");
    require(batch.isAbsentChild(to), "RenameInode onto an existing inode");
    byte[] row = InodeRow.check(rename.getRow().toByteArray());
    require(InodeRow.id(row) == rename.getId(), "RenameInode that changes the id");
    require(
        InodeRow.isDirectory(row) == InodeRow.isDirectory(moved),
        "RenameInode that turns a file into a directory or back");
    InodeRow.carryOver(row, moved);
    InodeRow.setChangeIndex(row, state.stateIndex());
    batch.delete(Family.CHILDREN, from);
    batch.put(Family.CHILDREN, to, row);
    for (TreeObserver observer : observers) {
      observer.moved(from, moved, to, row);
    }
    removeFromDirectory(
        rename.getFromParentId(), rename.getFromName().toByteArray(), rename.getParentMillis());
    addToDirectory(rename.getToParentId(), 1, rename.getParentMillis());
    if (InodeRow.isDirectory(row)) {
      DirectoryRow old = directory(rename.getId());
      batch.put(
          Family.DIRECTORIES,
          KeyLayout.id(rename.getId()),
          new DirectoryRow(old.removalIndex(), state.stateIndex(), rename.getToParentId(), toName)
              .encode());
      changes.get().directory(rename.getId());
      marks.moved(rename.getId(), rename.getToParentId(), rename.getToName().toByteArray());
      changes.get().directoryEdge(rename.getFromParentId(), fromName);
    }
    for (PolicyMove move : rename.getPoliciesList()) {
      movePolicy(move);
    }
  }

  private void movePolicy(PolicyMove move) {
    byte[] from = KeyLayout.policy(move.getFrom());
    byte[] value = batch.get(Family.POLICIES, from);
    require(value != null, "RenameInode that moves an unknown policy");
    PutPolicy policy = parsePolicy(value).toBuilder().setPath(move.getTo()).build();
    batch.delete(Family.POLICIES, from);
    batch.put(Family.POLICIES, policyKey(move.getTo()), policy.toByteArray());
    changes.get().policiesChanged();
  }

  /** Rejects an invalid path, which would make the policy table unreadable. */
  byte[] policyKey(String path) {
    require(NamespacePath.of(path).toString().equals(path), "PutPolicy with an invalid path");
    return KeyLayout.policy(path);
  }

  private static PutPolicy parsePolicy(byte[] value) {
    try {
      return PutPolicy.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new ApplyException("A stored policy cannot be parsed: " + e.getMessage());
    }
  }

  void detach(DetachSubtree detach) {
    byte[] name = detach.getName().toByteArray();
    byte[] key = KeyLayout.child(detach.getParentId(), name);
    settle(detach.getId());
    byte[] row = existing(key, detach.getId(), "DetachSubtree");
    require(InodeRow.isDirectory(row), "DetachSubtree of a file");
    unlink(key, row);
    markDetached(detach.getId());
    state.detachIndex = state.stateIndex();
    removeFromDirectory(detach.getParentId(), name, detach.getParentMillis());
    changes.get().directoryEdge(detach.getParentId(), name);
  }

  void reclaim(ReclaimDetached reclaim) {
    byte[] detachedKey = KeyLayout.id(reclaim.getId());
    require(
        batch.get(Family.DETACHED, detachedKey) != null,
        "ReclaimDetached of a directory that is not detached");
    ByteString toName = reclaim.getToName();
    byte[] from = KeyLayout.firstChild(reclaim.getId());
    byte[] to =
        toName.isEmpty()
            ? KeyLayout.afterChildren(reclaim.getId())
            : KeyLayout.child(reclaim.getId(), toName.toByteArray());
    flushObservers();
    for (long id : reclaim.getDetachedIdsList()) {
      DirectoryRow directory = directory(id);
      require(
          directory.parentId() == reclaim.getId()
              && (toName.isEmpty()
                  || Arrays.compareUnsigned(directory.name(), toName.toByteArray()) < 0),
          "ReclaimDetached that detaches a directory outside of its range");
      // The pending changes belong to the directory's row, which is being deleted.
      deltas.remove(id);
      markDetached(id);
    }
    if (toName.isEmpty()) {
      batch.deleteAll(Family.CHILDREN, from, to);
      batch.delete(Family.DETACHED, detachedKey);
    } else {
      // The leader splits only large directories.
      batch.deleteRange(Family.CHILDREN, from, to);
    }
  }

  private void unlink(byte[] key, byte[] row) {
    batch.delete(Family.CHILDREN, key);
    for (TreeObserver observer : observers) {
      observer.removed(key, row);
    }
  }

  private void markDetached(long id) {
    forgetDirectory(id);
    batch.put(Family.DETACHED, KeyLayout.id(id), KeyLayout.id(state.stateIndex()));
  }

  private void forgetDirectory(long id) {
    byte[] key = KeyLayout.id(id);
    require(batch.get(Family.DIRECTORIES, key) != null, "a directory has no parent row");
    batch.delete(Family.DIRECTORIES, key);
    marks.forget(id);
    for (TreeObserver observer : observers) {
      observer.forgotten(id);
    }
    changes.get().directory(id);
  }

  private void addToDirectory(long id, long children, long plannedMillis) {
    DirectoryDelta delta = deltas.computeIfAbsent(id, key -> new DirectoryDelta(directory(key)));
    long millis = plannedMillis;
    if (millis > 0 && state.timeRepairs.index() > 0) {
      // An intent may have been planned before the repair.
      millis = Math.min(millis, state.clusterMillis);
      delta.latestMillis = Math.min(delta.latestMillis, state.clusterMillis);
    }
    delta.childCount += children;
    delta.millis = Math.max(delta.millis, millis);
    delta.stateIndex = state.stateIndex();
    for (TreeObserver observer : observers) {
      observer.entriesChanged(id, millis);
    }
  }

  private void removeFromDirectory(long id, byte[] name, long millis) {
    changes.get().removed(id, name);
    addToDirectory(id, -1, millis);
    deltas.get(id).removalIndex = state.stateIndex();
  }

  /** Writes this directory's pending changes, before a record that reads or moves its row. */
  private void settle(long id) {
    DirectoryDelta delta = deltas.remove(id);
    if (delta != null) {
      writeDelta(id, delta);
    }
  }

  void settleAll() {
    deltas.forEach(this::writeDelta);
    deltas.clear();
  }

  void flushObservers() {
    for (TreeObserver observer : observers) {
      observer.flush();
    }
  }

  private void writeDelta(long id, DirectoryDelta delta) {
    DirectoryRow directory = delta.directory;
    byte[] key = KeyLayout.child(directory.parentId(), directory.name());
    byte[] row =
        existing(key, batch.getOften(Family.CHILDREN, key), id, "a change below a directory")
            .clone();
    InodeRow.clearTimesAfter(row, delta.latestMillis);
    InodeRow.applyDirectoryDelta(row, delta.childCount, delta.millis, delta.stateIndex);
    require(InodeRow.childCount(row) >= 0, "a directory has a negative entry count");
    batch.put(Family.CHILDREN, key, row);
    changes.get().directory(id);
    if (delta.removalIndex > 0) {
      batch.put(
          Family.DIRECTORIES, KeyLayout.id(id), directory.withRemoval(delta.removalIndex).encode());
    }
  }

  private DirectoryRow directory(long id) {
    byte[] row = batch.getOften(Family.DIRECTORIES, KeyLayout.id(id));
    require(row != null, "a directory has no parent row");
    return DirectoryRow.decode(row);
  }

  private byte[] existing(byte[] key, long id, String what) {
    return existing(key, batch.get(Family.CHILDREN, key), id, what);
  }

  private static byte[] existing(byte[] key, byte[] row, long id, String what) {
    if (row == null || InodeRow.id(row) != id) {
      throw new ApplyException(
          what
              + ": expected inode "
              + id
              + " at "
              + KeyLayout.parentOf(key)
              + "/"
              + new String(KeyLayout.nameBytesOf(key), StandardCharsets.UTF_8)
              + ", found "
              + (row == null ? "none" : InodeRow.id(row)));
    }
    return row;
  }

  private void require(boolean condition, String what) {
    if (!condition) {
      throw new ApplyException(what, state.stateIndex());
    }
  }
}

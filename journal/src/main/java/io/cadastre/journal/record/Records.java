package io.cadastre.journal.record;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.CloseIntent;
import io.cadastre.journal.record.proto.CountRows;
import io.cadastre.journal.record.proto.CreateInode;
import io.cadastre.journal.record.proto.CreateInodes;
import io.cadastre.journal.record.proto.DeleteInode;
import io.cadastre.journal.record.proto.DetachSubtree;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.PutHidden;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.journal.record.proto.PutPolicy;
import io.cadastre.journal.record.proto.PutPosition;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.RemoveEventSource;
import io.cadastre.journal.record.proto.RemoveKeyLease;
import io.cadastre.journal.record.proto.RemoveMount;
import io.cadastre.journal.record.proto.RemovePolicy;
import io.cadastre.journal.record.proto.RemoveTask;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.record.proto.SetFormatLevel;
import io.cadastre.journal.record.proto.SetTimeBack;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.record.proto.TrimChanges;
import io.cadastre.journal.record.proto.UpdateInode;
import io.cadastre.journal.record.proto.UpdateIntent;
import io.cadastre.journal.record.proto.WriteLease;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Creates records. Rows and names are wrapped, not copied, so the caller must not change an array
 * after passing it.
 */
public final class Records {
  private Records() {}

  /** Sets cluster time back to this time when the next term begins. */
  public static JournalRecord setTimeBack(long millis) {
    return JournalRecord.newBuilder()
        .setSetTimeBack(SetTimeBack.newBuilder().setMillis(millis))
        .build();
  }

  private static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static ByteString name(String name) {
    return ByteString.copyFrom(name, StandardCharsets.UTF_8);
  }

  /**
   * @param parentMillis the parent's mtime and ctime become at least this; 0 leaves them unchanged
   */
  public static JournalRecord create(long parentId, String name, byte[] row, long parentMillis) {
    return JournalRecord.newBuilder()
        .setCreateInode(
            CreateInode.newBuilder()
                .setParentId(parentId)
                .setName(name(name))
                .setRow(wrap(row))
                .setParentMillis(parentMillis))
        .build();
  }

  /**
   * Creates many inodes in one directory.
   *
   * @param names ascending in unsigned bytes
   * @param rows one for each name
   */
  public static JournalRecord create(
      long parentId, List<byte[]> names, List<byte[]> rows, long parentMillis) {
    CreateInodes.Builder create =
        CreateInodes.newBuilder().setParentId(parentId).setParentMillis(parentMillis);
    for (int i = 0; i < names.size(); i++) {
      create.addNames(wrap(names.get(i))).addRows(wrap(rows.get(i)));
    }
    return JournalRecord.newBuilder().setCreateInodes(create).build();
  }

  public static JournalRecord update(long parentId, String name, long id, byte[] row) {
    return JournalRecord.newBuilder()
        .setUpdateInode(
            UpdateInode.newBuilder()
                .setParentId(parentId)
                .setName(name(name))
                .setId(id)
                .setRow(wrap(row)))
        .build();
  }

  public static JournalRecord delete(long parentId, String name, long id, long parentMillis) {
    return JournalRecord.newBuilder()
        .setDeleteInode(
            DeleteInode.newBuilder()
                .setParentId(parentId)
                .setName(name(name))
                .setId(id)
                .setParentMillis(parentMillis))
        .build();
  }

  public static JournalRecord detach(long parentId, String name, long id, long parentMillis) {
    return JournalRecord.newBuilder()
        .setDetachSubtree(
            DetachSubtree.newBuilder()
                .setParentId(parentId)
                .setName(name(name))
                .setId(id)
                .setParentMillis(parentMillis))
        .build();
  }

  /** A rename record to which policy moves can still be added. */
  public static RenameInode.Builder rename(
      long fromParent, String fromName, long toParent, String toName, long id, byte[] row) {
    return RenameInode.newBuilder()
        .setFromParentId(fromParent)
        .setFromName(name(fromName))
        .setToParentId(toParent)
        .setToName(name(toName))
        .setId(id)
        .setRow(wrap(row));
  }

  public static JournalRecord of(RenameInode.Builder rename) {
    return JournalRecord.newBuilder().setRenameInode(rename).build();
  }

  public static JournalRecord of(PutMount mount) {
    return JournalRecord.newBuilder().setPutMount(mount).build();
  }

  public static JournalRecord removeMount(long mountId) {
    return JournalRecord.newBuilder()
        .setRemoveMount(RemoveMount.newBuilder().setMountId(mountId))
        .build();
  }

  public static JournalRecord of(PutPolicy policy) {
    return JournalRecord.newBuilder().setPutPolicy(policy).build();
  }

  public static JournalRecord removePolicy(String path) {
    return JournalRecord.newBuilder()
        .setRemovePolicy(RemovePolicy.newBuilder().setPath(path))
        .build();
  }

  public static JournalRecord of(UpdateIntent update) {
    return JournalRecord.newBuilder().setUpdateIntent(update).build();
  }

  public static JournalRecord of(OpenIntent intent) {
    return JournalRecord.newBuilder().setOpenIntent(intent).build();
  }

  public static JournalRecord closeIntent(long client, long sequence) {
    return JournalRecord.newBuilder()
        .setCloseIntent(CloseIntent.newBuilder().setClient(client).setSequence(sequence))
        .build();
  }

  public static JournalRecord of(BeginLife life) {
    return JournalRecord.newBuilder().setBeginLife(life).build();
  }

  public static JournalRecord of(StoreChanged change) {
    return JournalRecord.newBuilder().setStoreChanged(change).build();
  }

  public static JournalRecord of(PutEventSource source) {
    return JournalRecord.newBuilder().setPutEventSource(source).build();
  }

  public static JournalRecord removeEventSource(String name) {
    return JournalRecord.newBuilder()
        .setRemoveEventSource(RemoveEventSource.newBuilder().setName(name))
        .build();
  }

  /** Removes the store changes before this state index. {@code count} is their number. */
  public static JournalRecord trimChanges(long belowIndex, long count) {
    return JournalRecord.newBuilder()
        .setTrimChanges(TrimChanges.newBuilder().setBelowIndex(belowIndex).setCount(count))
        .build();
  }

  public static JournalRecord of(PutPeer peer) {
    return JournalRecord.newBuilder().setPutPeer(peer).build();
  }

  public static JournalRecord of(PutPosition position) {
    return JournalRecord.newBuilder().setPutPosition(position).build();
  }

  /** Saves the permissions of an excluded entry. */
  public static JournalRecord hide(long parentId, String name, InodeBody body) {
    return JournalRecord.newBuilder()
        .setPutHidden(
            PutHidden.newBuilder()
                .setParentId(parentId)
                .setName(ByteString.copyFromUtf8(name))
                .setBody(body.toByteString()))
        .build();
  }

  /** Drops the saved permissions of an entry. */
  public static JournalRecord dropHidden(long parentId, String name) {
    return hide(parentId, name, InodeBody.getDefaultInstance());
  }

  public static JournalRecord of(PutSkipped skipped) {
    return JournalRecord.newBuilder().setPutSkipped(skipped).build();
  }

  public static JournalRecord of(PutTask task) {
    return JournalRecord.newBuilder().setPutTask(task).build();
  }

  public static JournalRecord removeTask(long taskId) {
    return JournalRecord.newBuilder()
        .setRemoveTask(RemoveTask.newBuilder().setTaskId(taskId))
        .build();
  }

  /**
   * A directory's CHILDREN or ALL mark, or an invalidation of its subtree, which uses only the
   * index.
   */
  public static JournalRecord mark(
      PutSyncMark.Depth depth, long directoryId, long millis, long stateIndex) {
    return JournalRecord.newBuilder()
        .setPutSyncMark(
            PutSyncMark.newBuilder()
                .setDepth(depth)
                .setId(directoryId)
                .setMillis(millis)
                .setStateIndex(stateIndex))
        .build();
  }

  public static JournalRecord setFormatLevel(int level) {
    return JournalRecord.newBuilder()
        .setSetFormatLevel(SetFormatLevel.newBuilder().setLevel(level))
        .build();
  }

  /** Adds up to this many existing rows, in up to this many directories, to the totals. */
  public static JournalRecord countRows(int maxRows, int maxDirectories) {
    return JournalRecord.newBuilder()
        .setCountRows(CountRows.newBuilder().setMaxRows(maxRows).setMaxDirectories(maxDirectories))
        .build();
  }

  /** An inode's own mark. */
  public static JournalRecord selfMark(
      long parentId, String name, long id, long millis, long stateIndex) {
    return JournalRecord.newBuilder()
        .setPutSyncMark(
            PutSyncMark.newBuilder()
                .setDepth(PutSyncMark.Depth.SELF)
                .setParentId(parentId)
                .setName(name(name))
                .setId(id)
                .setMillis(millis)
                .setStateIndex(stateIndex))
        .build();
  }

  /** Invalidates a name, whether or not it exists: the store may differ there since this index. */
  public static JournalRecord invalidEntry(long parentId, byte[] name, long stateIndex) {
    return name(PutSyncMark.Depth.ENTRY, parentId, name, stateIndex);
  }

  /** Invalidates the subtree if the name is a directory at apply time, and otherwise the entry. */
  public static JournalRecord invalidPath(long parentId, byte[] name, long stateIndex) {
    return name(PutSyncMark.Depth.PATH, parentId, name, stateIndex);
  }

  /** Extends the invalidation of an entry, if it has one at apply time, to its new directory. */
  public static JournalRecord inheritInvalidation(long parentId, byte[] name) {
    return name(PutSyncMark.Depth.INHERIT, parentId, name, 0);
  }

  /** Follows the creation or rename of a directory on a mount. */
  public static JournalRecord arrived(long parentId, byte[] name) {
    return name(PutSyncMark.Depth.ARRIVED, parentId, name, 0);
  }

  /** Precedes the delete or rename of a directory whose store was accessed after this index. */
  public static JournalRecord leaving(long parentId, byte[] name, long stateIndex) {
    return name(PutSyncMark.Depth.LEAVING, parentId, name, stateIndex);
  }

  public static JournalRecord beginUpload(NamespacePath path, String user, int mode) {
    JournalRecord.Builder record = writeLease(WriteLease.Step.BEGIN, path, user).toBuilder();
    record.getWriteLeaseBuilder().setMode(mode);
    return record.build();
  }

  public static JournalRecord writeLease(WriteLease.Step step, NamespacePath path, String user) {
    return JournalRecord.newBuilder()
        .setWriteLease(WriteLease.newBuilder().setStep(step).setPath(path.toString()).setUser(user))
        .build();
  }

  public static JournalRecord writeLease(
      WriteLease.Step step, NamespacePath path, long expiredMillis) {
    return JournalRecord.newBuilder()
        .setWriteLease(
            WriteLease.newBuilder()
                .setStep(step)
                .setPath(path.toString())
                .setExpiredMillis(expiredMillis))
        .build();
  }

  /** Begins or renews a key lease. */
  public static JournalRecord keyLease(PutKeyLease lease) {
    return JournalRecord.newBuilder().setPutKeyLease(lease).build();
  }

  /** Ends a key lease, unless it was renewed since this state of it. */
  public static JournalRecord endOfKeyLease(PutKeyLease lease) {
    return JournalRecord.newBuilder()
        .setRemoveKeyLease(
            RemoveKeyLease.newBuilder()
                .setId(lease.getId())
                .setRenewedMillis(lease.getRenewedMillis()))
        .build();
  }

  public static JournalRecord keyMark(long directoryId, KeyMark mark) {
    return JournalRecord.newBuilder()
        .setPutSyncMark(
            PutSyncMark.newBuilder()
                .setDepth(PutSyncMark.Depth.KEYS)
                .setId(directoryId)
                .setKeys(mark))
        .build();
  }

  /**
   * Records that a name was compared with the store, by a request that was sent after this index.
   */
  public static JournalRecord comparedEntry(long parentId, byte[] name, long stateIndex) {
    return name(PutSyncMark.Depth.SELF, parentId, name, stateIndex);
  }

  private static JournalRecord name(
      PutSyncMark.Depth depth, long parentId, byte[] name, long stateIndex) {
    return JournalRecord.newBuilder()
        .setPutSyncMark(
            PutSyncMark.newBuilder()
                .setDepth(depth)
                .setParentId(parentId)
                .setName(wrap(name))
                .setStateIndex(stateIndex))
        .build();
  }
}

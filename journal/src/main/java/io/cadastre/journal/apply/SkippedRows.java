package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.journal.record.proto.SkippedRow;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.SyncRow;
import java.util.ArrayList;
import java.util.List;

/**
 * The family `skipped`: the entries of stores that listings had to leave out. Each directory above
 * such an entry has a row with the total of its subtree. A row's key is the parent's id and the
 * directory's id, so a reader descends to an example with one seek for each level, and a rename
 * moves one row. Only the apply thread writes them.
 */
public final class SkippedRows implements TreeObserver {
  private final StoreBatch batch;
  private final ClusterState state;

  SkippedRows(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  /** The row of a directory; the default instance if nothing in its subtree was skipped. */
  public static SkippedRow of(RowReader rows, long parentId, long directoryId) {
    return parse(rows.get(Family.SKIPPED, key(parentId, directoryId)));
  }

  /** The id of the first subdirectory that has a row, of a directory that has such a one. */
  public static long firstBelow(AppliedView view, long directoryId) {
    byte[] key =
        view.firstKey(
            Family.SKIPPED,
            KeyLayout.firstChild(directoryId),
            KeyLayout.afterChildren(directoryId));
    if (key == null) {
      throw new MetadataException(ErrorCode.CORRUPT, "A total of skipped entries has no source");
    }
    return KeyLayout.idOf(KeyLayout.nameBytesOf(key));
  }

  private static byte[] key(long parentId, long directoryId) {
    return KeyLayout.child(parentId, KeyLayout.id(directoryId));
  }

  private static SkippedRow parse(byte[] row) {
    try {
      return row == null ? SkippedRow.getDefaultInstance() : SkippedRow.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(
          ErrorCode.CORRUPT, "A row of skipped entries cannot be parsed", e);
    }
  }

  void put(PutSkipped listing) {
    if (state.formatLevel < OldLevels.SKIPPED_ENTRIES) {
      throw new ApplyException("PutSkipped is too new", state.stateIndex());
    }
    long id = listing.getDirectoryId();
    byte[] key = keyOf(id);
    if (key == null) {
      return;
    }
    SkippedRow old = parse(batch.get(Family.SKIPPED, key));
    // A complete listing leaves no row here, but it leaves a mark.
    long marked = SyncRow.decode(batch.get(Family.SYNC, KeyLayout.id(id))).childrenIndex();
    if (listing.getStateIndex() < Math.max(marked, old.getOwn().getStateIndex())) {
      return;
    }
    long added = listing.getCount() - old.getOwn().getCount();
    SkippedRow.Builder row = SkippedRow.newBuilder().setTotal(old.getTotal() + added);
    write(key, listing.getCount() == 0 ? row.build() : row.setOwn(listing).build());
    addUpwards(KeyLayout.parentOf(key), added);
  }

  @Override
  public void added(byte[] key, byte[] row) {}

  @Override
  public void updated(byte[] key, byte[] oldRow, byte[] row) {}

  @Override
  public void moved(byte[] oldKey, byte[] oldRow, byte[] key, byte[] row) {
    SkippedRow moved = take(oldKey, oldRow);
    if (moved.getTotal() > 0) {
      write(key(KeyLayout.parentOf(key), InodeRow.id(row)), moved);
      addUpwards(KeyLayout.parentOf(key), moved.getTotal());
    }
  }

  @Override
  public void removed(byte[] key, byte[] row) {
    take(key, row);
  }

  /** Removes the row of an inode that leaves its parent, and returns it. */
  private SkippedRow take(byte[] childKey, byte[] inode) {
    if (state.skippedRows == 0 || !InodeRow.isDirectory(inode)) {
      return SkippedRow.getDefaultInstance();
    }
    long parentId = KeyLayout.parentOf(childKey);
    byte[] key = key(parentId, InodeRow.id(inode));
    SkippedRow row = parse(batch.get(Family.SKIPPED, key));
    write(key, SkippedRow.getDefaultInstance());
    addUpwards(parentId, -row.getTotal());
    return row;
  }

  @Override
  public void forgotten(long directoryId) {
    if (state.skippedRows > 0) {
      List<byte[]> keys = new ArrayList<>();
      batch.scan(
          Family.SKIPPED,
          KeyLayout.firstChild(directoryId),
          KeyLayout.afterChildren(directoryId),
          (key, row) -> keys.add(key));
      keys.forEach(key -> write(key, SkippedRow.getDefaultInstance()));
    }
  }

  private void addUpwards(long directoryId, long added) {
    for (byte[] key = keyOf(directoryId);
        key != null && added != 0;
        key = keyOf(KeyLayout.parentOf(key))) {
      SkippedRow row = parse(batch.get(Family.SKIPPED, key));
      write(key, row.toBuilder().setTotal(row.getTotal() + added).build());
    }
  }

  /** Null if the directory or its parent is gone: nothing would remove a row with that key. */
  private byte[] keyOf(long directoryId) {
    byte[] directory = batch.getOften(Family.DIRECTORIES, KeyLayout.id(directoryId));
    if (directory == null) {
      return null;
    }
    long parentId = DirectoryRow.decode(directory).parentId();
    boolean attached =
        parentId == InodeRow.ROOT_PARENT_ID
            || batch.getOften(Family.DIRECTORIES, KeyLayout.id(parentId)) != null;
    return attached ? key(parentId, directoryId) : null;
  }

  private void write(byte[] key, SkippedRow row) {
    boolean stored = batch.get(Family.SKIPPED, key) != null;
    if (row.getTotal() > 0) {
      batch.put(Family.SKIPPED, key, row.toByteArray());
      state.skippedRows += stored ? 0 : 1;
    } else if (stored) {
      batch.delete(Family.SKIPPED, key);
      state.skippedRows--;
    }
  }
}

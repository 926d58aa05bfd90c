package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.journal.record.proto.DirectoryKeys;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * The family `keys`: for each directory of a bucket, its {@link KeyMark} and the last change of its
 * keys. Unlike an invalidation, that change is never cleared by a lookup, which sees neither
 * markers nor the keys that the namespace cannot hold. An instance is used by the apply thread.
 */
public final class KeyRows {
  private final StoreBatch batch;
  private final ClusterState state;

  KeyRows(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  /** The row of a directory; empty if it has none. */
  public static DirectoryKeys of(RowReader rows, long directoryId) {
    return parse(rows.get(Family.KEYS, KeyLayout.id(directoryId)));
  }

  private static DirectoryKeys parse(byte[] row) {
    try {
      return row == null ? DirectoryKeys.getDefaultInstance() : DirectoryKeys.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored key mark cannot be parsed", e);
    }
  }

  void mark(long directoryId, KeyMark mark) {
    update(
        directoryId,
        row -> mark.getStateIndex() >= row.getMark().getStateIndex() ? row.setMark(mark) : row);
  }

  /** A key at or below this entry has changed. If the entry is a directory, its marker may have. */
  void changed(long parentId, byte[] name) {
    if (isActive()) {
      changed(parentId);
      directory(parentId, name).ifPresent(this::changed);
    }
  }

  /** The cluster has changed a path of a mount. The first unknown name stands for all below it. */
  void changed(MountPoint mount, String relativePath) {
    if (!isActive() || !mount.isS3()) {
      return;
    }
    String[] names =
        Arrays.stream((mount.path() + "/" + relativePath).split("/", -1))
            .filter(name -> !name.isEmpty())
            .toArray(String[]::new);
    long parentId = InodeRow.ROOT_ID;
    for (int i = 0; i < names.length; i++) {
      byte[] name = names[i].getBytes(StandardCharsets.UTF_8);
      OptionalLong next = i + 1 < names.length ? directory(parentId, name) : OptionalLong.empty();
      if (next.isEmpty()) {
        changed(parentId, name);
        return;
      }
      parentId = next.getAsLong();
    }
  }

  private void changed(long directoryId) {
    update(directoryId, row -> row.setChangedIndex(state.stateIndex()));
  }

  /** An intent has ended. Even one that has failed may have written a marker. */
  void closed(byte[] intentRow, MountTable mounts) {
    if (isActive()) {
      OpenIntent intent = IntentRows.parse(intentRow);
      mounts
          .byId(intent.getMountId())
          .ifPresent(mount -> intent.getStorePathsList().forEach(path -> changed(mount, path)));
    }
  }

  void forget(long directoryId) {
    byte[] key = KeyLayout.id(directoryId);
    if (isActive() && batch.get(Family.KEYS, key) != null) {
      batch.delete(Family.KEYS, key);
    }
  }

  private boolean isActive() {
    return state.formatLevel >= OldLevels.KEYS;
  }

  private OptionalLong directory(long parentId, byte[] name) {
    byte[] row = batch.get(Family.CHILDREN, KeyLayout.child(parentId, name));
    return row != null && InodeRow.isDirectory(row)
        ? OptionalLong.of(InodeRow.id(row))
        : OptionalLong.empty();
  }

  private void update(long directoryId, UnaryOperator<DirectoryKeys.Builder> change) {
    byte[] key = KeyLayout.id(directoryId);
    if (batch.get(Family.DIRECTORIES, key) != null) {
      DirectoryKeys.Builder row = parse(batch.get(Family.KEYS, key)).toBuilder();
      batch.put(Family.KEYS, key, change.apply(row).build().toByteArray());
    }
  }
}

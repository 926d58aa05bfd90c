package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.RestoredHidden;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.record.proto.PutHidden;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The family `hidden`: the permissions of excluded entries whose store cannot hold them. Its keys
 * are those of `children`, so a rename of the parent moves nothing. No listing, total or feed
 * includes these rows. The family also holds the {@link RetainedRows}.
 *
 * <p>A hidden directory has the id that it gets when it returns. Its hidden entries then belong to
 * the new directory without any change. Only the apply thread writes the rows.
 */
public final class HiddenRows implements TreeObserver {
  private final StoreBatch batch;
  private final ClusterState state;

  /** Receives the hidden entries of a directory, and returns whether it wants more. */
  public interface Visitor {
    boolean visit(String name, InodeBody body);
  }

  HiddenRows(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  public static Optional<InodeBody> find(AppliedView view, long parentId, String name) {
    return view.hasHidden()
        ? Optional.ofNullable(view.get(Family.HIDDEN, KeyLayout.child(parentId, name)))
            .map(HiddenRows::parse)
        : Optional.empty();
  }

  /**
   * Visits the hidden entries of a directory in the order of their names.
   *
   * @param after only greater names are visited; empty for all
   * @return false if the visitor has stopped
   */
  public static boolean visit(AppliedView view, long parentId, String after, Visitor visitor) {
    if (!view.hasHidden()) {
      return true;
    }
    try (RowCursor rows =
        view.scan(
            Family.HIDDEN,
            KeyLayout.after(KeyLayout.child(parentId, after)),
            KeyLayout.afterChildren(parentId))) {
      while (rows.valid() && visitor.visit(KeyLayout.nameOf(rows.key()), parse(rows.value()))) {
        rows.next();
      }
      return !rows.valid();
    }
  }

  /** Whether a directory has a hidden entry. */
  public static boolean areIn(AppliedView view, long parentId) {
    return !visit(view, parentId, "", (name, body) -> false);
  }

  /** Visits all hidden entries of a directory, in the order of their names. */
  public static void forEach(
      AppliedView view, long parentId, BiConsumer<String, InodeBody> action) {
    visit(
        view,
        parentId,
        "",
        (name, body) -> {
          action.accept(name, body);
          return true;
        });
  }

  /**
   * Visits the hidden entries of a directory in any store, such as that of a backup, depth first.
   * Depth 0 is directly in it.
   */
  public static void walk(
      RowReader store, long parentId, int depth, Consumer<RestoredHidden> visitor) {
    try (RowCursor rows =
        store.scan(
            Family.HIDDEN, KeyLayout.firstChild(parentId), KeyLayout.afterChildren(parentId))) {
      for (; rows.valid(); rows.next()) {
        InodeBody body = parse(rows.value());
        visitor.accept(
            RestoredHidden.newBuilder()
                .setDepth(depth)
                .setName(KeyLayout.nameOf(rows.key()))
                .setBody(body)
                .build());
        if (body.getKind() == InodeKind.DIRECTORY) {
          walk(store, body.getId(), depth + 1, visitor);
        }
      }
    }
  }

  /** Counts the rows of excluded entries. */
  static long count(RowReader store) {
    long count = 0;
    try (RowCursor rows =
        store.scan(Family.HIDDEN, new byte[0], KeyLayout.id(RetainedRows.FIRST_ID))) {
      for (; rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }

  static InodeBody parse(byte[] row) {
    try {
      return InodeBody.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A hidden entry cannot be parsed", e);
    }
  }

  void put(PutHidden entry) {
    if (state.formatLevel < OldLevels.HIDDEN_ENTRIES) {
      throw new ApplyException("PutHidden is too new", state.stateIndex());
    }
    byte[] key = KeyLayout.child(entry.getParentId(), entry.getName().toByteArray());
    byte[] row = entry.getBody().toByteArray();
    // A directory that only gets other permissions keeps its entries.
    remove(key, parse(row).getId());
    if (row.length > 0) {
      batch.put(Family.HIDDEN, key, row);
      count(key, 1);
      state.nextInodeId = Math.max(state.nextInodeId, parse(row).getId() + 1);
    }
  }

  /** Removes a row, and the rows below it unless its directory has this id. */
  private void remove(byte[] key, long returnedId) {
    long candidates = isExcluded(key) ? state.excludedRows : state.hiddenRows;
    byte[] row = candidates == 0 ? null : batch.get(Family.HIDDEN, key);
    if (row != null) {
      batch.delete(Family.HIDDEN, key);
      count(key, -1);
      InodeBody body = parse(row);
      if (body.getKind() == InodeKind.DIRECTORY && body.getId() != returnedId) {
        forgotten(body.getId());
      }
    }
  }

  private static boolean isExcluded(byte[] key) {
    return KeyLayout.parentOf(key) < RetainedRows.FIRST_ID;
  }

  private void count(byte[] key, int change) {
    state.hiddenRows += change;
    state.excludedRows += isExcluded(key) ? change : 0;
  }

  @Override
  public void added(byte[] key, byte[] row) {
    remove(key, InodeRow.id(row));
  }

  @Override
  public void updated(byte[] key, byte[] oldRow, byte[] row) {}

  @Override
  public void moved(byte[] oldKey, byte[] oldRow, byte[] key, byte[] row) {
    remove(key, 0);
  }

  @Override
  public void removed(byte[] key, byte[] row) {}

  @Override
  public void forgotten(long directoryId) {
    if (state.excludedRows > 0) {
      List<byte[]> keys = new ArrayList<>();
      batch.scan(
          Family.HIDDEN,
          KeyLayout.firstChild(directoryId),
          KeyLayout.afterChildren(directoryId),
          (key, row) -> keys.add(key));
      keys.forEach(key -> remove(key, 0));
    }
  }
}

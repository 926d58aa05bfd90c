package io.cadastre.journal.apply;

import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The attributes that users had chosen for names which a sync has deleted. A row is an {@code
 * InodeBody} with the kind, the extended attributes and, if the store cannot hold them, the owner,
 * group and mode. Its creation time is that of the deletion.
 *
 * <p>The rows share the family `hidden` and the record {@code PutHidden} with {@link HiddenRows}.
 * Their keys start with a number that no directory has as its id, so no change of the tree affects
 * them.
 */
public final class RetainedRows {
  /** Added to a mount's id in a key. */
  static final long FIRST_ID = 1L << 62;

  private RetainedRows() {}

  /**
   * @param key the path relative to the mount point, followed by a slash for a directory
   */
  public record Name(long mountId, String key) {
    public static Name of(long mountId, String storePath, boolean directory) {
      return new Name(mountId, directory ? storePath + "/" : storePath);
    }

    private byte[] rowKey() {
      return KeyLayout.child(FIRST_ID + mountId, key);
    }
  }

  /** One row. */
  public record Row(Name name, InodeBody body) {}

  public static Optional<InodeBody> find(AppliedView view, Name name) {
    return view.hasRetained()
        ? Optional.ofNullable(view.get(Family.HIDDEN, name.rowKey())).map(HiddenRows::parse)
        : Optional.empty();
  }

  /** Returns up to {@code limit} rows that follow a name, by mount and then by key. */
  public static List<Row> after(AppliedView view, Name name, int limit) {
    List<Row> page = new ArrayList<>();
    if (view.hasRetained()) {
      try (RowCursor rows = view.scan(Family.HIDDEN, KeyLayout.after(name.rowKey()), null)) {
        for (; rows.valid() && page.size() < limit; rows.next()) {
          byte[] key = rows.key();
          page.add(
              new Row(
                  new Name(KeyLayout.parentOf(key) - FIRST_ID, KeyLayout.nameOf(key)),
                  HiddenRows.parse(rows.value())));
        }
      }
    }
    return page;
  }

  public static JournalRecord put(Name name, InodeBody body) {
    return Records.hide(FIRST_ID + name.mountId(), name.key(), body);
  }

  public static JournalRecord drop(Name name) {
    return Records.dropHidden(FIRST_ID + name.mountId(), name.key());
  }
}

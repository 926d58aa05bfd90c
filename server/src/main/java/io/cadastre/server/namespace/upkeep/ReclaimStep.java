package io.cadastre.server.namespace.upkeep;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.ReclaimDetached;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans one commit of the {@link Reclaimer}: a record for each of the next detached directories, in
 * order of their ids. Their subdirectories become detached, and later steps remove them. Only a
 * directory with more than {@link #MAX_ENTRIES} entries is split across steps.
 */
final class ReclaimStep {
  /** The position before all directories. */
  static final byte[] START = KeyLayout.firstChild(0);

  /** The most entries in one record. A step ends with the record that reaches this number. */
  static final int MAX_ENTRIES = 2_000;

  /** A directory costs the applier about as much as several entries, even if it is empty. */
  static final int MAX_DIRECTORIES = 500;

  private final RowReader rows;
  private final List<JournalRecord> records = new ArrayList<>();
  private long entries;
  private byte[] next;

  private ReclaimStep(RowReader rows, byte[] from) {
    this.rows = rows;
    this.next = from;
  }

  /**
   * Plans a step. It has no records only if nothing is detached.
   *
   * @param from {@link #START}, or {@link #next} of a step that has been applied
   */
  static ReclaimStep plan(RowReader rows, byte[] from) {
    ReclaimStep step = new ReclaimStep(rows, from);
    step.addDirectories();
    boolean mayHaveSkipped = KeyLayout.parentOf(from) > 0;
    return step.records.isEmpty() && mayHaveSkipped ? plan(rows, START) : step;
  }

  private void addDirectories() {
    byte[] first = KeyLayout.id(KeyLayout.parentOf(next));
    try (RowCursor detached = rows.scan(Family.DETACHED, first, null)) {
      while (detached.valid() && entries < MAX_ENTRIES && records.size() < MAX_DIRECTORIES) {
        addDirectory(KeyLayout.idOf(detached.key()));
        detached.next();
      }
    }
  }

  private void addDirectory(long id) {
    ReclaimDetached.Builder reclaim = ReclaimDetached.newBuilder().setId(id);
    byte[] from = KeyLayout.parentOf(next) == id ? next : KeyLayout.firstChild(id);
    next = KeyLayout.afterChildren(id);
    int count = 0;
    try (RowCursor children = rows.scan(Family.CHILDREN, from, next)) {
      for (; children.valid() && count < MAX_ENTRIES; children.next(), count++) {
        byte[] row = children.value();
        if (InodeRow.isDirectory(row)) {
          reclaim.addDetachedIds(InodeRow.id(row));
        }
      }
      if (children.valid()) {
        next = children.key();
        reclaim.setToName(ByteString.copyFrom(KeyLayout.nameBytesOf(next)));
      }
    }
    entries += count;
    records.add(JournalRecord.newBuilder().setReclaimDetached(reclaim).build());
  }

  List<JournalRecord> records() {
    return records;
  }

  /** How many entries the records remove. */
  long entries() {
    return entries;
  }

  /** The `children` key at which the following step starts. */
  byte[] next() {
    return next;
  }
}

package io.cadastre.server.sync.plan;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The entries of one directory in the order of their keys: a directory `a` is at `a/`, after the
 * files `a-b` and `a.b`. Rows are read in name order, and a directory is held back while the next
 * names begin with its own. So no more are held than a name has bytes. Used by one thread.
 */
public final class KnownChildren {
  public static final int CHUNK_ROWS = 256;

  /** An entry. */
  public record Known(String name, byte[] row) {
    public boolean directory() {
      return InodeRow.isDirectory(row);
    }

    /** Its position among its siblings. */
    public String key() {
      return directory() ? name + "/" : name;
    }
  }

  private final AppliedView view;
  private final long directoryId;
  private final int chunkRows;
  private final Deque<Known> rows = new ArrayDeque<>();
  private final Deque<Known> held = new ArrayDeque<>();

  /** Null when all rows were read. */
  private byte[] from;

  /**
   * @param startAfter only greater keys are returned; empty for all
   * @param chunkRows the rows to read with one cursor
   */
  public KnownChildren(AppliedView view, long directoryId, String startAfter, int chunkRows) {
    this.view = view;
    this.directoryId = directoryId;
    this.chunkRows = chunkRows;
    this.from = KeyLayout.after(KeyLayout.child(directoryId, startAfter));
    for (int end = 1; end <= startAfter.length(); end++) {
      String name = startAfter.substring(0, end);
      if (NamespacePath.isValidComponent(name)
          && NamespacePath.compareNames(name + "/", startAfter) > 0) {
        byte[] row = view.get(Family.CHILDREN, KeyLayout.child(directoryId, name));
        if (row != null && InodeRow.isDirectory(row)) {
          held.addLast(new Known(name, row));
        }
      }
    }
  }

  /** The entries after a key, for one loop. */
  static Iterable<Known> in(AppliedView view, long directoryId, String startAfter) {
    KnownChildren children = new KnownChildren(view, directoryId, startAfter, CHUNK_ROWS);
    return Stream.generate(children::next).takeWhile(Objects::nonNull)::iterator;
  }

  /** Null after the last entry. */
  public Known next() {
    while (true) {
      if (rows.isEmpty() && from != null) {
        read();
      }
      Known row = rows.peekFirst();
      if (!held.isEmpty()
          && (row == null || NamespacePath.compareNames(held.getLast().key(), row.name()) < 0)) {
        return held.removeLast();
      }
      if (row == null || !row.directory()) {
        return rows.pollFirst();
      }
      held.addLast(rows.removeFirst());
    }
  }

  private void read() {
    try (RowCursor cursor =
        view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(directoryId))) {
      for (; cursor.valid() && rows.size() < chunkRows; cursor.next()) {
        rows.addLast(new Known(KeyLayout.nameOf(cursor.key()), cursor.value()));
      }
      from = cursor.valid() ? cursor.key() : null;
    }
  }
}

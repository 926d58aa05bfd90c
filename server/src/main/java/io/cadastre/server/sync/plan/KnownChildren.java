package io.cadastre.server.sync.plan;

import io.cadastre.core.block.BlockBuilder;
import io.cadastre.core.block.Column;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.cache.BlockCache;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The entries of one directory in the order of their keys: a directory `a` is at `a/`, after the
 * files `a-b` and `a.b`. Rows are read in name order, and a directory is held back while the next
 * names begin with its own. So no more are held than a name has bytes. Used by one thread.
 */
public final class KnownChildren {
  public static final int CHUNK_ROWS = 256;

  /** An entry, at its index in a block. */
  public record Known(String name, EntryBlock block, int index) {
    /** Looks an entry up; null if the directory has none of this name and kind. */
    public static Known find(AppliedView view, long directoryId, String name, boolean directory) {
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(directoryId, name));
      return row == null || InodeRow.isDirectory(row) != directory
          ? null
          : new Known(name, BlockBuilder.ofOne(name, row), 0);
    }

    public EntryBlock.Style style() {
      return block.style(index);
    }

    public boolean directory() {
      return style().directory();
    }

    public long id() {
      return block.get(Column.ID, index);
    }

    /** Its position among its siblings. */
    public String key() {
      return directory() ? name + "/" : name;
    }
  }

  private final AppliedView view;
  private final long directoryId;
  private final BlockCache blocks;
  private final long wanted;
  private final Deque<Known> rows = new ArrayDeque<>();
  private final Deque<Known> held = new ArrayDeque<>();

  /** The last name that was read; null when all were. */
  private String after;

  /**
   * @param startAfter only greater keys are returned; empty for all
   * @param wanted how many entries the caller is likely to need
   */
  public KnownChildren(
      AppliedView view, BlockCache blocks, long directoryId, String startAfter, long wanted) {
    this.view = view;
    this.blocks = blocks;
    this.directoryId = directoryId;
    this.wanted = wanted;
    this.after = startAfter;
    for (int end = 1; end <= startAfter.length(); end++) {
      String name = startAfter.substring(0, end);
      if (NamespacePath.isValidComponent(name)
          && NamespacePath.compareNames(name + "/", startAfter) > 0) {
        Optional.ofNullable(Known.find(view, directoryId, name, true)).ifPresent(held::addLast);
      }
    }
  }

  /** The entries after a key, for one loop. */
  static Iterable<Known> in(AppliedView view, long directoryId, String startAfter) {
    KnownChildren children =
        new KnownChildren(view, BlockCache.NONE, directoryId, startAfter, CHUNK_ROWS);
    return Stream.generate(children::next).takeWhile(Objects::nonNull)::iterator;
  }

  /** Null after the last entry. */
  public Known next() {
    while (true) {
      if (rows.isEmpty() && after != null) {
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
    EntryBlock block = blocks.get(view, directoryId, after, wanted);
    for (int i = 0; i < block.count(); i++) {
      rows.addLast(new Known(block.names().get(i), block, i));
    }
    after = block.isLast() ? null : rows.getLast().name();
  }
}

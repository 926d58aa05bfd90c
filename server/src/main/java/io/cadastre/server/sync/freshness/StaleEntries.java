package io.cadastre.server.sync.freshness;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * The invalid entries of one directory, except those that were compared after their invalidation.
 * Reads the {@code stale} column family only if the directory's row shows that it has any.
 *
 * @param marks null on a follower
 * @param state the directory's state
 */
public record StaleEntries(
    AppliedView view, MarkBuffer marks, long directoryId, DirectoryState state) {
  /** Up to this many invalid entries are looked up one by one, even in a small directory. */
  private static final int FEW = 10;

  /** One lookup takes about as long as listing this many entries. */
  private static final int ENTRIES_PER_LOOKUP = 100;

  /** Whether listing a directory costs less than looking up this many of its entries. */
  static boolean areMany(int names, Resolution directory) {
    return names > Math.max(FEW, InodeRow.childCount(directory.row()) / ENTRIES_PER_LOOKUP);
  }

  /**
   * The invalidation of one entry.
   *
   * @param since its state index; 0 if the entry is valid
   * @param file what the events say, if all of them have named only a file
   */
  public record Invalidation(long since, StoreChanged.File file) {
    static final Invalidation NONE = new Invalidation(0, StoreChanged.File.NONE);
  }

  public Invalidation of(String name) {
    byte[] row =
        state.mayBeStale(name) ? view.get(Family.STALE, KeyLayout.child(directoryId, name)) : null;
    if (row == null || Marks.isCompared(this, name, KeyLayout.idOf(row))) {
      return Invalidation.NONE;
    }
    long since = KeyLayout.idOf(row);
    return new Invalidation(
        since,
        row.length == Long.BYTES || merged(name) > since
            ? StoreChanged.File.NONE
            : StoreChanged.File.forNumber(row[Long.BYTES]));
  }

  /** Returns the state index of this entry's invalidation, or 0 if the entry is valid. */
  public long since(String name) {
    return of(name).since();
  }

  /** Like {@link #since}, but includes the invalidation that many entries were merged into. */
  public long sinceOrMerged(String name) {
    return Math.max(since(name), merged(name));
  }

  private long merged(String name) {
    long merged = Overrides.ofEntries(state);
    return Marks.isCompared(this, name, merged) ? 0 : merged;
  }

  /** Returns the state index of the newest invalid entry, or 0 if there is none. */
  long newest() {
    long[] newest = new long[1];
    forEach((name, since) -> newest[0] = Math.max(newest[0], since));
    return newest[0];
  }

  public List<String> names() {
    List<String> names = new ArrayList<>();
    forEach((name, since) -> names.add(name));
    return names;
  }

  private void forEach(ObjLongConsumer<String> entries) {
    if (state.staleNames() == 0) {
      return;
    }
    try (RowCursor rows =
        view.scan(
            Family.STALE,
            KeyLayout.firstChild(directoryId),
            KeyLayout.afterChildren(directoryId))) {
      for (; rows.valid(); rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        long since = KeyLayout.idOf(rows.value());
        if (!Marks.isCompared(this, name, since)) {
          entries.accept(name, since);
        }
      }
    }
  }
}

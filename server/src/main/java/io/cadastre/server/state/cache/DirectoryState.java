package io.cadastre.server.state.cache;

import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.SyncRow;
import java.util.BitSet;

/**
 * What a freshness check needs to know about one directory: its sync marks, its invalidations and
 * its structural changes. {@link SyncRow} and {@link DirectoryRow} define the fields.
 *
 * <p>The indexes of what lies below the directory are left out. Every invalidation changes them in
 * all ancestors, so a stream of store events would keep evicting the directories that all paths
 * share.
 *
 * @param reparentIndex {@link Long#MAX_VALUE} if the directory does not exist
 * @param staleNames the number of invalidated entries
 * @param staleFilter one bit for the name of each of them, never modified; null if there are none,
 *     or too many
 */
public record DirectoryState(
    long childrenMillis,
    long childrenIndex,
    long allMillis,
    long allIndex,
    long invalidatedIndex,
    long entriesIndex,
    long outdatedListingIndex,
    long outdatedSubtreeIndex,
    long completeIndex,
    long reparentIndex,
    long removalIndex,
    int staleNames,
    BitSet staleFilter) {
  private static final int FILTER_BITS = 512;

  /** Bounds the scan that builds a filter. More names would also set too many of its bits. */
  private static final int MAX_FILTERED_NAMES = 128;

  /** Reads the state from the inode store, without the cache. */
  public static DirectoryState read(RowReader rows, long id) {
    byte[] key = KeyLayout.id(id);
    SyncRow sync = SyncRow.decode(rows.get(Family.SYNC, key));
    byte[] row = rows.get(Family.DIRECTORIES, key);
    DirectoryRow directory = row == null ? null : DirectoryRow.decode(row);
    return new DirectoryState(
        sync.childrenMillis(),
        sync.childrenIndex(),
        sync.allMillis(),
        sync.allIndex(),
        sync.invalidatedIndex(),
        sync.entriesIndex(),
        sync.evidence().listingIndex(),
        sync.evidence().subtreeIndex(),
        sync.evidence().completeIndex(),
        directory == null ? Long.MAX_VALUE : directory.reparentIndex(),
        directory == null ? Long.MAX_VALUE : directory.removalIndex(),
        sync.names(),
        sync.names() == 0 || sync.names() > MAX_FILTERED_NAMES ? null : staleFilter(rows, id));
  }

  private static BitSet staleFilter(RowReader rows, long id) {
    BitSet filter = new BitSet(FILTER_BITS);
    try (RowCursor stale =
        rows.scan(Family.STALE, KeyLayout.firstChild(id), KeyLayout.afterChildren(id))) {
      for (; stale.valid(); stale.next()) {
        filter.set(bit(KeyLayout.nameOf(stale.key())));
      }
    }
    return filter;
  }

  private static int bit(String name) {
    return ((name.hashCode() * 0x9E3779B9) >>> 16) % FILTER_BITS;
  }

  /** False if the `stale` family certainly has no row for this entry. */
  public boolean mayBeStale(String name) {
    return staleNames > 0 && (staleFilter == null || staleFilter.get(bit(name)));
  }
}

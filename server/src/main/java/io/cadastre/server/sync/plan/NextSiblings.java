package io.cadastre.server.sync.plan;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.transaction.access.Resolution;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Picks batches of due directories among the entries of one directory, in name order from a given
 * name. Reads one view; used by one thread.
 */
public final class NextSiblings implements AutoCloseable {
  /** A larger directory takes several requests, so a wrong guess would cost too much. */
  private static final int MAX_KEYS = 1_000;

  private static final int MAX_BATCH_DIRECTORIES = 64;

  /** The search ends after this many entries in a row that nobody reads or needs. */
  private static final int MAX_PASSED = 64;

  private final AppliedView view;
  private final NamespacePath parent;
  private final Walk walk;
  private final boolean flat;
  private final Predicate<NamespacePath> isDue;
  private final LongPredicate isTaken;
  private final LongPredicate wasListed;
  private final RowCursor rows;
  private int passed;

  /**
   * @param first the first directory that may be picked
   * @param flat whether a batch is one flat listing; otherwise it is one directory
   * @param isTaken whether another batch has a directory
   * @param wasListed whether a directory's totals say how large it is
   */
  public NextSiblings(
      AppliedView view,
      Resolution first,
      Walk walk,
      boolean flat,
      Predicate<NamespacePath> isDue,
      LongPredicate isTaken,
      LongPredicate wasListed) {
    this.view = view;
    this.parent = first.path().parent();
    this.walk = walk;
    this.flat = flat;
    this.isDue = isDue;
    this.isTaken = isTaken;
    this.wasListed = wasListed;
    this.rows =
        from(view, first.parentId(), KeyLayout.child(first.parentId(), first.path().name()));
  }

  private static RowCursor from(AppliedView view, long parentId, byte[] key) {
    return view.scan(Family.CHILDREN, key, KeyLayout.afterChildren(parentId));
  }

  /** The id of the first directory after a name; 0 if there is none nearby. */
  public static long idAfter(AppliedView view, long parentId, String name) {
    try (RowCursor next = from(view, parentId, KeyLayout.after(KeyLayout.child(parentId, name)))) {
      for (int i = 0; i < MAX_PASSED && next.valid(); i++, next.next()) {
        if (InodeRow.isDirectory(next.value())) {
          return InodeRow.id(next.value());
        }
      }
    }
    return 0;
  }

  /** The ids of the next batch by name, which should fit in one request; empty if there is none. */
  public Map<String, Long> next() {
    Map<String, Long> batch = new LinkedHashMap<>();
    long batchKeys = 0;
    int limit = flat ? MAX_BATCH_DIRECTORIES : 1;
    for (; rows.valid() && passed < MAX_PASSED && batch.size() < limit; rows.next()) {
      byte[] row = rows.value();
      long id = InodeRow.id(row);
      boolean taken = isTaken.test(id);
      if (taken && batch.isEmpty()) {
        continue;
      }
      long keys = keys(row);
      // A flat listing includes the entries between the picked ones, and ends at a further key.
      if (!batch.isEmpty() && batchKeys + keys >= MAX_KEYS) {
        break;
      }
      if (!taken) {
        NamespacePath path = candidate(row, keys);
        passed = path == null ? passed + 1 : 0;
        if (path != null) {
          batch.put(path.name(), id);
        }
      }
      batchKeys += batch.isEmpty() ? 0 : keys;
    }
    return batch;
  }

  /** The path of the current entry if it should be read ahead; otherwise null. */
  private NamespacePath candidate(byte[] row, long keys) {
    String name = KeyLayout.nameOf(rows.key());
    if (!InodeRow.isDirectory(row) || keys >= MAX_KEYS || !NameStates.fits(parent, name)) {
      return null;
    }
    NamespacePath path = parent.child(name);
    return isDue.test(path) ? path : null;
  }

  /** Estimates what a listing of an entry returns. */
  private long keys(byte[] row) {
    if (!InodeRow.isDirectory(row)) {
      return 1;
    }
    long id = InodeRow.id(row);
    long known = InodeRow.childCount(row);
    if (flat) {
      TotalsRow totals = view.totals(id);
      known = totals.files() + totals.directories();
    }
    return 1 + (wasListed.test(id) ? known : Math.max(known, walk.assumedKeys()));
  }

  @Override
  public void close() {
    rows.close();
  }
}

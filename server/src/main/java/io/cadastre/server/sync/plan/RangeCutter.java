package io.cadastre.server.sync.plan;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.KeyRows;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts known keys into ranges of a little less than one page, by the totals of their directories. A
 * range that turns out larger takes more pages. Reads one view; used by one thread.
 */
final class RangeCutter {
  /** Bounds the rows that are read before the first request. The last range takes the rest. */
  static final int MAX_RANGES = 256;

  /** A range needs a key after its end in the same page, and leaves room for new keys. */
  private static final double FULL = 0.95;

  /** A range that is less full ends inside the next directory, and not before it. */
  private static final double NEARLY_FULL = 0.85;

  private final AppliedView view;
  private final SyncTarget top;
  private final int pageKeys;
  private final List<String> points = new ArrayList<>();
  private long keys;

  RangeCutter(AppliedView view, SyncTarget top) {
    this.view = view;
    this.top = top;
    this.pageKeys = top.store().flatPageKeys();
  }

  /** The keys that an entry is known to have. */
  static long keys(AppliedView view, SyncTarget top, byte[] row) {
    if (!InodeRow.isDirectory(row)) {
      return 1;
    }
    long id = InodeRow.id(row);
    TotalsRow totals = view.totals(id);
    // Directories usually have markers if the one above them has one.
    boolean markers =
        top.store().supportsDirectories() || KeyRows.of(view, id).getMark().hasMarker();
    return Math.max(1, totals.files() + (markers ? totals.directories() + 1 : 0));
  }

  /** Adds all entries of a directory. */
  void addAll(String prefix, long directoryId) {
    KnownChildren children = KnownChildren.in(view, directoryId, "");
    for (KnownChildren.Known child = children.next();
        child != null && !isFull();
        child = children.next()) {
      add(prefix, child);
    }
  }

  /** Adds an entry, whose keys follow those of the previous one. */
  void add(String prefix, KnownChildren.Known entry) {
    String path = prefix + entry.name();
    // Totals include the mounts below a directory.
    boolean mount = entry.directory() && view.mounts().isMountPointOrAbove(top.below(path).path());
    long size = mount ? 1 : keys(view, top, entry.row());
    if (keys + size > FULL * pageKeys && !isFull()) {
      if (size > 1 && (keys < NEARLY_FULL * pageKeys || size > FULL * pageKeys)) {
        addAll(path + "/", InodeRow.id(entry.row()));
        return;
      }
      cut(entry.directory() ? KeyRange.before(path) : path);
    }
    keys += size;
  }

  private void cut(String point) {
    if (keys > 0
        && (points.isEmpty()
            || NamespacePath.compareNames(point, points.get(points.size() - 1)) > 0)) {
      points.add(point);
      keys = 0;
    }
  }

  private boolean isFull() {
    return points.size() + 1 >= (top.store().hasCheapRanges() ? MAX_RANGES : 1);
  }

  /** Divides a range that contains the added entries. */
  List<KeyRange> cut(KeyRange range) {
    points.removeIf(
        point ->
            NamespacePath.compareNames(point, range.startAfter()) <= 0 || range.endsBefore(point));
    return range.cut(points);
  }
}

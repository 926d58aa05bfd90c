package io.cadastre.server.sync.plan;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.KeyRows;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.sync.plan.KnownChildren.Known;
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
  static final double FULL = 0.95;

  /** A range that is less full ends inside the next directory, and not before it. */
  private static final double NEARLY_FULL = 0.85;

  private final AppliedView view;
  private final SyncTarget top;
  private final int pageKeys;
  private final List<KeyRange> ranges = new ArrayList<>();

  // The open range: where it begins, or null; and its keys so far.
  private String start;
  private long keys;

  // The last wanted entry, and the others since then.
  private String lastWanted;
  private final List<Known> gap = new ArrayList<>();
  private long gapKeys;

  RangeCutter(AppliedView view, SyncTarget top) {
    this.view = view;
    this.top = top;
    this.pageKeys = top.store().flatPageKeys();
  }

  /** The keys that an entry is known to have. */
  static long keys(AppliedView view, SyncTarget top, Known entry) {
    return entry.directory() ? keys(view, top, entry.id()) : 1;
  }

  static long keys(AppliedView view, SyncTarget top, long id) {
    TotalsRow totals = view.totals(id);
    // Directories usually have markers if the one above them has one.
    boolean markers = !top.hasOnlyPrefixes() || KeyRows.of(view, id).getMark().hasMarker();
    return Math.max(1, totals.files() + (markers ? totals.directories() + 1 : 0));
  }

  /** Ranges that cover all keys, also those between the known ones. */
  List<KeyRange> all(long topId) {
    start = "";
    addAll("", topId);
    ranges.add(new KeyRange(start, null));
    return ranges;
  }

  /** Adds a subdirectory to list. Entries are added in key order. */
  void addWanted(Known entry) {
    start = start == null ? KeyRange.before(entry.name()) : start;
    gap.add(entry);
    gap.forEach(passed -> add("", passed));
    gap.clear();
    gapKeys = 0;
    lastWanted = entry.name();
  }

  /** Adds another entry. A range passes through less than a page of those. */
  void addOther(Known entry, long size) {
    gap.add(entry);
    gapKeys += size;
    if (start == null || gapKeys > pageKeys) {
      wanted();
    }
  }

  /** Whether the next wanted subdirectory may share a range with the last one. */
  boolean isOpen() {
    return start != null;
  }

  /** Ends the open range, and returns the ranges that cover the wanted subdirectories so far. */
  List<KeyRange> wanted() {
    if (start != null) {
      ranges.add(new KeyRange(start, KeyRange.around(List.of(lastWanted)).endAt()));
    }
    start = null;
    keys = 0;
    gap.clear();
    gapKeys = 0;
    return ranges;
  }

  private void addAll(String prefix, long directoryId) {
    for (Known child : KnownChildren.in(view, directoryId, "")) {
      if (!mayCut()) {
        break;
      }
      add(prefix, child);
    }
  }

  private void add(String prefix, Known entry) {
    String path = prefix + entry.name();
    // Totals include the mounts below a directory.
    boolean mount =
        entry.directory()
            && view.mounts().holdsMountBelow(top.path())
            && view.mounts().isMountPointOrAbove(top.below(path).path());
    long size = mount ? 1 : keys(view, top, entry);
    if (keys + size > FULL * pageKeys && mayCut()) {
      if (size > 1 && (keys < NEARLY_FULL * pageKeys || size > FULL * pageKeys)) {
        addAll(path + "/", entry.id());
        return;
      }
      String point = entry.directory() ? KeyRange.before(path) : path;
      if (keys > 0 && NamespacePath.compareNames(point, start) > 0) {
        ranges.add(new KeyRange(start, point));
        start = point;
        keys = 0;
      }
    }
    keys += size;
  }

  private boolean mayCut() {
    return ranges.size() + 1 < MAX_RANGES && top.store().hasCheapRanges();
  }
}

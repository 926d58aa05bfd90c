package io.cadastre.server.sync.plan;

import com.google.common.collect.Lists;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.source.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Cuts the known names of one directory into ranges of a little less than one page.
 *
 * <p>A directory {@code 2027} has its keys after all files {@code 2027-...}. So a range whose page
 * ends among those files costs another request, to look that directory up. A range ends before such
 * a group of names if that gives it more names for each request.
 *
 * <p>Stores disagree on the order above U+D7FF, so a listing after such a name would have to begin
 * before it. No range ends there.
 */
final class NameRanges {
  /** Bounds the rows that are read before the first request. The last range takes the rest. */
  private static final int MAX_RANGES = 2_048;

  private NameRanges() {}

  /** Ranges that cover all names, also those between the known ones. */
  static List<KeyRange> of(AppliedView view, long directoryId, int pageKeys) {
    List<String> points = new ArrayList<>();
    List<byte[]> keys = new ArrayList<>();
    List<String> names = Lists.transform(keys, KeyLayout::nameOf);
    try (RowCursor rows =
        view.scan(
            Family.CHILDREN,
            KeyLayout.firstChild(directoryId),
            KeyLayout.afterChildren(directoryId))) {
      for (; rows.valid() && points.size() + 1 < MAX_RANGES; rows.next()) {
        if (keys.size() == pageKeys) {
          int length = length(points.isEmpty() ? "" : points.getLast(), names);
          String end = names.get(length - 1);
          if (end.chars().allMatch(character -> character < Character.MIN_SURROGATE)) {
            points.add(end);
          }
          keys.subList(0, length).clear();
        }
        keys.add(rows.key());
      }
    }
    return KeyRange.ALL.cut(points);
  }

  /** How many names of a page its range gets; at least one. */
  static int length(String start, List<String> page) {
    int full = Math.max(1, (int) (RangeCutter.FULL * page.size()));
    // The page reaches this name even if the range has gained some.
    String reached = page.get((full + page.size() - 1) / 2);
    int best = 0;
    int bestRequests = 1;
    int requests = 1;
    for (int end = 1; end < reached.length(); end++) {
      String directory = reached.substring(0, end);
      if (reached.charAt(end) < '/' && NamespacePath.compareNames(directory, start) > 0) {
        int found = Collections.binarySearch(page, directory, NamespacePath::compareNames);
        int before = Math.min(full, found < 0 ? -found - 1 : found);
        if (before * bestRequests > best * requests) {
          best = before;
          bestRequests = requests;
        }
        requests++;
      }
    }
    return full * bestRequests > best * requests ? full : best;
  }
}

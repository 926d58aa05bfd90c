package io.cadastre.server.sync.flat;

import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A stretch of the keys below a directory, in unsigned UTF-8 bytes.
 *
 * @param startAfter keys are greater; empty for the first range
 * @param endAt and not greater than this; null for the last range
 */
record KeyRange(String startAfter, String endAt) {
  /** The ranges between these keys, which ascend strictly. */
  static List<KeyRange> between(List<String> points) {
    List<KeyRange> ranges = new ArrayList<>();
    String from = "";
    for (String point : points) {
      ranges.add(new KeyRange(from, point));
      from = point;
    }
    ranges.add(new KeyRange(from, null));
    return ranges;
  }

  /**
   * A range with all keys of a directory, whose ends are in that directory's parent.
   *
   * @param directoryKey ends with a slash
   */
  static KeyRange around(String directoryKey) {
    String name = directoryKey.substring(0, directoryKey.length() - 1);
    return new KeyRange(name, name + (char) ('/' + 1));
  }

  /** The same keys in ascending order, with overlapping ranges merged. */
  static List<KeyRange> union(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.sort(Comparator.comparing(KeyRange::startAfter, NamespacePath::compareNames));
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next : sorted) {
      KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
      if (last == null || last.isBehind(next.startAfter) || next.startAfter.equals(last.endAt)) {
        merged.add(next);
      } else if (next.endAt == null || last.isBehind(next.endAt)) {
        merged.set(merged.size() - 1, new KeyRange(last.startAfter, next.endAt));
      }
    }
    return merged;
  }

  boolean isBehind(String key) {
    return endAt != null && NamespacePath.compareNames(key, endAt) > 0;
  }
}

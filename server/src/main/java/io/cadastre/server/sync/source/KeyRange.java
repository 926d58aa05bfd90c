package io.cadastre.server.sync.source;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.freshness.Window;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * An interval of the keys below a directory, in unsigned UTF-8 bytes.
 *
 * @param startAfter its keys are greater; empty for the first key
 * @param endAt its keys are not greater; null for the last key
 */
public record KeyRange(String startAfter, String endAt) {
  public static final KeyRange ALL = new KeyRange("", null);

  private static final String AFTER_ALL_NAMES =
      Character.toString(Character.MAX_CODE_POINT)
          .repeat(NamespacePath.MAX_COMPONENT_BYTES / 4 + 1);

  /** The smallest range with all keys of these directories, whose ends are in their parents. */
  public static KeyRange around(List<String> paths) {
    Comparator<String> order = NamespacePath::compareNames;
    return new KeyRange(
        Collections.min(paths.stream().map(KeyRange::before).toList(), order),
        Collections.max(paths.stream().map(path -> path + (char) ('/' + 1)).toList(), order));
  }

  /** A range with all keys that begin with the start of a name. */
  public static KeyRange withPrefix(String prefix) {
    return new KeyRange(Window.start("", prefix), prefix + AFTER_ALL_NAMES);
  }

  /** A key before those of a directory, and after those of siblings such as {@code path-b}. */
  public static String before(String path) {
    return path + ".~";
  }

  /** Divides this range at keys within it, which ascend strictly. */
  public List<KeyRange> cut(List<String> points) {
    List<KeyRange> ranges = new ArrayList<>();
    String from = startAfter;
    for (String point : points) {
      ranges.add(new KeyRange(from, point));
      from = point;
    }
    ranges.add(new KeyRange(from, endAt));
    return ranges;
  }

  /** The same keys in ascending order, with overlapping ranges merged. */
  public static List<KeyRange> union(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.sort(Comparator.comparing(KeyRange::startAfter, NamespacePath::compareNames));
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange next : sorted) {
      KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
      if (last == null || last.endsBefore(next.startAfter) || next.startAfter.equals(last.endAt)) {
        merged.add(next);
      } else if (next.endAt == null || last.endsBefore(next.endAt)) {
        merged.set(merged.size() - 1, new KeyRange(last.startAfter, next.endAt));
      }
    }
    return merged;
  }

  public boolean endsBefore(String key) {
    return endAt != null && NamespacePath.compareNames(key, endAt) > 0;
  }
}

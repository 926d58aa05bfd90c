package io.cadastre.server.sync.flat;

import io.cadastre.core.path.NamespacePath;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys that a new leader would have to list: those not compared yet, and those whose comparison
 * left something that only this leader's memory holds, such as a delete. Not thread-safe.
 */
final class RemainingKeys {
  /** Beyond this, finished keys in the middle of an interval stay in it, and are listed again. */
  static final int MAX_INTERVALS = 256;

  private final NavigableMap<String, Interval> byStart = new TreeMap<>(NamespacePath::compareNames);

  /**
   * A place between two keys.
   *
   * @param key the key before it; empty at the very beginning, null at the very end
   * @param directories inode ids, by key, of the directories that the store was found to have
   *     there; may omit {@link CutDirectory cut} ones
   */
  record Boundary(String key, Map<String, Long> directories) {
    static Boundary at(String key) {
      return new Boundary(key, Map.of());
    }
  }

  private record Interval(Boundary from, Boundary to) {}

  /**
   * @param ranges which do not overlap
   */
  RemainingKeys(List<KeyRange> ranges) {
    ranges.forEach(range -> put(Boundary.at(range.startAfter()), Boundary.at(range.endAt())));
  }

  private void put(Boundary from, Boundary to) {
    byStart.put(from.key(), new Interval(from, to));
  }

  /**
   * Removes finished keys, which lie within one of the initial ranges and were not removed before.
   *
   * @return false if they stay, because there are too many intervals
   */
  boolean remove(Boundary from, Boundary to) {
    Interval around = byStart.floorEntry(from.key()).getValue();
    boolean before = !around.from().key().equals(from.key());
    boolean after = !Objects.equals(around.to().key(), to.key());
    if (before && after && byStart.size() >= MAX_INTERVALS) {
      return false;
    }
    byStart.remove(around.from().key());
    if (before) {
      put(around.from(), from);
    }
    if (after) {
      put(to, around.to());
    }
    return true;
  }

  /** Whether an interval contains keys of this directory, or begins or ends in it. */
  boolean touches(String directoryKey) {
    String next = byStart.ceilingKey(directoryKey);
    if (next != null && next.startsWith(directoryKey)) {
      return true;
    }
    Map.Entry<String, Interval> before = byStart.lowerEntry(directoryKey);
    return before != null && !range(before.getValue()).isBehind(directoryKey);
  }

  /** In ascending order. */
  List<KeyRange> ranges() {
    return byStart.values().stream().map(RemainingKeys::range).toList();
  }

  private static KeyRange range(Interval interval) {
    return new KeyRange(interval.from().key(), interval.to().key());
  }

  /** Both ends of each interval. */
  Stream<Boundary> boundaries() {
    return byStart.values().stream().flatMap(one -> Stream.of(one.from(), one.to()));
  }
}

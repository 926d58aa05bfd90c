package io.cadastre.daemon.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The sum of the gauges, or of the components' own counts, that have no series because their name
 * has too many. Thread-safe.
 */
final class MergedSeries {
  // Guarded by this.
  private final Map<List<String>, Metric> members = new HashMap<>();

  /** The last counts of former members, without which the sum of counters would fall. */
  private long formerCounts;

  synchronized boolean contains(List<String> labelValues) {
    return members.containsKey(labelValues);
  }

  synchronized void put(List<String> labelValues, Metric member) {
    remove(labelValues);
    members.put(labelValues, member);
  }

  synchronized void remove(List<String> labelValues) {
    if (members.remove(labelValues) instanceof Counter counter) {
      formerCounts += counter.getCount();
    }
  }

  synchronized long count() {
    return formerCounts + members.values().stream().mapToLong(m -> ((Counter) m).getCount()).sum();
  }

  /** Reads the gauges without the lock, because they may read the inode store. */
  Number value() {
    List<Metric> gauges;
    synchronized (this) {
      gauges = List.copyOf(members.values());
    }
    return gauges.stream()
        .mapToDouble(gauge -> ((Number) ((Gauge<?>) gauge).getValue()).doubleValue())
        .sum();
  }
}

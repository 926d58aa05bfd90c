package io.cadastre.server.namespace.balance;

import io.cadastre.core.api.proto.MountComparisons;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The comparisons of one mount that this master has made in the last day. Thread-safe. */
final class Comparisons {
  /** Longer than the balance's window, so that it covers a nightly job. */
  private static final Window DAY = new Window(Duration.ofDays(1));

  // By the start of the period. Guarded by this.
  private final NavigableMap<Long, MountComparisons.Builder> periods = new TreeMap<>();

  synchronized void add(long nowMillis, boolean changed, long avoidableRequests) {
    periods.headMap(DAY.startAt(nowMillis)).clear();
    add(
        periods.computeIfAbsent(
            DAY.periodOf(nowMillis),
            start -> MountComparisons.newBuilder().setSinceMillis(nowMillis)),
        MountComparisons.newBuilder()
            .setSinceMillis(nowMillis)
            .setTotal(1)
            .setChanged(changed ? 1 : 0)
            .setAvoidableRequests(avoidableRequests)
            .build());
  }

  synchronized List<MountComparisons> report() {
    return periods.values().stream().map(MountComparisons.Builder::build).toList();
  }

  /**
   * Adds the members' periods of the last day. A period cannot be divided, so the sum begins early
   * enough to contain all that it counts.
   *
   * @param observedMillis since when all members have counted
   */
  static MountComparisons sum(List<MountComparisons> periods, long observedMillis, long nowMillis) {
    long since = Math.max(observedMillis, DAY.startAt(nowMillis));
    MountComparisons.Builder sum = MountComparisons.newBuilder().setSinceMillis(since);
    periods.stream()
        .filter(period -> period.getSinceMillis() >= DAY.periodOf(since))
        .forEach(period -> add(sum, period));
    return sum.build();
  }

  private static void add(MountComparisons.Builder sum, MountComparisons more) {
    sum.setSinceMillis(Math.min(sum.getSinceMillis(), more.getSinceMillis()))
        .setTotal(sum.getTotal() + more.getTotal())
        .setChanged(sum.getChanged() + more.getChanged())
        .setAvoidableRequests(sum.getAvoidableRequests() + more.getAvoidableRequests());
  }
}

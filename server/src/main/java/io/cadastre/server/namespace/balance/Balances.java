package io.cadastre.server.namespace.balance;

import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MemberCounts;
import io.cadastre.core.api.proto.MountBalance;
import io.cadastre.core.api.proto.MountComparisons;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.RequestCause;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The sum of the members' counts at one time. Immutable. */
public final class Balances {
  private final List<MemberCounts> parts;
  private final List<String> missing;
  private final Window window;
  private final long nowMillis;
  private final Map<Long, List<MemberCounts.Mount>> byMount;

  /**
   * A member loses its counts when it stops. Without them, the sum of earlier periods would
   * mislead.
   */
  private final long startedMillis;

  Balances(List<MemberCounts> parts, List<String> missing, Window window, long nowMillis) {
    this.parts = List.copyOf(parts);
    this.missing = List.copyOf(missing);
    this.window = window;
    this.nowMillis = nowMillis;
    byMount =
        parts.stream()
            .flatMap(part -> part.getMountsList().stream())
            .collect(Collectors.groupingBy(MemberCounts.Mount::getMountId));
    startedMillis = parts.stream().mapToLong(MemberCounts::getStartedMillis).max().orElseThrow();
  }

  /** The members that did not respond. */
  public List<String> missing() {
    return missing;
  }

  /** The latest announcement of each gateway, by URL. */
  public List<GatewayInfo> gateways() {
    return parts.stream()
        .flatMap(part -> part.getGatewaysList().stream())
        .collect(
            Collectors.toMap(
                LocalCounts::identity,
                gateway -> gateway,
                BinaryOperator.maxBy(Comparator.comparingLong(GatewayInfo::getSeenMillis))))
        .values()
        .stream()
        .sorted(Comparator.comparing(GatewayInfo::getUrl))
        .toList();
  }

  public OptionalLong lagMillis(long mountId) {
    return countsOf(mountId).stream()
        .filter(MemberCounts.Mount::hasLagMillis)
        .mapToLong(MemberCounts.Mount::getLagMillis)
        .max();
  }

  private List<MemberCounts.Mount> countsOf(long mountId) {
    return byMount.getOrDefault(mountId, List.of());
  }

  /** Since when all members have counted for a mount. */
  private long observedMillis(long mountId) {
    long mounted =
        countsOf(mountId).stream()
            .mapToLong(MemberCounts.Mount::getSinceMillis)
            .min()
            .orElse(nowMillis);
    return Math.min(nowMillis, Math.max(startedMillis, mounted));
  }

  public MountComparisons comparisons(long mountId) {
    return Comparisons.sum(
        countsOf(mountId).stream().flatMap(part -> part.getComparisonsList().stream()).toList(),
        observedMillis(mountId),
        nowMillis);
  }

  /**
   * @param bucket whether the mount is credited for its changes, so that their requests are a cost
   * @param exact whether the mount is exact. It is then not meant to save requests, and gets no
   *     warning
   */
  public MountBalance of(long mountId, NamespacePath path, boolean bucket, boolean exact) {
    long observed = observedMillis(mountId);
    long since = Math.max(observed, window.startAt(nowMillis));
    long first = window.periodOf(since);
    long[] saved = new long[(int) ((nowMillis - first) / window.periodMillis()) + 1];
    long[] cost = new long[saved.length];
    MountRequests.Builder total = MountRequests.newBuilder();
    for (MemberCounts.Mount part : countsOf(mountId)) {
      for (MemberCounts.Period period : part.getPeriodsList()) {
        if (period.getStartMillis() >= first) {
          // A member's clock may be ahead.
          int index =
              (int)
                  Math.min(
                      saved.length - 1, (period.getStartMillis() - first) / window.periodMillis());
          saved[index] += period.getRequests().getSaved();
          cost[index] += cost(period.getRequests(), bucket);
          add(total, period.getRequests());
        }
      }
    }
    boolean conclusive = missing.isEmpty() && nowMillis - observed >= window.length().toMillis();
    return MountBalance.newBuilder()
        .setSinceMillis(since)
        .setTotal(total)
        .setCost(LongStream.of(cost).sum())
        .setPeriodMillis(window.periodMillis())
        .addAllSavedByPeriod(LongStream.of(saved).boxed().toList())
        .addAllCostByPeriod(LongStream.of(cost).boxed().toList())
        .setWarning(
            conclusive && !exact
                ? WasteRule.warning(path, total.build(), window, bucket).orElse("")
                : "")
        .build();
  }

  private static long cost(MountRequests requests, boolean bucket) {
    return requests.getSentMap().values().stream().mapToLong(Long::longValue).sum()
        - (bucket ? 0 : requests.getSentOrDefault(RequestCause.CHANGE.label(), 0));
  }

  private static void add(MountRequests.Builder sum, MountRequests more) {
    sum.setListings(sum.getListings() + more.getListings())
        .setLookups(sum.getLookups() + more.getLookups())
        .setSaved(sum.getSaved() + more.getSaved());
    more.getSentMap()
        .forEach((cause, count) -> sum.putSent(cause, sum.getSentOrDefault(cause, 0) + count));
  }
}

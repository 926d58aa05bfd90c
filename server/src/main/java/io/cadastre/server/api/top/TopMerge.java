package io.cadastre.server.api.top;

import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopRow;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Merges the members' reports. It adds rates and not counts, because their windows differ. */
final class TopMerge {
  private final List<TopReport> parts;
  private final Comparator<TopRow> order;
  private final int limit;

  private TopMerge(List<TopReport> parts, TopRequest.Order order, int limit) {
    this.parts = parts;
    this.limit = limit;
    Comparator<TopRow> ascending =
        switch (order) {
          case TIME -> Comparator.comparingDouble(TopRow::getSecondsPerSecond);
          case LATENCY -> Comparator.comparingLong(TopRow::getMeanMicros);
          case RATE, UNRECOGNIZED -> Comparator.comparingDouble(TopRow::getCallsPerSecond);
        };
    this.order = ascending.reversed().thenComparing(row -> key(row).toString());
  }

  static TopReport of(List<TopReport> parts, TopRequest.Order order, int limit) {
    return new TopMerge(parts, order, limit).merge();
  }

  private TopReport merge() {
    TopReport.Builder merged =
        TopReport.newBuilder()
            .setTotal(
                withMean(
                    parts.stream()
                        .map(TopReport::getTotal)
                        .reduce(TopRow.getDefaultInstance(), TopMerge::sum)))
            .addAllUsers(table(TopReport::getUsersList))
            .addAllClients(table(TopReport::getClientsList))
            .addAllOperations(table(TopReport::getOperationsList))
            .addAllPaths(table(TopReport::getPathsList))
            .setRunningTotal(parts.stream().mapToLong(TopReport::getRunningTotal).sum());
    parts.stream()
        .flatMap(part -> part.getMastersList().stream())
        .sorted(Comparator.comparing(TopMaster::getNode))
        .forEach(merged::addMasters);
    parts.stream()
        .flatMap(part -> part.getRunningList().stream())
        .sorted(Comparator.comparingLong(RunningWork::getElapsedMillis).reversed())
        .limit(limit)
        .forEach(merged::addRunning);
    return merged.build();
  }

  private List<TopRow> table(Function<TopReport, List<TopRow>> rows) {
    Map<List<String>, TopRow> byKey = new LinkedHashMap<>();
    parts.forEach(
        part -> rows.apply(part).forEach(row -> byKey.merge(key(row), row, TopMerge::sum)));
    return byKey.values().stream().map(TopMerge::withMean).sorted(order).limit(limit).toList();
  }

  private static TopRow withMean(TopRow row) {
    double served = row.getCallsPerSecond() - row.getRefusedPerSecond();
    long mean = served > 0 ? Math.round(1e6 * row.getSecondsPerSecond() / served) : 0;
    return row.toBuilder().setMeanMicros(mean).build();
  }

  private static List<String> key(TopRow row) {
    return List.of(row.getUser(), row.getHost(), row.getOperation(), row.getPath());
  }

  /** Keeps the recent call of the busier row. */
  private static TopRow sum(TopRow a, TopRow b) {
    return (a.getCallsPerSecond() >= b.getCallsPerSecond() ? a : b)
        .toBuilder()
            .setCallsPerSecond(a.getCallsPerSecond() + b.getCallsPerSecond())
            .setErrorsPerSecond(a.getErrorsPerSecond() + b.getErrorsPerSecond())
            .setRefusedPerSecond(a.getRefusedPerSecond() + b.getRefusedPerSecond())
            .setSecondsPerSecond(a.getSecondsPerSecond() + b.getSecondsPerSecond())
            .setMaxMicros(Math.max(a.getMaxMicros(), b.getMaxMicros()))
            .build();
  }
}

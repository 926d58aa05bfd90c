package io.cadastre.server.api.activity;

import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Adds up the slices of the window, the newest first, into a report. Not thread-safe. */
final class WindowSum {
  /** Right after a start, a shorter window would turn a few calls into a high rate. */
  private static final long MIN_WINDOW_NANOS = 1_000_000_000;

  private final int depth;
  private final Tally total = new Tally();
  private final Map<String, Tally> users = new HashMap<>();
  private final Map<String, Tally> clients = new HashMap<>();
  private final Map<String, Tally> operations = new HashMap<>();
  private final Map<String, Tally> paths = new HashMap<>();
  private boolean sampled;
  private long startNanos;

  WindowSum(int depth) {
    this.depth = depth;
  }

  void addEarlier(Slice slice) {
    total.addEarlier(slice.total);
    slice.users.addTo(users);
    slice.clients.addTo(clients);
    slice.operations.addTo(operations);
    slice.paths.get(depth).addTo(paths);
    sampled |= slice.isSampled();
    startNanos = slice.startNanos;
  }

  TopReport.Builder report(String node, long nowNanos) {
    long nanos = Math.max(MIN_WINDOW_NANOS, nowNanos - startNanos);
    double seconds = nanos / 1e9;
    TopReport.Builder report = TopReport.newBuilder().setTotal(total.rates(seconds));
    report.addMasters(
        TopMaster.newBuilder()
            .setNode(node)
            .setWindowMillis(nanos / 1_000_000)
            .setCallsPerSecond(total.calls() / seconds)
            .setSampled(sampled));
    heaviest(users).forEach(tally -> report.addUsers(caller(tally, seconds)));
    heaviest(clients)
        .forEach(tally -> report.addClients(caller(tally, seconds).setHost(tally.last().host())));
    heaviest(operations)
        .forEach(tally ->
            report.addOperations(tally.rates(seconds).setOperation(tally.last().operation())));
    heaviest(paths)
        .forEach(
            tally -> report.addPaths(tally.rates(seconds).setPath(tally.last().prefix(depth))));
    return report;
  }

  private static TopRow.Builder caller(Tally tally, double seconds) {
    Sample last = tally.last();
    return tally
        .rates(seconds)
        .setUser(last.user())
        .setLastOperation(last.operation())
        .setLastPath(last.path())
        .setLastAddress(last.address());
  }

  /** What this leaves out has less than 1/RANK of the calls and of the time. */
  private static Stream<Tally> heaviest(Map<String, Tally> table) {
    return Stream.concat(first(table, Tally::calls), first(table, Tally::nanos)).distinct();
  }

  private static Stream<Tally> first(Map<String, Tally> table, ToLongFunction<Tally> measure) {
    return table.values().stream()
        .sorted(Comparator.comparingLong(measure).reversed())
        .limit(HeavyHitters.RANK);
  }
}

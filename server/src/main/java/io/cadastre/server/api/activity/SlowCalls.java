package io.cadastre.server.api.activity;

import io.cadastre.core.json.Json;
import io.cadastre.server.transaction.access.Caller;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Logs calls that took too long. For each operation it logs at most one line per period, with the
 * slowest call and the number of slow ones, so an overload cannot flood the log. Callers never
 * write to the log themselves, because the applier is one of them. Thread-safe.
 */
final class SlowCalls {
  static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** These results only end a wait whose length the caller has chosen. */
  private static final Set<String> PROGRESS_REPORTS = Set.of("RUNNING", "WAITING");

  /** These operations are expected to take long. */
  private static final Set<String> LONG_OPERATIONS =
      Set.of("load_metadata", "diff", "checkpoint", "check_state", "change_members", "read_feed");

  private final long thresholdNanos;
  private final Consumer<Json> log;
  private final Map<String, Slowest> byOperation = new ConcurrentHashMap<>();
  private long flushedNanos;

  private record Slowest(Caller caller, String path, String result, long nanos, long count) {
    Slowest merge(Slowest other) {
      Slowest slower = other.nanos > nanos ? other : this;
      return new Slowest(
          slower.caller, slower.path, slower.result, slower.nanos, count + other.count);
    }
  }

  SlowCalls(long thresholdNanos, Consumer<Json> log, long nowNanos) {
    this.thresholdNanos = thresholdNanos;
    this.log = log;
    this.flushedNanos = nowNanos;
  }

  void add(Caller caller, String operation, String path, String result, long nanos) {
    if (nanos >= thresholdNanos
        && !PROGRESS_REPORTS.contains(result)
        && !LONG_OPERATIONS.contains(operation)) {
      Slowest call = new Slowest(caller, CallWindow.shortened(path), result, nanos, 1);
      byOperation.merge(operation, call, Slowest::merge);
    }
  }

  /** Logs the calls of the period, if it is over. */
  synchronized void flush(long nowNanos) {
    if (nowNanos - flushedNanos < PERIOD_NANOS) {
      return;
    }
    flushedNanos = nowNanos;
    for (String operation : new TreeSet<>(byOperation.keySet())) {
      Slowest call = byOperation.remove(operation);
      log.accept(
          Json.object()
              .put("operation", operation)
              .put("millis", TimeUnit.NANOSECONDS.toMillis(call.nanos()))
              .put("user", call.caller().user())
              .put("address", call.caller().address())
              .putIfPresent("path", call.path())
              .put("result", call.result())
              .put("slowCalls", call.count()));
    }
  }
}

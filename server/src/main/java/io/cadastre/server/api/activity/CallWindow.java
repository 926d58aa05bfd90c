package io.cadastre.server.api.activity;

import io.cadastre.core.api.proto.TopReport;
import io.cadastre.server.transaction.access.Caller;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The calls that have ended in the last 10 to 12 seconds. Thread-safe. A call that is not sampled
 * takes no lock, allocates nothing and writes no shared memory.
 */
final class CallWindow {
  static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int CLOSED_SLICES = 5;

  /** For each operation: 2,000 per second. */
  static final int SAMPLES_PER_SLICE = 4_000;

  /** Longer calls are always counted, because a few of them can make up most of the time. */
  private static final long ALWAYS_COUNTED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_PATH_CHARACTERS = 256;

  /** Bounded, because the master names the operations. */
  private final Map<String, Sampler> samplers = new ConcurrentHashMap<>();

  // Guarded by this. The closed slices, newest first, no longer change.
  private final Deque<Slice> closed = new ArrayDeque<>();
  private Slice current;

  CallWindow(long nowNanos) {
    current = new Slice(nowNanos);
  }

  void add(Caller caller, String operation, String path, String result, long nanos) {
    Sampler sampler = samplers.get(operation);
    if (sampler == null) {
      sampler = samplers.computeIfAbsent(operation, unused -> new Sampler(SAMPLES_PER_SLICE));
    }
    boolean always = nanos >= ALWAYS_COUNTED_NANOS;
    int weight = always ? 1 : sampler.weight();
    if (weight == 0) {
      return;
    }
    Sample.Outcome outcome = Sample.Outcome.of(result);
    Sample sample =
        new Sample(
            caller.user(),
            caller.address(),
            operation,
            shortened(path),
            outcome,
            outcome == Sample.Outcome.REFUSED ? 0 : nanos,
            weight);
    synchronized (this) {
      current.add(sample);
      if (!always) {
        sampler.counted(weight);
      }
    }
  }

  /** Empty for a subject that is not a path, such as a token's id. */
  static String shortened(String path) {
    if (!path.startsWith("/")) {
      return "";
    }
    if (path.length() <= MAX_PATH_CHARACTERS) {
      return path;
    }
    boolean splitsPair = Character.isLowSurrogate(path.charAt(MAX_PATH_CHARACTERS));
    return path.substring(0, MAX_PATH_CHARACTERS - (splitsPair ? 1 : 0)) + "...";
  }

  /** Starts a new slice if the current one is over. */
  synchronized void advance(long nowNanos) {
    if (nowNanos - current.startNanos < SLICE_NANOS) {
      return;
    }
    closed.addFirst(current);
    if (closed.size() > CLOSED_SLICES) {
      closed.removeLast();
    }
    current = new Slice(nowNanos);
    samplers.values().forEach(Sampler::nextSlice);
  }

  TopReport.Builder report(String node, int depth, long nowNanos) {
    WindowSum sum = new WindowSum(depth);
    List<Slice> earlier;
    synchronized (this) {
      sum.addEarlier(current);
      earlier = List.copyOf(closed);
    }
    earlier.forEach(sum::addEarlier);
    return sum.report(node, nowNanos);
  }
}

package io.cadastre.daemon.metrics;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Counts all durations of a timer in fixed buckets, for a Prometheus histogram, and passes them on
 * to the timer's reservoir. Unlike quantiles, buckets can be summed over masters and over time.
 * Thread-safe; an update takes no lock and reads no clock.
 */
public final class LatencyBuckets implements Reservoir {
  /** 1, 2.5 and 5 of each power of ten, from 10 microseconds to 500 seconds. */
  private static final long[] BOUNDS =
      LongStream.iterate(10_000, nanos -> nanos <= 100_000_000_000L, nanos -> nanos * 10)
          .flatMap(nanos -> LongStream.of(nanos, nanos * 5 / 2, nanos * 5))
          .toArray();

  /** The inclusive upper bounds. Queries name them in the label {@code le}: never change one. */
  public static final List<Long> BOUNDS_NANOS = Arrays.stream(BOUNDS).boxed().toList();

  private final LongAdder[] counts =
      Stream.generate(LongAdder::new).limit(BOUNDS.length + 1L).toArray(LongAdder[]::new);
  private final Reservoir recent;

  LatencyBuckets(Reservoir recent) {
    this.recent = recent;
  }

  @Override
  public void update(long nanos) {
    int found = Arrays.binarySearch(BOUNDS, nanos);
    counts[found >= 0 ? found : -found - 1].increment();
    recent.update(nanos);
  }

  /** The number of durations up to each bound, followed by the number of all durations. */
  List<Long> cumulativeCounts() {
    List<Long> cumulative = new ArrayList<>(counts.length);
    long total = 0;
    for (LongAdder count : counts) {
      total += count.sum();
      cumulative.add(total);
    }
    return cumulative;
  }

  @Override
  public int size() {
    return recent.size();
  }

  @Override
  public Snapshot getSnapshot() {
    return recent.getSnapshot();
  }
}

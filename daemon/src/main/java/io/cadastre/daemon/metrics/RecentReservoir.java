package io.cadastre.daemon.metrics;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.WeightedSnapshot;
import com.codahale.metrics.WeightedSnapshot.WeightedSample;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts values in buckets whose width is at most 1/16 of their value, over the last one to two
 * minutes; and sums all values ever seen. An update costs a few tens of nanoseconds and allocates
 * nothing, where Dropwizard's decaying reservoir keeps samples in a sorted map: calls are timed by
 * the hundred thousand a second here. Quantiles are exact to about 3 %, about 16 KB an instance.
 *
 * <p>Thread-safe. A value that is recorded just while the minute turns may be counted in the older
 * minute or, if its thread was held up for a whole minute, be missing from the quantiles; the sum
 * never misses one.
 *
 * <p>Dropwizard's other reservoirs either store every value of their window, or keep old values
 * while a timer is idle.
 */
final class RecentReservoir implements Reservoir {
  private static final long WINDOW_NANOS = 60_000_000_000L;

  /** Two to the power of this many buckets for each doubling of the value. */
  private static final int PRECISION_BITS = 4;

  private static final int SUB_BUCKETS = 1 << PRECISION_BITS;

  /** Values below 2 * SUB_BUCKETS have a bucket each; then SUB_BUCKETS for each further bit. */
  private static final int BUCKETS = (Long.SIZE - PRECISION_BITS) * SUB_BUCKETS;

  /** Counts of the minute that began at `startNanos`, and of the one before. */
  private record Window(long startNanos, AtomicLongArray current, AtomicLongArray previous) {}

  private final LongSupplier nanoTime;
  private final AtomicReference<Window> window;
  private final LongAdder sum = new LongAdder();

  RecentReservoir() {
    this(System::nanoTime);
  }

  RecentReservoir(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.window =
        new AtomicReference<>(
            new Window(
                nanoTime.getAsLong(), new AtomicLongArray(BUCKETS), new AtomicLongArray(BUCKETS)));
  }

  /** Records a value; a negative one counts as 0. */
  @Override
  public void update(long value) {
    long counted = Math.max(0, value);
    window().current.incrementAndGet(bucket(counted));
    sum.add(counted);
  }

  /** Sum of all values since the beginning. */
  long sum() {
    return sum.sum();
  }

  private Window window() {
    Window now = window.get();
    long age = nanoTime.getAsLong() - now.startNanos;
    if (age < WINDOW_NANOS) {
      return now;
    }
    AtomicLongArray previous = age < 2 * WINDOW_NANOS ? now.current : new AtomicLongArray(BUCKETS);
    Window next = new Window(now.startNanos + age, new AtomicLongArray(BUCKETS), previous);
    return window.compareAndSet(now, next) ? next : window.get();
  }

  static int bucket(long value) {
    if (value < 2 * SUB_BUCKETS) {
      return (int) value;
    }
    int shift = Long.SIZE - 1 - PRECISION_BITS - Long.numberOfLeadingZeros(value);
    return shift * SUB_BUCKETS + (int) (value >>> shift);
  }

  /** The value in the middle of a bucket. */
  static long middle(int bucket) {
    if (bucket < 2 * SUB_BUCKETS) {
      return bucket;
    }
    int shift = bucket / SUB_BUCKETS - 1;
    long low = (long) (bucket - shift * SUB_BUCKETS) << shift;
    return low + (1L << shift) / 2;
  }

  @Override
  public int size() {
    return getSnapshot().size();
  }

  /** The distribution, one weighted sample for each bucket that is not empty. */
  @Override
  public Snapshot getSnapshot() {
    Window now = window();
    List<WeightedSample> samples = new ArrayList<>();
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      long count = now.current.get(bucket) + now.previous.get(bucket);
      if (count > 0) {
        samples.add(new WeightedSample(middle(bucket), count));
      }
    }
    return new WeightedSnapshot(samples);
  }
}

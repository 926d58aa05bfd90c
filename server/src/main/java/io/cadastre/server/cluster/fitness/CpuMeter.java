package io.cadastre.server.cluster.fitness;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures how much the lack of CPU slows this process, so that a starved master does not pass for
 * a broken one. A sample computes for a few milliseconds, and compares the elapsed time with the
 * thread's CPU time. A load average would miss a container's quota, and count the threads that wait
 * for a frozen volume.
 *
 * <p>It takes samples only while a check fails. One thread calls {@link #take}; any thread reads.
 */
final class CpuMeter {
  /** The most by which a lack of CPU extends a waiting time. */
  static final int MAX_STRETCH = 10;

  /** The waiting times suffice for threads that get a fifth of a core. */
  private static final double TOLERATED_SLOWDOWN = 5;

  /** Several of the scheduler's time slices. */
  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The first samples outlast a report of another voter that describes a shortage just ended. */
  private static final long FIRST_PERIOD_NANOS = PERIOD_NANOS / 4;

  /** Their median ignores a sample that a garbage collection has interrupted. */
  private static final int SAMPLES = 3;

  private volatile List<Double> slowdowns = List.of();
  private volatile boolean running;
  private long startNanos;

  /** Returns whether the caller must now {@link #add} a sample. */
  boolean take(boolean needed, long now) {
    if (running) {
      return false;
    }
    if (!needed) {
      slowdowns = List.of();
      return false;
    }
    long period = slowdowns.size() < SAMPLES ? FIRST_PERIOD_NANOS : PERIOD_NANOS;
    if (!slowdowns.isEmpty() && now - startNanos < period) {
      return false;
    }
    startNanos = now;
    running = true;
    return true;
  }

  void add(double slowdown) {
    slowdowns = Stream.concat(Stream.of(slowdown), slowdowns.stream()).limit(SAMPLES).toList();
    running = false;
  }

  /** The factor for the waiting times. Until it has enough samples, it assumes the worst. */
  double stretch() {
    List<Double> latest = slowdowns;
    if (latest.size() < SAMPLES) {
      return MAX_STRETCH;
    }
    double median = latest.stream().sorted().toList().get(SAMPLES / 2);
    return Math.max(1, Math.min(MAX_STRETCH, median / TOLERATED_SLOWDOWN));
  }

  /** Returns how many times longer a computation takes now than on an idle core. */
  static double sample() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    if (!threads.isCurrentThreadCpuTimeSupported() || !threads.isThreadCpuTimeEnabled()) {
      return 1;
    }
    long start = System.nanoTime();
    long before = threads.getCurrentThreadCpuTime();
    long used;
    do {
      used = threads.getCurrentThreadCpuTime() - before;
    } while (used < WORK_NANOS);
    return (double) (System.nanoTime() - start) / used;
  }
}

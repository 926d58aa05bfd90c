package io.cadastre.server.bootstrap;

import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.FatalHandler;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Halts a process whose heap is exhausted. The JVM throws an OutOfMemoryError only when a
 * collection frees almost nothing, and can run full collections for minutes before that. Its own
 * {@code GCTimeLimit} applies only to the parallel collector.
 *
 * <p>Lack of CPU also makes collections long, so the heap must stay full as well. A full old
 * generation is not enough: the parallel collector gives it only half of the heap.
 */
final class HeapWatch {
  private static final Set<String> FULL_COLLECTORS =
      Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation");

  /** How full each pool must be after a collection, in percent. G1's old pool is the whole heap. */
  private static final Map<String, Integer> FULL_PERCENT =
      Map.of(
          "Tenured Gen",
          90,
          "Eden Space",
          50,
          "PS Old Gen",
          90,
          "PS Eden Space",
          50,
          "G1 Old Gen",
          90);

  private static final int COLLECTING_PERCENT = 75;

  /** One collection is long if the process is suspended during it. */
  private static final int MIN_COLLECTIONS = 5;

  private final GarbageCollectorMXBean collector;
  private final List<MemoryPoolMXBean> pools;
  private final Duration window;

  private HeapWatch(
      GarbageCollectorMXBean collector, List<MemoryPoolMXBean> pools, Duration window) {
    this.collector = collector;
    this.pools = pools;
    this.window = window;
  }

  /**
   * Starts the watch, unless the JVM's collector has no full collections.
   *
   * @param window how long the process may spend most of its time in them
   */
  static void start(Duration window, FatalHandler fatal) {
    List<GarbageCollectorMXBean> collectors =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(one -> FULL_COLLECTORS.contains(one.getName()))
            .toList();
    List<MemoryPoolMXBean> pools =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(one -> FULL_PERCENT.containsKey(one.getName()))
            .toList();
    if (!collectors.isEmpty() && !pools.isEmpty()) {
      HeapWatch watch = new HeapWatch(collectors.get(0), pools, window);
      Runnable task =
          () -> {
            watch.awaitExhaustion();
            fatal.halt(
                "Its heap is exhausted, and it spends most of its time collecting garbage. Restart"
                    + " it with a larger heap; see docs/operating/sizing.md#memory-budget",
                null);
          };
      Threads.vital("heap-watch", task, fatal::halt).start();
    }
  }

  private void awaitExhaustion() {
    while (true) {
      long startNanos = System.nanoTime();
      long startMillis = collector.getCollectionTime();
      long startCount = collector.getCollectionCount();
      while (true) {
        LockSupport.parkNanos(window.toNanos() / 10);
        long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
        long collectingMillis = collector.getCollectionTime() - startMillis;
        boolean judged = elapsedMillis >= window.toMillis();
        if (!isFull() || (judged && 100 * collectingMillis < COLLECTING_PERCENT * elapsedMillis)) {
          break;
        }
        if (judged && collector.getCollectionCount() - startCount >= MIN_COLLECTIONS) {
          return;
        }
      }
    }
  }

  private boolean isFull() {
    for (MemoryPoolMXBean pool : pools) {
      MemoryUsage left = pool.getCollectionUsage();
      // The parallel collector resizes its eden, and its maximum stays unreached.
      long size = pool.getName().equals("PS Eden Space") ? left.getCommitted() : left.getMax();
      if (size <= 0 || 100 * left.getUsed() < FULL_PERCENT.get(pool.getName()) * size) {
        return false;
      }
    }
    return true;
  }
}

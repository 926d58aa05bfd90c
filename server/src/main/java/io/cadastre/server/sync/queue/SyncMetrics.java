package io.cadastre.server.sync.queue;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncProgress;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** The metrics of syncs. A run adds its counts when it ends. Thread-safe. */
public final class SyncMetrics {
  final Counter marks;
  final Counter retries;
  final AbsentPathCache.Counters absent;
  private final Counter clean;
  private final Counter partial;
  private final Counter failed;
  private final Timer micros;
  private final Map<Count, LongConsumer> found = new EnumMap<>(Count.class);
  private final Map<Count, LongConsumer> written = new EnumMap<>(Count.class);

  public SyncMetrics(Metrics metrics) {
    marks = metrics.counter(MetricNames.SYNC_MARKS);
    retries = metrics.counter(MetricNames.SYNC_RETRIES);
    absent =
        new AbsentPathCache.Counters(
            metrics.counter(MetricNames.ABSENT_CACHE_HITS),
            metrics.counter(MetricNames.ABSENT_CACHE_MISSES),
            metrics.counter(MetricNames.ABSENT_CACHE_EVICTIONS));
    clean = metrics.counter(MetricNames.SYNC_RUNS, "clean");
    partial = metrics.counter(MetricNames.SYNC_RUNS, "partial");
    failed = metrics.counter(MetricNames.SYNC_RUNS, "failed");
    micros = metrics.timer(MetricNames.SYNC_MICROS);
    found.put(Count.LISTINGS, metrics.meter(MetricNames.SYNC_STORE_LISTINGS)::mark);
    found.put(Count.LOOKUPS, metrics.meter(MetricNames.SYNC_STORE_LOOKUPS)::mark);
    found.put(Count.UNCHANGED, metrics.meter(MetricNames.SYNC_UNCHANGED)::mark);
    found.put(Count.RECOGNIZED, metrics.counter(MetricNames.SYNC_RECOGNIZED)::inc);
    found.put(Count.SKIPPED, metrics.counter(MetricNames.SYNC_SKIPPED)::inc);
    found.put(Count.FAILED, metrics.counter(MetricNames.SYNC_FAILED)::inc);
    written.put(Count.CREATED, metrics.meter(MetricNames.SYNC_CREATED)::mark);
    written.put(Count.UPDATED, metrics.meter(MetricNames.SYNC_UPDATED)::mark);
    written.put(Count.REPLACED, metrics.meter(MetricNames.SYNC_REPLACED)::mark);
    written.put(Count.DELETED, metrics.meter(MetricNames.SYNC_DELETED)::mark);
  }

  /**
   * @param aborted whether the run has ended with an exception
   */
  void ended(SyncProgress progress, boolean dryRun, long nanos, boolean aborted) {
    micros.update(nanos, TimeUnit.NANOSECONDS);
    (aborted ? failed : progress.isClean() ? clean : partial).inc();
    found.forEach((count, metric) -> metric.accept(progress.sum(count)));
    if (!dryRun) {
      written.forEach((count, metric) -> metric.accept(progress.sum(count)));
    }
  }
}

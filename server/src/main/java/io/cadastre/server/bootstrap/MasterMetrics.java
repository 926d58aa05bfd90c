package io.cadastre.server.bootstrap;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Timer;
import io.cadastre.daemon.logging.Logs;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.metrics.ProcessMetrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.apply.ReadOnlyRow;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.cluster.quorum.DiskWatch;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.cluster.quorum.MemberMetrics;
import io.cadastre.server.namespace.listing.ListViews;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.mount.StoreMetrics;
import io.cadastre.server.state.mount.StoreObserver;
import io.cadastre.server.transaction.Leadership;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Registers the gauges that poll components, and creates the observers that components report to.
 */
final class MasterMetrics {
  private static final int MAX_DETACHED = 10_000;

  private MasterMetrics() {}

  /** Returns the observer of applied batches and snapshots. */
  static ApplyMetrics apply(Metrics metrics) {
    Timer micros = metrics.timer(MetricNames.APPLY_MICROS);
    Histogram batch = metrics.histogram(MetricNames.APPLY_BATCH_ENTRIES);
    Counter fenced = metrics.counter(MetricNames.JOURNAL_FENCED);
    Timer snapshots = metrics.timer(MetricNames.SNAPSHOT_MICROS);
    return new ApplyMetrics() {
      @Override
      public void batch(int entries, int operations, long bytes, long nanos) {
        micros.update(nanos, TimeUnit.NANOSECONDS);
        batch.update(entries);
      }

      @Override
      public void fenced() {
        fenced.inc();
      }

      @Override
      public void snapshot(long nanos) {
        snapshots.update(nanos, TimeUnit.NANOSECONDS);
      }
    };
  }

  /** Returns the observer of stores and their requests. */
  static StoreObserver stores(Metrics metrics) {
    return new StoreMetrics(metrics);
  }

  /** Returns the gauges that must be updated when the members change. */
  static MemberMetrics register(
      Metrics metrics,
      MasterStatus status,
      JournalMember journal,
      MasterRole role,
      DirectoryCache cache,
      ListViews views,
      DiskWatch disk) {
    metrics.gauge(MetricNames.RAFT_LEADER, () -> role.current() == null ? 0 : 1);
    metrics.gauge(MetricNames.RAFT_TERM, journal::currentTerm);
    metrics.count(MetricNames.RAFT_LEADER_CHANGES, role::leaderChanges);
    metrics.gauge(MetricNames.APPLIED_INDEX, journal::appliedRaftIndex);
    metrics.gauge(MetricNames.SNAPSHOT_INDEX, journal::snapshotIndex);
    leading(metrics, MetricNames.JOURNAL_QUEUE_OPERATIONS, role, l -> l.writer().queued());
    leading(metrics, MetricNames.JOURNAL_QUEUE_BYTES, role, l -> l.writer().queuedBytes());
    leading(
        metrics, MetricNames.JOURNAL_ENTRIES_IN_FLIGHT, role, l -> l.writer().entriesInFlight());
    leading(metrics, MetricNames.LOCKS_HELD, role, l -> l.locks().snapshot(0).locks());
    leading(metrics, MetricNames.INTENTS_OPEN, role, l -> l.intents().open());
    leading(metrics, MetricNames.INTENTS_UNSETTLED, role, l -> l.intents().unsettled().size());
    leading(metrics, MetricNames.INTENTS_ADVANCING, role, l -> l.intents().advancing());
    viewed(metrics, MetricNames.OPERATIONS_STORED, journal, AppliedView::operationCount);
    viewed(
        metrics,
        MetricNames.READ_ONLY,
        journal,
        view -> view.image(ReadOnlyRow.TABLE).getOn() ? 1 : 0);
    viewed(
        metrics,
        MetricNames.EVENTS_FAILING,
        journal,
        view -> view.image(EventRows.TABLE).failing().size());
    viewed(metrics, MetricNames.RECLAIM_PENDING, journal, MasterMetrics::detached);
    metrics.gauge(MetricNames.VIEWS_OPEN, views::size);
    metrics.count(MetricNames.VIEWS_EXPIRED, views::expired);
    metrics.count(MetricNames.LIST_ENTRIES, views::entriesSent);
    metrics.count(MetricNames.LIST_CACHE_HITS, cache.blocks().hits()::sum);
    metrics.count(MetricNames.LIST_CACHE_MISSES, cache.blocks().misses()::sum);
    metrics.gauge(MetricNames.LIST_CACHE_BYTES, cache.blocks()::bytes);
    metrics.gauge(MetricNames.DIRECTORY_CACHE_ENTRIES, cache::size);
    metrics.count(MetricNames.DIRECTORY_CACHE_HITS, cache.hits()::sum);
    metrics.count(MetricNames.DIRECTORY_CACHE_MISSES, cache.misses()::sum);
    metrics.count(MetricNames.FRESHNESS_CACHE_HITS, cache.facts().hits()::sum);
    metrics.count(MetricNames.FRESHNESS_CACHE_MISSES, cache.facts().misses()::sum);
    metrics.count(MetricNames.STORE_READS, journal.store()::viewReads);
    metrics.gauge(MetricNames.DISK_FREE_BYTES, disk::free);
    metrics.gauge(MetricNames.DISK_USED_BYTES, disk::used);
    metrics.gauge(MetricNames.DISK_LOW, () -> disk.isLow() ? 1 : 0);
    store(metrics, journal.store());
    ProcessMetrics.register(metrics);
    metrics.count(MetricNames.LOG_LINES_DROPPED, Logs::dropped);
    HealthMetrics.register(metrics, status.node(), status);
    return new MemberMetrics(metrics, journal, role);
  }

  private static void leading(
      Metrics metrics, MetricName name, MasterRole role, ToLongFunction<Leadership> value) {
    metrics.gauge(
        name,
        () -> {
          Leadership leadership = role.current();
          return leadership == null ? 0 : value.applyAsLong(leadership);
        });
  }

  private static void viewed(
      Metrics metrics, MetricName name, JournalMember journal, ToLongFunction<AppliedView> value) {
    metrics.gauge(
        name,
        () -> {
          try (AppliedView view = journal.view()) {
            return value.applyAsLong(view);
          }
        });
  }

  private static long detached(AppliedView view) {
    long count = 0;
    try (RowCursor rows = view.scan(Family.DETACHED, new byte[0], null)) {
      for (; rows.valid() && count < MAX_DETACHED; rows.next()) {
        count++;
      }
    }
    return count;
  }

  private static void store(Metrics metrics, RocksInodeStore store) {
    metrics.gauge(MetricNames.STORE_DISK_BYTES, store::diskBytes);
    metrics.gauge(
        MetricNames.STORE_MEMTABLE_BYTES, () -> sum(store, "rocksdb.cur-size-all-mem-tables"));
    // All families share one cache.
    metrics.gauge(
        MetricNames.STORE_CACHE_BYTES,
        () -> store.property(Family.CHILDREN, "rocksdb.block-cache-usage"));
    metrics.gauge(
        MetricNames.STORE_READER_BYTES, () -> sum(store, "rocksdb.estimate-table-readers-mem"));
    metrics.gauge(MetricNames.STORE_PENDING_COMPACTION_BYTES, () -> store.backlog().pendingBytes());
    metrics.gauge(MetricNames.STORE_LEVEL0_FILES, () -> store.backlog().levelZeroFiles());
    metrics.gauge(MetricNames.STORE_WRITE_STALLED, () -> store.backlog().stalled() ? 1 : 0);
    for (Family family : Family.values()) {
      metrics.gauge(
          MetricNames.STORE_ROWS,
          () -> store.property(family, "rocksdb.estimate-num-keys"),
          family.name().toLowerCase(Locale.ROOT));
    }
  }

  private static long sum(RocksInodeStore store, String property) {
    return Arrays.stream(Family.values())
        .mapToLong(family -> store.property(family, property))
        .sum();
  }
}

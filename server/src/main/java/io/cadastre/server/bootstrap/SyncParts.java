package io.cadastre.server.bootstrap;

import com.sun.management.OperatingSystemMXBean;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.Journal;
import io.cadastre.server.namespace.balance.WasteWatch;
import io.cadastre.server.namespace.upkeep.TreeChanger;
import io.cadastre.server.sync.event.Webhooks;
import io.cadastre.server.sync.pool.ListingsAhead;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.pool.SyncPool;
import io.cadastre.server.sync.queue.SyncPools;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.task.SyncSchedules;
import io.cadastre.server.sync.task.SyncTasks;
import io.cadastre.server.transaction.Failpoints;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * Wires the sync components: their pools, the syncs that callers wait for, and background syncs.
 */
record SyncParts(
    SyncPace pace,
    SyncService sync,
    SyncTasks tasks,
    TreeChanger trees,
    SyncSchedules schedules,
    Webhooks webhooks,
    WasteWatch waste) {
  /** The mounts' own limits apply first. A thread exists only while it is needed. */
  private static final int INVALIDATED_THREADS = 512;

  private static final int BATCHES_IN_FLIGHT = 4;
  private static final long BUSY_WAIT_MILLIS = 5_000;

  /** The capacity of each sync pool's queue. */
  private static final int SYNCS_WAITING = 20_000;

  /**
   * @param admission refuses runs that may not start now, for example while the disk is full
   */
  static SyncParts of(
      Configuration configuration,
      UfsParts ufs,
      ChangeParts changes,
      BalanceParts balances,
      MasterExecutors executors,
      Metrics metrics,
      Runnable admission,
      Failpoints failpoints) {
    SyncPools pools = pools(configuration, executors, metrics);
    SyncService sync =
        new SyncService(
            changes.resolver(),
            ufs.mounted(),
            configuration,
            settings(configuration, ufs.spillDirectory(), metrics),
            pools,
            metrics,
            balances.own()::compared,
            admission,
            failpoints);
    int running = configuration.get(ConfigKeys.SYNC_TASKS_RUNNING);
    return new SyncParts(
        pools.pace(),
        sync,
        new SyncTasks(sync, running, configuration.get(ConfigKeys.SYNC_TASKS_KEPT), metrics),
        new TreeChanger(
            new TreeChanger.Parts(changes.transactions(), changes.resolver(), ufs.access(), sync),
            pools.pace()::givesWay),
        new SyncSchedules(sync, running, metrics),
        new Webhooks(MemoryGauges.pool(configuration, MemoryBound.WEBHOOK_CHANGES, metrics)),
        new WasteWatch(balances.all(), sync.choices()));
  }

  private static SyncSettings settings(
      Configuration configuration, Path spillDirectory, Metrics metrics) {
    return new SyncSettings(
        configuration.get(ConfigKeys.SYNC_BATCH_RECORDS),
        BATCHES_IN_FLIGHT,
        configuration.get(ConfigKeys.SYNC_DELETES_IN_MEMORY),
        configuration.get(ConfigKeys.SYNC_DELETES_SPILL_MAX),
        spillDirectory,
        configuration.get(ConfigKeys.SYNC_CONCURRENCY_LEVEL),
        ranges(configuration),
        configuration.get(ConfigKeys.SYNC_DIRECTORIES_IN_MEMORY),
        BUSY_WAIT_MILLIS,
        configuration.get(ConfigKeys.SYNC_RETRY_TIMEOUT).toMillis(),
        MemoryGauges.pool(configuration, MemoryBound.SYNC_QUEUES, metrics),
        MemoryGauges.pool(configuration, MemoryBound.SYNC_RUNS, metrics));
  }

  private static SyncSettings.Ranges ranges(Configuration configuration) {
    return configuration.isSet(ConfigKeys.SYNC_CONCURRENCY_LEVEL)
        ? SyncSettings.Ranges.fixed(configuration.get(ConfigKeys.SYNC_CONCURRENCY_LEVEL))
        : SyncSettings.Ranges.adaptive(
            configuration.get(ConfigKeys.SYNC_EXECUTOR_POOL_SIZE),
            configuration.get(ConfigKeys.SYNC_UFS_PREFETCH_POOL_SIZE));
  }

  private static SyncPools pools(
      Configuration configuration, MasterExecutors executors, Metrics metrics) {
    SyncPool single =
        new SyncPool(
            executors.syncs, configuration.get(ConfigKeys.SYNC_ACCESS_POOL_SIZE), SYNCS_WAITING);
    SyncPool recursive =
        new SyncPool(
            executors.syncs, configuration.get(ConfigKeys.SYNC_EXECUTOR_POOL_SIZE), SYNCS_WAITING);
    ListingsAhead listings =
        new ListingsAhead(
            executors.prefetch,
            configuration.get(ConfigKeys.SYNC_STATUS_CACHE_MAX_ENTRIES),
            metrics.counter(MetricNames.SYNC_STATUS_CACHE_HITS),
            metrics.counter(MetricNames.SYNC_STATUS_CACHE_MISSES));
    metrics.gauge(MetricNames.SYNC_THREADS_BUSY, single::busy, "single");
    metrics.gauge(MetricNames.SYNC_THREADS_BUSY, recursive::busy, "recursive");
    metrics.gauge(MetricNames.SYNC_WAITING, single::waiting, "single");
    metrics.gauge(MetricNames.SYNC_WAITING, recursive::waiting, "recursive");
    metrics.gauge(MetricNames.SYNC_STATUS_CACHE_ENTRIES, listings::used);
    MemoryGauges.used(metrics, MemoryBound.PREFETCHED_ENTRIES, listings::used);
    OperatingSystemMXBean machine =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    SyncPace pace =
        new SyncPace(
            configuration.get(ConfigKeys.SYNC_REST), machine::getCpuLoad, TimeSource.system());
    metrics.gauge(MetricNames.SYNC_REST, pace::rest);
    SyncPool invalidated = new SyncPool(executors.syncs, INVALIDATED_THREADS, SYNCS_WAITING);
    return new SyncPools(single, recursive, invalidated, listings, pace);
  }

  /** Notifies the task runners when an applied entry has changed a task. */
  void follow(Journal journal) {
    journal
        .engine()
        .addListener((changes, stateIndex) -> {
          if (changes.areTasksChanged()) {
            tasks.changed(stateIndex);
            trees.changed(stateIndex);
          }
        });
  }
}

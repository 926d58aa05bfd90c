package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.namespace.balance.BareChanges;
import io.cadastre.server.namespace.balance.LocalCounts;
import io.cadastre.server.namespace.operation.StoreAccess;
import io.cadastre.server.namespace.through.StoreChangePlanner;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.IntentJournal;
import io.cadastre.server.transaction.StoreExecutor;
import io.cadastre.ufs.decorate.BreakerSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.time.Duration;

/** The stores that are mounted, and how changes reach them. */
record UfsParts(
    MountedFileSystems mounted,
    StoreExecutor executor,
    StoreAccess access,
    IntentJournal intents,
    Duration deadline,
    Path spillDirectory) {
  /** One mount may have this share of the threads: the others' calls go on if it hangs. */
  private static final int MOUNT_SHARE = 4;

  private static final int QUEUE = 1_000;

  /** After so long a wait a request without an answer counts against its store. */
  private static final Duration STORE_PATIENCE = Duration.ofSeconds(1);

  static UfsParts of(
      Configuration configuration,
      UnderFileSystems types,
      StorageParts storage,
      MasterExecutors executors,
      LocalCounts counts,
      Metrics metrics,
      Failpoints failpoints) {
    int threadsPerMount = Math.max(1, configuration.get(ConfigKeys.UFS_THREADS) / MOUNT_SHARE);
    Duration deadline = configuration.get(ConfigKeys.UFS_DEADLINE);
    MountedFileSystems mounted =
        new MountedFileSystems(
            types,
            new MountedFileSystems.Settings(
                requestsPerMount(configuration, threadsPerMount),
                deadline,
                configuration.get(ConfigKeys.UFS_LISTING_SORT_MEMORY),
                storage.spillDirectory(),
                breaker(configuration),
                configuration.get(ConfigKeys.EVENTS_SOURCES_MAX)),
            MasterMetrics.stores(metrics),
            (mount, cause) -> counts.of(mount).sent(cause));
    return new UfsParts(
        mounted,
        new StoreExecutor(executors.stores, threadsPerMount, QUEUE, System::nanoTime),
        new StoreChangePlanner(mounted, new BareChanges(counts, mounted::pageEntries)),
        new IntentJournal(executors.timer, failpoints),
        deadline,
        storage.spillDirectory());
  }

  /** Every thread that may ask a store for one mount can: what waits does so before, not there. */
  private static int requestsPerMount(Configuration configuration, int changes) {
    return changes
        + configuration.get(ConfigKeys.SYNC_EXECUTOR_POOL_SIZE)
        + configuration.get(ConfigKeys.SYNC_ACCESS_POOL_SIZE)
        + configuration.get(ConfigKeys.SYNC_UFS_PREFETCH_POOL_SIZE);
  }

  private static BreakerSettings breaker(Configuration configuration) {
    // A request that had its whole deadline, or a second of a longer one, was waited for.
    Duration deadline = configuration.get(ConfigKeys.UFS_DEADLINE).multipliedBy(9).dividedBy(10);
    return new BreakerSettings(
        configuration.get(ConfigKeys.UFS_BREAKER_FAILURES),
        configuration.get(ConfigKeys.UFS_BREAKER_WINDOW),
        configuration.get(ConfigKeys.UFS_BREAKER_PAUSE_MIN),
        configuration.get(ConfigKeys.UFS_BREAKER_PAUSE_MAX),
        deadline.compareTo(STORE_PATIENCE) < 0 ? deadline : STORE_PATIENCE);
  }
}

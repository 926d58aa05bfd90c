package io.cadastre.server.bootstrap;

import io.cadastre.core.thread.ThreadShare;
import io.cadastre.core.thread.Threads;
import io.cadastre.server.state.admission.FairExecutor;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The master's thread pools. All but `syncs` and `timer` have a fixed size and a bounded queue.
 * Their threads are named daemon threads.
 */
final class MasterExecutors implements AutoCloseable {
  private static final int PLANNER_QUEUE = 20_000;
  private static final int STORE_QUEUE = 1_000;
  private static final int ADMIN_QUEUE = 64;

  /** A count keeps its thread for long, so the scan pool has threads for several busy users. */
  private static final int BUSY_SCAN_USERS = 3;

  private final ThreadPoolExecutor plannerPool;
  private final ThreadPoolExecutor scanPool;

  /** Plans operations and serves reads. */
  final FairExecutor planner;

  /** Builds responses and passes them to the network. */
  final ThreadPoolExecutor responders;

  /** Runs calls that read many rows, such as listings and counts. */
  final FairExecutor scans;

  /** Runs admin calls that wait for the disk or the quorum. */
  final ThreadPoolExecutor admin;

  /** Runs tasks that send requests to a store. */
  final ThreadPoolExecutor stores;

  /** Runs syncs and their helpers. `SyncPool` bounds their number. */
  final ExecutorService syncs;

  /** Prefetches listings, bounded by `ListingsAhead`; null if prefetching is off. */
  final ThreadShare prefetch;

  /** Runs short scheduled tasks. */
  final ScheduledExecutorService timer;

  MasterExecutors(String node, int plannerThreads, int storeThreads, int prefetchThreads) {
    plannerPool = pool(node + "-plan", plannerThreads, PLANNER_QUEUE);
    planner = new FairExecutor(plannerPool, plannerThreads, plannerThreads, PLANNER_QUEUE);
    responders = pool(node + "-respond", 2, PLANNER_QUEUE);
    int scansPerUser = Math.max(4, plannerThreads);
    int scanThreads = BUSY_SCAN_USERS * scansPerUser;
    scanPool = pool(node + "-scan", scanThreads, PLANNER_QUEUE);
    scans = new FairExecutor(scanPool, scanThreads, scansPerUser, PLANNER_QUEUE);
    admin = pool(node + "-admin", 4, ADMIN_QUEUE);
    stores = pool(node + "-store", storeThreads, STORE_QUEUE);
    syncs = Executors.newCachedThreadPool(Threads.numbered(node + "-sync"));
    prefetch = prefetchThreads == 0 ? null : new ThreadShare(node + "-prefetch", prefetchThreads);
    timer = Threads.scheduler(1, Threads.numbered(node + "-timer"));
  }

  private static ThreadPoolExecutor pool(String name, int threads, int queue) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            60,
            TimeUnit.SECONDS,
            queue > 1_000 ? new LinkedBlockingQueue<>(queue) : new ArrayBlockingQueue<>(queue),
            Threads.numbered(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  @Override
  public void close() {
    planner.close();
    scans.close();
    for (ExecutorService executor :
        new ExecutorService[] {plannerPool, responders, scanPool, admin, stores, syncs, timer}) {
      executor.shutdownNow();
    }
    if (prefetch != null) {
      prefetch.close();
    }
  }
}

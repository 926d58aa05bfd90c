package io.cadastre.daemon.metrics;

/** The metrics of metadata sync. */
public interface SyncMetricNames {
  MetricGroup SYNC = new MetricGroup("Metadata sync");
  MetricName SYNC_RUNS =
      SYNC.counter("cadastre.sync.runs", "result")
          .unit("syncs")
          .advice("If the results partial and failed rise, a store is failing.")
          .help("Finished syncs.");
  MetricName SYNC_MICROS = SYNC.timer("cadastre.sync.micros").help("Duration of a sync.");
  MetricName SYNC_STORE_LISTINGS =
      SYNC.meter("cadastre.sync.store.listings")
          .unit("requests")
          .help("Listing requests that syncs sent to stores.");
  MetricName SYNC_STORE_LOOKUPS =
      SYNC.meter("cadastre.sync.store.lookups")
          .unit("requests")
          .help("Lookups of single paths that syncs sent to stores.");
  MetricName SYNC_CREATED =
      SYNC.meter("cadastre.sync.created").unit("inodes").help("Inodes that syncs created.");
  MetricName SYNC_UPDATED =
      SYNC.meter("cadastre.sync.updated").unit("inodes").help("Inodes that syncs updated.");
  MetricName SYNC_REPLACED =
      SYNC.meter("cadastre.sync.replaced")
          .unit("inodes")
          .help("Inodes that syncs replaced with one of another type.");
  MetricName SYNC_DELETED =
      SYNC.meter("cadastre.sync.deleted").unit("inodes").help("Inodes that syncs deleted.");
  MetricName SYNC_UNCHANGED =
      SYNC.meter("cadastre.sync.unchanged")
          .unit("inodes")
          .help("Inodes that syncs compared and left unchanged.");
  MetricName SYNC_RECOGNIZED =
      SYNC.counter("cadastre.sync.recognized")
          .unit("inodes")
          .help("Unchanged inodes that syncs recognized by a digest, without reading their rows.");
  MetricName SYNC_SKIPPED =
      SYNC.counter("cadastre.sync.skipped")
          .unit("inodes")
          .help("Updates that syncs skipped because the inode changed concurrently.");
  MetricName SYNC_FAILED =
      SYNC.counter("cadastre.sync.failed")
          .unit("paths")
          .advice("If it rises, a store is failing.")
          .help("Paths that a sync could not read or write.");
  MetricName SYNC_RETRIES =
      SYNC.counter("cadastre.sync.retries")
          .unit("requests")
          .advice("If it rises, an object store is failing or throttling, and loads are slower.")
          .help("Failed store requests that a recursive sync retried.");
  MetricName SYNC_MARKS =
      SYNC.counter("cadastre.sync.marks")
          .unit("marks")
          .help("Sync marks, which record that a path was compared, written to the journal.");
  MetricName SYNC_MARKS_WAITING =
      SYNC.gauge("cadastre.sync.marks.waiting")
          .unit("marks")
          .help("Sync marks that wait for the journal.");
  MetricName SYNC_THREADS_BUSY =
      SYNC.gauge("cadastre.sync.threads.busy", "kind").unit("threads").help("Busy sync threads.");
  MetricName SYNC_INVALIDATED_RUNS =
      SYNC.counter("cadastre.sync.invalidated.runs", "result")
          .unit("syncs")
          .advice("If `failed` rises, the leader's log names the mount and the reason.")
          .help("Background syncs of an invalidated directory or subtree: `ok` or `failed`.");
  MetricName SYNC_INVALIDATED_LAG =
      SYNC.gauge("cadastre.sync.invalidated.lag.seconds")
          .unit("seconds")
          .advice(
              "If it keeps rising, a store fails, or the mount's `requests.concurrency` or"
                  + " `cadastre.master.metadata.sync.invalidated.rate` is too low.")
          .help(
              "On the leader: how far the background sync of invalidated paths is behind, on the"
                  + " slowest mount. It is 0 to 2 when nothing is waiting.");
  MetricName BACK_PRESSURE =
      SYNC.gauge("cadastre.back.pressure", "cause")
          .unit("0 or 1")
          .advice("If it is 1 for most of a load, the cause limits the rate of that load.")
          .help(
              "1 while loads and other background writes slow down, because the cause is behind:"
                  + " `compaction`, `follower` or `archive`.");
  MetricName SYNC_REST =
      SYNC.gauge("cadastre.sync.rest")
          .unit("factor")
          .advice(
              "Above 0, syncs are throttled (`cadastre.master.metadata.sync.rest`). If that"
                  + " lasts for hours, the master needs more processors.")
          .help(
              "How long recursive syncs pause, as a multiple of their working time, to leave"
                  + " CPU to calls.");
  MetricName SYNC_WAITING =
      SYNC.gauge("cadastre.sync.waiting", "kind")
          .unit("syncs")
          .advice(
              "If it stays above 0, raise `cadastre.master.metadata.sync.executor.pool.size`"
                  + " for recursive syncs, or `cadastre.master.metadata.sync.access.pool.size` for"
                  + " single ones.")
          .help("Syncs that wait for a thread.");
  MetricName SYNC_READ_AHEAD_DIRECTORIES =
      SYNC.counter("cadastre.sync.read.ahead.directories")
          .unit("directories")
          .help("Directories that were read ahead because callers listed their neighbors.");
  MetricName SYNC_READ_AHEAD_USED =
      SYNC.counter("cadastre.sync.read.ahead.used")
          .unit("directories")
          .help(
              "Directories that were read ahead and then listed. A listing that a follower serves"
                  + " by itself is not counted.");
  MetricName SYNC_STATUS_CACHE_HITS =
      SYNC.counter("cadastre.sync.status.cache.hits")
          .unit("listings")
          .help("Store listings that were already prefetched when a sync needed them.");
  MetricName SYNC_STATUS_CACHE_MISSES =
      SYNC.counter("cadastre.sync.status.cache.misses")
          .unit("listings")
          .advice(
              "If misses dominate on a slow store, raise"
                  + " `cadastre.master.metadata.sync.ufs.prefetch.pool.size` or"
                  + " `cadastre.master.metadata.sync.status.cache.max.entries`.")
          .help("Store listings that a sync had to wait for.");
  MetricName SYNC_STATUS_CACHE_ENTRIES =
      SYNC.gauge("cadastre.sync.status.cache.entries")
          .unit("entries")
          .help("Store entries that are prefetched or being prefetched.");
  MetricName ABSENT_CACHE_HITS =
      SYNC.counter("cadastre.sync.absent.cache.hits")
          .unit("lookups")
          .help("Store lookups that were avoided because the path was cached as absent.");
  MetricName ABSENT_CACHE_MISSES =
      SYNC.counter("cadastre.sync.absent.cache.misses")
          .unit("lookups")
          .help("Lookups of unknown paths that went to the store.");
  MetricName ABSENT_CACHE_ENTRIES =
      SYNC.gauge("cadastre.sync.absent.cache.entries")
          .unit("paths")
          .help("Paths that are cached as absent.");
  MetricName ABSENT_CACHE_EVICTIONS =
      SYNC.counter("cadastre.sync.absent.cache.evictions")
          .unit("paths")
          .advice(
              "With many evictions and few hits, raise"
                  + " `cadastre.master.metadata.sync.absent.cache.max.entries`.")
          .help("Paths that were evicted because the cache of absent paths was full.");
  MetricName KEY_HISTORY_FORGOTTEN =
      SYNC.counter("cadastre.keys.history.forgotten", "kind")
          .unit("entries")
          .advice(
              "If it rises while the gateway refuses correct plans as stale, raise the masters'"
                  + " heap.")
          .help("Pages, resizes and writes that the leader's full history of keys has forgotten.");
  MetricName SYNC_TASKS_RUNNING =
      SYNC.gauge("cadastre.sync.tasks.running")
          .unit("loads")
          .help("Background loads that are running on this master.");
  MetricName SYNC_TASKS_WAITING =
      SYNC.gauge("cadastre.sync.tasks.waiting")
          .unit("loads")
          .advice(
              "If it stays above 0, consider raising"
                  + " `cadastre.master.metadata.sync.tasks.running`.")
          .help("Background loads that wait for others to finish.");
  MetricName SYNC_TASKS_ENDED =
      SYNC.counter("cadastre.sync.tasks.ended", "state")
          .unit("loads")
          .advice("Investigate the state FAILED.")
          .help("Background loads that finished under this leader.");
  MetricName SYNC_SCHEDULE_RUNS =
      SYNC.counter("cadastre.sync.schedule.runs")
          .unit("syncs")
          .help("Scheduled syncs that were started.");
  MetricName SYNC_SCHEDULE_LATE_SECONDS =
      SYNC.gauge("cadastre.sync.schedule.late.seconds")
          .unit("seconds")
          .advice("Above 0, a path is older than its schedule allows.")
          .help(
              "The time by which the most overdue path exceeds its sync schedule; 0 if none"
                  + " does.");
}

package io.cadastre.daemon.metrics;

/** The metrics of path locks and listings. */
public interface NamespaceMetricNames {
  MetricGroup LOCKS = new MetricGroup("Locks");
  MetricName LOCK_WAIT_MICROS =
      LOCKS
          .timer("cadastre.locks.wait.micros")
          .advice(
              "If it or the number of timeouts rises, callers are waiting for each other or for"
                  + " a store.")
          .help("Time spent waiting for contended path locks.");
  MetricName LOCK_TIMEOUTS =
      LOCKS
          .counter("cadastre.locks.timeouts")
          .unit("operations")
          .help("Operations that timed out waiting for a path lock.");
  MetricName LOCKS_HELD =
      LOCKS
          .gauge("cadastre.locks.held")
          .unit("locks")
          .help("Shared and exclusive path locks that are held.");

  MetricGroup LISTINGS = new MetricGroup("Listings");
  MetricName VIEWS_OPEN =
      LISTINGS
          .gauge("cadastre.views.open")
          .unit("views")
          .advice("Near `cadastre.master.list.views.max`, new listings are queued.")
          .help("Point-in-time views that listings hold open.");
  MetricName VIEWS_EXPIRED =
      LISTINGS
          .counter("cadastre.views.expired")
          .unit("views")
          .advice(
              "If it rises, listings exceed `cadastre.master.list.view.idle` or"
                  + " `cadastre.master.list.view.ttl`, or stall while others wait for a view.")
          .help("Views that were closed before their listing finished.");
  MetricName LIST_ENTRIES =
      LISTINGS
          .counter("cadastre.list.entries")
          .unit("entries")
          .help("Entries returned by listings.");
  MetricName LIST_CACHE_HITS =
      LISTINGS
          .counter("cadastre.list.cache.hits")
          .unit("blocks")
          .advice(
              "If the hit rate is low although the listed directories rarely change, raise"
                  + " `cadastre.master.list.cache.size`.")
          .help("Blocks of directory entries that were found in the cache.");
  MetricName LIST_CACHE_MISSES =
      LISTINGS
          .counter("cadastre.list.cache.misses")
          .unit("blocks")
          .help("Blocks of directory entries that were read from the inode store.");
  MetricName LIST_CACHE_BYTES =
      LISTINGS
          .gauge("cadastre.list.cache.bytes")
          .unit("bytes")
          .help("The estimated heap of the cached blocks.");
}

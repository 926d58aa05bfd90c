package io.cadastre.daemon.metrics;

/** The metrics of the inode store and its caches. */
public interface InodeStoreMetricNames {
  MetricGroup INODE_STORE = new MetricGroup("Inode store");
  MetricName STORE_DISK_BYTES =
      INODE_STORE
          .gauge("cadastre.store.disk.bytes")
          .unit("bytes")
          .help("Size of the inode store's files.");
  MetricName STORE_MEMTABLE_BYTES =
      INODE_STORE
          .gauge("cadastre.store.memtable.bytes")
          .unit("bytes")
          .help("Memory for rows that are not yet flushed to a file.");
  MetricName STORE_CACHE_BYTES =
      INODE_STORE
          .gauge("cadastre.store.cache.bytes")
          .unit("bytes")
          .help("Memory used by the block cache.");
  MetricName STORE_READER_BYTES =
      INODE_STORE
          .gauge("cadastre.store.reader.bytes")
          .unit("bytes")
          .help("Memory for indexes and filters outside the block cache.");
  MetricName STORE_PENDING_COMPACTION_BYTES =
      INODE_STORE
          .gauge("cadastre.store.pending.compaction.bytes")
          .unit("bytes")
          .advice("If it keeps rising, the disk is too slow for the write load.")
          .help("Data that waits for compaction.");
  MetricName STORE_LEVEL0_FILES =
      INODE_STORE
          .gauge("cadastre.store.level.zero.files")
          .unit("files")
          .advice("Loads slow down at 12, all writes slow down at 24, and writes stop at 48.")
          .help("Files in level 0 that wait for compaction, in the column family with the most.");
  MetricName STORE_WRITE_STALLED =
      INODE_STORE
          .gauge("cadastre.store.write.stalled")
          .unit("0 or 1")
          .advice("It should be 0.")
          .help("1 while the inode store stalls writes.");
  MetricName STORE_ROWS =
      INODE_STORE
          .gauge("cadastre.store.rows", "family")
          .unit("rows")
          .help("Estimated number of rows in the column family.");
  MetricName STORE_READS =
      INODE_STORE
          .counter("cadastre.store.reads")
          .unit("reads")
          .help("Lookups and scans of the inode store, except those that apply the journal.");
  MetricName DIRECTORY_CACHE_HITS =
      INODE_STORE
          .counter("cadastre.directory.cache.hits")
          .unit("lookups")
          .advice("If the hit rate is low, raise `cadastre.master.directory.cache.entries`.")
          .help("Directories that were found in the directory cache.");
  MetricName DIRECTORY_CACHE_MISSES =
      INODE_STORE
          .counter("cadastre.directory.cache.misses")
          .unit("lookups")
          .help("Directories that were read from the inode store.");
  MetricName DIRECTORY_CACHE_ENTRIES =
      INODE_STORE
          .gauge("cadastre.directory.cache.entries")
          .unit("directories")
          .help("Directories in the directory cache.");
  MetricName FRESHNESS_CACHE_HITS =
      INODE_STORE
          .counter("cadastre.freshness.cache.hits")
          .unit("lookups")
          .advice("If the hit rate is low, raise `cadastre.master.directory.cache.entries`.")
          .help("Sync marks and table layouts of mounted directories that were found in memory.");
  MetricName FRESHNESS_CACHE_MISSES =
      INODE_STORE
          .counter("cadastre.freshness.cache.misses")
          .unit("lookups")
          .help(
              "Sync marks and table layouts of mounted directories that were read from the inode"
                  + " store.");
  MetricName TOTALS_COMPLETE =
      INODE_STORE
          .gauge("cadastre.totals.complete")
          .unit("0 or 1")
          .advice(
              "While it is 0, the master serves no calls. After an upgrade or a restore, its state"
                  + " in `cadastre report` shows the migration.")
          .help("1 if every directory has its totals, otherwise 0.");
  MetricName TOTALS_COUNTED =
      INODE_STORE
          .gauge("cadastre.totals.counted")
          .unit("entries")
          .help(
              "Existing entries that the count after an upgrade has added to the directory totals;"
                  + " 0 when no count is running.");
  MetricName RECLAIMED_ENTRIES =
      INODE_STORE
          .meter("cadastre.reclaim.entries")
          .unit("entries")
          .help("Entries of deleted directories that were reclaimed.");
  MetricName RECLAIM_PENDING =
      INODE_STORE
          .gauge("cadastre.reclaim.pending")
          .unit("directories")
          .advice(
              "Investigate if it rises while no entries are reclaimed. Reclaiming runs at a"
                  + " tenth of its rate while `cadastre_sync_rest` is above 0.")
          .help("Deleted directories that wait to be reclaimed; 10000 means that many or more.");
}

package io.cadastre.journal.store;

/**
 * The background work that RocksDB has yet to do.
 *
 * @param levelZeroFiles of the family that has the most
 * @param pendingBytes that compactions must rewrite, in all families
 * @param unflushedBuffers full write buffers of the family that has the most
 * @param stalled whether RocksDB delays or stops writes
 */
public record CompactionBacklog(
    long levelZeroFiles, long pendingBytes, long unflushedBuffers, boolean stalled) {
  static CompactionBacklog of(RocksInodeStore store) {
    long files = 0;
    long bytes = 0;
    long buffers = 0;
    for (Family family : Family.values()) {
      files = Math.max(files, store.property(family, "rocksdb.num-files-at-level0"));
      bytes += store.property(family, "rocksdb.estimate-pending-compaction-bytes");
      buffers = Math.max(buffers, store.property(family, "rocksdb.num-immutable-mem-table"));
    }
    // These two describe the whole database.
    boolean stalled =
        store.property(Family.CHILDREN, "rocksdb.is-write-stopped") > 0
            || store.property(Family.CHILDREN, "rocksdb.actual-delayed-write-rate") > 0;
    return new CompactionBacklog(files, bytes, buffers, stalled);
  }

  /** Whether writes that can wait should do so, to keep RocksDB from stalling all writes. */
  public boolean isHigh() {
    return stalled
        || levelZeroFiles >= RocksOptions.SLOWDOWN_FILES / 2
        || pendingBytes >= RocksOptions.SLOWDOWN_PENDING_BYTES / 2
        || unflushedBuffers >= RocksOptions.WRITE_BUFFERS - 1;
  }
}

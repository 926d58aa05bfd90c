package io.cadastre.journal.store;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;

/**
 * Limits of the inode store.
 *
 * @param blockCacheBytes cache of uncompressed blocks, shared by all families
 * @param writeBufferBytes memtable of each of the two large families; the small ones get an eighth
 * @param maxWalBytes RocksDB's own log is cut when it grows beyond this, which bounds the work of a
 *     restart
 * @param backgroundThreads for flushes and compactions together
 * @param openFiles data files that stay open
 */
public record StoreSettings(
    long blockCacheBytes,
    long writeBufferBytes,
    long maxWalBytes,
    int backgroundThreads,
    int openFiles) {
  private static final long MAX_OFFLINE_CACHE_BYTES = 1L << 30;

  /** With the threads and open files that a small store needs. */
  public StoreSettings(long blockCacheBytes, long writeBufferBytes, long maxWalBytes) {
    this(blockCacheBytes, writeBufferBytes, maxWalBytes, 2, 512);
  }

  /** Fixed settings, for measurements that must not depend on the machine. */
  public static StoreSettings defaults() {
    return new StoreSettings(64L << 20, 32L << 20, 128L << 20);
  }

  /** The settings of a master. */
  public static StoreSettings of(Configuration configuration) {
    return new StoreSettings(
        configuration.get(ConfigKeys.STORE_BLOCK_CACHE),
        configuration.get(ConfigKeys.STORE_WRITE_BUFFER),
        configuration.get(ConfigKeys.STORE_MAX_WAL),
        configuration.get(ConfigKeys.STORE_BACKGROUND_THREADS),
        configuration.get(ConfigKeys.STORE_OPEN_FILES));
  }

  /**
   * The settings of offline tools: a master's defaults on this machine, with a smaller cache. The
   * tools mostly scan, and may run beside a master.
   */
  public static StoreSettings offline() {
    StoreSettings master = of(Configuration.defaults());
    return new StoreSettings(
        Math.max(16L << 20, Math.min(MAX_OFFLINE_CACHE_BYTES, master.blockCacheBytes / 4)),
        master.writeBufferBytes,
        master.maxWalBytes,
        master.backgroundThreads,
        master.openFiles);
  }
}

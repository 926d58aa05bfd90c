package io.cadastre.journal.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;

/**
 * Translates {@link StoreSettings} into RocksDB's options, and owns the native objects behind them.
 * Close it after the database.
 */
final class RocksOptions implements AutoCloseable {
  /** RocksDB delays writes when a family has this many files in level 0. */
  static final int SLOWDOWN_FILES = 24;

  /** It also delays them when compactions have this many bytes to rewrite. */
  static final long SLOWDOWN_PENDING_BYTES = 64L << 30;

  /** It stops them when this many write buffers of a family are full. */
  static final int WRITE_BUFFERS = 3;

  /** A shard must hold the whole filters, of several MB, in files that older releases wrote. */
  private static final long MIN_SHARD_BYTES = 16L << 20;

  private static final int MIN_SHARD_BITS = 2;
  private static final int MAX_SHARD_BITS = 6;
  private static final int MAX_SUBCOMPACTIONS = 4;

  /**
   * A scan steps over each deleted row until a compaction drops it. This many in one place start
   * that compaction. Fewer would cost more in rewrites of the base level than scans save.
   */
  static final int MAX_DELETED_ROWS = 8_192;

  /** Above the eight versions of one row that a scan steps over before it seeks. */
  private static final int MAX_HIDDEN_PER_ROW = 32;

  private final List<AbstractNativeReference> owned = new ArrayList<>();
  private final StoreSettings settings;
  private final Cache cache;
  private final BloomFilter bloom;

  RocksOptions(StoreSettings settings) {
    this.settings = settings;
    long shards = Math.max(1, settings.blockCacheBytes() / MIN_SHARD_BYTES);
    int bits = Long.SIZE - 1 - Long.numberOfLeadingZeros(shards);
    int shardBits = Math.max(MIN_SHARD_BITS, Math.min(MAX_SHARD_BITS, bits));
    // Filters and indexes have priority in half of the cache.
    cache = own(new LRUCache(settings.blockCacheBytes(), shardBits, false, 0.5));
    bloom = own(new BloomFilter(10, false));
  }

  DBOptions database(boolean readOnly) {
    return own(new DBOptions())
        .setCreateIfMissing(!readOnly)
        .setCreateMissingColumnFamilies(!readOnly)
        .setParanoidChecks(true)
        .setMaxTotalWalSize(settings.maxWalBytes())
        // A start need not write, and then compact, what the logs hold already.
        .setAvoidFlushDuringRecovery(true)
        .setMaxBackgroundJobs(settings.backgroundThreads())
        .setMaxSubcompactions(Math.min(MAX_SUBCOMPACTIONS, settings.backgroundThreads() / 2))
        .setBytesPerSync(1 << 20)
        .setMaxOpenFiles(settings.openFiles())
        .setKeepLogFileNum(3)
        .setMaxLogFileSize(8 << 20)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setDumpMallocStats(false)
        .setStatsDumpPeriodSec(0);
  }

  /** The family that RocksDB requires. It stays empty. */
  ColumnFamilyDescriptor defaultFamily() {
    return new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions(1 << 20));
  }

  ColumnFamilyDescriptor family(Family family) {
    long buffer =
        family == Family.CHILDREN || family == Family.OPERATIONS
            ? settings.writeBufferBytes()
            : Math.max(1 << 20, settings.writeBufferBytes() / 8);
    return new ColumnFamilyDescriptor(KeyNames.utf8(family.storedName()), familyOptions(buffer));
  }

  private ColumnFamilyOptions familyOptions(long writeBuffer) {
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setBlockSize(8 << 10)
            .setFilterPolicy(bloom)
            .setFormatVersion(6)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            // Partitioned, so that a cache miss reads one block however large the store has grown.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setMetadataBlockSize(32 << 10)
            .setPinTopLevelIndexAndFilter(true);
    return own(purgingDeletedRows())
        .setWriteBufferSize(writeBuffer)
        // The first read after a range delete sorts all range deletes of the memtable again.
        .setMemtableMaxRangeDeletions(1_000)
        .setMaxWriteBufferNumber(WRITE_BUFFERS)
        .setLevel0SlowdownWritesTrigger(SLOWDOWN_FILES)
        .setLevel0StopWritesTrigger(2 * SLOWDOWN_FILES)
        .setSoftPendingCompactionBytesLimit(SLOWDOWN_PENDING_BYTES)
        // Most lookups of the applier are for rows that must not be there.
        .setMemtablePrefixBloomSizeRatio(0.1)
        .setMemtableWholeKeyFiltering(true)
        .setLevelCompactionDynamicLevelBytes(true)
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
        .setTableFormatConfig(table)
        // As large as what is merged into it at once; RocksDB's defaults are for buffers of 64 MB.
        .setMaxBytesForLevelBase(4 * writeBuffer)
        .setTargetFileSizeBase(writeBuffer)
        .setTargetFileSizeMultiplier(2);
  }

  /**
   * Options that flush a memtable in which a scan has met many deleted rows, and compact each file
   * that has a run of them. The Java API can set these options only as text.
   */
  private static ColumnFamilyOptions purgingDeletedRows() {
    Properties text = new Properties();
    // In a memtable, a deleted row is its tombstone and its hidden value.
    text.setProperty("memtable_op_scan_flush_trigger", String.valueOf(2 * MAX_DELETED_ROWS));
    text.setProperty("memtable_avg_op_scan_flush_trigger", String.valueOf(MAX_HIDDEN_PER_ROW));
    text.setProperty(
        "table_properties_collectors",
        "{{id=CompactOnDeletionCollector;window_size="
            + 2 * MAX_DELETED_ROWS
            + ";deletion_trigger="
            + MAX_DELETED_ROWS
            + "}}");
    return Objects.requireNonNull(
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(text), "RocksDB refuses an option");
  }

  private <T extends AbstractNativeReference> T own(T object) {
    owned.add(object);
    return object;
  }

  @Override
  public void close() {
    for (int i = owned.size() - 1; i >= 0; i--) {
      owned.get(i).close();
    }
  }
}

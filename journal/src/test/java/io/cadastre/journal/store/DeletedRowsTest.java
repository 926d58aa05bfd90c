package io.cadastre.journal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A directory through which files pass, as through a queue. The cost of a listing is the number of
 * rows that RocksDB steps over. It rises until each compaction, so the test compares averages.
 */
class DeletedRowsTest {
  /** At 1,000,000, the test compares the listings before 100,000 files with the last ones. */
  private static final int FILES = Integer.getInteger("cadastre.test.queue.files", 100_000);

  private static final int FILES_PER_LISTING = 2_000;
  private static final int LISTINGS_PER_PERIOD = 15;
  private static final int QUEUE_LENGTH = 100;
  private static final long QUEUE = 2;
  private static final byte[] ROW = new byte[100];

  @TempDir Path directory;

  @ParameterizedTest(name = "ascending names: {0}")
  @ValueSource(booleans = {true, false})
  void aQueueDoesNotSlowDownWithTheFilesThatHavePassed(boolean ascending) throws RocksDBException {
    StoreSettings settings = new StoreSettings(16 << 20, 16 << 20, 128 << 20);
    long[] skipped = new long[FILES / FILES_PER_LISTING];
    try (RocksInodeStore store = RocksInodeStore.open(directory.resolve("store"), settings);
        // The counters belong to the thread, so any database can read them.
        RocksDB counters = RocksDB.open(directory.resolve("counters").toString())) {
      StoreBatch batch = new StoreBatch(store);
      for (int file = 0; file < FILES; file++) {
        batch.put(Family.CHILDREN, key(file, ascending), ROW);
        if (file >= QUEUE_LENGTH) {
          batch.delete(Family.CHILDREN, key(file - QUEUE_LENGTH, ascending));
        }
        if ((file + 1) % QUEUE_LENGTH == 0) {
          batch.commit();
        }
        if ((file + 1) % FILES_PER_LISTING == 0) {
          awaitCompactions(store);
          skipped[file / FILES_PER_LISTING] = list(store, counters);
        }
      }
    }
    long early = average(skipped, Math.max(LISTINGS_PER_PERIOD, skipped.length / 10));
    long late = average(skipped, skipped.length);
    System.out.printf("Rows skipped by a listing: %d early, %d late%n", early, late);
    assertThat(early).isPositive();
    assertThat(late).isLessThan(2 * early).isLessThan(32_000);
  }

  private static byte[] key(int file, boolean ascending) {
    long number = ascending ? (1L << 40) + file : file * 0x9E3779B97F4A7C15L;
    return KeyLayout.child(QUEUE, "message-" + Long.toHexString(number));
  }

  private static void awaitCompactions(RocksInodeStore store) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .until(() ->
            Stream.of("num-immutable-mem-table", "compaction-pending", "num-running-compactions")
                .allMatch(name -> store.property(Family.CHILDREN, "rocksdb." + name) == 0));
  }

  /** Returns the number of rows that the listing has stepped over. */
  private static long list(RocksInodeStore store, RocksDB counters) {
    counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
    PerfContext counts = counters.getPerfContext();
    counts.reset();
    int listed = 0;
    try (RowCursor rows =
        store.scan(Family.CHILDREN, KeyLayout.id(QUEUE), KeyLayout.id(QUEUE + 1))) {
      for (; rows.valid(); rows.next()) {
        listed++;
      }
    }
    assertThat(listed).isEqualTo(QUEUE_LENGTH);
    counters.setPerfLevel(PerfLevel.DISABLE);
    return counts.getInternalKeySkippedCount() + counts.getInternalDeleteSkippedCount();
  }

  private static long average(long[] skipped, int end) {
    return Arrays.stream(skipped, end - LISTINGS_PER_PERIOD, end).sum() / LISTINGS_PER_PERIOD;
  }
}

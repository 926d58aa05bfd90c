package io.cadastre.journal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A lookup in a store of many rows reads a block or two. With filters of whole files in a cache of
 * small parts it read megabytes, and took a hundred times as long as it should.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class StoreLookupTest {
  private static final int ROWS = 1_000_000;
  private static final StoreSettings SMALL = new StoreSettings(4 << 20, 4 << 20, 16 << 20);

  @TempDir Path directory;
  private final Random random = new Random(7);

  @Test
  void aLookupAmongManyRowsTakesMicroseconds() {
    try (RocksInodeStore store = RocksInodeStore.open(directory, SMALL)) {
      fill(store);
      assertThat(microsOfALookup(store)).isLessThan(150);
    }
  }

  private void fill(RocksInodeStore store) {
    StoreBatch batch = new StoreBatch(store);
    byte[] row = new byte[120];
    for (int i = 0; i < ROWS; i++) {
      ByteBuffer.wrap(row).putLong(i).putLong(random.nextLong());
      batch.put(Family.CHILDREN, key(i), row.clone());
      if (i % 1_000 == 999) {
        batch.commit();
      }
    }
  }

  /** Processor time, and the best of ten, since other work on the machine only adds to it. */
  private double microsOfALookup(RocksInodeStore store) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    double best = Double.MAX_VALUE;
    for (int pass = 0; pass < 10; pass++) {
      int count = 3_000;
      long start = threads.getCurrentThreadCpuTime();
      for (int i = 0; i < count; i++) {
        assertThat(store.get(Family.CHILDREN, key(random.nextInt(ROWS)))).isNotNull();
      }
      best = Math.min(best, (threads.getCurrentThreadCpuTime() - start) / 1e3 / count);
    }
    return best;
  }

  private static byte[] key(int number) {
    return KeyLayout.child(number % 1_000, "file-" + number);
  }
}

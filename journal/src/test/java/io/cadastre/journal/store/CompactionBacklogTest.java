package io.cadastre.journal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionBacklogTest {
  /** A property that RocksDB does not know would read as 0. */
  @Test
  void flushedFilesCountInLevelZero(@TempDir Path directory) {
    StoreSettings settings = new StoreSettings(1 << 20, 1 << 20, 1 << 20);
    try (RocksInodeStore store = RocksInodeStore.open(directory.resolve("store"), settings)) {
      StoreBatch batch = new StoreBatch(store);
      for (int i = 0; i < 2; i++) {
        batch.put(Family.CHILDREN, KeyLayout.child(1, "file"), new byte[] {1});
        batch.commit();
        store.checkpoint(directory.resolve("flushed-" + i));
      }
      assertThat(store.backlog().levelZeroFiles()).isEqualTo(2);
      assertThat(store.backlog().isHigh()).isFalse();
      assertThat(store.diskBytes()).isPositive();
    }
  }

  @Test
  void theBacklogIsHighBeforeRocksDbDelaysWrites() {
    assertThat(new CompactionBacklog(11, 31L << 30, 1, false).isHigh()).isFalse();
    assertThat(new CompactionBacklog(12, 0, 0, false).isHigh()).isTrue();
    assertThat(new CompactionBacklog(0, 32L << 30, 0, false).isHigh()).isTrue();
    assertThat(new CompactionBacklog(0, 0, 2, false).isHigh()).isTrue();
    assertThat(new CompactionBacklog(0, 0, 0, true).isHigh()).isTrue();
  }
}

package io.cadastre.server.sync.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.path.NamespacePath;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories that do not fit in memory. */
class SpillQueueTest {
  @TempDir Path directory;

  @Test
  void firstInFirstOutHoweverLittleFitsInMemory() {
    for (int inMemory : new int[] {1, 2, 7, 10_000}) {
      Random random = new Random(inMemory);
      Deque<NamespacePath> expected = new ArrayDeque<>();
      try (SpillQueue<NamespacePath> queue =
          SpillQueue.ofPaths(directory, inMemory, new MemoryPool(10_000))) {
        for (int i = 0; i < 3_000; i++) {
          if (random.nextInt(5) < 3) {
            NamespacePath path = NamespacePath.of("/m/\ud83d\ude00\u00e4" + i);
            queue.add(path);
            expected.add(path);
          } else {
            assertThat(queue.poll()).isEqualTo(expected.poll());
          }
          assertThat(queue.size()).isEqualTo(expected.size());
        }
        assertThat(directory.toFile().listFiles(File::isFile)).isEmpty();
        while (!expected.isEmpty()) {
          assertThat(queue.poll()).isEqualTo(expected.poll());
        }
        assertThat(queue.poll()).isNull();
        assertThat(queue.size()).isZero();
      }
    }
  }

  @Test
  void queuesShareTheirMemoryAndReturnIt() {
    MemoryPool pool = new MemoryPool(500 * MemoryBound.QUEUED_DIRECTORY_BYTES);
    try (SpillQueue<NamespacePath> first = SpillQueue.ofPaths(directory, 1_000, pool);
        SpillQueue<NamespacePath> second = SpillQueue.ofPaths(directory, 1_000, pool)) {
      for (int i = 0; i < 500; i++) {
        first.add(NamespacePath.of("/m/" + i));
      }
      for (int i = 0; i < 500; i++) {
        second.add(NamespacePath.of("/m/" + i));
      }
      assertThat(first.spilledBytes()).isZero();
      assertThat(second.spilledBytes()).isPositive();

      while (first.size() > 0) {
        first.poll();
      }
      assertThat(pool.usedBytes()).isLessThan(10_000);
    }
    assertThat(pool.usedBytes()).isZero();
  }
}

package io.cadastre.server.sync.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.memory.MemoryPool;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UnsettledDirectoriesTest {
  @Test
  void aRunThatOverflowsLeavesRoomForOthers() {
    MemoryPool shared = new MemoryPool(1 << 20);
    UnsettledDirectories large = new UnsettledDirectories(shared);
    UnsettledDirectories other = new UnsettledDirectories(shared);
    for (long id = 0; !large.contains(-1); id++) {
      large.add(id);
    }
    for (long id = 0; id < 1_000; id++) {
      other.add(id);
    }

    assertThat(other.contains(-1)).isFalse();
  }

  @Test
  void beyondTheBoundEveryDirectoryIsUnsettled() {
    MemoryPool pool = new MemoryPool((1_000 * 64 - MemoryPool.ALLOWANCE_BYTES) * 8 / 7);
    UnsettledDirectories unsettled = new UnsettledDirectories(pool);
    LongStream.range(0, 1_000).forEach(unsettled::add);
    unsettled.add(0);
    assertThat(unsettled.contains(0)).isTrue();
    assertThat(unsettled.contains(-1)).isFalse();

    unsettled.add(1_000);

    assertThat(unsettled.contains(1_000)).isTrue();
    assertThat(unsettled.contains(-1)).isTrue();
    unsettled.releaseMemory();
    assertThat(pool.usedBytes()).isZero();
  }
}

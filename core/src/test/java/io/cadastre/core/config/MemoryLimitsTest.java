package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MemoryLimitsTest {
  private static Configuration on(long heapMb, Configuration configuration) {
    return configuration.on(new Machine(2, 64L << 30, heapMb << 20, 1_024, 0, 0));
  }

  @Test
  void allBoundsTogetherFitTheOldGenerationOfEveryHeap() {
    for (long heapMb = 128; heapMb <= 64 << 10; heapMb += heapMb / 3) {
      Configuration configuration = on(heapMb, Configuration.defaults());
      long total =
          Arrays.stream(MemoryBound.values())
              .filter(bound -> bound.area() == MemoryBound.Area.HEAP)
              .mapToLong(bound -> MemoryLimits.bytes(configuration, bound))
              .sum();

      assertThat(total)
          .isLessThanOrEqualTo(MemoryBudget.ofHeap(heapMb << 20).heapBudgetBytes())
          .isLessThan(heapMb << 19);
    }
  }

  @Test
  void aKeyWinsAndIsReportedIfItExceedsTheBudget() {
    Configuration larger =
        on(512, Configuration.defaults().with(ConfigKeys.LIST_CACHE_SIZE, "40MB", "test"));
    assertThat(MemoryLimits.bytes(larger, MemoryBound.LIST_CACHE)).isEqualTo(40 << 20);
    assertThat(MemoryLimits.excess(larger).orElseThrow())
        .contains("a budget of 168MB", "cadastre.master.list.cache.size=40MB");

    assertThat(MemoryLimits.excess(larger.with(ConfigKeys.DIRECTORY_CACHE_ENTRIES, "0", "test")))
        .isEmpty();
  }

  @Test
  void aKeyForOneRunMakesRoomForThatRun() {
    Configuration configuration =
        on(512, Configuration.defaults().with(ConfigKeys.SYNC_DELETES_IN_MEMORY, "100000", "test"));

    assertThat(MemoryLimits.bytes(configuration, MemoryBound.SYNC_QUEUES)).isEqualTo(30_000_000);
    assertThat(MemoryLimits.excess(configuration)).isPresent();
  }

  @Test
  void theManualHasTheShareOfEachBound() throws IOException {
    String page = Files.readString(Path.of("../docs/operating/sizing.md"));
    for (MemoryBound bound : MemoryBound.values()) {
      assertThat(page).contains("| `" + bound.label() + "` | " + bound.percent() + "%");
    }
  }
}

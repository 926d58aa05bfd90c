package io.cadastre.server.namespace.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.TestFiles;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a count that is running. */
class TotalsCounterTest {
  private static final Path COUNTING =
      Path.of("../journal/src/test/resources/format-5/storage/store");

  @Test
  void theProgressStaysBelow100PercentIfTheEstimateIsTooLow(@TempDir Path directory)
      throws Exception {
    TestFiles.copy(COUNTING, directory.resolve("store"));
    try (RocksInodeStore store =
            RocksInodeStore.open(
                directory.resolve("store"), new StoreSettings(8 << 20, 4 << 20, 16 << 20));
        ApplyEngine engine = new ApplyEngine(store, "test", ApplyMetrics.NONE, failure -> {});
        AppliedView view = engine.view()) {
      long counted = view.uncounted().countedRows();
      assertThat(TotalsCounter.state(view, 4 * counted))
          .isEqualTo("counting: %d of about %d entries (25%%)", counted, 4 * counted);
      assertThat(TotalsCounter.state(view, 0)).matches("counting: .* \\(\\d\\d%\\)");
    }
  }
}

package io.cadastre.server.state.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.Metrics;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackPressureTest {
  private final ManualTimeSource time = new ManualTimeSource();
  private final BackPressure gate = new BackPressure(time, new Metrics());
  private boolean behind;

  @BeforeEach
  void watch() {
    gate.watch(BackPressure.Cause.COMPACTION, () -> false);
    gate.watch(BackPressure.Cause.FOLLOWER, () -> behind);
  }

  /** Tries every 100 ms, twice. */
  private int batchesPassedIn(int seconds) {
    int passed = 0;
    for (int i = 0; i < 10 * seconds; i++) {
      time.advance(Duration.ofMillis(100));
      passed += (gate.tryPass() ? 1 : 0) + (gate.tryPass() ? 1 : 0);
    }
    return passed;
  }

  @Test
  void oneBatchPerSecondPassesWhileAnythingIsBehind() {
    assertThat(batchesPassedIn(3)).isEqualTo(60);
    behind = true;
    assertThat(batchesPassedIn(3)).isEqualTo(3);
    behind = false;
    assertThat(batchesPassedIn(3)).isEqualTo(60);
  }

  @Test
  void aWaitEndsWhenItIsAbandoned() throws InterruptedException {
    behind = true;
    int[] checks = {0};
    gate.await(() -> ++checks[0] == 3);
    assertThat(checks[0]).isEqualTo(3);
  }
}

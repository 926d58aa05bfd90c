package io.cadastre.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.bench.load.LoadResult;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class FigureTest {
  private final Histogram latencies = new Histogram(60_000_000_000L, 3);

  @Test
  void cpuTimeIsPerOperation() {
    latencies.recordValue(2_000_000);
    LoadResult result = new LoadResult(1_000, 0, Optional.empty(), 500_000_000, latencies);
    Figure figure = Figure.of("create", 128, 1, "operations", result, 40_000, 20_000, 5_000, 1.5);
    assertThat(figure.perSecond()).isEqualTo(2_000);
    assertThat(figure.leaderMicros()).isEqualTo(40);
    assertThat(figure.followerMicros()).isEqualTo(20);
    assertThat(figure.clientMicros()).isEqualTo(5);
    assertThat(figure.p99Micros()).isBetween(1_990.0, 2_010.0);
  }
}

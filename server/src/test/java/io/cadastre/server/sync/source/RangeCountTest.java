package io.cadastre.server.sync.source;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.server.sync.run.SyncSettings.Ranges;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RangeCountTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # threads, ms a page, requests a second, ranges
          8,         5,         ,                  24
          8,         60,        ,                  80
          8,         120,       ,                  160
          4,         120,       ,                  80
          64,        120,       ,                  256
          64,        120,       500,               60
          64,        120,       10,                24
          """)
  void followsLatencyThreadsAndRate(int threads, int millis, Integer rate, int ranges) {
    RangeCount count =
        new RangeCount(
            new Ranges(24, 256, threads),
            1_000,
            rate == null ? OptionalInt.empty() : OptionalInt.of(rate),
            new AtomicLong());
    assertThat(count.wanted()).isEqualTo(24);

    count.newMeter().page(1_000, MILLISECONDS.toNanos(millis), false);

    assertThat(count.wanted()).isEqualTo(ranges);
  }

  @Test
  void shortPagesAndDelayedResponsesAddNoRanges() {
    RangeCount count =
        new RangeCount(new Ranges(24, 256, 8), 1_000, OptionalInt.empty(), new AtomicLong());
    count.newMeter().page(3, MILLISECONDS.toNanos(20), true);
    assertThat(count.wanted()).isEqualTo(24);

    count.newMeter().page(1_000, MILLISECONDS.toNanos(60), false);
    count.newMeter().page(1_000, MILLISECONDS.toNanos(900), false);

    assertThat(count.wanted()).isEqualTo(80);
  }

  @Test
  void thePagesOfOneResponseShareItsTime() {
    RangeCount count =
        new RangeCount(new Ranges(24, 256, 8), 5_000, OptionalInt.empty(), new AtomicLong());
    RangeCount.Meter meter = count.newMeter();
    for (int page = 0; page < 9; page++) {
      meter.page(1_000, page == 0 ? MILLISECONDS.toNanos(300) : 0, page == 8);
    }

    assertThat(count.wanted()).isEqualTo(80);
  }
}

package io.cadastre.server.sync.source;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadWindowTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # ms a page, connections, requests a second, pages
          0,           160,         ,                  4
          20,          160,         ,                  128
          120,         160,         ,                  125
          2000,        160,         ,                  7
          20000,       160,         ,                  1
          20,          8,           ,                  8
          20,          160,         100,               25
          20,          160,         1,                 1
          """)
  void followsTheSpeedAndTheLimitsOfTheStore(int millis, int connections, Integer rate, int pages) {
    OptionalInt limit = rate == null ? OptionalInt.empty() : OptionalInt.of(rate);

    assertThat(
            ReadWindow.size(MILLISECONDS.toNanos(millis), SECONDS.toNanos(30), connections, limit))
        .isEqualTo(pages);
  }
}

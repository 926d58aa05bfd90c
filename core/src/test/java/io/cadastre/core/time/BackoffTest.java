package io.cadastre.core.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void theDelayDoublesUpToTheMaximum() {
    assertThat(IntStream.range(-1, 5).mapToLong(Backoff.ofMillis(10, 50)::millis))
        .containsExactly(10L, 10L, 20L, 40L, 50L, 50L);
  }

  @Test
  void theNumberOfDoublingsCanBeTheLimit() {
    assertThat(IntStream.range(0, 4).mapToLong(Backoff.doubling(Duration.ofNanos(3), 2)::nanos))
        .containsExactly(3L, 6L, 12L, 12L);
  }

  @Test
  void theMaximumAlsoLimitsTheFirstDelay() {
    assertThat(Backoff.ofMillis(300, 7).millis(0)).isEqualTo(7);
  }

  @Test
  void manyRetriesDoNotOverflow() {
    Backoff unlimited = Backoff.ofMillis(1, Long.MAX_VALUE);
    assertThat(IntStream.range(0, 200).mapToLong(unlimited::nanos))
        .isSorted()
        .endsWith(Long.MAX_VALUE);
    assertThat(Backoff.ofMillis(1, 9).millis(Integer.MAX_VALUE)).isEqualTo(9);
    assertThat(Backoff.ofMillis(0, 9).millis(Integer.MAX_VALUE)).isZero();
  }

  @Test
  void aNegativeDelayIsRefused() {
    assertThatThrownBy(() -> Backoff.ofMillis(-1, 9)).hasMessageContaining("cannot be negative");
    assertThatThrownBy(() -> Backoff.ofMillis(1, -9)).hasMessageContaining("cannot be negative");
  }
}

package io.cadastre.core.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitScheduleTest {
  private long nanos;

  @Test
  void onlyTheFirstAndTheLastCheckInsistOnALookup() {
    WaitSchedule schedule = new WaitSchedule(Duration.ofHours(1), () -> nanos);
    List<Long> intervals = new ArrayList<>();
    Optional<Duration> pause = Optional.of(Duration.ZERO);
    while (pause.isPresent()) {
      assertThat(pause.get()).isLessThanOrEqualTo(Duration.ofSeconds(5));
      nanos += pause.get().toNanos();
      intervals.add(schedule.nextCheck(30_000).syncIntervalMillis());
      pause = schedule.nextPause();
    }
    assertThat(Duration.ofNanos(nanos)).hasHours(1);
    assertThat(intervals).hasSizeBetween(720, 780).startsWith(0L).endsWith(0L);
    assertThat(intervals.subList(1, intervals.size() - 1)).containsOnly(1_000L);
  }

  @Test
  void temporaryErrorsAreRetriedFromTheSecondCheckUntilTheTimeout() {
    WaitSchedule schedule = new WaitSchedule(Duration.ofSeconds(1), () -> nanos);
    schedule.nextCheck(30_000);
    assertThat(schedule.retries(ErrorCode.UNAVAILABLE)).isFalse();
    schedule.nextCheck(30_000);
    assertThat(schedule.retries(ErrorCode.UNAVAILABLE)).isTrue();
    assertThat(schedule.retries(ErrorCode.UNAUTHENTICATED)).isFalse();
    nanos = 1_000_000_000;
    assertThat(schedule.retries(ErrorCode.UNAVAILABLE)).isFalse();
  }
}

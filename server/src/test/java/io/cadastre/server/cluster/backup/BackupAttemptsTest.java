package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupAttemptsTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final BackupAttempts attempts = new BackupAttempts(Duration.ofHours(1));
  private long now;

  /** Minutes from the end of a failed attempt of half an hour to the next one. */
  private int pauseAfterFailure() {
    attempts.began();
    now += 30 * MINUTE;
    assertThat(attempts.mayBegin(now)).isFalse();
    attempts.failed(now);
    int minutes = 0;
    for (; !attempts.mayBegin(now); now += MINUTE) {
      minutes++;
    }
    return minutes;
  }

  @Test
  void unconfirmedBackupsAreRepeatedLessAndLessOften() {
    List<Integer> pauses = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      pauses.add(pauseAfterFailure());
    }
    assertThat(pauses).containsExactly(5, 10, 20, 40, 60, 60);

    attempts.began();
    attempts.reset();
    assertThat(attempts.mayBegin(now)).isTrue();
    assertThat(pauseAfterFailure()).isEqualTo(5);
  }
}

package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** On a fake clock, with one heartbeat a second. */
class ProgressWatchTest {
  private long seconds;
  private final ProgressWatch watch =
      new ProgressWatch(Duration.ofSeconds(1), () -> seconds * 1_000_000_000);

  private boolean stalledAfterHeartbeat(long leaderIndex, long appliedIndex) {
    seconds++;
    watch.heard(leaderIndex, appliedIndex);
    return watch.isStalled(appliedIndex);
  }

  @Test
  void aFollowerThatIsBehindAndAppliesNothingIsStalledUntilItAppliesAgain() {
    for (int i = 0; i < 10; i++) {
      assertThat(stalledAfterHeartbeat(8, 7)).isFalse();
    }
    assertThat(stalledAfterHeartbeat(8, 7)).isTrue();
    assertThat(watch.isStalled(8)).isFalse();
  }

  @Test
  void theFirstWriteAfterALongIdleTimeIsNoStall() {
    for (int i = 0; i < 100; i++) {
      assertThat(stalledAfterHeartbeat(7, 7)).isFalse();
    }
    assertThat(stalledAfterHeartbeat(8, 7)).isFalse();
  }

  @Test
  void aFollowerThatIsAlwaysBehindButAdvancesIsNotStalled() {
    for (int i = 0; i < 100; i++) {
      assertThat(stalledAfterHeartbeat(5_000 + 100L * i, i / 5)).isFalse();
    }
  }

  @Test
  void timeWithoutALeaderIsSilenceAndNoStall() {
    assertThat(stalledAfterHeartbeat(8, 7)).isFalse();
    seconds += 60;
    assertThat(watch.isLeaderSilent()).isTrue();
    assertThat(stalledAfterHeartbeat(9, 7)).isFalse();
    assertThat(watch.isLeaderSilent()).isFalse();
  }

  @Test
  void onlyARestartedMemberIsCatchingUp() {
    ProgressWatch restarted = new ProgressWatch(Duration.ofSeconds(1), () -> 0);
    restarted.heard(5_000, 0);
    assertThat(restarted.isCatchingUp()).isTrue();

    restarted.heard(6_000, 5_000);
    restarted.heard(9_000, 5_000);

    assertThat(restarted.isCatchingUp()).isFalse();
  }
}

package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.raft.FollowerProgress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** The leader applies 1,000 entries per second, beginning at index 100,000. */
class FollowerLagTest {
  private final FollowerLag lag = new FollowerLag();
  private long millis;

  /** The verdict after so many more seconds, with the follower as a function of the leader. */
  private boolean after(int seconds, LongFunction<FollowerProgress> follower) {
    boolean behind = false;
    for (int i = 0; i < 10 * seconds; i++) {
      millis += 100;
      long leader = 100_000 + millis;
      behind =
          lag.isBehind(
              leader, List.of(follower.apply(leader)), TimeUnit.MILLISECONDS.toNanos(millis));
    }
    return behind;
  }

  private static FollowerProgress at(long index) {
    return new FollowerProgress("m2", index, false, 0);
  }

  @Test
  void aFollowerLagsFromTwoSecondsOn() {
    assertThat(after(5, leader -> at(leader - 1_500))).isFalse();
    assertThat(after(5, leader -> at(leader - 2_500))).isTrue();
    assertThat(after(1, leader -> at(leader))).isFalse();
  }

  @Test
  void aFollowerWhoseStoreIsBehindCountsBeforeItLags() {
    assertThat(after(1, leader -> new FollowerProgress("m2", leader, true, 0))).isTrue();
  }

  @Test
  void aFollowerThatIsDownIsNotWaitedFor() {
    after(5, leader -> at(leader));
    assertThat(after(3, leader -> new FollowerProgress("m2", 105_000, true, 3_000))).isFalse();
  }

  @Test
  void aFollowerThatRespondsButAppliesNothingIsWaitedForOnlyBriefly() {
    after(5, leader -> at(leader));
    FollowerProgress hung = new FollowerProgress("m2", 105_000, true, 0);
    assertThat(after(5, leader -> hung)).isTrue();
    assertThat(after(6, leader -> hung)).isFalse();
  }

  @Test
  void aWipedFollowerIsWaitedForOnceItReplaysTheLog() {
    assertThat(after(5, leader -> at(-1))).as("while it fetches a snapshot").isFalse();
    assertThat(after(60, leader -> at(leader - 90_000))).isTrue();
  }
}

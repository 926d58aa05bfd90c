package io.cadastre.server.cluster.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClocksTest implements TimeSource {
  private static final long TWO_HOURS = 7_200_000;
  private static final List<Membership.Member> VOTERS =
      Membership.first(
              Stream.of("m1", "m2", "m3")
                  .map(name -> new ClusterMember(name, name, 1, 2, 3))
                  .toList())
          .voters();

  private long right = 1_800_000_000_000L;
  private final long journaled = right - 600_000;
  private final Clocks clocks = new Clocks(this, "m1", () -> VOTERS, () -> journaled);
  private long offset;

  @Override
  public long wallMillis() {
    return right + offset;
  }

  @Override
  public long nanoTime() {
    return TimeUnit.MILLISECONDS.toNanos(right);
  }

  private void hear(String voter, long itsOffset) {
    clocks.heard(voter, right + itsOffset, 0);
  }

  @Test
  void anOutlierFailsAndUsesTheTimeOfTheOthers() {
    hear("m2", 0);
    hear("m3", 0);
    right += 60_000;
    for (long jump : List.of(TWO_HOURS, -TWO_HOURS)) {
      offset = jump;
      assertThat(clocks.check().failure()).isEqualTo(jump > 0 ? "7200 s ahead" : "7200 s behind");
      assertThat(clocks.wallMillis()).isEqualTo(right);
    }
  }

  @Test
  void anotherVotersWrongClockIsOnlyAWarning() {
    hear("m2", -TWO_HOURS);
    hear("m3", 900);
    assertThat(clocks.check()).isEqualTo(Outcome.PASSED);
    assertThat(clocks.wallMillis()).isEqualTo(right);
    assertThat(FitnessWarnings.clock(clocks.offsets(0)).orElseThrow().text())
        .startsWith("This master's clock is 7200 s ahead of m2. ");
  }

  @Test
  void ofTwoClocksNeitherFailsAndTheEarlierOneIsUsed() {
    offset = TWO_HOURS;
    hear("m2", 0);
    assertThat(clocks.check()).isEqualTo(Outcome.UNKNOWN);
    assertThat(clocks.wallMillis()).isEqualTo(right);
  }

  @Test
  void ofTwoClocksOneThatIsBehindTheJournalIsNotUsed() {
    hear("m2", -TWO_HOURS);
    assertThat(clocks.wallMillis()).isEqualTo(right);
  }

  @Test
  void aLateReplyIsNoSample() {
    clocks.heard("m2", right - 60_000, TimeUnit.SECONDS.toNanos(60));
    assertThat(clocks.offsets(Long.MAX_VALUE)).isEmpty();
  }
}

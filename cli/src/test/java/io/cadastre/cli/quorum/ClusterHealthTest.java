package io.cadastre.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.QuorumMember;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHealthTest {
  /** The leader is the last one to be upgraded. */
  @ParameterizedTest
  @CsvSource({"'', 200, serving", "'', 60000, away", "catching up, 200, catching up"})
  void aRollGoesOnUnderALeaderThatSaysNoStates(String said, long heardMillis, String state) {
    QuorumMember member =
        QuorumMember.newBuilder().setState(said).setLastContactMillis(heardMillis).build();

    assertThat(ClusterHealth.state(member)).isEqualTo(state);
  }
}

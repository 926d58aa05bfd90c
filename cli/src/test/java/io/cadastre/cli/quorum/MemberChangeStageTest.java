package io.cadastre.cli.quorum;

import static io.cadastre.cli.quorum.MemberChangeCommand.stageOf;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A change of the members is waited for as long as its stage changes. */
class MemberChangeStageTest {
  private static final String PREFIX = "m4 has not completed its snapshot transfer: fetching ";

  @Test
  void hashingOnTheServingMasterIsProgress() {
    assertThat(stageOf(PREFIX + "0 % (m2 is hashing its files: 3 %)"))
        .isNotEqualTo(stageOf(PREFIX + "0 % (m2 is hashing its files: 4 %)"));
  }

  @Test
  void aChangingExplanationIsNoProgress() {
    assertThat(stageOf(PREFIX + "7 %: Not enough disk space: 12 are free"))
        .isEqualTo(stageOf(PREFIX + "7 %. No master serves a checkpoint"))
        .isEqualTo(stageOf(PREFIX + "7 %"));
  }
}

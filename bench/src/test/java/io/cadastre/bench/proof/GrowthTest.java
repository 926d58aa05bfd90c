package io.cadastre.bench.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GrowthTest {
  private static final double TOLERANCE = 8;

  private static boolean grows(IntToDoubleFunction sample) {
    return Growth.of(IntStream.range(0, 15).mapToDouble(sample).boxed().toList())
        .keepsGrowing(TOLERANCE);
  }

  @Test
  void rejectsASteadyLeak() {
    assertThat(grows(i -> 100 + i)).isTrue();
  }

  @Test
  void rejectsALeakBelowCyclesAndSpikes() {
    assertThat(grows(i -> 100 + 2 * i + 20 * (i % 5))).isTrue();
    assertThat(grows(i -> i == 1 ? 900 : 100 + 2 * i)).isTrue();
  }

  @Test
  void rejectsALeakInSteps() {
    assertThat(grows(i -> 100 + 16 * Math.floorDiv(i, 4))).isTrue();
  }

  @Test
  void rejectsAFastLeakThatBeginsLate() {
    assertThat(grows(i -> 100 + 15 * Math.max(0, i - 9))).isTrue();
  }

  @Test
  void acceptsAConstantOrFallingSeries() {
    assertThat(grows(i -> 100)).isFalse();
    assertThat(grows(i -> 500 - 30 * i)).isFalse();
  }

  @Test
  void acceptsARiseWithinTheTolerance() {
    assertThat(grows(i -> 100 + 0.7 * i)).isFalse();
  }

  @Test
  void acceptsACacheThatFills() {
    assertThat(grows(i -> Math.min(300, 50 * i))).isFalse();
  }

  @Test
  void acceptsAPoolThatExpandsOnce() {
    for (int at = 0; at < 15; at++) {
      int expansion = at;
      assertThat(grows(i -> i < expansion ? 100 : 130)).as("at sample %d", at).isFalse();
    }
  }

  @Test
  void acceptsALogThatIsPurgedInCycles() {
    assertThat(grows(i -> 100 + 20 * (i % 4))).isFalse();
  }

  @Test
  void acceptsSpikesAtTheEndAndADipInTheMiddle() {
    assertThat(grows(i -> i >= 13 ? 900 : 100)).isFalse();
    assertThat(grows(i -> i >= 5 && i < 10 ? 10 : 100)).isFalse();
  }

  @Test
  void noiseOfHalfTheToleranceChangesNoVerdict() {
    Random random = new Random(1);
    for (int run = 0; run < 1_000; run++) {
      assertThat(grows(i -> 100 + random.nextDouble(-4, 4))).isFalse();
      assertThat(grows(i -> 100 + 2 * i + random.nextDouble(-4, 4))).isTrue();
    }
  }

  @Test
  void refusesTooFewSamples() {
    assertThatThrownBy(() -> Growth.of(Collections.nCopies(Growth.MIN_SAMPLES - 1, 1.0)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

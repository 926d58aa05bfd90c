package io.cadastre.server.sync.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.cadastre.core.testing.Waits;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OddNamesTest {
  private static OddNames names(int count) {
    OddNames names = new OddNames();
    IntStream.range(0, count).forEach(i -> names.add(i + "-M\\xFCller"));
    return names;
  }

  @Test
  void beyondTheBoundEveryKnownEntryMayBeMeant() {
    assertThat(names(1_000).mayMean("other")).isFalse();
    assertThat(names(1_001).mayMean("other")).isTrue();

    OddNames merged = names(600);
    merged.addAll(names(600));
    assertThat(merged.mayMean("other")).isTrue();
  }

  @Test
  void manyUnknownBytesDoNotBacktrack() {
    OddNames names = new OddNames();
    names.add("\\xFFé".repeat(30) + "x\\xFF");
    assertTimeoutPreemptively(
        Waits.TIMEOUT,
        () -> {
          assertThat(names.mayMean("é".repeat(120))).isFalse();
          assertThat(names.mayMean("é".repeat(120) + "xüü")).isTrue();
          assertThat(names.mayMean("é".repeat(59) + "xü")).isFalse();
        });
  }
}

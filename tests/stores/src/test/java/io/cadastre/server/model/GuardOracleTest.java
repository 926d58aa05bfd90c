package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuardOracleTest {
  private static Set<String> names(int from, int to) {
    return IntStream.range(from, to).mapToObj(String::valueOf).collect(Collectors.toSet());
  }

  @Test
  void deletesAddUpAgainstTheLargestSizeOfTheMount() {
    GuardOracle oracle = new GuardOracle(new Invariants(), 5);
    oracle.check(names(0, 20));
    oracle.check(names(1, 20));
    oracle.check(names(1, 101));
    oracle.check(names(30, 101));

    assertThatThrownBy(() -> oracle.check(names(60, 101))).hasMessageContaining("59 of 100");
  }
}

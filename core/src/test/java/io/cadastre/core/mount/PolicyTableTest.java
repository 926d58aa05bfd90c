package io.cadastre.core.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.path.NamespacePath;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTableTest {
  private final PolicyTable table =
      PolicyTable.of(
          Map.of(
              NamespacePath.ROOT,
              Map.of("everywhere", "root"),
              NamespacePath.of("/a"),
              Map.of("key", "upper"),
              NamespacePath.of("/a/b/c"),
              Map.of("key", "lower"),
              NamespacePath.of("/a/x"),
              Map.of("other", "value")));

  @ParameterizedTest
  @CsvSource({
    "/, key, none",
    "/ab, key, none",
    "/a, key, upper /a",
    "/a/b, key, upper /a",
    "/a/x/y, key, upper /a",
    "/a/b/c, key, lower /a/b/c",
    "/a/b/c/d, key, lower /a/b/c",
    "/, everywhere, root /",
    "/a/b/c/d, everywhere, root /"
  })
  void theNearestPolicyWithTheKeyWins(String path, String key, String expected) {
    assertThat(
            table
                .effective(NamespacePath.of(path), key)
                .map(found -> found.value() + " " + found.origin())
                .orElse("none"))
        .isEqualTo(expected);
  }
}

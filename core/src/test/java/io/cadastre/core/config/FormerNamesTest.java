package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The keys of the last release still exist, and the error for a former name has the current one.
 */
class FormerNamesTest {
  private static final Path RESOURCES = Path.of("src/test/resources");

  @BeforeAll
  static void storeNewRelease() throws Exception {
    String release = System.getProperty("cadastre.api.release");
    if (release == null) {
      return;
    }
    Set<String> lines = new TreeSet<>();
    for (Field constant : ConfigKeys.class.getFields()) {
      if (constant.get(null) instanceof ConfigKey<?> key) {
        lines.add(constant.getName() + " " + key.name());
      }
    }
    Files.write(
        RESOURCES.resolve("keys-" + release + ".txt"), lines, StandardOpenOption.CREATE_NEW);
  }

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(RESOURCES)) {
      return files.filter(file -> file.getFileName().toString().startsWith("keys-")).toList();
    }
  }

  /** The JVM resolves a field of a compiled program as {@link Class#getField} does. */
  @ParameterizedTest
  @MethodSource("releases")
  void everyReleasedConstantIsTheKeyOfItsReleasedName(Path release) throws Exception {
    List<String> lines = Files.readAllLines(release);
    assertThat(lines).hasSizeGreaterThan(100);
    for (String line : lines) {
      String[] constantAndName = line.split(" ", -1);
      assertThat(ConfigKeys.class.getField(constantAndName[0]).get(null))
          .as(line)
          .isSameAs(ConfigKeys.byName(constantAndName[1]).orElse(null));
    }
  }

  @Test
  void aFormerNameIsRefusedWithTheCurrentOne(@TempDir Path directory) throws IOException {
    for (Map.Entry<String, String> renamed : RenamedKeys.CURRENT.entrySet()) {
      String former = "cadastre.master." + renamed.getKey();
      ConfigKey<?> key = ConfigKeys.byName("cadastre.master." + renamed.getValue()).orElseThrow();
      String error = former + ": there is no such key; rename it to " + key.name() + "; ";
      Path file = Files.writeString(directory.resolve("f"), former + "=3");

      assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, file, Map.of()))
          .hasMessage(error + file + ":1");
      assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, Map.of(former, "3")))
          .hasMessage(error + "-D");
    }
  }
}

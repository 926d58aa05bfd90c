package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Configuration files of earlier releases still work. */
class FormerNamesTest {
  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final String FORMER = "cadastre.master.store.threads";
  private static final String NAME = "cadastre.master.ufs.threads";

  private static Map<String, String> with(String... more) {
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                "cadastre.master.name", "m1",
                "cadastre.master.storage.dir", "/srv/cadastre",
                "cadastre.cluster.members", "m1=127.0.0.1:1:2:3"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return settings;
  }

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

  @ParameterizedTest
  @CsvSource({
    "store.changes.max, ufs.changes.max, 3",
    "store.changes.life, ufs.changes.ttl, 3d",
    "store.events.gap.pause, ufs.events.gap.pause, 3s",
    "store.events.compare.interval, ufs.events.compare.interval, 3h",
    "clusters.silence, cross.cluster.silence, 3s",
    "clusters.followers.max, cross.cluster.subscribers.max, 3",
    "operations.life, operations.ttl, 3h",
    "list.view.life, list.view.ttl, 3h",
    "lock.exclusive.patience, lock.exclusive.grace, 3s",
    "checkpoint.rate, snapshot.transfer.rate, 3MB",
    "checkpoint.transfers, snapshot.transfer.concurrency, 3",
    "checkpoint.life, snapshot.transfer.ttl, 3h"
  })
  void bothNamesWorkInTheFileAndAsOverrides(
      String former, String current, String value, @TempDir Path directory) throws IOException {
    ConfigKey<?> key = ConfigKeys.byName("cadastre.master." + current).orElseThrow();
    assertThat(key.name()).isEqualTo("cadastre.master." + current);
    Object expected = key.parse(value, "test");
    for (String name : List.of("cadastre.master." + former, key.name())) {
      Path file = Files.writeString(directory.resolve("f"), name + "=" + value);
      assertThat(ConfigurationLoader.load(ConfigScope.MASTER, file, Map.of()).get(key))
          .isEqualTo(expected);
      assertThat(ConfigurationLoader.load(ConfigScope.MASTER, Map.of(name, value)).get(key))
          .isEqualTo(expected);
    }
  }

  @Test
  void anOverrideReplacesTheOtherNameInTheFile(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("f"), FORMER + "=7");
    Configuration configuration =
        ConfigurationLoader.load(ConfigScope.MASTER, file, with(NAME, "8"));
    assertThat(configuration.get(ConfigKeys.UFS_THREADS)).isEqualTo(8);
  }

  @Test
  void outputUsesTheNameThatTheUserWrote() {
    String life = "cadastre.master.list.view.life";
    assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, with(life, "soon")))
        .hasMessageStartingWith(life + ": ");
    assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, with(life, "5s")))
        .hasMessageContaining("must be at most " + life + ": '5s'");
    assertThatThrownBy(() -> ConfigKeys.require(life, ConfigScope.POLICY))
        .hasMessageStartingWith(life + ": has no effect here");
    assertThat(ConfigurationLoader.load(ConfigScope.MASTER, with(life, "1h")).explicit())
        .containsEntry(life, "1h");
  }

  @Test
  void aMisspelledFormerNameLeadsToTheCurrentName() {
    assertThat(ConfigKeys.unknown("cadastre.master.checkpoint.rates"))
        .endsWith("did you mean cadastre.master.snapshot.transfer.rate?");
  }

  @Test
  void aFormerNameSetsTheKeyAndIsNamedOnce() {
    Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, with(FORMER, "7"));
    assertThat(configuration.get(ConfigKeys.UFS_THREADS)).isEqualTo(7);
    assertThat(configuration.formerNames())
        .containsExactly(FORMER + " was renamed to " + NAME + " and still works; -D");
    assertThat(ConfigurationLoader.load(ConfigScope.MASTER, with(NAME, "7")).formerNames())
        .isEmpty();
  }

  @Test
  void bothNamesTogetherAreRefused(@TempDir Path directory) throws IOException {
    assertThatThrownBy(
            () -> ConfigurationLoader.load(ConfigScope.MASTER, with(FORMER, "7", NAME, "8")))
        .hasMessageContaining(NAME + ": set under two names");
    Path file = Files.write(directory.resolve("f"), List.of(FORMER + "=7", NAME + "=8"));
    assertThatThrownBy(() -> ConfigurationLoader.load(ConfigScope.MASTER, file, with()))
        .hasMessageContaining("set twice");
  }
}

package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.tools.StorageTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Every command and option of each release still exists, under all its names. */
class ReleasedCommandsTest {
  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final Set<String> CURRENT = new TreeSet<>();

  @BeforeAll
  static void describeAndStoreNewRelease() throws IOException {
    describe("cadastre", CommandLines.create(CliEnvironment.ofProcess(), new StorageTools()));
    String release = System.getProperty("cadastre.api.release");
    if (release != null) {
      Path file = RESOURCES.resolve("commands-" + release + ".txt");
      Files.write(file, CURRENT, StandardOpenOption.CREATE_NEW);
    }
  }

  private static void describe(String words, CommandLine command) {
    CURRENT.add(words);
    command.getCommandSpec().optionsMap().keySet().forEach(name -> CURRENT.add(words + " " + name));
    command.getSubcommands().forEach((name, child) -> describe(words + " " + name, child));
  }

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(RESOURCES)) {
      return files.filter(file -> file.getFileName().toString().startsWith("commands-")).toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyCommandAndOptionIsStillThere(Path release) throws IOException {
    assertThat(Files.readAllLines(release))
        .hasSizeGreaterThan(140)
        .filteredOn(line -> !CURRENT.contains(line))
        .as("commands and options of %s that no longer exist", release)
        .isEmpty();
  }
}

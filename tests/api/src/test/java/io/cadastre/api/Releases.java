package io.cadastre.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The stored descriptions: a directory for each release, with a file for each API. */
final class Releases {
  private static final Path DIRECTORY = Path.of("src", "test", "resources", "released");

  /** The name of a new release, whose descriptions this run stores; usually null. */
  private static final String NEW_RELEASE = System.getProperty("cadastre.api.release");

  private Releases() {}

  /** The descriptions of one API, by release. */
  static Map<String, Description> of(String api) throws IOException {
    Map<String, Description> descriptions = new TreeMap<>();
    try (Stream<Path> releases = Files.list(DIRECTORY)) {
      for (Path release : releases.toList()) {
        String name = release.getFileName().toString();
        Path file = release.resolve(api + ".txt");
        // The files of a new release are written one after the other.
        if (Files.exists(file) || !name.equals(NEW_RELEASE)) {
          descriptions.put(name, Description.read(file));
        }
      }
    }
    assertThat(descriptions).as("releases in %s", DIRECTORY).isNotEmpty();
    return descriptions;
  }

  static void assertCompatible(String api, Description current) throws IOException {
    if (NEW_RELEASE != null) {
      current.write(DIRECTORY.resolve(NEW_RELEASE).resolve(api + ".txt"));
    }
    for (Map.Entry<String, Description> release : of(api).entrySet()) {
      List<String> breaks = current.breaksOf(release.getValue());
      assertThat(breaks)
          .withFailMessage(
              "This breaks the %s API of release %s. See"
                  + " this package's package-info.java.%n  %s",
              api, release.getKey(), String.join("\n  ", breaks))
          .isEmpty();
    }
  }
}

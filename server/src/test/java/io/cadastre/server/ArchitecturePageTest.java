package io.cadastre.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The classes and packages that ARCHITECTURE.md and docs/internals name exist. */
class ArchitecturePageTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern CLASS =
      Pattern.compile("`([A-Z][a-z0-9]+(?:[A-Z][A-Za-z0-9]*)+)\\b");
  private static final Pattern PACKAGE = Pattern.compile("^\\| `([a-z]+\\.[a-z.]+)`");
  private static final Pattern DECLARED =
      Pattern.compile("\\b(?:class|record|interface|enum|message) ([A-Z]\\w+)");

  private static Set<String> found(Pattern pattern, Stream<String> lines) {
    return lines
        .flatMap(line -> pattern.matcher(line).results())
        .map(result -> result.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<Path> sources() throws IOException {
    return Checkout.files()
        .filter(file -> file.toString().matches(".*/src/(main|test)/.*\\.(java|proto)"));
  }

  @Test
  void everyClassThatItNamesExists() throws IOException {
    Set<String> declared = new TreeSet<>();
    try (Stream<Path> files = sources()) {
      for (Path file : files.toList()) {
        declared.addAll(found(DECLARED, Files.readString(file).lines()));
      }
    }
    Set<String> named = found(CLASS, Files.readAllLines(ROOT.resolve("ARCHITECTURE.md")).stream());
    assertThat(named).hasSizeGreaterThan(50);
    assertThat(declared).containsAll(named);

    try (Stream<Path> pages = Files.list(ROOT.resolve("docs/internals"))) {
      for (Path page : pages.filter(file -> file.toString().endsWith(".md")).toList()) {
        assertThat(found(CLASS, Files.readAllLines(page).stream()))
            .as("classes in %s that do not exist", page)
            .filteredOn(name -> !declared.contains(name))
            .isEmpty();
      }
    }
  }

  @Test
  void everyPackageOfItsCodemapExists() throws IOException {
    Set<String> packages;
    try (Stream<Path> files = sources()) {
      packages =
          files
              .map(file -> file.getParent().toString().replaceFirst(".*/io/cadastre/", ""))
              .map(directory -> directory.replace('/', '.'))
              .collect(Collectors.toSet());
    }
    Set<String> named =
        found(PACKAGE, Files.readAllLines(ROOT.resolve("ARCHITECTURE.md")).stream());
    assertThat(named).hasSizeGreaterThan(10);
    assertThat(packages).containsAll(named);
  }
}

package io.cadastre.core.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every link in the manual, and every citation of it in code and scripts, leads somewhere. */
class DocLinksTest {
  private static final Path ROOT = Path.of("..");
  private static final int MAX_PAGE_LINES = 250;
  private static final Set<String> GENERATED =
      Set.of(
          "docs/reference/cli.md",
          "docs/reference/configuration.md",
          "docs/reference/http.md",
          "docs/reference/metrics.md");

  /** Hidden directories hold virtual environments, caches and local clusters. */
  private static final Pattern IGNORED =
      Pattern.compile(
          "(?:.*/)?(?:\\.(?!ci/)[^/]+|__pycache__)/.*|(?:data|logs)/.*|.*/DocLinksTest.java");

  private static final Pattern CONFLICT_MARKER = Pattern.compile("(?m)^(?:<{7}|>{7}) ");

  private static List<Path> files;
  private static List<Path> pages;

  @BeforeAll
  static void listFiles() throws IOException {
    try (Stream<Path> all = Checkout.files()) {
      files =
          all.filter(file -> !IGNORED.matcher(name(file)).matches())
              .filter(Files::isRegularFile)
              .sorted()
              .toList();
    }
    pages = files.stream().filter(file -> name(file).endsWith(".md")).toList();
    assertThat(files).hasSizeGreaterThan(1_000);
    assertThat(pages).hasSizeGreaterThan(20);
  }

  private static String name(Path file) {
    return ROOT.relativize(file).toString();
  }

  @Test
  void everyRelativeLinkLeadsToAFileAndAnAnchor() {
    DocLinks links = new DocLinks(ROOT);
    assertThat(pages.stream().flatMap(page -> links.brokenLinks(page).stream())).isEmpty();
  }

  @Test
  void theManualLinksOnlyToFilesThatAreInTheTarball(@TempDir Path installation) throws IOException {
    List<Path> shipped = new ArrayList<>();
    for (Path file : files) {
      if (name(file).startsWith("docs/")
          || List.of("ARCHITECTURE.md", "CHANGELOG.md").contains(name(file))) {
        Path copy = installation.resolve(name(file));
        Files.createDirectories(copy.getParent());
        shipped.add(Files.copy(file, copy));
      }
    }
    DocLinks links = new DocLinks(installation);

    assertThat(shipped.stream().filter(file -> file.toString().endsWith(".md")))
        .isNotEmpty()
        .flatMap(links::brokenLinks)
        .isEmpty();
  }

  @Test
  void everyCitationLeadsToAPageAndAHeading() {
    DocLinks links = new DocLinks(ROOT);
    assertThat(files.stream().flatMap(file -> links.brokenCitations(file).stream())).isEmpty();
  }

  @Test
  void noHandWrittenPageIsTooLong() throws IOException {
    List<String> tooLong = new ArrayList<>();
    for (Path page : pages) {
      int lines = Files.readAllLines(page).size();
      boolean unlimited = GENERATED.contains(name(page)) || name(page).equals("CHANGELOG.md");
      if (lines > MAX_PAGE_LINES && !unlimited) {
        tooLong.add(name(page) + ": " + lines + " lines");
      }
    }
    assertThat(tooLong).as("pages of more than %d lines; split them", MAX_PAGE_LINES).isEmpty();
  }

  @Test
  void noFileHasAnUnresolvedMergeConflict() throws IOException {
    List<String> conflicted = new ArrayList<>();
    for (Path file : files) {
      // This charset decodes any file, binary ones too.
      if (CONFLICT_MARKER.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).find()) {
        conflicted.add(name(file));
      }
    }
    assertThat(conflicted).isEmpty();
  }

  @Test
  void brokenLinksAreFound(@TempDir Path root) throws IOException {
    writePage(root);
    Path readme =
        Files.writeString(
            root.resolve("README.md"),
            """
            # Title
            [a](docs/a.md#lost-disk) [b](docs/a.md#lost-disk-1) [c](docs/a.md#get-v1list) [d](#title)
            [e](https://example.com/x) `[f](code)` [`g`](docs/b.md) [h
            i](docs/a.md#comment) ![j](j.png) [k](#gone) <img src="l.png">
            [m]: docs/m.md
            """);
    assertThat(new DocLinks(root).brokenLinks(readme))
        .containsExactly(
            "README.md: no file docs/b.md",
            "README.md: no anchor docs/a.md#comment",
            "README.md: no file j.png",
            "README.md: no anchor #gone",
            "README.md: no file l.png",
            "README.md: no file docs/m.md");
  }

  @Test
  void brokenCitationsAreFoundAcrossLines(@TempDir Path root) throws IOException {
    writePage(root);
    Path source =
        Files.writeString(
            root.resolve("A.java"),
            """
            String fine = "see \\"Lost" + " disk\\" in docs/a.md, https://example.com/docs/x.md";
            String heading = "see \\"Lost"
                + " majority\\" in"
                + " docs/a.md";
            String page = "see docs/" + "b.md";
            /* See "Old
             * masters" in {@code docs/a.md}, docs/a.md#gone and (docs/a.md, "Retries"). */
            """);
    assertThat(new DocLinks(root).brokenCitations(source))
        .containsExactly(
            "A.java: no heading \"Lost majority\" in docs/a.md",
            "A.java: no file docs/b.md",
            "A.java: no heading \"Old masters\" in docs/a.md",
            "A.java: no anchor docs/a.md#gone",
            "A.java: no heading \"Retries\" in docs/a.md");
  }

  private static void writePage(Path root) throws IOException {
    Files.writeString(
        Files.createDirectory(root.resolve("docs")).resolve("a.md"),
        "## Lost disk\n## Lost disk\n### `GET /v1/list`\n```\n# comment\n```\n");
  }
}

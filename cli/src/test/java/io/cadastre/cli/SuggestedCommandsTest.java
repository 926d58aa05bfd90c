package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.tools.StorageTools;
import io.cadastre.core.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** The real parser accepts every command that the manual or a message suggests. Runs none. */
class SuggestedCommandsTest {
  private static final Pattern SOURCES =
      Pattern.compile(
          "[A-Z]+\\.md|(docs|examples|python/cadastre_fsspec|dist/src|.*/src/main)/.*\\.(md|java|py|js|html|ya?ml|txt|service)");

  /** Tools for tests, build output, and the generated synopses. */
  private static final Pattern EXEMPT =
      Pattern.compile("(bench|tests[^/]*)/.*|.*/target/.*|docs/reference/cli.md");

  private static final Pattern QUOTED = Pattern.compile("`(?:\\S*bin/|scripts/)?cadastre ([^`]+)`");
  private static final Pattern BLOCK_LINE =
      Pattern.compile("(?m)^ *(?:\\$ |sudo -u \\S+ )?(?:\\S*bin/|scripts/)?cadastre (.+)$");
  private static final Pattern LITERAL =
      Pattern.compile("[\"']cadastre (?!needs )([a-z][^\"'`\\n]*)[\"']");
  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\$\\([^)]*\\)|\\S)+");
  private static final Pattern END = Pattern.compile("#.*|[|&;].*|\\d?[<>].*|\\.\\.\\.");

  /** A value that the reader or the program fills in. */
  private static final Pattern PLACEHOLDER = Pattern.compile("[A-Z]|[^-]*([A-Z]{2}|\\$|\\{|%s).*");

  /** One of them suits each type of argument. */
  private static final List<String> SAMPLES =
      List.of("/a", "1", "a=b", "00000000-0000-4000-8000-000000000000");

  private final CommandLine parser =
      CommandLines.create(CliEnvironment.ofProcess(), new StorageTools());

  /**
   * @param isComplete false for a mention in a sentence, which may omit required arguments
   */
  private Optional<String> error(String command, boolean isComplete) {
    List<String> words =
        WORD.matcher(command)
            .results()
            .map(MatchResult::group)
            .takeWhile(word -> !END.matcher(word).matches())
            .filter(word -> !word.contains("[@]"))
            .map(word -> word.replaceAll("[\"']", "").replaceFirst("^~/", "/home/"))
            .toList();
    return error(words, isComplete);
  }

  private Optional<String> error(List<String> words, boolean isComplete) {
    try {
      parser.parseArgs(words.toArray(String[]::new));
      return Optional.empty();
    } catch (MissingParameterException e) {
      return Optional.of(e.getMessage()).filter(message -> isComplete);
    } catch (ParameterException e) {
      String value = String.valueOf(e.getValue());
      boolean fitsASample =
          PLACEHOLDER.matcher(value).matches()
              && SAMPLES.stream()
                  .map(sample ->
                      words.stream().map(word -> word.equals(value) ? sample : word).toList())
                  .anyMatch(filled -> !filled.equals(words) && error(filled, isComplete).isEmpty());
      return Optional.of(e.getMessage()).filter(message -> !fitsASample);
    }
  }

  /** Joins the parts of each string, and puts a placeholder for each expression between them. */
  private static String joined(String source) {
    return source
        .replaceAll("\\n\\s*(\\*|//) ", " ")
        .replaceAll("\"\\s*\\+\\s*\"|\"\\n\\s*f?\"", "")
        .replaceAll("\"\\s*\\+[^\";]{1,200}?\\+\\s*\"", "VALUE");
  }

  @Test
  void everySuggestedCommandIsParsed() throws IOException {
    List<String> errors = new ArrayList<>();
    int count = 0;
    for (Path file : sources()) {
      String text = Files.readString(Checkout.ROOT.resolve(file)).replaceAll("\\\\\\n", " ");
      boolean isPage = file.toString().endsWith(".md");
      for (Pattern form : List.of(QUOTED, isPage ? BLOCK_LINE : LITERAL)) {
        for (MatchResult found : form.matcher(isPage ? text : joined(text)).results().toList()) {
          count++;
          String command = found.group(1);
          error(command, form == BLOCK_LINE)
              .ifPresent(why -> errors.add(file + ": " + command + ": " + why));
        }
      }
    }
    assertThat(String.join("\n", errors)).isEmpty();
    assertThat(count).isGreaterThan(400);
  }

  private static List<Path> sources() throws IOException {
    try (Stream<Path> files = Checkout.files()) {
      return files
          .map(Checkout.ROOT::relativize)
          .filter(file -> SOURCES.matcher(file.toString()).matches())
          .filter(file -> !EXEMPT.matcher(file.toString()).matches())
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal bakup",
        "journal backup --new",
        "fs mkdir",
        "journal copy --to X --lock-mode soft",
        "fs ls PATH --wrong"
      })
  void aWrongCommandIsFound(String command) {
    assertThat(error(command, true)).isPresent();
  }
}

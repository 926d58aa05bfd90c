package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.server.badinput.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InvalidateCommandTest extends CommandsAgainstMaster {
  @BeforeAll
  void cache() {
    cache("/w");
  }

  /** Loads an empty directory, and then creates files in its store. */
  private void writeUnseen(String directory, String... names) throws IOException {
    fs("mkdir", "/w/" + directory);
    below("/w/" + directory);
    for (String name : names) {
      Files.createFile(store.resolve(directory).resolve(name));
    }
    assertThat(below("/w/" + directory)).isEmpty();
  }

  @Test
  void argumentsAreNotPatterns() throws IOException {
    writeUnseen("a", "x*", "xy");
    fs("invalidate", "cadastre:///w/a/x*", "/w/a/never");
    assertThat(below("/w/a")).containsExactly("/w/a/x*");
  }

  @Test
  void aSavedListMayHaveWrongLines() throws IOException {
    writeUnseen("b", "first", "last ", "unlisted");
    String input =
        "\ufeff/w/b/first\r\n\r\nb/relative\n/outside\n"
            + "/w/b/absent\n".repeat(1_500)
            + "\ufeff/w/b/last ";
    Said said = shell.runWithInput(input, "fs", "invalidate", "--json");
    assertThat(said.exit()).isNotZero();
    assertThat(said.out() + said.err())
        .contains(
            "Line 3 of the input",
            "b/relative",
            "/outside is not on a mount",
            "\"invalidated\":1502");
    assertThat(below("/w/b")).containsExactly("/w/b/first", "/w/b/last ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {"cr|'\r'", "space|' \n'"})
  void aLineEndLeavesNoFileStale(String directory, String end) throws IOException {
    writeUnseen(directory, "1.csv", "my notes");
    List<String> paths = List.of("/w/" + directory + "/1.csv", "/w/" + directory + "/my notes");

    shell.runWithInput(String.join(end, paths) + end, "fs", "invalidate").succeeds();

    assertThat(below("/w/" + directory)).isEqualTo(paths);
  }

  @ParameterizedTest
  @ValueSource(strings = {",", "\t12", ",12,new", " 12", " /w/b", " new"})
  void aLineThatMayHaveColumnsIsAnError(String rest) {
    shell
        .runWithInput("/w/e/0.csv\r\n/w/e/1.csv" + rest + "\r\n", "fs", "invalidate", "--json")
        .refuses(2, "Line 2 of the input", "several columns", "-0");
  }

  @Test
  void aNameThatLooksLikeColumnsDoesNotStayStale() throws IOException {
    writeUnseen("f", "a, b");
    assertThat(shell.runWithInput("/w/f/a, b\n", "fs", "invalidate").exit()).isEqualTo(2);
    assertThat(below("/w/f")).containsExactly("/w/f/a, b");
  }

  @Test
  void anArgumentMayEndWithALineEndButNotHoldSeveralLines() throws IOException {
    writeUnseen("c", "1");
    fs("invalidate", "/w/c/1\r");
    assertThat(below("/w/c")).hasSize(1);
    shell.run("fs", "invalidate", "/w/c/2\n/w/c/3").refuses(2, "several columns");
  }

  @Test
  void entriesThatEndWithNulAreLiteral() throws IOException {
    writeUnseen("d", "a", "a, b");
    assertThat(shell.runWithInput("/w/d/a, b\0", "fs", "invalidate", "-0").err()).isEmpty();
    assertThat(below("/w/d")).containsExactly("/w/d/a, b");
  }
}

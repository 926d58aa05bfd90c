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
            + "/w/b/last ";
    Said said = shell.runWithInput(input, "fs", "invalidate", "--json");
    assertThat(said.exit()).isNotZero();
    assertThat(said.out() + said.err())
        .contains("b/relative", "/outside is not on a mount", "\"invalidated\":1502");
    assertThat(below("/w/b")).containsExactly("/w/b/first", "/w/b/last ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "cr|'\r'|false",
        "space|' \n'|false",
        "comma|',\r\n'|false",
        "tab|'\t12\n'|true",
        "csv|',12,new\n'|true",
        "number|' 12\n'|true",
        "echo|' '|true"
      })
  void aStraySeparatorLeavesNoFileStale(String directory, String end, boolean warns)
      throws IOException {
    writeUnseen(directory, "1.csv", "my notes");
    List<String> paths = List.of("/w/" + directory + "/1.csv", "/w/" + directory + "/my notes");

    Said said = shell.runWithInput(String.join(end, paths) + end, "fs", "invalidate").succeeds();

    assertThat(below("/w/" + directory)).isEqualTo(paths);
    assertThat(said.err().lines().filter(line -> line.contains("several columns")))
        .hasSize(warns ? 1 : 0);
  }

  @Test
  void anArgumentMayHoldTheLinesOfAFile() throws IOException {
    writeUnseen("c", "1", "2", "3");
    fs("invalidate", "/w/c/1\r", "/w/c/2\n/w/c/3");
    assertThat(below("/w/c")).hasSize(3);
  }

  @Test
  void entriesThatEndWithNulAreLiteral() throws IOException {
    writeUnseen("d", "a", "a, b");
    assertThat(shell.runWithInput("/w/d/a, b\0", "fs", "invalidate", "-0").err()).isEmpty();
    assertThat(below("/w/d")).containsExactly("/w/d/a, b");
  }
}

package io.cadastre.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupFileTest {
  @TempDir private Path directory;

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("groups"), text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void readsTheFileAsEditorsSaveIt(String charset) throws IOException {
    String text =
        "\uFEFF# Teams\r\n\r\n  domain users=alice, bob,\r\nempty =\r\n"
            + "etl = system:serviceaccount:etl:spark, alice # not carol\r\netl = alice";
    GroupFile file =
        new GroupFile(
            Files.writeString(directory.resolve("groups"), text, Charset.forName(charset)));
    assertThat(file.groupsOf("alice")).containsExactly("domain users", "etl");
    assertThat(file.groupsOf("bob")).containsExactly("domain users");
    assertThat(file.groupsOf("system:serviceaccount:etl:spark")).containsExactly("etl");
    assertThat(file.groupsOf("carol")).isEmpty();
  }

  /**
   * Covers a line of the group file that is not {@code GROUP = USER, USER}. The error gives the
   * file and the line number. A master does not start; a running master keeps its previous groups.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "etl:x:100:bob",
        "= bob",
        "a, b = bob",
        "a = b = bob",
        "etl = *",
        "etl = \"bob",
        "etl = bob, \\"
      })
  @Tag("bad-input:security.groups")
  void aWrongLineIsNamedAndNotQuoted(String line) throws IOException {
    Path path = write("staff = alice\n" + line);
    assertThatThrownBy(() -> new GroupFile(path))
        .hasMessageContainingAll("cadastre.security.groups.file", path + ": line 2: expected")
        .hasMessageNotContaining("bob");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          alice, bob,                    | alice/bob
          alice # and bob                | alice
          o'brien, a#1                   | o'brien/a#1
          "Anna Schmidt", 'bob'          | Anna Schmidt/bob
          \u201cAnna Schmidt\u201d       | Anna Schmidt
          "CORP\\bob", "a, b #1"         | CORP\\bob/a, b #1
          "alice, bob",                  | alice, bob
          """)
  void exactlyTheNamesOfAListBecomeMembers(String list, String members) throws IOException {
    GroupFile file = new GroupFile(write("; staff = bob\npayroll = " + list));

    List<String> expected = List.of(members.split("/"));
    assertThat(expected).allMatch(user -> file.groupsOf(user).equals(List.of("payroll")));
    assertThat(List.of("alice", "bob", "Anna", "Schmidt", "and"))
        .allMatch(user -> expected.contains(user) || file.groupsOf(user).isEmpty());
  }

  /**
   * Covers an ambiguous list in the group file. The error gives the file, the line number and the
   * remedy. A master does not start; on a running master, the line grants nothing.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "alice, bob"                   | the whole list
          alice bob                      | one entry or several
          alice, Anna Schmidt, bob       | one entry or several
          alice; bob                     | comment
          alice - bob has left           | one entry or several
          alice (not bob, Anna)          | one entry or several
          alice, (bob)                   | comment
          alice ; bob                    | comment
          alice ;bob                     | comment
          alice // bob                   | comment
          alice, 'Anna, bob              | not closed
          """)
  @Tag("bad-input:security.groups.ambiguous")
  void anAmbiguousListIsAnErrorAndKeepsNoRemovedMember(String list, String problem)
      throws IOException {
    GroupFile running = new GroupFile(write("payroll = alice, bob"));
    Path path = write("staff = alice\npayroll = " + list);

    assertThatThrownBy(() -> new GroupFile(path))
        .hasMessageContainingAll(path + ": line 2: ", problem)
        .hasMessageNotContaining("alice");
    running.reload();
    running.reload();
    assertThat(running.groupsOf("alice")).containsExactly("staff");
    assertThat(running.groupsOf("bob")).isEmpty();
    assertThat(running.ambiguity().orElseThrow()).contains(path + ": line 2: ", problem);
  }

  @Test
  void aBrokenOrMissingFileKeepsTheLastGoodOne() throws IOException {
    GroupFile file = new GroupFile(write("staff = alice"));
    write("etl = alice\nbroken");
    file.reload();
    file.reload();
    assertThat(file.rejection()).get().asString().contains("line 2");
    Files.delete(directory.resolve("groups"));
    file.reload();
    assertThat(file.rejection()).get().asString().contains("no such file");
    assertThat(file.groupsOf("alice")).containsExactly("staff");

    write("etl = alice");
    file.reload();
    file.reload();
    assertThat(file.rejection()).isEmpty();
    assertThat(file.groupsOf("alice")).containsExactly("etl");
  }

  @Test
  void aFileThatIsBeingWrittenIsNotLoaded() throws IOException {
    GroupFile file = new GroupFile(write("staff = alice"));
    write("");
    file.reload();
    assertThat(file.groupsOf("alice")).containsExactly("staff");
  }
}

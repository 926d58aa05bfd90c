package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configuration files and `-D` settings that a master does not start with. */
class BadConfigurationTest {
  @TempDir private Path directory;
  private MasterProgram program;
  private Path file;
  private Path storage;

  @BeforeEach
  void prepare() throws IOException {
    program = MasterProgram.in(directory);
    file = directory.resolve("site.properties");
    storage = directory.resolve("storage");
  }

  @AfterEach
  void nothingWasMade() {
    assertThat(storage).doesNotExist();
  }

  private void refuses(String text, String... words) throws Exception {
    Files.writeString(file, "cadastre.master.storage.dir=" + storage + "\n" + text + "\n");
    refuses(List.of(), words);
  }

  private void refuses(List<String> more, String... words) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--conf", file.toString()));
    arguments.addAll(more);
    String[] all = Arrays.copyOf(words, words.length + 1);
    all[words.length] = file.toString();
    program.run(arguments.toArray(String[]::new)).refuses(1, more.isEmpty() ? all : words);
  }

  /** Covers an unknown key. The error names the key and suggests a similar one. */
  @Test
  @Tag("bad-input:config.key")
  void anUnknownKey() throws Exception {
    refuses(
        "cadastre.master.lock.timeuot=3s",
        "cadastre.master.lock.timeuot: there is no such key; did you mean"
            + " cadastre.master.lock.timeout?",
        ":2");
  }

  /**
   * Covers a duration or size with an invalid unit. The error gives the key, the value and the
   * expected form.
   */
  @Test
  @Tag("bad-input:config.unit")
  void aWrongUnit() throws Exception {
    refuses(
        "cadastre.master.lock.timeout=3 parsecs\ncadastre.master.store.block.cache=64 quarts",
        "cadastre.master.lock.timeout: got '3 parsecs'",
        "expected a duration",
        ":2",
        "cadastre.master.store.block.cache: got '64 quarts'",
        "expected a size",
        ":3");
  }

  /** Covers a number out of range. The error gives the key, the value and the valid range. */
  @Test
  @Tag("bad-input:config.range")
  void aNumberOutOfRange() throws Exception {
    refuses(
        "cadastre.master.calls.max=99999999",
        "cadastre.master.calls.max: got '99999999'",
        "a whole number from 1 to 10000000");
  }

  /**
   * Covers a negative number or duration. The error gives the key, the value and the expected form.
   */
  @Test
  @Tag("bad-input:config.negative")
  void aNegativeNumber() throws Exception {
    refuses(
        "cadastre.master.ufs.threads=-4\ncadastre.master.lock.timeout=-1s",
        "cadastre.master.ufs.threads: got '-4'",
        "cadastre.master.lock.timeout: got '-1s'",
        "expected");
  }

  /**
   * Covers {@code perhaps} as a boolean. The error says that the key expects {@code true} or {@code
   * false}.
   */
  @Test
  @Tag("bad-input:config.type")
  void aValueOfTheWrongKind() throws Exception {
    refuses(
        "cadastre.master.http.enabled=perhaps",
        "cadastre.master.http.enabled: got 'perhaps'; expected true or false");
  }

  /** Covers a key that is set twice. The error gives both lines. */
  @Test
  @Tag("bad-input:config.twice")
  void aKeyThatIsThereTwice() throws Exception {
    refuses(
        "cadastre.master.name=m1\ncadastre.master.name=m2",
        "cadastre.master.name: set twice",
        ":2 and at",
        ":3; remove one of them");
  }

  /**
   * Covers values that contradict each other. The error gives both keys, their values and their
   * sources.
   */
  @Test
  @Tag("bad-input:config.contradiction")
  void valuesThatContradictEachOther() throws Exception {
    refuses(
        "cadastre.master.raft.election.timeout.min=2s",
        "cadastre.master.raft.election.timeout.min: '2s'",
        "must be less than cadastre.master.raft.election.timeout.max: '900ms' (default)");
  }

  /**
   * Covers an address other than loopback, without TLS. The error suggests {@code 127.0.0.1} or, if
   * you accept the risk, {@code cadastre.security.insecure.network=true}.
   */
  @Test
  @Tag("bad-input:config.address")
  void anAddressThatOthersReach() throws Exception {
    refuses(
        "cadastre.master.bind.address=0.0.0.0",
        "cadastre.master.bind.address: '0.0.0.0'",
        "is not a loopback address",
        "use 127.0.0.1",
        "cadastre.security.insecure.network=true");
  }

  /**
   * Covers a malformed member list. The error says that the entry is not {@code
   * NAME=HOST:RAFT:RPC:HTTP}.
   */
  @Test
  @Tag("bad-input:config.members")
  void aMemberListThatIsNone() throws Exception {
    refuses(
        "cadastre.cluster.members=m1=127.0.0.1:1:2",
        "cadastre.cluster.members",
        "'m1=127.0.0.1:1:2' is not NAME=HOST:RAFT:RPC:HTTP");
  }

  /**
   * Covers a master name that is not in the member list. The error gives the name and the members.
   */
  @Test
  @Tag("bad-input:config.name")
  void aNameThatIsNotAMember() throws Exception {
    refuses(
        "cadastre.master.name=m7",
        "cadastre.master.name: 'm7'",
        "is not one of the members m1 of cadastre.cluster.members");
  }

  /** Covers a line without a key. The error says that it expects {@code key=value}. */
  @Test
  @Tag("bad-input:config.line")
  void aLineWithoutAKey() throws Exception {
    refuses("=3", "line without a key: expected key=value", ":2");
  }

  /**
   * Covers an invalid value passed with {@code -D}. The error gives the key and the value, and
   * names {@code -D} as the source.
   */
  @Test
  @Tag("bad-input:config.override")
  void aSettingOfTheCommandLine() throws Exception {
    Files.writeString(file, "cadastre.master.storage.dir=" + storage + "\n");
    refuses(
        List.of("-Dcadastre.master.lock.timeout=soon"),
        "cadastre.master.lock.timeout: got 'soon'",
        "; -D");
  }

  /** Covers a file that does not exist. The error suggests copying the template. */
  @Test
  @Tag("bad-input:config.missing")
  void aFileThatIsNotThere() throws Exception {
    program
        .run("--conf", file.toString())
        .refuses(1, file.toString(), "does not exist", "cadastre-site.properties.template");
  }

  /** Covers a directory instead of a file. The error says that the path is a directory. */
  @Test
  @Tag("bad-input:config.directory")
  void aFileThatIsADirectory() throws Exception {
    program.run("--conf", directory.toString()).refuses(1, directory.toString(), "is a directory");
  }

  /**
   * Covers a start without a configuration file. The error suggests {@code --conf} or {@code
   * $CADASTRE_CONF}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:config.none")
  void noFileAtAll() throws Exception {
    program.run().refuses(2, "No configuration file", "--conf FILE", "$CADASTRE_CONF");
  }

  /**
   * Covers a file that is neither UTF-8 nor UTF-16. The error gives the line of the first invalid
   * byte.
   */
  @Test
  @Tag("bad-input:config.utf8")
  void aFileThatIsNotUtf8() throws Exception {
    Files.write(
        file,
        ("cadastre.master.name=m1\ncadastre.master.storage.dir=" + storage + "\u00e9\n")
            .getBytes(StandardCharsets.ISO_8859_1));
    refuses(List.of(), "cannot be read", "line 2 is not UTF-8");
  }

  /**
   * Covers a file that the master's user may not read. The error names the file, with "permission
   * denied".
   */
  @Test
  @Needs(Tool.SETPRIV)
  @Tag("bad-input:config.unreadable")
  void aFileThatMayNotBeRead(@TempDir Path other) throws Exception {
    MasterProgram nobody = MasterProgram.asNobody(other);
    Path closed = Files.writeString(other.resolve("closed.properties"), "");
    Trees.mode(closed, "---------");
    assertThat(nobody.may("-r", closed)).as("it can be read after all").isFalse();
    nobody.run("--conf", closed.toString()).refuses(1, closed.toString(), "permission denied");
  }
}

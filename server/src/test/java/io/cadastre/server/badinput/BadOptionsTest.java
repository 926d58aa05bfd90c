package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands, options and their values as a user types them. */
class BadOptionsTest extends RunningMaster {
  private static final int MANY = 1_001;
  private static final String[] OFFLINE_TOOLS = {"stat", "dump", "verify"};

  @BeforeAll
  void fillADirectory() {
    client.createDirectory("/many");
    for (int i = 0; i < MANY; i++) {
      client.createDirectory("/many/" + i);
    }
  }

  /** A store that is mounted nowhere. */
  private Path unmountedStore() throws IOException {
    return Files.createDirectories(directory.resolve("stores/other"));
  }

  /** Where the running master keeps its data. */
  private Path storage() {
    return master.directory().resolve("data");
  }

  /**
   * Covers an unknown option, with or without a value. The error names the option and suggests
   * similar ones. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.unknown")
  void anUnknownOption() {
    shell
        .run("fs", "rm", "--recursiv", "/full")
        .refuses(2, "Unknown option: '--recursiv'", "--recursive?", "cadastre fs rm --help");
    shell.run("fs", "mkdir", "--mod", "755", "/x").refuses(2, "'--mod'", "Did you mean", "--mode");
  }

  /**
   * Covers an unknown command. The error names the command and suggests a similar one. The exit
   * code is 2.
   */
  @Test
  @Tag("bad-input:option.command")
  void anUnknownCommand() {
    shell.run("fs", "mkdri", "/x").refuses(2, "'mkdri'", "Did you mean", "mkdir");
  }

  /**
   * Covers a missing argument or option value. The error names the missing parameter, or the value
   * that the option expects. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.argument")
  void aMissingArgument() {
    shell.run("fs", "mv", "/file").refuses(2, "Missing required parameter: 'DESTINATION'");
    shell.run("fs", "ls", "/", "--limit").refuses(2, "--limit", "N");
  }

  /**
   * Covers {@code --limit many} or {@code --limit -1}. The error says that the option expects 1 or
   * more. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.number")
  void aNumberThatIsNone() {
    shell.run("fs", "ls", "/", "--limit", "many").refuses(2, "--limit", "'many'");
    shell.run("fs", "ls", "/", "--limit", "-1").refuses(2, "--limit: expected 1 or more");
  }

  /**
   * Covers {@code fs chmod 9z9} or {@code fs mkdir --mode 77777}. The error says that the mode is
   * invalid, and gives the expected form. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.mode")
  void aModeThatIsNone() {
    shell
        .run("fs", "chmod", "9z9", "/file")
        .refuses(2, "MODE", "'9z9' is not a valid mode", "octal digits such as 750", "u+rwx,go-w");
    shell
        .run("fs", "mkdir", "--mode", "77777", "/x")
        .refuses(2, "--mode", "'77777' is not a valid mode");
  }

  /**
   * Covers {@code fs chown a:b:c}, or a name with a space. The error lists the forms OWNER, {@code
   * OWNER:GROUP} and {@code :GROUP}, or says that a name cannot contain whitespace. The exit code
   * is 2.
   */
  @Test
  @Tag("bad-input:option.owner")
  void anOwnerThatIsNone() {
    shell.run("fs", "chown", "a:b:c", "/file").refuses(2, "'a:b:c'", "OWNER:GROUP");
    shell.run("fs", "chown", "a b", "/file").refuses(2, "owner", "without whitespace");
  }

  /**
   * Covers {@code fs chown} to a user that the store does not know. The error is STORE_REFUSED,
   * with the user name. The exit code is 3.
   */
  @Test
  @Tag("bad-input:option.owner.unknown")
  void anOwnerWhomTheStoreDoesNotKnow() {
    shell.run("fs", "chown", "no-such-user", "/w/f").refuses(3, "no-such-user");
  }

  /**
   * Covers an attribute name that is empty, contains a tab, or has 256 characters. The error says
   * "expected 1 to 255 printable characters". The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.xattr.name")
  void anAttributeNameThatIsNone() {
    shell
        .run("fs", "xattr", "set", "/file", "", "v")
        .refuses(2, "xattr name", "1 to 255 printable characters");
    shell.run("fs", "xattr", "set", "/file", "a\tb", "v").refuses(2, "xattr name", "printable");
    shell.run("fs", "xattr", "set", "/file", "n".repeat(256), "v").refuses(2, "xattr name", "255");
  }

  /**
   * Covers more than 64 KiB of extended attributes. The error is TOO_LARGE: "Too many or too large
   * extended attributes", with the limits. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.xattr.size")
  void anAttributeThatIsTooLarge() {
    shell
        .run("fs", "xattr", "set", "/file", "n", "v".repeat((64 << 10) + 1))
        .refuses(2, "extended attributes", "65536");
  }

  /**
   * Covers {@code --sync-interval "5 parsecs"} or {@code --timeout soon}. The error gives examples
   * of durations: {@code 500ms}, {@code 10s}, {@code 5m}, {@code 24h}, {@code 7d}. The exit code is
   * 2.
   */
  @Test
  @Tag("bad-input:option.duration")
  void aDurationThatIsNone() {
    shell
        .run("fs", "ls", "/", "--sync-interval", "5 parsecs")
        .refuses(2, "--sync-interval", "'5 parsecs'", "500ms, 10s, 5m, 24h or 7d");
    shell.run("--timeout", "soon", "fs", "ls", "/").refuses(2, "--timeout", "'soon'", "10s");
  }

  /**
   * Covers {@code fs find --larger big}. The error says that the option expects a size. The exit
   * code is 2.
   */
  @Test
  @Tag("bad-input:option.size")
  void aSizeThatIsNone() {
    shell.run("fs", "find", "/", "--larger", "big").refuses(2, "--larger", "'big'", "expected");
  }

  /**
   * Covers {@code fs find -size +1MB} or {@code fs find -mtime 2h}. The error gives the forms and
   * units that find(1) accepts.
   */
  @Test
  @Tag("bad-input:option.find.range")
  void aSizeOrAgeThatFindDoesNotAccept() {
    shell.run("fs", "find", "/", "-size", "+1MB").refuses(2, "-size", "'+1MB'", "k, M or G");
    shell.run("fs", "find", "/", "-mtime", "2h").refuses(2, "-mtime", "'2h'", "--newer");
    shell.run("fs", "find", "/", "-mtime").refuses(2, "-mtime", "number of days");
    shell.run("fs", "find", "/", "-size", "-type", "f").refuses(2, "-size", "got ''");
  }

  /**
   * Covers {@code fs ls --load-type SOMETIMES}. The error lists the valid values: NEVER, ONCE,
   * ALWAYS. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.choice")
  void aChoiceThatIsNone() {
    shell
        .run("fs", "ls", "--load-type", "SOMETIMES", "/")
        .refuses(2, "--load-type", "'SOMETIMES'", "[NEVER, ONCE, ALWAYS]");
  }

  /**
   * Covers {@code fs find --name "[a"}. The error says that a {@code [} is not closed. The exit
   * code is 2.
   */
  @Test
  @Tag("bad-input:option.pattern")
  void aPatternThatIsNone() {
    shell.run("fs", "find", "/", "--name", "[a").refuses(2, "--name", "'[a'", "unclosed [");
  }

  /**
   * Covers {@code fs xattr set --base64} with a value that is not base64. The error says that the
   * value is not valid base64. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.base64")
  void notBase64() {
    shell
        .run("fs", "xattr", "set", "--base64", "/file", "n", "%%")
        .refuses(2, "value is not valid base64");
  }

  /**
   * Covers {@code --masters} with an invalid address, a port out of range, or an empty entry. The
   * error says that the entry is not {@code host:port}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.masters")
  void mastersOfTheWrongForm() {
    for (String masters : new String[] {"nonsense", "h:x", "h:0", "h:70000", "h:1,,h:2", ":1"}) {
      shell.run("--masters", masters, "fs", "ls", "/").refuses(2, "--masters", "host:port");
    }
  }

  /**
   * Covers the case that no cluster is configured. The error lists the ways to name one: {@code
   * --masters}, {@code $CADASTRE_MASTERS}, the configuration file, {@code cadastre local start}.
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:option.cluster")
  void noClusterIsNamed(@TempDir Path home) {
    new Shell(home, "")
        .run("fs", "ls", "/")
        .refuses(2, "--masters", "$CADASTRE_MASTERS", "cadastre local start");
  }

  /**
   * Covers the case that no master runs at the address. The error lists each address with its
   * failure, and says where the addresses were configured. The exit code is 5.
   */
  @Test
  @Tag("bad-input:option.nobody")
  void noMasterRuns() throws IOException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    String address = "127.0.0.1:" + port;
    shell
        .run("--masters", address, "--timeout", "1s", "fs", "ls", "/")
        .refuses(5, "No master answers: " + address + " refuses the connection", "--masters");
  }

  /**
   * Covers {@code --conf} with a file that does not exist. The error names the file. The exit code
   * is 2.
   */
  @Test
  @Tag("bad-input:option.conf")
  void aConfigurationFileThatIsNotThere() {
    shell
        .run("--conf", "/no/such.properties", "fs", "ls", "/")
        .refuses(2, "/no/such.properties", "does not exist");
  }

  /**
   * Covers {@code -D} with an unknown key. The error names the key and suggests a similar one. The
   * exit code is 2.
   */
  @Test
  @Tag("bad-input:option.key")
  void aKeyThatIsNone() {
    shell
        .run("-Dcadastre.user.call.timeuot=1s", "fs", "ls", "/")
        .refuses(2, "cadastre.user.call.timeuot", "did you mean cadastre.user.call.timeout?");
  }

  /**
   * Covers {@code path-conf set} with an unknown key, or a key of another scope. The error suggests
   * a similar key, or gives the key's scope. The exit code is 2.
   */
  @Test
  @Tag("bad-input:policy.key")
  void aSettingThatIsNone() {
    shell
        .run("path-conf", "set", "/full", "cadastre.user.file.metadata.sync.intervall=1s")
        .refuses(2, "did you mean cadastre.user.file.metadata.sync.interval?");
    shell
        .run("path-conf", "set", "/full", "cadastre.masters=a:1")
        .refuses(2, "cadastre.masters", "scope");
  }

  /**
   * Covers {@code path-conf set} with an invalid value. The error gives the key, the value and the
   * expected form. The exit code is 2.
   */
  @Test
  @Tag("bad-input:policy.value")
  void aValueOfASettingThatIsNone() {
    shell
        .run("path-conf", "set", "/full", "cadastre.user.file.metadata.sync.interval=1x")
        .refuses(2, "cadastre.user.file.metadata.sync.interval", "'1x'", "expected");
  }

  /**
   * Covers a store URI with an unknown scheme. The error says "no store plugin for the scheme
   * 'SCHEME' is installed", with the installed schemes. The exit code is 2.
   */
  @Test
  @Tag("bad-input:mount.scheme")
  void aStoreOfAnUnknownKind() {
    shell.run("fs", "mount", "/new", "gopher://h/x").refuses(2, "store URI", "'gopher'", "file");
  }

  /**
   * Covers a store URI that is relative, has a host after {@code file://}, or contains {@code ..}.
   * The error names the mistake and gives the expected form. The exit code is 2.
   */
  @Test
  @Tag("bad-input:mount.relative")
  void aStoreUriThatIsRelative() {
    shell
        .run("fs", "mount", "/new", "data/x")
        .refuses(2, "store URI", "'data/x' has no scheme", "file:///data or an absolute path");
    shell.run("fs", "mount", "/new", "file://data/x").refuses(2, "store URI", "three slashes");
    shell.run("fs", "mount", "/new", "file:///a/../b").refuses(2, "store URI", "component '..'");
  }

  /**
   * Covers a store path that overlaps another mount. The error is MOUNT_INTERSECTS. The error names
   * both paths and suggests {@code --shared}. The exit code is 4.
   */
  @Test
  @Tag("bad-input:mount.intersects")
  void aStoreThatIsMountedAlready() {
    shell.run("fs", "mount", "/new", store("w") + "/d").refuses(4, "overlaps", "/w", "--shared");
  }

  /**
   * Covers a literal secret as a mount option. The error asks for {@code env:NAME} or {@code
   * file:/path}, and does not print the secret. The exit code is 2.
   */
  @Test
  @Tag("bad-input:mount.secret")
  void aSecretAsItIs() {
    Said said =
        shell
            .run("fs", "mount", "--option", "secret.key=hunter2", "/new", store("w").toString())
            .refuses(2, "option secret.key", "env:NAME or file:/path");
    assertThat(said.err()).doesNotContain("hunter2");
  }

  /**
   * Covers a secret reference that the master cannot resolve. The error is STORE_REFUSED. The error
   * says that the variable is not set on the master. The exit code is 3.
   */
  @Test
  @Tag("bad-input:mount.secret.reference")
  void aSecretThatTheMasterDoesNotHave() throws IOException {
    Path other = unmountedStore();
    shell
        .run("fs", "mount", "--option", "secret.key=env:NO_SUCH_VARIABLE", "/new", other.toString())
        .refuses(3, "secret.key", "on this master: the variable is not set", "NO_SUCH_VARIABLE");
  }

  /**
   * Covers an unknown store option, or {@code store.name="my lake"}. The error lists the store's
   * options, or the characters that a name may contain. The exit code is 2.
   */
  @Test
  @Tag("bad-input:mount.option")
  void anOptionThatTheStoreDoesNotKnow() throws IOException {
    Path other = unmountedStore();
    shell
        .run("fs", "mount", "--option", "speed=fast", "/new", other.toString())
        .refuses(2, "option speed", "known: file.acls.ignore, file.events");
    shell
        .run("fs", "mount", "--option", "store.name=my lake", "/new", other.toString())
        .refuses(2, "option store.name", "my lake", "such as data-lake");
  }

  /**
   * Covers a password in the store URI. The error says "pass credentials as mount options". The
   * error does not print the password. The exit code is 2.
   */
  @Test
  @Tag("bad-input:mount.credentials")
  void aPasswordInTheUri() {
    Said said =
        shell
            .run("fs", "mount", "/new", "file://me:hunter2@host/x")
            .refuses(2, "store URI", "pass credentials as mount options");
    assertThat(said.err()).doesNotContain("hunter2");
  }

  /**
   * Covers a local store that does not exist. The error is NOT_FOUND: "There is no directory DIR on
   * this master's host". The exit code is 1.
   */
  @Test
  @Tag("bad-input:mount.missing")
  void aStoreThatIsNotThere() {
    shell
        .run("fs", "mount", "/new", directory.resolve("no/such").toString())
        .refuses(1, "There is no directory", "no/such", "mount its file system there");
  }

  /**
   * Covers a store whose root is a file. The error is NOT_A_DIRECTORY, with the file. The exit code
   * is 4.
   */
  @Test
  @Tag("bad-input:mount.file")
  void aStoreThatIsAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("plain"), "");
    shell.run("fs", "mount", "/new", file.toString()).refuses(4, "Not a directory: " + file);
  }

  /**
   * Covers a mount point that is not empty. The error is NOT_EMPTY: "The mount point must be a new
   * path or an empty directory". The exit code is 4.
   */
  @Test
  @Tag("bad-input:mount.occupied")
  void aMountPointThatIsNotEmpty() throws IOException {
    Path other = unmountedStore();
    shell
        .run("fs", "mount", "/full", other.toString())
        .refuses(4, "a new path or an empty directory: /full");
  }

  /**
   * Covers {@code fs unmount} of a path that is not a mount point. The error is NOT_A_MOUNT:
   * "Nothing is mounted at PATH". The exit code is 4.
   */
  @Test
  @Tag("bad-input:mount.none")
  void unmountingWhatIsNotMounted() {
    shell.run("fs", "unmount", "/full").refuses(4, "Nothing is mounted at /full");
  }

  /**
   * Covers {@code fs rm -R} of more than 1,000 entries without a terminal. The error gives the
   * counts and asks for {@code --yes}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:delete.many")
  void deletingManyWithoutBeingAsked() {
    shell
        .run("fs", "rm", "-R", "/many")
        .refuses(2, "/many has 0 files and 1,002 directories", "not a terminal", "--yes");
  }

  /**
   * Covers {@code journal format} without {@code --yes} and without a terminal. The error says what
   * would be deleted, and asks for {@code --yes}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:format.unconfirmed")
  void formattingWithoutBeingAsked() throws IOException {
    Path storage = storage();
    shell
        .run("journal", "format", "--dir", storage.toString(), "--name", "m1")
        .refuses(2, "This deletes the storage of master m1", "not a terminal", "--yes");
  }

  /**
   * Covers {@code journal format --yes} while the master runs. The error is BUSY: "Stop that
   * process first". The exit code is 5.
   */
  @Test
  @Tag("bad-input:format.running")
  void formattingUnderARunningMaster() {
    Path storage = storage();
    shell
        .run("journal", "format", "--yes", "--dir", storage.toString(), "--name", "m1")
        .refuses(5, "running master", "Stop that process first", storage.toString());
    assertThat(storage.resolve("identity.properties")).exists();
  }

  /**
   * Covers {@code journal format --yes} on a directory with unrelated files. The error is
   * ALREADY_EXISTS, with the first such file. Nothing is deleted. The exit code is 4.
   */
  @Test
  @Tag("bad-input:format.foreign")
  void formattingADirectoryOfSomethingElse() throws IOException {
    Path photos = Files.createDirectories(directory.resolve("photos"));
    Files.writeString(photos.resolve("cat.jpg"), "miaow");
    shell
        .run("journal", "format", "--yes", "--dir", photos.toString(), "--name", "m1")
        .refuses(4, photos.toString(), "cat.jpg", "not a master's storage");
    assertThat(photos.resolve("cat.jpg")).hasContent("miaow");
  }

  /**
   * Covers an invalid {@code --name} or {@code --cluster-id}. The error gives the option and the
   * expected form. The exit code is 2.
   */
  @Test
  @Tag("bad-input:format.name")
  void aNameThatIsNone() {
    Path storage = directory.resolve("new");
    shell
        .run("journal", "format", "--yes", "--dir", storage.toString(), "--name", "m/1")
        .refuses(2, "--name", "letters");
    shell
        .run(
            "journal", "format", "--yes", "--dir", storage + "", "--name", "m", "--cluster-id", "x")
        .refuses(2, "--cluster-id", "'x' is not a valid UUID");
    assertThat(storage).doesNotExist();
  }

  /**
   * Covers {@code journal stat}, {@code dump} or {@code verify} while the master runs. The error is
   * BUSY: "Stop that process first". The exit code is 5.
   */
  @Test
  @Tag("bad-input:tools.running")
  void readingTheJournalOfARunningMaster() {
    Path storage = storage();
    for (String tool : OFFLINE_TOOLS) {
      shell
          .run("journal", tool, "--dir", storage.toString())
          .refuses(5, "running master", "Stop that process first");
    }
  }

  /**
   * Covers {@code journal stat}, {@code dump} or {@code verify} on a missing or unrelated
   * directory. The error says "The storage directory does not exist" (1) or "is not formatted" (2).
   * The tool leaves no file behind.
   */
  @Test
  @Tag("bad-input:tools.directory")
  void readingTheJournalInADirectoryOfSomethingElse() {
    for (String tool : OFFLINE_TOOLS) {
      shell
          .run("journal", tool, "--dir", "/no/such")
          .refuses(1, "storage directory does not exist", "/no/such");
      Said said = shell.run("journal", tool, "--dir", store("w").toString());
      said.refuses(2, "is not formatted", store("w").toString());
    }
  }

  /**
   * Covers {@code quorum transfer} to an unknown master. The error says "is not a member of this
   * cluster", with the names of the voters. The exit code is 2.
   */
  @Test
  @Tag("bad-input:quorum.name")
  void handingOverToNobody() {
    shell.run("quorum", "transfer", "m9").refuses(2, "m9", "m1");
  }

  /**
   * Covers {@code report --master} with an unknown name. The error lists the masters that respond.
   * The exit code is 5.
   */
  @Test
  @Tag("bad-input:option.master")
  void aMasterThatIsNone() {
    shell.run("report", "--master", "m9").refuses(5, "No master 'm9'", "m1");
  }

  /**
   * Covers {@code local status} without a local cluster. The error names the directory that it
   * searched. The exit code is 2.
   */
  @Test
  @Tag("bad-input:local.none")
  void noLocalCluster(@TempDir Path home) {
    new Shell(home, "").run("local", "status").refuses(2, "There is no local cluster in");
  }
}

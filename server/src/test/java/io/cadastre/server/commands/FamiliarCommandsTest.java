package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.server.badinput.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people type who know ls(1), mv(1) and `hdfs dfs`. */
final class FamiliarCommandsTest extends CommandsAgainstMaster {
  private void make(String... directories) {
    for (String path : directories) {
      client.createDirectory(path, DirectoryOptions.DEFAULT.withParents(true));
    }
  }

  private String onMount(String name, String text) throws IOException {
    Path local = Files.writeString(Files.createTempFile(directory, "local", ""), text);
    fs("put", local.toString(), "/w/" + name);
    return "/w/" + name;
  }

  @Test
  void mvMovesIntoADirectory() {
    make("/mv/into", "/mv/a", "/mv/b", "/mv/c");
    fs("touch", "/mv/file", "/mv/into/file");

    fs("mv", "/mv/a", "/mv/into");
    fs("mv", "/mv/b", "/mv/c", "/mv/into/");
    tryFs("mv", "/mv/file", "/mv/into").refuses(4, "File exists: /mv/into/file");
    fs("mv", "-f", "/mv/file", "/mv/into");

    assertThat(below("/mv"))
        .containsExactly("/mv/into", "/mv/into/a", "/mv/into/b", "/mv/into/c", "/mv/into/file");
  }

  @Test
  void mvTakesTheDestinationForThePathItselfWhereItSaysSo() {
    make("/exact/from/x", "/exact/to", "/exact/again");

    tryFs("mv", "-T", "/exact/from", "/exact/to").refuses(4, "File exists: /exact/to");
    fs("mv", "--overwrite", "/exact/from", "/exact/to");

    assertThat(below("/exact")).containsExactly("/exact/again", "/exact/to", "/exact/to/x");
    tryFs("mv", "-T", "/exact/to", "/exact/again", "/exact")
        .refuses(2, "expected exactly one source");
  }

  @Test
  void aSlashAtTheEndSaysDirectory() throws IOException {
    make("/slash/d");
    fs("touch", "/slash/f");

    tryFs("mv", "/slash/f", "/slash/new/").refuses(4, "Not a directory: /slash/new/");
    tryFs("cp", "file:" + directory.resolve("store"), "/slash/new/").refuses(2, "is a directory");
    fs("mv", "/slash/d", "/slash/new/");

    assertThat(below("/slash")).containsExactly("/slash/f", "/slash/new");
  }

  @Test
  void patternsStandForWhatMatchesThem() {
    make("/glob/d01", "/glob/d02", "/glob/e", "/glob/.hidden", "/glob/d02/in");

    assertThat(fs("ls", "-C", "-d", "/glob/d0?").out()).isEqualTo("/glob/d01\n/glob/d02\n");
    assertThat(fs("ls", "-C", "-d", "/glob/*").out()).doesNotContain("hidden");
    assertThat(fs("find", "/gl*/d0[2-3]*").out()).isEqualTo("/glob/d02/in\n");
    tryFs("ls", "/glob/x*").refuses(1, "No such file or directory: /glob/x*");
    tryFs("ls", "--literal", "/glob/*").refuses(1, "No such file or directory: /glob/*");
    fs("rm", "-rf", "/glob/d*", "/glob/none*");

    assertThat(below("/glob")).containsExactly("/glob/.hidden", "/glob/e");
  }

  @Test
  void aPatternIsExpandedWithTheReadOptionsOfTheCommand() throws IOException {
    make("/w/expanded");
    onMount("expanded/known", "1");
    fs("ls", "/w/expanded");

    for (String command : List.of("ls", "stat", "du", "count", "find", "getfacl")) {
      Files.writeString(directory.resolve("store/expanded/" + command), "1");

      assertThat(fs(command, "--sync-interval", "0", "/w/expanded/*").out())
          .contains("/w/expanded/known", "/w/expanded/" + command);
    }
  }

  @Test
  void aPatternForManyEntriesIsAskedAbout() {
    make("/crowd/0", "/crowd/1");
    IntStream.range(0, 1_002)
        .mapToObj(i -> "/crowd/" + i % 2 + "/" + i)
        .map(path -> client.async().createDirectory(path, DirectoryOptions.DEFAULT))
        .toList()
        .forEach(CompletableFuture::join);

    tryFs("rm", "-r", "/crowd/*").refuses(2, "2 paths with 1,004 files", "Pass --yes");
    fs("rm", "-r", "/crowd/0", "/crowd/1");

    assertThat(below("/crowd")).isEmpty();
  }

  /** What removes exactly one name must not hit its neighbours. */
  @Test
  void aNameThatIsThereIsNoPattern() {
    fs("mkdir", "-p", "/names/*", "/names/x", "/names/p1");

    fs("rm", "/names/*");
    tryFs("rm", "/names/p[1]").refuses(1, "No such file or directory: /names/p[1]");
    tryFs("rm", "--literal", "/names/*").refuses(1, "No such file or directory: /names/*");

    assertThat(below("/names")).containsExactly("/names/p1", "/names/x");
  }

  @Test
  void rmWithForceIsContentWithWhatIsNotThere() {
    make("/force/a/b");

    tryFs("rm", "-r", "/force/none", "/force/a").refuses(1, "No such file or directory");
    fs("rm", "-f", "/force/none");

    assertThat(fs("-ls", "/force").out()).isEmpty();
  }

  @Test
  void lsSorts() throws IOException {
    make("/w/sorted");
    onMount("sorted/big", "12345");
    onMount("sorted/old", "1");
    onMount("sorted/some", "123");
    client.setAttributes("/w/sorted/old", AttributeChanges.NONE.mtimeMillis(1_000));

    assertThat(fs("ls", "-latrh", "/w/sorted").out().lines().toList().get(0))
        .endsWith(" /w/sorted/old");
    assertThat(fs("ls", "-C", "-S", "/w/sorted").out().lines())
        .containsExactly("/w/sorted/big", "/w/sorted/some", "/w/sorted/old");
    assertThat(fs("ls", "-C", "-t", "-r", "--limit", "1", "/w/sorted").out())
        .isEqualTo("/w/sorted/old\n");
    assertThat(fs("ls", "-C", "-d", "-t", "-r", "/w/sorted/*").out()).startsWith("/w/sorted/old\n");
    assertThat(fs("ls", "-C", "-r", "/w/sorted").out().lines())
        .containsExactly("/w/sorted/some", "/w/sorted/old", "/w/sorted/big");
    assertThat(fs("count", "-v", "-c", "/w/sorted", "/w/sorted/big").out().lines())
        .containsExactly(
            " DIRECTORIES        FILES              BYTES PATH",
            "           1            3                  9 /w/sorted",
            "           0            1                  5 /w/sorted/big",
            "           1            4                 14 total");
    assertThat(fs("du", "-s", "-c", "/w/sorted").out())
        .isEqualTo("9              /w/sorted\n9              total\n");
  }

  @Test
  void findTakesTheWordsOfFind() {
    make("/find/Ab/deep", "/find/x");
    fs("touch", "/find/x/ab");

    assertThat(fs("find", "/find", "-iname", "AB").out()).isEqualTo("/find/Ab\n/find/x/ab\n");
    assertThat(fs("find", "/find", "-type", "d", "-maxdepth", "1").out())
        .isEqualTo("/find/Ab\n/find/x\n");
    assertThat(fs("find", "/find", "--newer", "2020-01-01", "-name", "x").out())
        .isEqualTo("/find/x\n");
    assertThat(fs("find", "/find", "--newer", "2999-12-31 23:59Z").out()).isEmpty();
  }

  @Test
  void filesComeAndGo() throws IOException {
    make("/w/files");
    String file = onMount("files/f", "1\n2\n3\n4");
    Path there = Files.createDirectory(directory.resolve("got"));

    fs("get", file, there.toString());
    assertThat(there.resolve("f")).hasContent("1\n2\n3\n4");
    Path more = Files.writeString(there.resolve("g"), "more");
    tryFs("put", more.toString(), there + "/f", "/w/new").refuses(4, "Not a directory: /w/new");
    make("/w/new");
    fs("copyFromLocal", more.toString(), there + "/f", "/w/new");
    fs("cp", "/w/new/g", "/w/files");

    assertThat(below("/w/files")).containsExactly("/w/files/f", "/w/files/g");
    assertThat(fs("cat", "/w/files/g").out()).isEqualTo("more");

    tryFs("put", there + "/f", "/w/files/g").refuses(4, "File exists: /w/files/g");
    fs("put", "-f", there + "/f", "/w/files/g");
    fs("get", "-f", "/w/files/g", more.toString());

    assertThat(more).hasContent("1\n2\n3\n4");
    assertThat(below("/w/files")).containsExactly("/w/files/f", "/w/files/g");
  }

  @Test
  void headAndTail() throws IOException {
    make("/w/parts");
    String file = onMount("parts/f", "1\n2\n3\n4\n");

    assertThat(fs("head", "-n", "2", file).out()).isEqualTo("1\n2\n");
    assertThat(fs("tail", "-n", "2", file).out()).isEqualTo("3\n4\n");
    assertThat(fs("head", file).out()).isEqualTo("1\n2\n3\n4\n");
    assertThat(fs("tail", file).out()).isEqualTo("1\n2\n3\n4\n");
    assertThat(fs("tail", "-c", "3", file).out()).isEqualTo("\n4\n");
    assertThat(fs("head", "-n", "0", file).out()).isEmpty();
    assertThat(fs("tail", "-n", "1", "/w/parts/*", file).out())
        .isEqualTo("==> " + file + " <==\n4\n\n==> " + file + " <==\n4\n");
  }

  @Test
  void touchMakesAFileOnAMountToo() {
    fs("touch", "/w/empty");

    assertThat(store.resolve("empty")).isEmptyFile();
    assertThat(fs("stat", "/w/empty", "--json").out()).contains("\"incomplete\":false");
  }

  @Test
  void aFileOfThisMachineIsExplained() throws IOException {
    String file = onMount("explained", "x");

    tryFs("cp", file, directory + "/copy")
        .refuses(1, "For a local file, write file:" + directory + "/copy");
  }

  @Test
  void mountMakesWhatIsMissingAbove() throws IOException {
    String other = Files.createDirectory(directory.resolve("other")).toUri().toString();

    tryFs("mount", "/no/such/m", other).refuses(1, "pass -p to create missing parent directories");
    fs("mount", "-p", "--read-only", "/no/such/m", other);

    assertThat(fs("mounts").out()).contains(" on /no/such/m (file, read-only)");
  }

  @Test
  void onlyTheCommandLineAdvisesUnchecked() throws IOException {
    Path store = Files.createDirectories(directory.resolve("unseen/d")).getParent();
    fs("mount", "--writable", "/unseen", store.toUri().toString());
    cache("/unseen");
    assertThat(below("/unseen")).containsExactly("/unseen/d");
    Files.createFile(store.resolve("d/new"));

    tryFs("rm", "-R", "/unseen/d").refuses(4, "try again", "hint=pass --unchecked");
  }

  @Test
  void modesAreTakenAsTheyAreShown() {
    fs("mkdir", "/modes");

    for (List<String> change :
        List.of(
            List.of("rwxr-x--T", "1750"),
            List.of("-x", "1640"),
            List.of("drwxr-sr-x", "2755"),
            List.of("-rwxr-----", "0740"))) {
      fs("chmod", change.get(0), "/modes/./");
      assertThat(fs("stat", "/modes").out()).contains("mode:         " + change.get(1));
    }
  }

  @Test
  void aNameInAnotherUnicodeFormIsMentioned() {
    String decomposed = "/forms/Mu\u0308ller";
    make(decomposed);

    tryFs("stat", "/forms/M\u00fcller")
        .refuses(1, "in another Unicode normalization form", "/forms/M*ller");
    assertThat(fs("stat", "/forms/M*ller").out()).contains(decomposed);
  }

  @Test
  void healthIsAnExitCode() {
    assertThat(shell.run("health").succeeds().out())
        .startsWith("m1 is the leader and is serving\n");
    new Shell(directory, "127.0.0.1:1")
        .run("health", "--timeout", "300ms")
        .refuses(5, "127.0.0.1:1");
  }

  @Test
  void theFiguresOfAStorageAreNumbersForPrograms(@TempDir Path other) {
    String storage = other.resolve("s").toString();
    shell.run("journal", "format", "--yes", "--name", "m1", "--dir", storage).succeeds();

    assertThat(shell.run("journal", "stat", "--json", "--dir", storage).succeeds().out())
        .contains("\"clusterId\":\"", "\"appliedIndex\":null", "\"nextInodeId\":")
        .contains("\"cluster id\":\"", "\"applied\":\"term 0 index -1\"");
  }
}

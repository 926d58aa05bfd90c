package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.RecordedAudit;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** `journal history` on the archive of a running master, and the audit lines that it leads to. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JournalHistoryTest {
  private RecordedAudit audit;
  private Path directory;
  private String repository;
  private TestMaster master;
  private Shell shell;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    audit = new RecordedAudit();
    repository = Files.createDirectory(directory.resolve("backups")).toString();
    master =
        TestMaster.in(directory.resolve("master"))
            .withRatis()
            .withHttp()
            .with("cadastre.master.backup.repository", repository)
            .with("cadastre.master.archive.interval", "100ms")
            .start();
    shell = new Shell(directory, master.address());
    await().until(() -> shell.run("journal", "backups", repository).out().contains(" CONFIRMED"));
  }

  @AfterAll
  void stop() {
    master.close();
    audit.close();
  }

  private void fs(String... commands) {
    for (String command : commands) {
      shell.run(("fs " + command).split(" ")).succeeds();
    }
  }

  /** Waits until everything so far is archived. */
  private Said history(String... arguments) {
    long index = master.stateIndex();
    await().until(() -> number(run("/", "--json").out(), "\"archiveIndex\":(\\d+)") >= index);
    return run(arguments);
  }

  private Said run(String... arguments) {
    List<String> words = new ArrayList<>(List.of("journal", "history", "--from", repository));
    words.addAll(List.of(arguments));
    return shell.run(words.toArray(String[]::new));
  }

  private static long number(String text, String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
    return Long.parseLong(matcher.group(1));
  }

  /** The rows of the table without times and indexes. */
  private static List<String> events(Said said) {
    return said.succeeds()
        .out()
        .lines()
        .filter(line -> line.matches("\\d{4}-.*"))
        .map(line -> line.replaceFirst("\\S+ +\\d+ +", "").replaceAll(" +", " "))
        .map(line -> line.replaceAll("index \\d+", "index N"))
        .toList();
  }

  /** Runs the command at the end of the output. */
  private void paste(Said history) {
    String command = history.out().substring(history.out().lastIndexOf("  cadastre ")).strip();
    shell.run(PastedCommand.arguments(command + " --yes")).succeeds();
  }

  private void awaitAudit(String pattern) {
    await()
        .untilAsserted(
            () -> assertThat(audit.lines()).anyMatch(line -> line.matches(".*" + pattern)));
  }

  @Test
  void aDeleteOfAnAncestorLeadsToItsAuditLineAndToTheRestore() {
    fs("mkdir -p /new/sales", "mv /new /team", "chmod 700 /team/sales", "rm -R /team");

    Said said = history("/team/sales");
    assertThat(events(said))
        .containsExactly(
            "renamed admin directory, from /new/sales, with /team",
            "changed admin mode 0755 -> 0700",
            "deleted admin directory, with /team");
    long index = number(said.out(), "(\\d+) +deleted");
    assertThat(said.out())
        .contains("/team/sales does not exist at index", "The archive ends at index")
        .endsWith(
            "  cadastre journal restore --from %s --path /team --before-index %d --into /team\n"
                .formatted(repository, index));
    awaitAudit("user=admin .* op=delete path=/team result=OK micros=\\d+ index=" + index);
    assertThat(run("/team/sales", "--json").out())
        .contains(
            "\"index\":%d,\"beforeIndex\":%d,\"cause\":\"call\",\"user\":\"admin\",\"ancestor\":\"/team\""
                .formatted(index, index));
    assertThat(run("/new").out()).endsWith("history --from " + repository + " /team\n");

    paste(said);
    assertThat(shell.run("fs", "ls", "-ld", "/team/sales").succeeds().out()).contains("drwx------");
    assertThat(events(history("/team/sales"))).endsWith("created admin directory");
  }

  @Test
  void changesOverHttpHaveAnIndexAndOtherCallsHaveNone() throws Exception {
    fs("mkdir /http", "chmod 777 /http");
    HttpRequest mkdir =
        HttpRequest.newBuilder(master.httpAddress().resolve("/v1/mkdir"))
            .header("Cadastre-User", "bob")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"path\":\"/http/d\"}"))
            .build();
    HttpClient.newHttpClient().send(mkdir, HttpResponse.BodyHandlers.discarding());
    fs("mkdir -p /http/d", "stat /http/d");

    long index = number(history("/http/d").out(), "(\\d+) +created +bob");
    awaitAudit("user=bob .* path=/http/d result=OK micros=\\d+ index=" + index);
    awaitAudit("user=admin .* op=create_directory path=/http/d result=OK micros=\\d+");
    awaitAudit("op=get_status path=/http/d result=OK micros=\\d+");
  }

  @Test
  void syncsDeletesInStepsAndUnmountsAreToldApart() throws IOException {
    Path store = directory.resolve("store");
    Files.writeString(Files.createDirectories(store.resolve("d")).resolve("f"), "1");
    Files.writeString(store.resolve("g"), "1");
    // A sync deletes nothing if the store is empty.
    Files.writeString(store.resolve("kept"), "1");
    fs("mount --writable /m " + store, "ls -R /m", "rm -R /m/d");
    Files.delete(store.resolve("g"));
    fs("ls --sync-interval 0 /m", "touch /m/g");

    assertThat(history("/m/g").out()).endsWith(" --into /m/g.restored\n");
    fs("unmount /m");

    Said file = history("/m/d/f");
    assertThat(events(file))
        .containsExactly(
            "created - file, by a sync with the store",
            "deleted admin file, with /m/d, began at index N");
    assertThat(number(file.out(), "--before-index (\\d+)"))
        .isEqualTo(number(file.out(), "began at index (\\d+)"))
        .isLessThan(number(file.out(), "(\\d+) +deleted"));
    assertThat(file.out()).contains("/m no longer exists");
    assertThat(events(run("/m/g")))
        .contains("deleted - file, by a sync with the store")
        .endsWith("deleted admin file, with /m, by an unmount");
    assertThat(events(run("/m"))).startsWith("created admin directory, by a mount");

    paste(run("/m/kept"));
    assertThat(shell.run("fs", "ls", "/m").succeeds().out()).contains("/m/kept");
  }

  @Test
  void aFileThatWasReplacedIsRestoredBesideTheNewOne() {
    fs("touch /f", "rm /f", "touch /f");

    paste(history("/f"));
    fs("stat /f.restored");
  }

  @Test
  void aDirectoryThatWasEmptiedFirstPointsToItsChildren() {
    fs("mkdir -p /e/1", "rmdir /e/1", "rmdir /e");

    assertThat(history("/e").out()).contains("--children shows");
    assertThat(events(run("/e", "--children"))).contains("deleted admin entry /e/1");
  }

  /**
   * Covers {@code journal history} with a {@code --since} in the future or after {@code --until},
   * an {@code --until} before the oldest backup, or a malformed time. The error gives the option,
   * its value and what was expected. The exit code is 2.
   */
  @Test
  @Tag("bad-input:history.period")
  void wrongInput() {
    run("/a", "--since", "1420").refuses(2, "--since", "a number needs a unit");
    run("/a", "--since", "2999-01-01").refuses(2, "--since", "in the past");
    run("/a", "--since", "1h", "--until", "2h").refuses(2, "before --until '2h'");
    run("/a", "--until", "2001-01-01").refuses(2, "starts with the oldest backup");
    run("a").refuses(2, "'a'");
    Said unknown = run("/never");
    assertThat(unknown.exit()).isEqualTo(1);
    assertThat(unknown.out()).contains("No events were found", "The archive ends at");
  }

  @Test
  void aPatternLeadsToTheChildrenOfItsDirectory() {
    assertThat(run("/team/*/2026").out()).contains("does not expand *", " --children /team\n");
    assertThat(run("/never").out()).doesNotContain("--children");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/sales\u200f", "/line\nbreak", "/it's\t1\\n $HOME!é", "/it's *"})
  void thePrintedCommandRestoresAnyName(String path) {
    shell.run("fs", "mkdir", path).succeeds();
    shell.run("fs", "rmdir", path).succeeds();

    paste(history(path));

    assertThat(master.client().exists(path).value()).isTrue();
  }

  @Test
  void thePrintedCommandUndoesADeleteByPattern() {
    fs("mkdir /p", "touch /p/old", "rm /p/old", "mkdir -p /p/a/x /p/b", "rm -R /p/*");

    Said said = history("/p", "--children");
    assertThat(said.out()).contains("journal restore", "Earlier deletes are not undone");
    paste(said);

    assertThat(shell.run("fs", "find", "/p").out()).isEqualTo("/p/a\n/p/a/x\n/p/b\n");
  }

  @Test
  void thePrintedCommandUndoesADeleteFileByFile() {
    fs("mkdir -p /q/a/b", "touch /q/a/b/f /q/g", "rm /q/a/b/f /q/g /q/a/b /q/a /q");

    paste(history("/q"));

    fs("stat /q/a/b/f /q/g");
  }

  @Test
  void aFileThatASyncLoadedAgainIsRestoredInPlace() throws IOException {
    Path store = Files.createDirectory(directory.resolve("reloaded"));
    Files.writeString(store.resolve("f"), "1");
    fs("mount --writable /r " + store, "xattr set /r/f user.k v", "rm --cadastre-only /r/f");
    fs("ls --sync-interval 0 /r");

    paste(history("/r/f"));

    fs("xattr get /r/f user.k");
  }
}

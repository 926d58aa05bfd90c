package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code cadastre read-only}, where its state is shown, and what it survives. */
@Timeout(300)
class ReadOnlyCommandsTest {
  @TempDir Path directory;
  private TestMaster master;
  private Shell shell;

  @BeforeEach
  void prepare() {
    master = TestMaster.in(directory.resolve("original"));
  }

  private void start() {
    shell = new Shell(directory, master.start().address());
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private String run(String... words) {
    return shell.run(words).succeeds().out();
  }

  /**
   * Covers a change while the cluster is read-only. The error is READ_ONLY. The error says who set
   * the switch and why. The exit code is 3.
   */
  @Test
  @Tag("bad-input:readonly.change")
  void theSwitchRefusesChangesAndIsShownEverywhere() {
    master.withInMemoryJournal().withHttp();
    start();
    assertThat(run("read-only", "status")).isEqualTo("The cluster is writable.\n");

    assertThat(run("read-only", "on", "--reason", "INC-7 <runaway job>"))
        .contains("is now read-only", "Set by:  admin", "Reason:  INC-7 <runaway job>");
    shell.run("fs", "mkdir", "/a").refuses(3, "The cluster is read-only", "INC-7", "read-only off");
    assertThat(run("read-only", "on", "--reason", "other", "--json"))
        .contains("\"readOnly\":true", "\"changed\":false", "INC-7");
    assertThat(run("report")).contains("set by admin: INC-7");
    Said health = shell.run("health").succeeds();
    assertThat(health.out()).contains("has been read-only since");
    assertThat(master.http("/health")).contains("READ_ONLY").doesNotContain("INC-7");
    assertThat(master.http("/metrics")).contains("cadastre_cluster_readonly 1");

    assertThat(run("read-only", "off")).contains("is now writable").doesNotContain("INC-7");
    run("fs", "mkdir", "/a");
    assertThat(master.http("/health")).doesNotContain("READ_ONLY");
    assertThat(master.http("/metrics")).contains("cadastre_cluster_readonly 0");
  }

  /**
   * Covers {@code read-only on} or {@code off} by an ordinary user, or a reason with several lines
   * or over 200 characters. The error is PERMISSION_DENIED (3), or INVALID_ARGUMENT with the limit
   * (2).
   */
  @Test
  @Tag("bad-input:readonly.options")
  void onlyASuperuserWithAValidReasonChangesIt() {
    master.withInMemoryJournal();
    start();

    shell.run("read-only", "on", "--user", "alice").refuses(3, "read-only switch");
    shell.run("read-only", "on", "--reason", "x".repeat(201)).refuses(2, "reason", "200");
    shell.run("read-only", "on", "--reason", "two\nlines").refuses(2, "reason", "one line");
    assertThat(run("read-only", "status", "--user", "alice")).contains("is writable");

    run("read-only", "on");
    shell.run("read-only", "off", "--user", "alice").refuses(3, "read-only switch");
  }

  @Test
  void aRestartAndATakeOverKeepItButACloneIsWritable() throws Exception {
    start();
    run("read-only", "on", "--reason", "frozen");
    master.restart();
    assertThat(run("read-only", "status")).contains("is read-only", "frozen");
    String repository = Files.createDirectory(directory.resolve("backups")).toString();
    run("journal", "backup", repository);

    restore(repository, "clone", false);
    assertThat(run("read-only", "status")).isEqualTo("The cluster is writable.\n");
    restore(repository, "successor", true);
    assertThat(run("read-only", "status")).contains("is read-only", "frozen");
  }

  private void restore(String repository, String name, boolean takeOver)
      throws InterruptedException {
    master.close();
    Path storage = directory.resolve(name).resolve("data");
    JournalRestore restore = new JournalRestore(Path.of(repository), Progress.NONE);
    restore.restore(restore.preview("", new JournalRestore.Target(storage, "m1", null, takeOver)));
    master = TestMaster.in(directory.resolve(name));
    start();
  }
}

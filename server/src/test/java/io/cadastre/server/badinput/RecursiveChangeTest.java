package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.server.testing.TestMaster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** `chmod -R`, `chown -R` and `chgrp -R` as typed. */
@Timeout(300)
class RecursiveChangeTest {
  private TestMaster master;
  private Shell shell;

  @BeforeEach
  void start(@TempDir Path directory) {
    master = TestMaster.in(directory).start();
    shell = new Shell(directory, master.address());
    shell.run("fs", "mkdir", "-p", "/t/a/b").succeeds();
    shell.run("fs", "touch", "/t/a/f").succeeds();
  }

  @AfterEach
  void stop() {
    master.close();
  }

  @Test
  void changesATreeAndSaysHowMuch() {
    assertThat(shell.run("fs", "chown", "-R", "alice:staff", "/t").succeeds().out())
        .isEqualTo("Changed 4 entries: /t\n");
    shell.run("fs", "chgrp", "-R", "lab", "/t/a").succeeds();
    shell.run("fs", "chmod", "-R", "u=rwX,go=", "/t").succeeds();
    String listing = shell.run("fs", "ls", "-R", "/t").succeeds().out();
    assertThat(listing).contains("drwx------", "-rw-------", " alice ", " lab ");
    assertThat(shell.run("fs", "chmod", "-R", "--json", "700", "/t/a/f").succeeds().out())
        .contains("\"changed\":true", "\"entries\":1", "\"failed\":0");
  }

  @Test
  void anEntryThatARenameHasPushedPastThePathLimitIsReportedAndCanBeDeleted() {
    String last = "/t/a" + ("/" + "n".repeat(200)).repeat(20) + "/" + "d".repeat(69);
    shell.run("fs", "mkdir", "-p", last + "/x").succeeds();
    shell.run("fs", "touch", "/t/z").succeeds();
    shell.run("fs", "mv", "/t/a", "/t/a-old").succeeds();

    for (String user : List.of("admin", "alice")) {
      Said said =
          user.equals("admin")
              ? shell.run("fs", "chown", "-R", "alice", "/t")
              : shell.run("fs", "chmod", "-R", "--user", user, "700", "/t");
      assertThat(said.exit()).as(said.err()).isEqualTo(7);
      assertThat(said.err()).contains("'" + "d".repeat(69) + "' is longer than 4096 bytes");
    }
    assertThat(shell.run("fs", "ls", "/t/z").succeeds().out()).contains("-rwx------", " alice ");
    shell.run("fs", "count", "/t").succeeds();
    shell.run("fs", "rm", "-R", "/t").succeeds();
  }

  @Test
  void namesWhatCouldNotBeChanged() {
    shell.run("fs", "chown", "alice", "/t/a").succeeds();
    Said said = shell.run("fs", "chmod", "-R", "--user", "alice", "700", "/t");
    assertThat(said.exit()).isEqualTo(7);
    assertThat(said.err()).contains("Failed: /t: ", "Failed: /t/a/f: ", "PERMISSION_DENIED");
    assertThat(shell.run("fs", "chmod", "-R", "--user", "bob", "700", "/t").exit()).isEqualTo(3);
    assertThat(shell.run("fs", "chmod", "-R", "700", "/none").exit()).isEqualTo(1);
    assertThat(shell.run("fs", "chmod", "-R", "a+X,u+x", "/t").exit()).isEqualTo(2);
  }
}

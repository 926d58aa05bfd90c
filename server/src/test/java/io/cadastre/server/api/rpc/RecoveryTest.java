package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that is recovered stays who it was: its clients and mounts go on. */
class RecoveryTest {
  private static final int CONFLICT = 4;
  private static final int BUSY = 5;

  @TempDir Path directory;
  private TestMaster master;
  private Shell shell;
  private Path storage;
  private Path store;
  private String backups;

  @BeforeEach
  void start() throws IOException {
    master = TestMaster.in(directory.resolve("master")).start();
    shell = new Shell(directory, master.address());
    storage = master.directory().resolve("data");
    store = Files.createDirectory(directory.resolve("store"));
    backups = Files.createDirectory(directory.resolve("backups")).toString();
    master.client().mount("/data", store.toString(), MountOptions.DEFAULT.withWritable(true));
    master.client().createDirectory("/data/kept");
    master.client().createDirectory("/data/kept/old");
    shell.run("fs", "load-metadata", "-R", "/data").succeeds();
    shell.run("journal", "backup", backups).succeeds();
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private String[] takeOver(Path into) {
    return new String[] {
      "journal",
      "restore",
      "--take-over",
      "--from",
      backups,
      "--dir",
      into.toString(),
      "--name",
      "m1",
      "--yes"
    };
  }

  @Test
  void aClientThatNamesItsClusterGoesOnAndASessionDoesNot() {
    String cluster = NodeIdentity.read(storage).clusterId().toString();
    try (MetadataClient client =
        MetadataClient.builder()
            .masters(master.address())
            .user("admin")
            .clusterId(cluster)
            .build()) {
      client.createDirectory("/data/before");
      String session = client.session();
      master.stop();
      shell.run("quorum", "recover", "--dir", storage.toString(), "--yes").succeeds();
      master.start();

      assertThat(client.createDirectory("/data/before/after").served().epoch()).isEqualTo(2);
      assertThat(store.resolve("before/after")).isDirectory();
      shell.run("fs", "stat", "/", "--session", session).refuses(CONFLICT, "recovered");
    }
  }

  @Test
  void aFeedIsRestoredButItsPositionsExpire() {
    String file = directory.resolve("position").toString();
    shell.run("fs", "feed", "create", "/data").succeeds();
    master.client().createDirectory("/data/before");
    shell.run("fs", "watch", "/data", "--once", "--position-file", file).succeeds();
    shell.run("journal", "backup", backups).succeeds();
    master.stop();
    shell.run(takeOver(storage)).succeeds();
    master.start();
    master.client().createDirectory("/data/after");

    shell
        .run("fs", "watch", "/data", "--once", "--position-file", file)
        .refuses(CONFLICT, "restore or recovery", "List again", "--existing");
    assertThat(shell.run("fs", "watch", "/data", "--once", "--from", "oldest").succeeds().out())
        .containsSubsequence("/data/before", "/data/after");
  }

  @Test
  void whatTheLostLogHadDoneToAStoreIsShown() {
    master.client().rename("/data/kept/old", "/data/kept/new", false);
    master.stop();
    shell.run(takeOver(storage)).succeeds();
    master.start();

    assertThat(shell.run("fs", "ls", "-R", "/data").succeeds().out())
        .contains("kept/new")
        .doesNotContain("kept/old");
  }

  @Test
  void theNextLifeIsBackedUpAndRestoredWithoutNamingIt() {
    master.stop();
    shell.run(takeOver(storage)).succeeds();
    master.start();
    master.client().createDirectory("/second");
    shell.run("journal", "backup", backups).succeeds();
    master.stop();
    shell.run(takeOver(storage)).succeeds();
    master.start();

    assertThat(master.client().getStatus("/second").served().epoch()).isEqualTo(3);
  }

  /**
   * Covers {@code quorum recover} or {@code journal restore --take-over} while the cluster has a
   * leader. The error says that the cluster is still serving, and names its leader. The exit code
   * is 5.
   */
  @Test
  @Tag("bad-input:recover.alive")
  void aClusterThatServesIsNotTakenOver() {
    Path other = directory.resolve("other");
    shell.run(takeOver(other)).refuses(BUSY, "is still running, and m1 is its leader");
    assertThat(other).doesNotExist();
  }
}

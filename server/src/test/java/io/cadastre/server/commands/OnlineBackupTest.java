package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** `journal backup` of three masters that run. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnlineBackupTest {
  private Path directory;
  private MasterCluster cluster;
  private MetadataClient client;
  private Shell shell;

  @BeforeAll
  void start(@TempDir Path temporary) {
    directory = temporary;
    cluster = new MasterCluster(directory.resolve("masters"));
    client = cluster.client();
    shell = new Shell(directory, String.join(",", cluster.addresses()));
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  private Path repository(String name) throws IOException {
    return Files.createDirectory(directory.resolve(name));
  }

  private static List<Backup> backups(Path repository) {
    return new Repository(new DirectoryFiles(repository)).backups();
  }

  @Test
  void aFollowerSavesOneMomentWhileWritesGoOn() throws Exception {
    Path repository = repository("backups");
    AtomicBoolean done = new AtomicBoolean();
    AtomicInteger made = new AtomicInteger();
    client.createDirectory("/d");
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          while (!done.get()) {
            client.createDirectory("/d/" + made.get());
            made.incrementAndGet();
          }
        });
    for (int i = 0; i < 3; i++) {
      int before = made.get();
      long term = cluster.term();
      String leader = MasterCluster.name(cluster.leader());
      String out = shell.run("journal", "backup", repository.toString()).succeeds().out();
      assertThat(out).contains("CONFIRMED by m1, m2, m3").doesNotContain("UNCONFIRMED");
      assertThat(backups(repository)).hasSize(i + 1);
      Backup newest = backups(repository).get(i);
      if (cluster.term() == term) {
        assertThat(newest.manifest().source().node()).isNotEqualTo(leader);
      }
      assertThat(newest.manifest().hash().rows()).isGreaterThan(before);
      assertThat(new JournalRestore(repository, Progress.NONE).verify(newest.id()).state())
          .isEqualTo(Backup.State.CONFIRMED);
    }
    done.set(true);
    writer.get();
    assertThat(cluster.halted()).isEmpty();
  }

  /**
   * Covers a repository inside a mounted store. The error is MOUNT_INTERSECTS: "The repository is
   * inside a mounted store path", with both paths. The exit code is 4.
   */
  @Test
  @Tag("bad-input:backup.mounted")
  void aRepositoryInsideAMountedStore() throws IOException {
    Path store = repository("store");
    client.mount("/m", store.toString(), MountOptions.DEFAULT);
    Said said =
        shell.run("journal", "backup", Files.createDirectory(store.resolve("b")).toString());
    assertThat(said.err()).contains("is inside a mounted store path", "/m");
    assertThat(said.exit()).isEqualTo(4);
    assertThat(backups(store.resolve("b"))).isEmpty();
    shell
        .run("journal", "backup", store.resolve("new").toString())
        .refuses(4, "mounted store path");
    assertThat(store.resolve("new")).doesNotExist();
  }

  /**
   * Covers a repository whose parent directory does not exist on the master. The error says "NAME
   * cannot open the repository", with the cause. The exit code is not 0.
   */
  @Test
  @Tag("bad-input:backup.missing")
  void aRepositoryThatTheMasterDoesNotHave() {
    Said said = shell.run("journal", "backup", directory.resolve("missing/new").toString());
    assertThat(said.err())
        .contains("cannot open the repository", "missing", "parent directory does not exist");
    assertThat(said.exit()).isNotZero();
    assertThat(directory.resolve("missing")).doesNotExist();
  }

  @Test
  void aNewDirectoryIsCreatedIfItsParentExists() {
    Path repository = directory.resolve("new");
    shell.run("journal", "backup", repository.toString()).succeeds();
    assertThat(backups(repository)).hasSize(1);
  }

  @Test
  void aLinkOfAnotherProgramInTheRepositoryIsNoObstacle() throws IOException {
    Path repository = repository("with-link");
    Files.createSymbolicLink(repository.resolve("latest"), directory.resolve("gone"));
    shell.run("journal", "backup", repository.toString()).succeeds();
    assertThat(backups(repository)).hasSize(1);
  }

  @Test
  void aMasterThatIsNoMemberIsRefusedWithThoseThatAre() throws IOException {
    shell
        .run("journal", "backup", repository("unused").toString(), "--master", "m9")
        .refuses(5, "No master 'm9' answers", "is m1");
  }
}

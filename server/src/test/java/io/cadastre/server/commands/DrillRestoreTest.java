package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.json.JsonReader;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `cadastre drill restore` beside a running master. */
class DrillRestoreTest {
  @TempDir Path directory;
  private Path repository;
  private Path scratch;
  private TestMaster master;
  private Shell shell;

  @BeforeEach
  void createDirectories() throws IOException {
    repository = Files.createDirectory(directory.resolve("backups"));
    scratch = Files.createDirectory(directory.resolve("scratch"));
  }

  @AfterEach
  void stop() {
    master.close();
    assertThat(scratch).isEmptyDirectory();
  }

  private void start(String name, Map<String, String> settings) {
    master = TestMaster.in(directory.resolve(name)).withRatis().with(settings).start();
    shell = new Shell(directory, master.address());
    shell.run("fs", "mkdir", "/a").succeeds();
  }

  private void backUp() {
    shell.run("journal", "backup", repository.toString()).succeeds();
  }

  private Said drill(String... options) {
    return shell.run(
        Stream.concat(
                Stream.of(
                    "drill",
                    "restore",
                    "--from",
                    repository.toString(),
                    "--in",
                    scratch.toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private long figure(String name) {
    return ((Number) ((Map<?, ?>) JsonReader.read(drill("--json").succeeds().out())).get(name))
        .longValue();
  }

  @Test
  void itCountsTheChangesSinceTheBackup() {
    start("master", Map.of());
    drill().refuses(1, "There is no backup");
    backUp();
    long before = figure("lostEntries");
    shell.run("fs", "mkdir", "/b").succeeds();
    assertThat(figure("lostEntries")).isGreaterThan(before);
    assertThat(drill("--max-loss", "1h").succeeds().out())
        .containsPattern("Would be lost +[0-9]+ journal entr")
        .contains("PASSED");
    Said late = drill("--max-loss", "1ms");
    assertThat(late.exit()).isEqualTo(7);
    assertThat(late.out()).contains("LIMIT EXCEEDED");
  }

  @Test
  void aClosedPipeDoesNotTurnAFailureIntoAPass() {
    start("master", Map.of());
    backUp();
    assertThat(
            shell.runIntoClosedPipe(
                "drill",
                "restore",
                "--from=" + repository,
                "--in=" + scratch,
                "--offline",
                "--max-loss=1ms"))
        .isEqualTo(7);
  }

  private void startArchiving() {
    start(
        "master",
        Map.of(
            "cadastre.master.backup.repository",
            repository.toString(),
            "cadastre.master.archive.interval",
            "100ms"));
    await()
        .atMost(Waits.TIMEOUT)
        .until(() -> shell.run("journal", "backup", repository.toString()).exit() == 0);
  }

  @Test
  void itReplaysTheArchivedLog() {
    startArchiving();
    shell.run("fs", "mkdir", "/b").succeeds();
    await().atMost(Waits.TIMEOUT).until(() -> figure("lostEntries") == 0);
    assertThat(figure("replayedEntries")).isPositive();
  }

  @Test
  void aGapInTheArchivedLogIsNoPass() throws IOException {
    startArchiving();
    await().atMost(Waits.TIMEOUT).until(() -> figure("lostEntries") == 0);
    shell.run("fs", "mkdir", "/b").succeeds();
    await().atMost(Waits.TIMEOUT).until(() -> figure("lostEntries") == 0);
    Set<Path> earlier = files();
    shell.run("fs", "mkdir", "/c").succeeds();
    await().atMost(Waits.TIMEOUT).until(() -> figure("lostEntries") == 0);
    master.stop();
    for (Path file : earlier) {
      if (file.getParent().getParent().endsWith("log")) {
        Files.delete(file);
      }
    }
    Said said = drill("--offline", "--json");
    assertThat(said.exit()).as(said.toString()).isEqualTo(8);
    assertThat(said.out()).contains("has a gap after index");
    String backup = ((Map<?, ?>) JsonReader.read(said.out())).get("backup").toString();
    assertThat(drill("--offline", "--backup", backup).succeeds().err()).contains("has a gap");
    for (String extent : List.of("--verify-only", "--dry-run")) {
      assertThat(
              shell
                  .run(
                      "journal",
                      "restore",
                      "--from",
                      repository.toString(),
                      "--to-end",
                      extent,
                      "--name",
                      "m1",
                      "--dir",
                      scratch.toString())
                  .succeeds()
                  .out())
          .contains("has a gap");
    }
  }

  @Test
  void aDamagedNewestBackupFailsAlthoughAnOlderOneIsIntact() throws IOException {
    start("master", Map.of());
    backUp();
    Set<Path> older = files();
    shell.run("fs", "mkdir", "/b").succeeds();
    backUp();
    for (Path file : files().stream().filter(file -> !older.contains(file)).toList()) {
      byte[] intact = Files.readAllBytes(file);
      byte[] damaged = intact.clone();
      damaged[damaged.length / 2] ^= 1;
      Files.write(file, damaged);
      assertThat(drill().exit()).as(file.toString()).isEqualTo(8);
      Files.write(file, intact);
    }
    assertThat(files()).hasSizeGreaterThan(older.size() + 1);
    drill().succeeds();
  }

  @Test
  void theBackupOfAnotherClusterIsNoPass() {
    start("other", Map.of());
    backUp();
    master.close();
    start("master", Map.of());
    drill().refuses(4, "is of cluster", "--offline");
    assertThat(drill("--offline").succeeds().out()).contains("any changes of the last");
  }

  @Test
  void anUnreachableClusterIsNoPass() {
    start("master", Map.of());
    backUp();
    master.stop();
    drill("--timeout=1s").refuses(5, "--offline");
  }

  @Test
  void theLossBeginsWithTheFirstMissingChange() {
    start("master", Map.of());
    backUp();
    assertThat(figure("lossMillis")).as("only the backup's confirmation is missing").isZero();
    long began = System.nanoTime();
    shell.run("fs", "mkdir", "/b").succeeds();
    assertThat(figure("lossMillis")).isBetween(1L, (System.nanoTime() - began) / 1_000_000);
  }

  @Test
  void theRunningClusterNamesItsRepositoryAndItsFolder() {
    start("other", Map.of());
    backUp();
    master.close();
    startArchiving();
    shell.run("drill", "restore", "--in=" + scratch).succeeds();
    await().atMost(Waits.TIMEOUT).until(() -> shell.run("journal", "backup").exit() == 0);
  }

  @Test
  void anAbandonedEpochIsNoPass() {
    start("master", Map.of());
    backUp();
    master.stop();
    shell
        .run("quorum", "recover", "--yes", "--dir=" + master.directory().resolve("data"))
        .succeeds();
    master.start();
    drill().refuses(4, "epoch 1", "epoch 2");
    backUp();
    drill().succeeds();
  }

  private Set<Path> files() throws IOException {
    return Set.copyOf(TestFiles.finished(repository));
  }
}

package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of recorded storages, and storages made from them. */
class JournalBackupTest {
  @TempDir Path directory;
  private Path storage;
  private Path repository;
  private String hash;

  @BeforeEach
  void copy() throws IOException {
    Path golden = Path.of("src/test/resources/format-4");
    storage = directory.resolve("storage");
    repository = directory.resolve("backups");
    TestFiles.copy(golden.resolve("storage"), storage);
    hash = Files.readString(golden.resolve("state-hash")).strip().split(" ")[0];
  }

  private JournalBackup.Made backup() throws InterruptedException {
    return JournalBackup.make(storage, repository, "test", Progress.NONE);
  }

  private List<Backup> backups() {
    return new Repository(new DirectoryFiles(repository)).backups();
  }

  @Test
  void aBackupHasTheStateHashAndAllItsFiles() throws Exception {
    JournalBackup.Made made = backup();
    assertThat(made.backup().manifest().hash().hash()).isEqualTo(hash);
    assertThat(made.backup().newChunks()).isEqualTo(made.backup().manifest().chunks().size());
    assertThat(backups()).extracting(Backup::state).containsExactly(Backup.State.UNCONFIRMED);
    assertThat(backups().get(0).manifest()).isEqualTo(made.backup().manifest());
    assertThat(new JournalRestore(repository, Progress.NONE).verify("").id())
        .isEqualTo(made.backup().manifest().id());
  }

  @Test
  void whatIsThereIsNotWrittenAgain() throws Exception {
    backup();
    JournalBackup.Made second = backup();
    assertThat(second.backup().newChunks()).isZero();
    assertThat(backups()).hasSize(2);
  }

  /** Scripts that were written for format 1 keep working on it. */
  @Test
  @Needs({Tool.JQ, Tool.LZ4})
  void theToolsOfTheSystemComputeTheStateHash() throws Exception {
    JournalBackup.Made made = backup();
    Process shell =
        new ProcessBuilder(
                "bash",
                "-c",
                "set -eo pipefail; jq -r '.chunks[].id' backups/"
                    + made.backup().manifest().id()
                    + "/*.json | while read c; do lz4 -dc chunks/$c; done | sha256sum;"
                    + " cd chunks; for f in *; do echo \"$f  $f\"; done | sha256sum -c --quiet")
            .directory(repository.resolve(made.backup().manifest().source().clusterId()).toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes());
    assertThat(shell.waitFor(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(output.strip()).isEqualTo(hash + "  -");
    assertThat(shell.exitValue()).isZero();
  }

  @Test
  void aRestoredStorageIsWholeAndOfANewCluster() throws Exception {
    backup();
    Path target = directory.resolve("restored");
    JournalRestore restore = new JournalRestore(repository, Progress.NONE);
    JournalRestore.Preview preview =
        restore.preview("", new JournalRestore.Target(target, "m7", null));
    assertThat(target).doesNotExist();
    NodeIdentity identity = restore.restore(preview).identity();
    assertThat(identity.nodeName()).isEqualTo("m7");
    assertThat(identity.clusterId()).isNotEqualTo(NodeIdentity.read(storage).clusterId());
    VerifyReport report = JournalVerify.verify(target);
    assertThat(report.findings()).isEmpty();
    JournalStat stat = JournalStat.of(target);
    assertThat(stat.indexBase()).isEqualTo(1_000_000_000_000L);
    assertThat(stat.appliedIndex()).isEqualTo(1);
  }
}

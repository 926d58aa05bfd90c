package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the leader makes of a repository that others use too. */
class BackupShelfTest {
  private static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";
  private static final String OTHER = "00000000-0000-4000-8000-00000000f002";

  @TempDir Path directory;
  private Path root;
  private boolean leads = true;

  @BeforeEach
  void backUp() throws Exception {
    Path storage = directory.resolve("storage");
    root = Files.createDirectory(directory.resolve("backups"));
    copy(Path.of("../journal/src/test/resources/format-4/storage"), storage);
    for (int i = 0; i < 4; i++) {
      JournalBackup.make(storage, root, "test", Progress.NONE);
    }
    copy(root.resolve(CLUSTER), root.resolve(OTHER));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private BackupShelf shelf(Duration interval) {
    return shelf(CLUSTER, interval);
  }

  private BackupShelf shelf(String group, Duration interval) {
    Repositories repositories =
        new Repositories(
            new UnderFileSystems(),
            Duration.ofSeconds(60),
            new Repositories.Place(root.toString(), Map.of()),
            1 << 30);
    return new BackupShelf(repositories, group, interval, Duration.ZERO, () -> leads);
  }

  private List<Backup> backups(String cluster) {
    return new Repository(new DirectoryFiles(root), cluster).backups();
  }

  @Test
  void oldBackupsOfThisClusterGo() {
    shelf(Duration.ofHours(6)).prune();
    assertThat(backups(CLUSTER)).hasSize(3).allMatch(Backup::isWhole);
    assertThat(backups(OTHER)).hasSize(4);
  }

  @Test
  void withoutABackupTheAgeIsNotZero() {
    BackupShelf shelf = shelf(Duration.ofHours(6));
    assertThat(shelf.ageSeconds()).as("on a follower").isEqualTo(-1);
    shelf.look(System::currentTimeMillis);
    assertThat(shelf.ageSeconds()).as("on the leader").isEqualTo(-1);
  }

  @Test
  void anUnconfirmedBackupIsNoneForWhoWatches() {
    BackupShelf shelf = shelf(Duration.ofMillis(-1));
    assertThat(shelf.warnings()).isEmpty();
    assertThat(shelf.look(System::currentTimeMillis).millis())
        .isGreaterThan(System.currentTimeMillis() - 600_000);
    shelf.failed("the disk is full");
    assertThat(shelf.warnings())
        .singleElement()
        .asString()
        .contains("no confirmed backup", root.toString(), "the disk is full");
    assertThat(shelf.facts()).containsEntry("newest confirmed", "none");
    assertThat(shelf.confirmedSeconds()).isZero();
  }

  @Test
  void aFormerLeaderReportsNothing() {
    BackupShelf shelf = shelf(Duration.ofMillis(-1));
    shelf.look(System::currentTimeMillis);
    shelf.failing(true);
    leads = false;
    assertThat(shelf.ageSeconds()).isEqualTo(-1);
    assertThat(shelf.confirmedSeconds()).isEqualTo(-1);
    assertThat(shelf.warnings()).isEmpty();
    assertThat(shelf.failureWarnings()).isEmpty();
  }

  @Test
  void aBackupFromBeforeClusterTimeWasSetBackDelaysNoOther() throws IOException {
    root = Path.of("../journal/src/test/resources/log-archive-1").toRealPath();
    Manifest.Source source = new Repository(new DirectoryFiles(root)).find("").manifest().source();
    BackupShelf shelf = shelf(source.groupId(), Duration.ofHours(6));
    shelf.look(() -> source.clusterMillis() + 60_000);
    assertThat(shelf.ageSeconds()).isEqualTo(60);
    assertThat(shelf.isDue()).isFalse();

    shelf.look(() -> source.clusterMillis() - 60_000);
    assertThat(shelf.ageSeconds()).isEqualTo(-1);
    assertThat(shelf.isDue()).isTrue();
    assertThat(shelf.warnings()).singleElement().asString().contains("a date in the future");
  }
}

package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.journal.tools.JournalRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repository with one backup of an older state, and four of a newer one. */
class PruningTest {
  private static final Duration KEEP = Duration.ofDays(7);
  private static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";

  @TempDir Path directory;
  private Repository repository;
  private List<String> ids;

  @BeforeEach
  void backup() throws Exception {
    Path root = directory.resolve("backups");
    for (int level : new int[] {3, 4, 4, 4, 4}) {
      Path storage = directory.resolve("format-" + level);
      if (!Files.exists(storage)) {
        TestFiles.copy(Path.of("src/test/resources/format-" + level + "/storage"), storage);
      }
      JournalBackup.make(storage, root, "test", Progress.NONE);
    }
    repository = new Repository(new DirectoryFiles(root));
    ids = ids();
  }

  private List<String> ids() {
    return repository.backups().stream().map(Backup::id).toList();
  }

  private static long inDays(int days) {
    return System.currentTimeMillis() + Duration.ofDays(days).toMillis();
  }

  @Test
  void theNewestThreeStayWithAllTheyNeed() {
    Pruning pruning = Pruning.of(repository, KEEP, inDays(30));
    assertThat(pruning.backups()).hasSize(2);
    assertThat(ids()).isEqualTo(ids);
    pruning.run(repository);
    assertThat(ids()).isEqualTo(ids.subList(2, 5));
    for (String id : ids()) {
      new JournalRestore(directory.resolve("backups"), Progress.NONE).verify(id);
    }
    Pruning next = Pruning.of(repository, KEEP, inDays(60));
    assertThat(next).isEqualTo(new Pruning(List.of(), List.of(), List.of(), 0));
  }

  @Test
  void whatIsYoungStays() {
    assertThat(Pruning.of(repository, KEEP, inDays(6)).backups()).isEmpty();
  }

  /** It may belong to a backup that is being written. */
  @Test
  void aYoungChunkStays() throws IOException {
    String id = "f".repeat(64);
    Path chunk = directory.resolve("backups/" + CLUSTER + "/chunks/" + id);
    Files.writeString(chunk, "x");
    Files.setLastModifiedTime(chunk, FileTime.fromMillis(inDays(29)));
    assertThat(Pruning.of(repository, KEEP, inDays(30)).chunks())
        .noneMatch(file -> file.endsWith(id));
    assertThat(Pruning.of(repository, KEEP, inDays(40)).chunks())
        .anyMatch(file -> file.endsWith(id));
  }

  @Test
  void noChunkGoesWhileAManifestCannotBeRead() throws IOException {
    assertThat(Pruning.of(repository, KEEP, inDays(30)).chunks()).isNotEmpty();
    Path manifest =
        TestFiles.one(directory.resolve("backups/" + CLUSTER + "/backups/" + ids.get(4)), "", "");
    Files.writeString(manifest, "{}");
    assertThat(Pruning.of(repository, KEEP, inDays(30)).chunks()).isEmpty();
  }

  @Test
  void filesOfOtherProgramsStay() throws IOException {
    Path folder = directory.resolve("backups/" + CLUSTER);
    Path sums = Files.writeString(folder.resolve("chunks/SHA256SUMS"), "x");
    Path notes = Files.writeString(folder.resolve("backups/" + ids.get(0) + "/notes.txt"), "x");

    Pruning.of(repository, KEEP, inDays(30)).run(repository);

    assertThat(List.of(sums, notes)).allMatch(Files::exists);
    assertThat(ids()).isEqualTo(ids.subList(2, 5));
  }
}

package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.journal.tools.JournalStat;
import io.cadastre.journal.tools.JournalVerify;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A small repository of each layout, written once and kept: every later version must restore it to
 * the recorded state hash. {@code repository-1} holds a backup of the recorded storage {@code
 * format-4}. Later ones have their hash in the file {@code state-hash}.
 *
 * <p>Never regenerate one to make a test pass: users have such backups. A new layout gets a folder
 * of its own; running this class once with {@code -Dcadastre.golden.regenerate=<folder>} writes it.
 * Each release adds the repository that its {@code journal backup} writes for the newest storage.
 */
class GoldenRepositoryTest {
  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final StoreSettings SETTINGS = new StoreSettings(8 << 20, 4 << 20, 16 << 20);

  /** Gives the small store several chunk lists. */
  private static final BackupWriter.Sizes SHORT_LISTS =
      new BackupWriter.Sizes(RowBuffer.Cuts.DEFAULT, 500);

  @TempDir Path directory;

  /** Each layout, and the backups that releases made of the recorded storage of their level. */
  static Stream<String> layouts() {
    return Stream.concat(
        IntStream.rangeClosed(1, Manifest.FORMAT).mapToObj(Integer::toString),
        Stream.of("2-level-10", "2-level-12", "2-level-13", "2-level-14"));
  }

  private static StateHash recorded(String layout) throws Exception {
    Path folder = RESOURCES.resolve(layout.equals("1") ? "format-4" : "repository-" + layout);
    String[] words = Files.readString(folder.resolve("state-hash")).strip().split(" ");
    return new StateHash(words[0], Long.parseLong(words[1]));
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void itIsRestoredToTheRecordedStateHash(String layout) throws Exception {
    Repository repository =
        new Repository(new DirectoryFiles(RESOURCES.resolve("repository-" + layout)));
    BackupReader reader = new BackupReader(repository, repository.find(""), Progress.NONE);
    try (RocksInodeStore store = reader.load(directory.resolve("store"), SETTINGS)) {
      assertThat(StateHash.of(store)).isEqualTo(recorded(layout));
      assertThat(store.get(Family.STATE, new byte[0])).isNull();
    }
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void aMasterIsMadeOfIt(String layout) throws Exception {
    Path storage = directory.resolve("storage");
    JournalRestore restore =
        new JournalRestore(RESOURCES.resolve("repository-" + layout), Progress.NONE);
    restore.restore(restore.preview("", new JournalRestore.Target(storage, "m1", null)));
    assertThat(JournalVerify.verify(storage).findings()).isEmpty();
    JournalStat stat = JournalStat.of(storage);
    assertThat(stat.rows().get(Family.OPERATIONS)).isPositive();
    assertThat(stat.rows().get(Family.INTENTS)).isZero();
    assertThat(stat.nextInodeId()).isGreaterThan(1L << 32);
  }

  /**
   * If the library packs otherwise, the next backup of every user is a full one. That is no defect,
   * but it should be known before a release.
   */
  @ParameterizedTest
  @MethodSource("layouts")
  void theSameRowsGiveTheSameFiles(String layout) throws Exception {
    TestFiles.copy(RESOURCES.resolve("repository-" + layout), directory.resolve("repository"));
    DirectoryFiles files = new DirectoryFiles(directory.resolve("repository"));
    Backup backup = new Repository(files).find("");
    BackupReader reader = new BackupReader(new Repository(files), backup, Progress.NONE);

    try (RocksInodeStore store = reader.load(directory.resolve("store"), SETTINGS)) {
      BackupWriter.Result again =
          new BackupWriter(files, backup.manifest().source(), Progress.NONE, hash -> List.of())
              .write(store, 0, 1_000);
      assertThat(again.manifest().format()).hasToString(layout.substring(0, 1));
      assertThat(again.newChunks()).isZero();
    }
  }

  /** Runs the commands of "Verify a backup without Cadastre" as the manual has them. */
  @ParameterizedTest
  @MethodSource("layouts")
  @Needs({Tool.JQ, Tool.LZ4})
  void theToolsOfTheSystemComputeTheStateHash(String layout) throws Exception {
    Path root = RESOURCES.resolve("repository-" + layout);
    Backup backup = new Repository(new DirectoryFiles(root)).find("");
    String manual = Files.readString(Path.of("../docs/operating/backup.md"));
    String commands =
        manual
            .substring(manual.indexOf("## Verify a backup without Cadastre"))
            .lines()
            .filter(line -> line.startsWith("    ") && !line.startsWith("    cd "))
            .collect(Collectors.joining("\n"))
            .replace("/ID/", "/" + backup.id() + "/");

    Process shell =
        new ProcessBuilder("sh", "-ec", commands)
            .directory(root.resolve(backup.folder()).toFile())
            .redirectErrorStream(true)
            .start();

    String hash = recorded(layout).hash();
    assertThat(shell.getInputStream()).hasContent(hash + "  -\n" + hash + "\n");
    assertThat(shell.waitFor()).isZero();
  }

  @Test
  @EnabledIfSystemProperty(named = "cadastre.golden.regenerate", matches = ".+")
  void regenerate() throws Exception {
    Path target = Path.of(System.getProperty("cadastre.golden.regenerate"));
    Path storage = directory.resolve("storage");
    TestFiles.copy(RESOURCES.resolve("format-" + FormatVersion.LEVEL + "/storage"), storage);
    Manifest like =
        JournalBackup.make(storage, directory.resolve("plain"), "0.1.0", Progress.NONE)
            .backup()
            .manifest();
    try (RocksInodeStore store = RocksInodeStore.openReadOnly(storage.resolve("store"), SETTINGS)) {
      new BackupWriter(new DirectoryFiles(target), like.source(), Progress.NONE, hash -> List.of())
          .write(store, 0, like.createdMillis(), 1, SHORT_LISTS);
    }
    Files.writeString(
        target.resolve("state-hash"), like.hash().hash() + " " + like.hash().rows() + "\n");
  }
}

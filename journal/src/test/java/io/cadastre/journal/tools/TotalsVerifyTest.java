package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.testing.TotalsWalk;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline tools on the recorded storage of format 5, whose count is still running. */
class TotalsVerifyTest {
  private static final Path RESOURCES = Path.of("src/test/resources");
  private static final byte[] ROOT = KeyLayout.id(InodeRow.ROOT_ID);

  @TempDir Path directory;
  private Path storage;

  @BeforeEach
  void copy() throws Exception {
    storage = directory.resolve("storage");
    TestFiles.copy(RESOURCES.resolve("format-5/storage"), storage);
  }

  private static RocksInodeStore open(Path storage) {
    return RocksInodeStore.open(storage.resolve("store"), StoppedStorage.SETTINGS);
  }

  private List<String> findingsAfter(BiConsumer<RocksInodeStore, StoreBatch> damage) {
    try (RocksInodeStore store = open(storage)) {
      StoreBatch batch = new StoreBatch(store);
      damage.accept(store, batch);
      batch.commit();
    }
    return JournalVerify.verify(storage).findings().stream().map(found -> found.what()).toList();
  }

  private List<String> findingsWithRoot(UnaryOperator<TotalsRow> damage) {
    return findingsAfter((store, batch) -> {
      TotalsRow totals = TotalsRow.decode(store.get(Family.TOTALS, ROOT));
      batch.put(Family.TOTALS, ROOT, damage.apply(totals).encode());
    });
  }

  @Test
  void findsAWrongSum() {
    assertThat(findingsWithRoot(totals -> totals.plus(new TotalsRow(0, 0, 1, 0, 0, 0, 0, 0))))
        .singleElement()
        .asString()
        .contains("Directory 1 records", "but its entries add up to");
  }

  @Test
  void findsMaximaThatAreTooLow() {
    assertThat(findingsWithRoot(totals -> totals.negated().negated()))
        .singleElement()
        .asString()
        .contains("changeIndex=0");
  }

  @Test
  void findsTotalsOfADirectoryThatDoesNotExist() {
    byte[] key = KeyLayout.id(999_999);
    assertThat(
            findingsAfter(
                (store, batch) -> batch.put(Family.TOTALS, key, store.get(Family.TOTALS, ROOT))))
        .containsExactly("There are totals for directory 999999, which does not exist");
  }

  @Test
  void findsAnIncompleteFileUnderTheWrongKey() {
    List<String> findings =
        findingsAfter((store, batch) -> {
          try (RowCursor files = store.scan(Family.INCOMPLETE, new byte[0], null)) {
            batch.delete(Family.INCOMPLETE, files.key());
            batch.put(Family.INCOMPLETE, KeyLayout.after(files.key()), files.value());
          }
        });
    assertThat(findings).singleElement().asString().contains("is missing from the index");
  }

  @Test
  void findsAnIndexedFileThatDoesNotExist() {
    byte[] key = KeyLayout.child(InodeRow.ROOT_ID, "missing");
    assertThat(findingsAfter((store, batch) -> batch.put(Family.INCOMPLETE, key, ROOT)))
        .singleElement()
        .asString()
        .contains("incomplete files, but the actual number is");
  }

  @Test
  void aBackupTakenDuringTheCountResumesItAfterARestore() throws Exception {
    String progress = JournalVerify.verify(storage).checked().get("directory totals");
    assertThat(progress).startsWith("counting");
    Path repository = directory.resolve("repository");
    JournalBackup.make(storage, repository, "0.1.0", Progress.NONE);
    Path restored = restore(repository);
    VerifyReport report = JournalVerify.verify(restored);
    assertThat(report.findings()).isEmpty();
    assertThat(report.checked()).containsEntry("directory totals", progress);
    assertGetsTotals(restored);
  }

  @Test
  void aBackupOfLevelFourGetsTotals() throws Exception {
    assertGetsTotals(restore(RESOURCES.resolve("repository-1")));
  }

  private Path restore(Path repository) throws Exception {
    Path restored = directory.resolve("restored");
    JournalRestore restore = new JournalRestore(repository, Progress.NONE);
    restore.restore(restore.preview("", new JournalRestore.Target(restored, "m1", null)));
    return restored;
  }

  private static void assertGetsTotals(Path storage) throws Exception {
    try (RocksInodeStore store = open(storage)) {
      assertThat(TotalsWalk.differencesAfterUpgrade(store)).isEmpty();
      Findings findings = new Findings();
      JournalVerify.verifyRows(store, StoredState.of(store), findings, Progress.NONE);
      assertThat(findings.report().findings()).isEmpty();
      assertThat(findings.report().checked()).containsEntry("directory totals", "complete");
    }
  }
}

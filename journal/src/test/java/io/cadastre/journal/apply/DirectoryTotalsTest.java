package io.cadastre.journal.apply;

import static io.cadastre.core.inode.InodeRow.ROOT_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.SetFormatLevel;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import io.cadastre.journal.testing.TotalsWalk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The totals of every directory equal a walk, in a new cluster and after an upgrade. */
class DirectoryTotalsTest {
  private static final int ENTRIES = 400;
  private static final long NOW = 1_760_000_000_000L;
  private static final long A = 2;
  private static final long B = 3;
  private static final long DEEP = 4;
  private static final long FILE = 5;

  @TempDir Path directory;
  private ApplyHarness harness;
  private long index;

  @BeforeEach
  void open() {
    harness = new ApplyHarness(directory);
  }

  @AfterEach
  void close() {
    harness.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyViewOfANewClusterEqualsAWalk(long seed) throws Exception {
    assertThat(applyAndCompare(RandomJournal.log(seed, ENTRIES), seed)).containsOnly("complete");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void anUpgradedClusterIsCountedWhileItChanges(long seed) throws Exception {
    assertThat(applyAndCompare(RandomJournal.upgradedLog(seed, ENTRIES), seed))
        .containsSubsequence("level 4", "counting", "counting", "counting", "complete");
  }

  /** Applies random groups of entries, and returns the state of the totals after each. */
  private List<String> applyAndCompare(List<LogEntry> log, long seed) throws Exception {
    Random random = new Random(seed);
    List<String> states = new ArrayList<>();
    for (int from = 0, to; from < log.size(); from = to) {
      to = Math.min(log.size(), from + random.nextInt(2, 12));
      harness.applyTogether(log.subList(from, to));
      try (AppliedView view = harness.engine.view()) {
        if (view.hasTotals()) {
          assertThat(TotalsWalk.differences(view)).as("after entry %d", to).isEmpty();
          states.add("complete");
        } else {
          states.add(view.uncounted().isEmpty() ? "level " + view.formatLevel() : "counting");
        }
      }
    }
    return states;
  }

  private long apply(JournalRecord... records) throws Exception {
    JournalEntry entry =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(1)
            .setClusterMillis(NOW + ++index)
            .addOperations(PlannedOperation.newBuilder().addAllRecords(List.of(records)))
            .build();
    harness.applyTogether(List.of(new LogEntry(1, index, entry)));
    return index;
  }

  private static byte[] row(long id, long mtimeMillis) {
    return RandomJournal.row(id, id != FILE, mtimeMillis, "o");
  }

  /** Creates /a/deep/file and /b. */
  private void createTree(int formatLevel, long fileMillis) throws Exception {
    apply(RandomJournal.initOperation("totals", formatLevel).getRecords(0));
    apply(
        Records.create(ROOT_ID, "a", row(A, NOW), 0),
        Records.create(ROOT_ID, "b", row(B, NOW), 0),
        Records.create(A, "deep", row(DEEP, NOW), 0),
        Records.create(DEEP, "file", row(FILE, fileMillis), 0));
  }

  private void upgrade() throws Exception {
    apply(
        JournalRecord.newBuilder()
            .setSetFormatLevel(SetFormatLevel.newBuilder().setLevel(OldLevels.TOTALS))
            .build());
  }

  private TotalsRow totals(long id) {
    try (AppliedView view = harness.engine.view()) {
      return view.totals(id);
    }
  }

  @Test
  void aRenameTakesTheSubtreeAndItsNewestMtimeAlong() throws Exception {
    long future = NOW + 1_000_000;
    createTree(OldLevels.TOTALS, future);
    TotalsRow moved = totals(DEEP);
    long at = apply(Records.of(Records.rename(A, "deep", B, "deep", DEEP, row(DEEP, NOW))));
    assertThat(totals(B)).isEqualTo(new TotalsRow(1, 1, 17 * FILE, 0, 0, at, NOW + at, future));
    assertThat(totals(A)).isEqualTo(new TotalsRow(0, 0, 0, 0, 0, at, NOW + at, future));
    assertThat(totals(DEEP)).isEqualTo(moved);
  }

  @Test
  void updatesAndDeletesRaiseTheChangeIndexOfAncestorsOnly() throws Exception {
    createTree(OldLevels.TOTALS, NOW);
    long updated = apply(Records.update(DEEP, "file", FILE, row(FILE, 1)));
    assertThat(totals(A).changeIndex()).isEqualTo(updated);
    long deleted = apply(Records.delete(DEEP, "file", FILE, 0));
    assertThat(totals(A).changeIndex()).isEqualTo(deleted);
    long detached = apply(Records.detach(A, "deep", DEEP, 0));
    assertThat(totals(ROOT_ID).changeIndex()).isEqualTo(detached);
    assertThat(totals(ROOT_ID).changeMillis()).isEqualTo(NOW + detached);
    assertThat(totals(B)).isEqualTo(TotalsRow.EMPTY);
  }

  @Test
  void syncMarksChangeNoTotals() throws Exception {
    createTree(OldLevels.TOTALS, NOW);
    TotalsRow before = totals(ROOT_ID);
    apply(
        Records.selfMark(DEEP, "file", FILE, NOW, index),
        Records.mark(PutSyncMark.Depth.ALL, A, NOW, index),
        Records.mark(PutSyncMark.Depth.SUBTREE, DEEP, NOW, index));
    assertThat(totals(ROOT_ID)).isEqualTo(before);
  }

  @Test
  void theCachesOfAncestorsAreNotInvalidated() throws Exception {
    createTree(OldLevels.TOTALS, NOW);
    List<Set<Long>> reported = new ArrayList<>();
    harness.engine.addListener((changes, stateIndex) -> reported.add(changes.directories()));
    apply(Records.delete(DEEP, "file", FILE, 0));
    assertThat(reported).containsExactly(Set.of(DEEP));
  }

  @Test
  void theCountEndsWithoutReadingNewDirectories() throws Exception {
    createTree(OldLevels.TOTALS - 1, NOW);
    upgrade();
    apply(Records.create(B, "new", row(10, NOW), 0), Records.create(10, "x", row(11, NOW), 0));
    assertThatThrownBy(() -> totals(A)).isInstanceOf(IllegalStateException.class);
    // The root's own row, the four entries of the tree, and /b/new.
    apply(Records.countRows(6, 100));
    assertThat(totals(ROOT_ID).directories()).isEqualTo(5);
    TotalsRow complete = totals(ROOT_ID);
    apply(Records.countRows(6, 100));
    assertThat(totals(ROOT_ID)).as("a late record has no effect").isEqualTo(complete);
  }

  @Test
  void aStepEndsAtItsLimitOfDirectoriesAndSurvivesARestart() throws Exception {
    createTree(OldLevels.TOTALS - 1, NOW);
    upgrade();
    apply(Records.countRows(100, 2));
    harness.close();
    open();
    try (AppliedView view = harness.engine.view()) {
      assertThat(view.hasTotals()).isFalse();
      assertThat(view.uncounted().countedRows()).isEqualTo(3);
    }
    apply(Records.countRows(100, 2));
    assertThat(totals(InodeRow.ROOT_ID).files()).isEqualTo(1);
  }

  @Test
  void aCountBeforeItsFormatLevelHaltsTheReplica() throws Exception {
    createTree(OldLevels.TOTALS - 1, NOW);
    assertThatThrownBy(() -> apply(Records.countRows(1, 1)))
        .rootCause()
        .hasMessageContaining("CountRows is too new");
  }
}

package io.cadastre.journal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.PutSyncMark.Depth;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Which rows say that a store may differ, and what takes them away. */
class SyncMarksTest {
  /** `/2/3/4`, and beside it `/5`. */
  private static final long TOP = 2;

  private static final long MIDDLE = 3;
  private static final long LOW = 4;
  private static final long BESIDE = 5;

  @TempDir Path directory;
  private ApplyHarness harness;
  private long index = 1;

  @BeforeEach
  void start() throws Exception {
    harness = new ApplyHarness(directory.resolve("store"));
    apply(RandomJournal.initOperation("marks"));
    apply(
        create(InodeRow.ROOT_ID, TOP),
        create(TOP, MIDDLE),
        create(MIDDLE, LOW),
        create(InodeRow.ROOT_ID, BESIDE));
  }

  @AfterEach
  void stop() {
    harness.close();
  }

  private static JournalRecord create(long parent, long id) {
    return Records.create(parent, Long.toString(id), RandomJournal.row(id, true, 1, "o"), 1);
  }

  private void apply(JournalRecord... records) throws Exception {
    apply(PlannedOperation.newBuilder().addAllRecords(List.of(records)).build());
  }

  private void apply(PlannedOperation operation) throws Exception {
    JournalEntry entry =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(1)
            .addOperations(operation)
            .build();
    harness.applyTogether(List.of(new LogEntry(1, index++, entry)));
  }

  private static byte[] name(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  private SyncRow row(long id) {
    return SyncRow.decode(harness.store.get(Family.SYNC, KeyLayout.id(id)));
  }

  private List<String> stale(long id) {
    List<String> names = new ArrayList<>();
    try (RowCursor rows =
        harness.store.scan(Family.STALE, KeyLayout.firstChild(id), KeyLayout.afterChildren(id))) {
      for (; rows.valid(); rows.next()) {
        names.add(KeyLayout.nameOf(rows.key()) + "@" + KeyLayout.idOf(rows.value()));
      }
    }
    return names;
  }

  @Test
  void anEntryIsNotedInItsDirectoryAndAllAboveIt() throws Exception {
    apply(Records.invalidEntry(LOW, name("x"), 10));
    assertThat(stale(LOW)).containsExactly("x@10");
    assertThat(row(LOW).names()).isEqualTo(1);
    for (long id : List.of(LOW, MIDDLE, TOP, InodeRow.ROOT_ID)) {
      assertThat(row(id).belowIndex()).isEqualTo(10);
    }
    assertThat(row(BESIDE)).isEqualTo(SyncRow.NONE);
    assertThat(row(MIDDLE).names()).isZero();
  }

  @Test
  void aComparisonThatBeganBetweenTwoChangesOfAnEntryDoesNotCoverTheSecond() throws Exception {
    apply(Records.invalidEntry(LOW, name("x"), 10));
    apply(Records.invalidEntry(LOW, name("x"), 20));
    apply(Records.comparedEntry(LOW, name("x"), 15));
    assertThat(stale(LOW)).containsExactly("x@20");
    apply(Records.mark(Depth.CHILDREN, LOW, 99, 19));
    assertThat(stale(LOW)).containsExactly("x@20");
    apply(Records.comparedEntry(LOW, name("x"), 20));
    assertThat(stale(LOW)).isEmpty();
    assertThat(row(LOW).names()).isZero();
    assertThat(row(LOW).namesIndex()).isZero();
  }

  @Test
  void aListingTakesAwayAllEntriesButALoadDoesNot() throws Exception {
    apply(Records.invalidEntry(LOW, name("x"), 10), Records.invalidEntry(LOW, name("y"), 11));
    apply(Records.mark(Depth.CHILDREN, LOW, SyncRow.LOADED_MILLIS, 12));
    assertThat(stale(LOW)).containsExactly("x@10", "y@11");
    apply(Records.mark(Depth.ALL, LOW, 99, 12));
    assertThat(stale(LOW)).isEmpty();
    assertThat(row(LOW).names()).isZero();
  }

  @Test
  void manyEntriesBecomeAll() throws Exception {
    List<JournalRecord> records = new ArrayList<>();
    for (int i = 0; i < SyncMarks.MAX_NAMES; i++) {
      records.add(Records.invalidEntry(LOW, name("n" + i), 10));
    }
    apply(records.toArray(JournalRecord[]::new));
    // One that is noted already makes no more of them.
    apply(Records.invalidEntry(LOW, name("n7"), 11));
    assertThat(row(LOW).names()).isEqualTo(SyncMarks.MAX_NAMES);
    assertThat(row(LOW).entriesIndex()).isZero();
    apply(Records.invalidEntry(LOW, name("one more"), 12));
    assertThat(stale(LOW)).isEmpty();
    assertThat(row(LOW).names()).isZero();
    assertThat(row(LOW).entriesIndex()).isEqualTo(12);
  }

  @Test
  void aNewDirectoryInheritsTheInvalidationOfItsEntryUnlessThatWasCompared() throws Exception {
    apply(Records.invalidEntry(LOW, name("6"), 10), Records.invalidEntry(LOW, name("7"), 20));
    apply(Records.mark(Depth.CHILDREN, LOW, 99, 15));

    for (long id : List.of(6L, 7L, 8L)) {
      apply(create(LOW, id), Records.inheritInvalidation(LOW, name(Long.toString(id))));
    }

    assertThat(row(6)).isEqualTo(SyncRow.NONE);
    assertThat(row(7)).isEqualTo(SyncRow.NONE.withInvalidation(20).withBelow(20));
    assertThat(row(8)).isEqualTo(SyncRow.NONE);
  }

  @Test
  void aNewDirectoryInheritsMergedInvalidations() throws Exception {
    apply(
        IntStream.rangeClosed(0, SyncMarks.MAX_NAMES)
            .mapToObj(i -> Records.invalidEntry(LOW, name("n" + i), 10))
            .toArray(JournalRecord[]::new));

    apply(create(LOW, 6), Records.inheritInvalidation(LOW, name("6")));

    assertThat(row(6).invalidatedIndex()).isEqualTo(10);
  }

  @Test
  void aPathIsInvalidatedAsASubtreeIfItIsADirectoryAndOtherwiseAsAnEntry() throws Exception {
    apply(Records.invalidPath(MIDDLE, name("4"), 10), Records.invalidPath(MIDDLE, name("x"), 11));

    assertThat(row(LOW).invalidatedIndex()).isEqualTo(10);
    assertThat(stale(MIDDLE)).containsExactly("x@11");
  }

  @Test
  void whatMayDifferMovesAlongAndGoesWithItsDirectory() throws Exception {
    apply(Records.invalidEntry(LOW, name("x"), 10));
    apply(
        Records.of(
            Records.rename(MIDDLE, "4", BESIDE, "4", LOW, RandomJournal.row(LOW, true, 1, "o"))));
    assertThat(row(BESIDE).belowIndex()).isEqualTo(10);
    assertThat(stale(LOW)).containsExactly("x@10");
    apply(Records.detach(BESIDE, "4", LOW, 1));
    assertThat(stale(LOW)).isEmpty();
    assertThat(row(LOW)).isEqualTo(SyncRow.NONE);
    // Planned before that.
    apply(Records.invalidEntry(LOW, name("x"), 11), Records.mark(Depth.SUBTREE, LOW, 0, 11));
    assertThat(stale(LOW)).isEmpty();
  }

  @Test
  void onlyInvalidationsOfTheOldKindBreakRecursiveMarksEverywhere() throws Exception {
    apply(Records.mark(Depth.SUBTREE, LOW, 0, 10));
    try (AppliedView view = harness.engine.view()) {
      assertThat(view.invalidatedIndex()).isZero();
    }
    assertThat(row(LOW).invalidatedIndex()).isEqualTo(10);
    assertThat(row(TOP).belowIndex()).isEqualTo(10);
    apply(Records.mark(PutSyncMark.Depth.INVALIDATED, LOW, 0, 11));
    try (AppliedView view = harness.engine.view()) {
      assertThat(view.invalidatedIndex()).isEqualTo(11);
    }
  }

  @Test
  void aStoreHasTheFamilyOnceItsClusterHasTheLevel() throws Exception {
    Path old = directory.resolve("old");
    try (ApplyHarness earlier = new ApplyHarness(old)) {
      JournalEntry init =
          JournalEntry.newBuilder()
              .setFormat(FormatVersion.ENTRY)
              .setPlannedTerm(1)
              .addOperations(RandomJournal.initOperation("old", OldLevels.ENTRY_INVALIDATIONS - 1))
              .build();
      earlier.applyTogether(List.of(new LogEntry(1, 1, init)));
      assertThat(earlier.store.get(Family.STALE, KeyLayout.id(1))).isNull();
    }
    assertThat(families(old)).contains("sync").doesNotContain("stale");
    harness.close();
    assertThat(families(directory.resolve("store"))).contains("stale");
    harness = new ApplyHarness(directory.resolve("store"));
    apply(Records.invalidEntry(LOW, name("x"), 10));
    assertThat(stale(LOW)).containsExactly("x@10");
  }

  private static List<String> families(Path store) throws Exception {
    try (Options options = new Options()) {
      return RocksDB.listColumnFamilies(options, store.toString()).stream()
          .map(name -> new String(name, StandardCharsets.UTF_8))
          .toList();
    }
  }
}

package io.cadastre.journal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.SkippedRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each directory has the total of the entries that listings in its subtree have left out. */
class SkippedRowsTest {
  private ApplyHarness harness;
  private long index;

  @BeforeEach
  void open(@TempDir Path directory) {
    harness = new ApplyHarness(directory);
  }

  @AfterEach
  void close() {
    harness.close();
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

  private long totalAfter(JournalRecord record) throws Exception {
    apply(PlannedOperation.newBuilder().addRecords(record).build());
    return SkippedRows.of(harness.store, InodeRow.ROOT_PARENT_ID, InodeRow.ROOT_ID).getTotal();
  }

  private static JournalRecord listed(long stateIndex, long count) {
    return Records.of(
        PutSkipped.newBuilder()
            .setDirectoryId(2)
            .setStateIndex(stateIndex)
            .setCount(count)
            .build());
  }

  @Test
  void onlyALaterListingReplacesAnEarlierOne() throws Exception {
    apply(RandomJournal.initOperation("cluster", FormatVersion.LEVEL));
    totalAfter(Records.create(InodeRow.ROOT_ID, "d", RandomJournal.row(2, true, 1, "o"), 0));

    assertThat(totalAfter(listed(5, 3))).isEqualTo(3);
    assertThat(totalAfter(listed(4, 0))).isEqualTo(3);
    assertThat(totalAfter(listed(6, 0))).isZero();
    totalAfter(Records.mark(PutSyncMark.Depth.CHILDREN, 2, 1_000, 6));
    assertThat(totalAfter(listed(5, 3))).isZero();
    try (AppliedView view = harness.engine.view()) {
      assertThat(view.hasSkipped()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void totalsFollowRenamesAndDeletesAndNoRowOutlivesItsDirectory(long seed) throws Exception {
    RandomJournal journal = new RandomJournal(seed, FormatVersion.LEVEL);
    apply(RandomJournal.initOperation("cluster", FormatVersion.LEVEL));
    long largest = 0;
    for (int i = 0; i < 600; i++) {
      apply(journal.nextOperation());
      try (AppliedView view = harness.engine.view()) {
        largest = Math.max(largest, checkedTotal(view, InodeRow.ROOT_PARENT_ID, InodeRow.ROOT_ID));
        assertThat(countRows(view)).isEqualTo(ClusterState.load(view).skippedRows);
      }
    }
    assertThat(largest).isGreaterThan(3);
  }

  private static long checkedTotal(AppliedView view, long parentId, long id) {
    SkippedRow row = SkippedRows.of(view, parentId, id);
    long total = row.getOwn().getCount();
    try (RowCursor children = view.children(id)) {
      for (; children.valid(); children.next()) {
        if (InodeRow.isDirectory(children.value())) {
          total += checkedTotal(view, id, InodeRow.id(children.value()));
        }
      }
    }
    assertThat(row.getTotal()).isEqualTo(total);
    return total;
  }

  private static long countRows(AppliedView view) {
    long count = 0;
    try (RowCursor rows = view.scan(Family.SKIPPED, new byte[0], null)) {
      for (; rows.valid(); rows.next(), count++) {
        assertThat(view.get(Family.DIRECTORIES, KeyLayout.nameBytesOf(rows.key()))).isNotNull();
      }
    }
    return count;
  }
}

package io.cadastre.server.namespace.upkeep;

import static io.cadastre.core.inode.InodeRow.ROOT_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.RandomJournal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The steps that remove a deleted subtree, on a real applier. */
class ReclaimStepTest {
  private static final long TOP = 1_000_000;

  /** The root's rows in `children`, `directories` and `totals`. */
  private static final long ROWS_OF_ROOT = 3;

  @TempDir Path directory;
  private final CompletableFuture<Void> failed = new CompletableFuture<>();
  private final List<JournalRecord> tree = new ArrayList<>();
  private RocksInodeStore store;
  private ApplyEngine engine;
  private long index;

  @BeforeEach
  void open() {
    store = RocksInodeStore.open(directory, new StoreSettings(8 << 20, 4 << 20, 16 << 20));
    engine = new ApplyEngine(store, "test", ApplyMetrics.NONE, failed::completeExceptionally);
    apply(RandomJournal.initOperation("reclaim").getRecordsList());
    create(ROOT_ID, TOP, true);
  }

  @AfterEach
  void close() {
    engine.close();
    store.close();
  }

  private void apply(List<JournalRecord> records) {
    JournalEntry entry =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(1)
            .addOperations(PlannedOperation.newBuilder().addAllRecords(records))
            .build();
    CompletableFuture.anyOf(engine.apply(1, index++, entry, null), failed).join();
  }

  private void create(long parentId, long id, boolean isDirectory) {
    tree.add(Records.create(parentId, "e" + id, RandomJournal.row(id, isDirectory, 1, "o"), 0));
  }

  /** Deletes the tree, and returns the number of entries that each step removed. */
  private List<Long> reclaim() {
    apply(tree);
    apply(List.of(Records.detach(ROOT_ID, "e" + TOP, TOP, 0)));
    List<Long> entries = new ArrayList<>();
    for (ReclaimStep step = plan(ReclaimStep.START);
        !step.records().isEmpty();
        step = plan(step.next())) {
      apply(step.records());
      entries.add(step.entries());
    }
    assertThat(StateHash.of(store).rows()).isEqualTo(ROWS_OF_ROOT);
    return entries;
  }

  private ReclaimStep plan(byte[] from) {
    try (AppliedView view = engine.view()) {
      return ReclaimStep.plan(view, from);
    }
  }

  @Test
  void oneStepRemovesManyDirectories() {
    for (long i = 1; i <= 2 * ReclaimStep.MAX_DIRECTORIES; i++) {
      create(TOP, TOP + 2 * i, true);
      create(TOP + 2 * i, TOP + 2 * i + 1, false);
    }
    assertThat(reclaim()).containsExactly(1_000L, 500L, 500L);
  }

  @Test
  void aLargeDirectoryTakesSeveralSteps() {
    for (long i = 1; i <= 2 * ReclaimStep.MAX_ENTRIES + 1; i++) {
      create(TOP, TOP + i, false);
    }
    assertThat(reclaim()).containsExactly(2_000L, 2_000L, 1L);
  }

  @Test
  void directoriesThatAreOlderThanTheirParentAreFound() {
    create(TOP, 30, true);
    create(30, 20, true);
    create(20, 10, false);
    assertThat(reclaim()).containsExactly(1L, 1L, 1L);
  }
}

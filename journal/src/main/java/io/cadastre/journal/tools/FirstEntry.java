package io.cadastre.journal.tools;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.storage.RestoredStorage;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.store.RocksInodeStore;
import java.io.IOException;
import java.util.List;

/** The entry with which the log of a new life begins. */
final class FirstEntry {
  /** More than a member that is lost can have handed out since. */
  static final long AHEAD_INODE_IDS = 1L << 32;

  private FirstEntry() {}

  /**
   * @param clusterMillis cluster time of the state that goes on
   * @param more records to apply after {@code life}
   */
  static JournalEntry of(BeginLife life, long clusterMillis, List<JournalRecord> more) {
    return JournalEntry.newBuilder()
        .setFormat(FormatVersion.ENTRY)
        .setPlannedTerm(RestoredStorage.FIRST_TERM)
        .setClusterMillis(clusterMillis)
        .addOperations(
            PlannedOperation.newBuilder().addRecords(Records.of(life)).addAllRecords(more))
        .build();
  }

  /**
   * Applies it to a store that stands at no entry.
   *
   * @throws MetadataException CORRUPT if the store does not allow it
   */
  static void apply(RocksInodeStore store, JournalEntry first)
      throws IOException, InterruptedException {
    OfflineApply.run(
        store,
        "The restored state is inconsistent",
        engine ->
            engine.apply(RestoredStorage.FIRST_TERM, RestoredStorage.FIRST_INDEX, first, null));
  }
}

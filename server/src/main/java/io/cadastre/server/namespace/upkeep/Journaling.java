package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Journals and waits, for tasks that have a thread of their own. */
final class Journaling {
  private Journaling() {}

  /**
   * @throws io.cadastre.core.error.MetadataException if it was not applied
   */
  static void append(Leadership leadership, JournalRecord record) throws InterruptedException {
    append(leadership, List.of(record));
  }

  /** Journals independent records of any total size, in as many entries as they need. */
  static void appendInParts(Leadership leadership, List<JournalRecord> records)
      throws InterruptedException {
    int from = 0;
    int bytes = 0;
    for (int to = 1; to <= records.size(); to++) {
      bytes += records.get(to - 1).getSerializedSize();
      if (to == records.size() || bytes >= JournalWriter.MAX_OPERATION_BYTES / 2) {
        append(leadership, List.copyOf(records.subList(from, to)));
        from = to;
        bytes = 0;
      }
    }
  }

  /** As {@link #append(Leadership, JournalRecord)}, for records that are applied together. */
  static void append(Leadership leadership, List<JournalRecord> records)
      throws InterruptedException {
    try {
      leadership.append(records).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}

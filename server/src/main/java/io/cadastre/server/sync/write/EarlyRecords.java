package io.cadastre.server.sync.write;

import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Collects the records that must precede the removal of a subtree. Their number has no bound, so it
 * journals them in parts. Used by one thread.
 */
final class EarlyRecords {
  static final int MAX_APPEND_BYTES = JournalWriter.MAX_OPERATION_BYTES / 4;

  private final Leadership leadership;
  private final List<JournalRecord> records = new ArrayList<>();
  private int bytes;

  EarlyRecords(Leadership leadership) {
    this.leadership = leadership;
  }

  void add(JournalRecord record) {
    if (bytes > MAX_APPEND_BYTES) {
      try {
        leadership.appendBlocking(List.copyOf(records)).join();
      } catch (CompletionException e) {
        throw MetadataExceptions.unwrap(e);
      }
      records.clear();
      bytes = 0;
    }
    records.add(record);
    bytes += record.getSerializedSize();
  }

  /** The records that are not journaled yet. */
  List<JournalRecord> rest() {
    return records;
  }
}

package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Collects the updates of the files whose copies have new fingerprints, to be journaled with the
 * rename of their directory. Used by one thread at a time.
 */
final class CopyFingerprints {
  /** Leaves the other half of a journal operation to the rename itself. */
  private static final int MAX_BYTES = JournalWriter.MAX_OPERATION_BYTES / 2;

  private final List<JournalRecord> updates = new ArrayList<>();
  private long bytes;

  /**
   * @param copies by path relative to the directory
   */
  void add(StoreCall call, long directoryId, Map<String, UfsStatus> copies) {
    SubtreeRows rows = new SubtreeRows(directoryId);
    try (AppliedView view = call.view()) {
      copies.forEach(
          (path, copy) -> {
            if (isComplete()) {
              rows.find(view, path).ifPresent(entry -> add(entry, copy));
            }
          });
    }
  }

  private void add(SubtreeRows.Entry entry, UfsStatus copy) {
    InodeBody body = InodeRow.body(entry.row());
    if (body.getKind() == InodeKind.FILE && !body.getIncomplete()) {
      JournalRecord update =
          Records.update(
              entry.parentId(),
              entry.name(),
              body.getId(),
              StoreRows.row(entry.row(), copy, false));
      updates.add(update);
      bytes += update.getSerializedSize();
    }
  }

  /** False if there were too many updates; the rename must then invalidate its destination. */
  boolean isComplete() {
    return bytes < MAX_BYTES;
  }

  List<JournalRecord> updates() {
    return updates;
  }
}

package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.mount.StoreTimes;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the destination of a directory rename page by page, and plans updates for the files whose
 * copies have new fingerprints or times. Their rows are still below the locked source. A new leader
 * can start again from the first page. Used by one thread at a time.
 */
final class CopyFingerprints {
  /** Leaves room in the journal operation for one more row and the step's position. */
  private static final int MAX_BYTES = JournalWriter.MAX_OPERATION_BYTES / 2;

  private String lastKey;
  private boolean finished;
  private boolean foundOthers;

  boolean isFinished() {
    return finished;
  }

  /** Whether an object has another size than its row, and so is not a copy of the known file. */
  boolean hasFoundOthers() {
    return foundOthers;
  }

  /** Returns the updates for the next page, or for as much of it as fits into the journal. */
  List<JournalRecord> next(FencedStore store, OpenIntent rename) {
    UfsFlatListing.Page page = nextPage(store, rename.getStorePaths(1));
    SubtreeRows rows = new SubtreeRows(RenameLook.id(rename));
    List<JournalRecord> updates = new ArrayList<>();
    long bytes = 0;
    try (AppliedView view = store.call().view()) {
      for (UfsFlatListing.Entry copy : page.entries()) {
        if (bytes > MAX_BYTES) {
          return updates;
        }
        SubtreeRows.Entry known = rows.find(view, copy.path()).orElse(null);
        if (known != null
            && differs(known.row(), copy.status(), store.raw().supportsModificationTimes())) {
          if (InodeRow.body(known.row()).getSize() != copy.status().size()) {
            foundOthers = true;
          } else {
            byte[] row = StoreRows.row(known.row(), copy.status(), false);
            JournalRecord update =
                Records.update(known.parentId(), known.name(), InodeRow.id(row), row);
            updates.add(update);
            bytes += update.getSerializedSize();
          }
        }
        lastKey = copy.key();
      }
    }
    finished = page.last();
    return updates;
  }

  private UfsFlatListing.Page nextPage(FencedStore store, String directory) {
    try (UfsFlatListing listing =
        store.raw().listFlat(directory, lastKey, null, store.deadline())) {
      UfsFlatListing.Page page;
      do {
        page = listing.next(store.deadline());
      } while (page.entries().isEmpty() && !page.last());
      return page;
    }
  }

  private static boolean differs(byte[] row, UfsStatus copy, boolean storeSetsTimes) {
    InodeBody known = InodeRow.body(row);
    return copy.isFile()
        && known.getKind() == InodeKind.FILE
        && !known.getIncomplete()
        && (!known.getFingerprint().equals(copy.fingerprint())
            || StoreTimes.differ(copy, row, known, storeSetsTimes));
  }
}

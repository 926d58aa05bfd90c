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
import io.cadastre.server.transaction.EvidenceRule;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the destination of a directory rename page by page, and plans updates for the files whose
 * copies have new fingerprints or times. Their rows are still below the locked source. A new leader
 * can start again from the first page. Used by one thread at a time.
 *
 * <p>The updates hide which files another program had rewritten, such as a job's marker. So every
 * other difference between the copies and the rows makes a part of the destination due.
 */
final class CopyFingerprints {
  /** Leaves room in the journal operation for one more row and the step's position. */
  private static final int MAX_BYTES = JournalWriter.MAX_OPERATION_BYTES / 2;

  private String lastKey;
  private boolean finished;
  private boolean foundOthers;
  private long knownFiles;
  private long lastOutdatedId;

  boolean isFinished() {
    return finished;
  }

  /** Whether a known file has no copy, or one of another size. */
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
        for (JournalRecord record : compare(view, rows, copy, store.raw())) {
          updates.add(record);
          bytes += record.getSerializedSize();
        }
        lastKey = copy.key();
      }
      finished = page.last();
      foundOthers |=
          finished && view.hasTotals() && knownFiles < view.totals(RenameLook.id(rename)).files();
    }
    return updates;
  }

  private List<JournalRecord> compare(
      AppliedView view, SubtreeRows rows, UfsFlatListing.Entry copy, UnderFileSystem store) {
    SubtreeRows.Entry known =
        rows.find(view, copy.path())
            .filter(entry -> InodeRow.isDirectory(entry.row()) == copy.status().isDirectory())
            .orElse(null);
    if (known == null) {
      long directoryId = rows.nearestDirectory(view, copy.path());
      boolean repeated = directoryId == lastOutdatedId;
      lastOutdatedId = directoryId;
      return repeated ? List.of() : EvidenceRule.outdatedListing(view, directoryId);
    }
    knownFiles += copy.status().isDirectory() ? 0 : 1;
    if (!differs(known.row(), copy.status(), store.supportsModificationTimes())) {
      return List.of();
    }
    if (InodeRow.body(known.row()).getSize() != copy.status().size()) {
      foundOthers = true;
      return List.of();
    }
    byte[] row = StoreRows.row(known.row(), copy.status(), false);
    return List.of(Records.update(known.parentId(), known.name(), InodeRow.id(row), row));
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

package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Invalidations;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Enforces the evidence rule: plans the records for what a change proves about entries that the
 * sync has not compared. They are journaled together with the change, so no read sees one without
 * the other. Used by one thread.
 */
final class EvidenceRecords {
  /** Hadoop's committers write this file after all other output of a job. */
  private static final String SUCCESS = "_SUCCESS";

  private final SyncContext context;

  EvidenceRecords(SyncContext context) {
    this.context = context;
  }

  /** Whether {@link #of} can have records for this decision. Cheap, for first loads. */
  static boolean mayProve(Pending pending) {
    return pending.unannounced() || pending.decision().name().equals(SUCCESS);
  }

  /**
   * The records that follow a change.
   *
   * @param row what the namespace has there; null for a create
   */
  List<JournalRecord> of(AppliedView view, Pending pending, byte[] row) {
    List<JournalRecord> records = new ArrayList<>(0);
    if (!Invalidations.hasEvidence(view)) {
      return records;
    }
    SyncDecision decision = pending.decision();
    boolean rewritten = false;
    if (decision instanceof SyncDecision.Update update) {
      String known = InodeRow.body(row).getFingerprint();
      boolean other = !known.equals(update.status().fingerprint());
      if (!update.status().isDirectory()) {
        rewritten = other || InodeRow.mtimeMillis(row) != update.status().mtimeMillis();
      } else if (other && !known.isEmpty()) {
        // Another program has replaced the directory.
        records.add(subtreeOfRun(pending, update.inodeId()));
      }
    }
    if (decision.isUpdate() && !rewritten) {
      return records;
    }
    long parentId = pending.directoryId();
    // Checked first, because a run writes its marks before it ends.
    boolean listing =
        pending.unannounced()
            && context.observations().isListing(context.run(), pending.directory().path());
    boolean listed = context.marks().isListed(view, parentId);
    boolean success = decision.name().equals(SUCCESS) && !decision.removes();
    if (success && (pending.lookedUp() || isWrittenDuringRun(decision))) {
      records.add(subtree(parentId, 0));
    } else if (success && (listed || rewritten || holdsOlderEntry(view, parentId))) {
      records.add(subtreeOfRun(pending, parentId));
    } else if (listing || (pending.unannounced() && listed)) {
      records.add(Records.mark(PutSyncMark.Depth.OUTDATED_LISTING, parentId, 0, 0));
    }
    return records;
  }

  /** The run may have passed the job's other files before they were written. */
  private boolean isWrittenDuringRun(SyncDecision decision) {
    UfsStatus status =
        decision instanceof SyncDecision.Create create
            ? create.status()
            : decision instanceof SyncDecision.Update update ? update.status() : null;
    // Object stores round times down to a second.
    return status != null && status.mtimeMillis() / 1_000 >= context.run().beginMillis() / 1_000;
  }

  /**
   * Whether a directory has an entry that an earlier sync has loaded, perhaps with its contents.
   */
  private boolean holdsOlderEntry(AppliedView view, long directoryId) {
    try (RowCursor rows = view.children(directoryId)) {
      for (; rows.valid(); rows.next()) {
        if (InodeRow.changeIndex(rows.value()) <= context.run().beginIndex()
            || InodeRow.body(rows.value()).getCreatedMillis() < context.run().beginMillis()) {
          return true;
        }
      }
      return false;
    }
  }

  /** A run that compares the whole subtree anyway must not outdate its own marks. */
  private JournalRecord subtreeOfRun(Pending pending, long directoryId) {
    boolean all = context.run().listsAll || pending.source() == Pending.Source.SUBTREE_LISTING;
    return subtree(directoryId, all && context.how().refresh() ? context.run().beginIndex() : 0);
  }

  private static JournalRecord subtree(long directoryId, long index) {
    return Records.mark(PutSyncMark.Depth.OUTDATED_SUBTREE, directoryId, 0, index);
  }

  /**
   * The store lacked a directory and has one there now, so nothing in it was compared. Below format
   * level 7 this cannot be recorded, and the run fails with BUSY.
   */
  List<JournalRecord> ofReturned(AppliedView view, NamespacePath path, long directoryId) {
    if (context.failpoints().skips(Failpoints.Point.SYNC_RETURNED)) {
      return List.of();
    }
    if (Invalidations.hasEvidence(view)) {
      context.run().returned.set(path);
      return List.of(subtree(directoryId, 0));
    }
    context.failReplaced(path);
    return List.of();
  }
}

package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.effects.EvidenceRule.Change;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;

/**
 * Applies the {@link EvidenceRule} to a run's changes. It leaves out the records about entries that
 * the run compares anyway, or that nobody has loaded. Used by one thread.
 */
final class EvidenceRecords {

  private final SyncContext context;

  EvidenceRecords(SyncContext context) {
    this.context = context;
  }

  /** Whether {@link #of} can have records for this decision. Cheap, for first loads. */
  static boolean mayProve(Pending pending) {
    return pending.unannounced() || Change.ofNew(pending.decision().name()) == Change.MARKER;
  }

  /**
   * The records that follow a change.
   *
   * @param row what the namespace has there; null for a create
   */
  List<JournalRecord> of(AppliedView view, Pending pending, byte[] row) {
    SyncDecision decision = pending.decision();
    Change change =
        decision instanceof SyncDecision.Update update
            ? Change.of(decision.name(), row, update.status())
            : decision.removes() ? Change.ENTRY : Change.ofNew(decision.name());
    if (change == Change.NONE) {
      return List.of();
    }
    if (change == Change.DIRECTORY) {
      return subtreeOfRun(pending, decision.inodeId());
    }
    long parentId = pending.directoryId();
    // Checked first, because a run writes its marks before it ends.
    boolean listing =
        pending.unannounced()
            && context.observations().isListing(context.run(), pending.directory().path());
    boolean listed = context.marks().isListed(view, parentId);
    if (change == Change.MARKER) {
      if (pending.lookedUp()
          || isWrittenDuringRun(decision)
          || EvidenceRule.mayEndFiles(view, parentId)) {
        return EvidenceRule.outdatedSubtree(parentId, 0);
      }
      if (listed || decision.isUpdate() || holdsOlderEntry(view, parentId)) {
        return subtreeOfRun(pending, parentId);
      }
    }
    return listing || (pending.unannounced() && listed)
        ? EvidenceRule.outdatedListing(parentId)
        : List.of();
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
  private List<JournalRecord> subtreeOfRun(Pending pending, long directoryId) {
    boolean all = context.run().listsAll || pending.source() == Pending.Source.SUBTREE_LISTING;
    return EvidenceRule.outdatedSubtree(directoryId, all ? context.run().beginIndex() : 0);
  }

  /** The store lacked a directory and has one there now, so nothing in it was compared. */
  List<JournalRecord> ofReturned(NamespacePath path, long directoryId) {
    if (context.failpoints().skips(Failpoints.Point.SYNC_RETURNED)) {
      return List.of();
    }
    context.run().returned.set(path);
    return EvidenceRule.outdatedSubtree(directoryId, 0);
  }
}

package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import java.util.function.Consumer;

/**
 * Reports the decisions of a dry run. It takes no lock, and journals nothing. Used by one thread.
 */
final class DifferenceReporter extends Decisions {
  private final SyncPace.Worker pace;

  DifferenceReporter(SyncContext context, SyncPace.Worker pace, Consumer<Pending> deletes) {
    super(context, deletes);
    this.pace = pace;
  }

  @Override
  void write(Pending pending) throws InterruptedException {
    SyncDecision decision = pending.decision();
    if (decision instanceof SyncDecision.Return) {
      return;
    }
    boolean overtaken = false;
    boolean stays = false;
    boolean creates = decision instanceof SyncDecision.Create;
    boolean audits = context.how().origin() == SyncContext.How.Origin.AUDIT;
    if (!creates || audits) {
      try (AppliedView view = context.leadership().view()) {
        byte[] row =
            view.get(Family.CHILDREN, KeyLayout.child(pending.directoryId(), decision.name()));
        overtaken = creates ? row != null : isOvertaken(pending, row);
        stays = !overtaken && decision.removes() && pending.stays(context, view, row);
        if (audits && !overtaken && !stays) {
          new EventEvidence(context, view).note(pending, row);
        }
      }
    }
    if (overtaken || stays) {
      context.progress().add(Count.SKIPPED);
    } else {
      context.progress().difference(Differences.of(context, pending));
      context.progress().add(DecisionRecords.kind(decision));
    }
    if (stays) {
      removeEntries(pending);
    }
  }

  /** Whether an entry was removed, replaced or changed since the listing. */
  private static boolean isOvertaken(Pending pending, byte[] row) {
    // A directory's row changes with its entries too.
    return row == null
        || InodeRow.id(row) != pending.decision().inodeId()
        || (pending.isOlderThan(row)
            && !(InodeRow.isDirectory(row) && pending.decision().isUpdate()));
  }

  @Override
  public void rest() throws InterruptedException {
    if (pace != null) {
      pace.worked(() -> {});
    }
  }

  @Override
  public void received(SyncTarget any, Observation observation, long index) {}

  @Override
  public void returned(NamespacePath path, long directoryId) {}

  @Override
  public void mayHaveSkipped(long directoryId) {}

  @Override
  public boolean takeWritten() {
    return false;
  }

  @Override
  public void finish() {}
}

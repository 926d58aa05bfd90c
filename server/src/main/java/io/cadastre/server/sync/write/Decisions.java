package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import java.util.function.Consumer;

/**
 * Takes the decisions of one thread of a run. A {@link SyncWriter} journals them, and for a dry run
 * a {@link DifferenceReporter} reports them.
 */
public abstract sealed class Decisions permits SyncWriter, DifferenceReporter {
  final SyncContext context;
  private final Consumer<Pending> deletes;

  Decisions(SyncContext context, Consumer<Pending> deletes) {
    this.context = context;
    this.deletes = deletes;
  }

  /**
   * Returns the kind that the run's mode needs.
   *
   * @param pace throttles the calling thread; null if it never pauses
   * @param deletes holds removals until the listing has ended
   */
  public static Decisions of(SyncContext context, SyncPace.Worker pace, Consumer<Pending> deletes) {
    return context.mode().writes()
        ? new SyncWriter(context, pace, deletes)
        : new DifferenceReporter(context, pace, deletes);
  }

  /**
   * Takes note of a response. Call it before reading the rows to compare the response with.
   *
   * @param any a path of the run's mount
   * @param index the state index before the request
   */
  public abstract void received(SyncTarget any, Observation observation, long index)
      throws InterruptedException;

  /** A directory that the store lacked exists again, so its subtree has to be compared anew. */
  public abstract void returned(NamespacePath path, long directoryId) throws InterruptedException;

  /**
   * A lookup shows that a directory may have other skipped entries, which only a listing records.
   */
  public abstract void mayHaveSkipped(long directoryId) throws InterruptedException;

  /** Carries a decision out, or holds it if it is a removal. */
  public final void accept(Pending pending) throws InterruptedException {
    if (pending.decision().removes()) {
      deletes.accept(pending);
    } else {
      write(pending);
    }
  }

  abstract void write(Pending pending) throws InterruptedException;

  /** Pauses if the pace requires it. */
  public abstract void rest() throws InterruptedException;

  /** Whether anything was journaled since the last call. */
  public abstract boolean takeWritten();

  /** Returns when every decision so far has taken effect. */
  public abstract void finish() throws InterruptedException;

  /** Removes the entries of a directory that had to stay. */
  final void removeEntries(Pending removal) throws InterruptedException {
    SyncTarget directory = removal.directory().at(removal.path());
    long id = removal.decision().inodeId();
    try (AppliedView view = context.leadership().view();
        RowCursor rows = view.children(id)) {
      for (; rows.valid(); rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        InodeBody body = InodeRow.body(rows.value());
        // The lock of each entry decides whether it stays too.
        if (NameStates.describesStore(body) && NameStates.fits(directory.path(), name)) {
          write(
              new Pending(
                  directory,
                  id,
                  new SyncDecision.Delete(
                      name, body.getId(), body.getKind() == InodeKind.DIRECTORY),
                  removal.listingIndex()));
        }
      }
    }
  }
}

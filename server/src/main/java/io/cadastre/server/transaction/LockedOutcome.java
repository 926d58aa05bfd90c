package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What becomes of an operation that may take effect, and the locks that keep its paths closed until
 * that is certain. The locks are freed before the caller is answered; while the outcome is not
 * known they stay, whatever the caller was told. Thread-safe.
 */
final class LockedOutcome {
  private final LockedPaths held;
  private final CompletableFuture<Applied> answer;

  /**
   * @param held taken over
   * @param answer for who waits for it; nobody may
   */
  LockedOutcome(LockedPaths held, CompletableFuture<Applied> answer) {
    this.held = held;
    this.answer = answer;
  }

  CompletableFuture<Applied> answer() {
    return answer;
  }

  /** It has taken effect. */
  void done(Applied applied) {
    held.close();
    answer.complete(applied);
  }

  /** It is over: nothing of it takes effect from here on. */
  void failed(MetadataException reason) {
    held.close();
    answer.completeExceptionally(reason);
  }

  /** It may still take effect. The locks stay: only the end of the term frees them. */
  void unknown(MetadataException reason) {
    answer.completeExceptionally(reason);
  }

  /** Journals the operation with its answer; what becomes of that entry is the outcome. */
  void journal(Leadership leadership, CallContext call, Concluded effect, Done done) {
    PlannedOperation planned = Transactions.planned(call, effect.records(), done);
    try {
      leadership.writer().submit(new Entry(planned, done, effect.belowMarkers()));
    } catch (MetadataException e) {
      failed(e);
    }
  }

  private final class Entry implements JournalWriter.Submission {
    private final PlannedOperation operation;
    private final Done done;
    private final List<NamespacePath> belowMarkers;

    Entry(PlannedOperation operation, Done done, List<NamespacePath> belowMarkers) {
      this.operation = operation;
      this.done = done;
      this.belowMarkers = belowMarkers;
    }

    @Override
    public PlannedOperation operation() {
      return operation;
    }

    @Override
    public void applied(long stateIndex, long term) {
      LockedOutcome.this.done(new Applied(done, stateIndex, term, belowMarkers));
    }

    @Override
    public void refused(MetadataException reason) {
      failed(reason);
    }

    @Override
    public void unknown() {
      LockedOutcome.this.unknown(
          InFlightOperations.unknown("Leadership was lost while the change was in progress"));
    }
  }
}

package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PlannedOperation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Journals the results of intents. The store has already changed by then, so a result must not be
 * dropped. If the journal is busy, or refuses entries during a leadership transfer, the submission
 * is retried until it succeeds or the term ends. Thread-safe; never blocks.
 */
public final class IntentJournal {
  private static final Logger LOG = LoggerFactory.getLogger(IntentJournal.class);
  private static final Backoff BACKOFF = Backoff.ofMillis(5, 500);

  private final ScheduledExecutorService timer;
  private final Failpoints failpoints;

  public IntentJournal(ScheduledExecutorService timer, Failpoints failpoints) {
    this.timer = timer;
    this.failpoints = failpoints;
  }

  /**
   * Settles an intent whose change the store has made.
   *
   * @param actual the actual effect; the response is still the planned one
   */
  public void done(Leadership leadership, UnsettledIntent settled, Concluded actual) {
    OpenIntent intent = settled.intent();
    PlannedOperation.Builder effect =
        PlannedOperation.newBuilder()
            .setAnswer(intent.getEffect().getAnswer())
            .addAllRecords(actual.records())
            .addRecords(Records.closeIntent(intent.getClient(), intent.getSequence()));
    end(leadership, effect.build(), intent.getEffect())
        .whenComplete((index, failure) -> {
          if (failure == null) {
            leadership
                .intents()
                .settled(
                    settled,
                    new Applied(
                        StoredAnswers.done(effect.getAnswer()),
                        index,
                        leadership.term(),
                        actual.belowMarkers()));
          }
          // Otherwise the term has ended, which has released its locks and failed its callers.
        });
  }

  /**
   * Settles an intent without its effect.
   *
   * @param records the known state of the store, if a part of the change was made
   * @param answer the error for the waiting caller
   */
  public void notDone(
      Leadership leadership,
      UnsettledIntent settled,
      List<JournalRecord> records,
      MetadataException answer) {
    OpenIntent intent = settled.intent();
    PlannedOperation.Builder closing =
        PlannedOperation.newBuilder()
            .addAllRecords(records)
            .addRecords(Records.closeIntent(intent.getClient(), intent.getSequence()));
    if (answer.code() == ErrorCode.OUTCOME_UNKNOWN) {
      // Store the error: a replanned retry would be refused because of the call's own partial
      // change.
      closing.setAnswer(StoredAnswers.failed(intent.getEffect().getAnswer(), answer));
    }
    PlannedOperation close = closing.build();
    end(leadership, close, close)
        .whenComplete((index, failure) -> {
          if (failure == null) {
            leadership.intents().settledAsFailed(settled, index, answer);
          }
        });
  }

  /**
   * Journals the result of an intent.
   *
   * @param planned the planned result, which is journaled instead if `operation` is too large
   * @return the state index; fails with OUTCOME_UNKNOWN once the term has ended
   */
  CompletableFuture<Long> end(
      Leadership leadership, PlannedOperation operation, PlannedOperation planned) {
    CompletableFuture<Long> applied = new CompletableFuture<>();
    failpoints.hit(Failpoints.Point.BEFORE_EFFECT);
    submit(leadership, operation, planned, 0, applied);
    return applied;
  }

  /** Like {@link #end}, but journals the progress of an intent. */
  CompletableFuture<Long> append(Leadership leadership, PlannedOperation operation) {
    CompletableFuture<Long> applied = new CompletableFuture<>();
    submit(leadership, operation, operation, 0, applied);
    return applied;
  }

  Failpoints failpoints() {
    return failpoints;
  }

  private void submit(
      Leadership leadership,
      PlannedOperation operation,
      PlannedOperation planned,
      int retries,
      CompletableFuture<Long> outcome) {
    Runnable again = () -> retry(leadership, operation, planned, retries, outcome);
    try {
      leadership.writer().submit(new End(operation, outcome, again));
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.TOO_LARGE && operation != planned) {
        LOG.warn(
            "The result of a store change is too large for the journal; journaling the planned"
                + " records instead");
        submit(leadership, planned, planned, retries, outcome);
      } else if (e.code() == ErrorCode.BUSY) {
        again.run();
      } else {
        outcome.completeExceptionally(termOver());
      }
    }
  }

  private void retry(
      Leadership leadership,
      PlannedOperation operation,
      PlannedOperation planned,
      int retries,
      CompletableFuture<Long> outcome) {
    try {
      timer.schedule(
          () -> submit(leadership, operation, planned, retries + 1, outcome),
          BACKOFF.millis(retries),
          TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("Stopping with an intent left open", e);
      outcome.completeExceptionally(termOver());
    }
  }

  static MetadataException termOver() {
    return InFlightOperations.unknown("Leadership was lost while the store was being changed");
  }

  /**
   * @param again resubmits the operation after a pause
   */
  private record End(PlannedOperation operation, CompletableFuture<Long> outcome, Runnable again)
      implements JournalWriter.Submission {
    @Override
    public void applied(long stateIndex, long term) {
      outcome.complete(stateIndex);
    }

    @Override
    public void refused(MetadataException reason) {
      // The entry is not in the log, but the term may continue. If it has ended, the retry finds
      // out.
      again.run();
    }

    @Override
    public void unknown() {
      outcome.completeExceptionally(termOver());
    }
  }
}

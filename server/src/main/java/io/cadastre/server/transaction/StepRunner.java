package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.UpdateIntent;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.effects.Conclusion;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Steps} of one intent: a step, then its progress into the journal, then the next
 * step. Each step queues for a store thread anew, so other changes of the mount get their turns.
 * After a pause, the leader's settler calls {@link #step} again.
 *
 * <p>An operation that needs a lock of a lengthy change fails immediately, because waiting would
 * block the neighboring paths.
 */
public final class StepRunner {
  private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);

  private final Leadership leadership;
  private final UnsettledIntent unsettled;
  private final SteppedIntent stepped;
  private final Steps steps;
  private final User user;
  private final StoreExecutor stores;
  private final IntentJournal journal;

  /**
   * @param user whose share of the store's threads the steps use
   */
  public StepRunner(
      Leadership leadership,
      UnsettledIntent unsettled,
      Steps steps,
      User user,
      StoreExecutor stores,
      IntentJournal journal) {
    this.leadership = leadership;
    this.unsettled = unsettled;
    this.stepped = unsettled.stepped().orElseThrow();
    this.steps = steps;
    this.user = user;
    this.stores = stores;
    this.journal = journal;
    unsettled.runBy(this);
  }

  /** Runs the next step. Called on a store thread that has taken the intent for an attempt. */
  public void step() {
    try {
      runStep();
    } catch (RuntimeException | Error e) {
      LOG.error("A step of a store change failed with an internal error: {}", stepped.intent(), e);
      pause("internal error, see the master's log");
    }
  }

  private void runStep() {
    if (leadership.isClosed()) {
      steps.release();
      return;
    }
    Steps.Outcome outcome = steps.next(leadership, stepped);
    if (outcome instanceof Steps.Done done) {
      journal.failpoints().hit(Failpoints.Point.STORE_CHANGE_DONE);
      end(done.conclusion(), done.notice(), null);
    } else if (outcome instanceof Steps.Failed failed) {
      end(failed.conclusion(), "", failed.error());
    } else if (outcome instanceof Steps.Pause pause) {
      pause(pause.reason());
    } else if (outcome instanceof Steps.Continue next) {
      save(next, steps.progress());
    }
  }

  private void pause(String reason) {
    steps.release();
    stepped.stepEnded(stepped.progress(), reason, leadership.clock().millis());
    unsettled.again(stepped.text());
  }

  private void save(Steps.Continue step, IntentProgress progress) {
    List<JournalRecord> records = new ArrayList<>(step.records());
    try (AppliedView view = leadership.view()) {
      records.addAll(leadership.effects(view).discovered(step.discoveries()));
    }
    OpenIntent intent = stepped.intent();
    UpdateIntent update =
        UpdateIntent.newBuilder()
            .setClient(intent.getClient())
            .setSequence(intent.getSequence())
            .setProgress(progress)
            .build();
    journal
        .append(
            leadership,
            PlannedOperation.newBuilder()
                .addAllRecords(records)
                .addRecords(Records.of(update))
                .build())
        .whenComplete((index, failure) -> {
          if (failure != null) {
            // The term has ended, and has released its locks and callers.
            steps.release();
            return;
          }
          stepped.stepEnded(progress, "", leadership.clock().millis());
          unsettled.advanced(stepped.text());
          try {
            stores.execute(intent.getMountId(), user, this::step);
          } catch (MetadataException e) {
            pause(e.getMessage());
          }
        });
  }

  /**
   * @param error null if the change was made
   */
  private void end(Conclusion conclusion, String notice, MetadataException error) {
    steps.release();
    OpenIntent intent = stepped.intent();
    Concluded effect = Concluded.of(leadership, intent.getEffect().getRecordsList(), conclusion);
    OperationAnswer answer = intent.getEffect().getAnswer();
    long now = leadership.clock().millis();
    if (stepped.isLengthyAt(now)) {
      LOG.info(
          "A large store change has ended: {} {}: {}",
          intent.getKind(),
          intent.getPathsList(),
          error == null ? "done" : error.getMessage());
      // The answer's TTL counts from this time, and the change may have taken longer than the TTL.
      answer = answer.toBuilder().setMintedMillis(Math.max(answer.getMintedMillis(), now)).build();
    }
    PlannedOperation.Builder closing =
        PlannedOperation.newBuilder()
            .addAllRecords(effect.records())
            .addRecords(Records.closeIntent(intent.getClient(), intent.getSequence()));
    if (error == null) {
      closing.setAnswer(StoredAnswers.withNotice(answer, notice));
    } else if (isFinal(error)) {
      // The caller may be between two attempts, and the next one must not start the change again.
      closing.setAnswer(StoredAnswers.failed(answer, error));
    }
    PlannedOperation close = closing.build();
    journal
        .end(leadership, close, error == null ? intent.getEffect() : close)
        .whenComplete((index, failure) -> {
          if (failure != null) {
            // The term has ended, and has released its locks and callers.
            return;
          }
          if (journal.failpoints().isSet(Failpoints.Point.EFFECT_APPLIED)) {
            // Not on the apply thread, which a test must not hold up.
            stores.execute(
                intent.getMountId(), user, () -> ended(index, close.getAnswer(), effect, error));
          } else {
            ended(index, close.getAnswer(), effect, error);
          }
        });
  }

  private boolean isFinal(MetadataException error) {
    if (error.code() == ErrorCode.ALREADY_EXISTS
        && steps.progress().getPhase() == IntentProgress.Phase.CHECKING) {
      // Nothing has changed, and the call is planned again once a sync has loaded the destination.
      return false;
    }
    return error.code() == ErrorCode.OUTCOME_UNKNOWN
        || error.advice().outcome() == RetryAdvice.Outcome.FAILED;
  }

  private void ended(
      long index, OperationAnswer answer, Concluded effect, MetadataException error) {
    if (error != null) {
      leadership.intents().settledAsFailed(unsettled, index, error);
      return;
    }
    journal.failpoints().hit(Failpoints.Point.EFFECT_APPLIED);
    Applied applied =
        new Applied(StoredAnswers.done(answer), index, leadership.term(), effect.belowMarkers());
    leadership.intents().settled(unsettled, applied);
  }
}

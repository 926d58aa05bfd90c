package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.ReserveInodeIds;
import io.cadastre.server.transaction.effects.Effects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one change of a store, from its intent to its end:
 *
 * <pre>
 * journal the intent -&gt; check the lease -&gt; send the request, which ends as:
 *   done      journal the effect, the response and the end of the intent
 *   not done  journal the end of the intent, then return the error
 *   unknown   keep the locks; the settler inspects the store
 * </pre>
 *
 * <p>A change that has {@link Steps} passes to a {@link StepRunner} instead of sending a request.
 *
 * <p>The locks are freed only when the end of the intent is applied. If the term ends first, they
 * are dropped with its lock table, and the next leader takes them for the open intent.
 */
final class IntentRun {
  private static final Logger LOG = LoggerFactory.getLogger(IntentRun.class);

  /** What all runs share. */
  record Tools(
      StoreExecutor stores,
      ReadGate gate,
      IntentJournal journal,
      Failpoints failpoints,
      long storeDeadlineNanos) {}

  private final Leadership leadership;
  private final CallContext call;
  private final StoreWrite change;
  private final LockedOutcome outcome;
  private final Tools tools;
  private OpenIntent intent;
  private StoreChange.Effect planned;

  IntentRun(
      Leadership leadership,
      CallContext call,
      StoreWrite change,
      LockedOutcome outcome,
      Tools tools) {
    this.leadership = leadership;
    this.call = call;
    this.change = change;
    this.outcome = outcome;
    this.tools = tools;
  }

  /**
   * Journals the intent. The remaining steps follow asynchronously.
   *
   * @throws MetadataException if it was not journaled; the caller then still owns the locks
   */
  void open() {
    OpenIntent.Builder builder = change.intent();
    planned = change.plannedEffect();
    List<JournalRecord> records;
    long client = call.operationId().getClient();
    long sequence = call.operationId().getSequence();
    try (AppliedView view = leadership.view()) {
      // An open intent would hold these locks, so this cannot happen, and must not be journaled.
      OpenIntents.checkNotOpen(view, call.operationId());
      records = new ArrayList<>(Effects.planned(view, builder, planned.records()));
      if (view.formatLevel() < FormatVersion.REPEATED_CHANGES) {
        builder.clearRepeatable().clearMarker();
      }
    }

    records.add(Records.closeIntent(client, sequence));
    intent =
        builder
            .setClient(client)
            .setSequence(sequence)
            .setUser(call.caller().user())
            .setEffect(Transactions.planned(call, records, planned.done()))
            .setOpenedMillis(leadership.clock().millis())
            .build();
    PlannedOperation.Builder opening = PlannedOperation.newBuilder();
    long reserved = highestNewId(planned.records());
    if (reserved > 0) {
      // Reserve the ids, so that they are still free if a later leader journals the effect.
      opening.addRecords(
          JournalRecord.newBuilder()
              .setReserveInodeIds(ReserveInodeIds.newBuilder().setNext(reserved + 1)));
    }
    leadership.writer().submit(new Opening(opening.addRecords(Records.of(intent)).build()));
  }

  private static long highestNewId(List<JournalRecord> records) {
    long highest = 0;
    for (JournalRecord record : records) {
      if (record.hasCreateInode()) {
        highest = Math.max(highest, InodeRow.id(record.getCreateInode().getRow().toByteArray()));
      }
    }
    return highest;
  }

  private final class Opening implements JournalWriter.Submission {
    private final PlannedOperation operation;

    Opening(PlannedOperation operation) {
      this.operation = operation;
    }

    @Override
    public PlannedOperation operation() {
      return operation;
    }

    @Override
    public void applied(long stateIndex, long term) {
      leadership.intents().opened();
      try {
        onStoreThread(IntentRun.this::opened);
      } catch (MetadataException e) {
        certainlyNotDone(e);
      }
    }

    @Override
    public void refused(MetadataException reason) {
      outcome.failed(reason);
    }

    @Override
    public void unknown() {
      outcome.unknown(
          InFlightOperations.unknown(
              "Leadership was lost before the request was sent to the store"));
    }
  }

  private void onStoreThread(Runnable step) {
    tools.stores().execute(change.mountId(), call.caller().share(), step);
  }

  /** On a store thread. */
  private void opened() {
    tools.failpoints().hit(Failpoints.Point.INTENT_OPENED);
    CompletableFuture<Void> passed = tools.gate().pass(leadership, call.deadlineNanos());
    if (passed.isDone()) {
      execute(passed);
    } else {
      passed.whenComplete((unused, failure) -> executeLater(passed));
    }
  }

  private void executeLater(CompletableFuture<Void> passed) {
    try {
      onStoreThread(() -> execute(passed));
    } catch (MetadataException e) {
      certainlyNotDone(e);
    }
  }

  private void execute(CompletableFuture<Void> passed) {
    Concluded effect;
    try {
      passed.join();
      if (call.remainingMillis() == 0) {
        throw new MetadataException(
            ErrorCode.DEADLINE_EXCEEDED,
            "The deadline passed before the request was sent to the store");
      }
      leadership.readOnly().check();
      StoreCall store = new StoreCall(leadership, call.deadlineNanos(), intent.getUser());
      store.checkMayChange();
      Optional<Steps> steps = change.steps();
      if (steps.isPresent()) {
        start(steps.get());
        return;
      }
      effect = Concluded.of(leadership, intent.getEffect().getRecordsList(), change.execute(store));
    } catch (StoreChange.OutcomeUnknownException e) {
      unknown(e.getMessage(), e.mayArriveUntilNanos());
      return;
    } catch (MetadataException | CompletionException e) {
      certainlyNotDone(MetadataExceptions.unwrap(e));
      return;
    } catch (RuntimeException | Error e) {
      LOG.error("A store change failed with an internal error: {}", change, e);
      unknown(
          "internal error, see the master's log", System.nanoTime() + tools.storeDeadlineNanos());
      return;
    }
    tools.failpoints().hit(Failpoints.Point.STORE_CHANGE_DONE);
    done(effect);
  }

  private void start(Steps steps) {
    long now = System.nanoTime();
    UnsettledIntent unsettled = new UnsettledIntent(new SteppedIntent(intent, false, now), outcome);
    // Taken before the settler can see it.
    unsettled.begin(System.nanoTime());
    StepRunner runner =
        new StepRunner(
            leadership, unsettled, steps, call.caller().share(), tools.stores(), tools.journal());
    leadership.intents().settleLater(unsettled);
    runner.step();
  }

  private void done(Concluded effect) {
    List<JournalRecord> records = new ArrayList<>(effect.records());
    records.add(Records.closeIntent(intent.getClient(), intent.getSequence()));
    tools
        .journal()
        .end(leadership, Transactions.planned(call, records, planned.done()), intent.getEffect())
        .whenComplete((index, failure) -> {
          if (failure != null) {
            outcome.unknown(MetadataExceptions.unwrap(failure));
          } else if (tools.failpoints().isSet(Failpoints.Point.EFFECT_APPLIED)) {
            // Not on the apply thread, which a test must not hold up.
            onStoreThread(() -> applied(index, effect));
          } else {
            applied(index, effect);
          }
        });
  }

  private void applied(long index, Concluded effect) {
    tools.failpoints().hit(Failpoints.Point.EFFECT_APPLIED);
    leadership.intents().ended();
    outcome.done(new Applied(planned.done(), index, leadership.term(), effect.belowMarkers()));
  }

  /** The caller learns the error only when a retry would find the intent closed. */
  private void certainlyNotDone(MetadataException error) {
    PlannedOperation close =
        PlannedOperation.newBuilder()
            .addRecords(Records.closeIntent(intent.getClient(), intent.getSequence()))
            .build();
    tools
        .journal()
        .end(leadership, close, close)
        .whenComplete((index, failure) -> {
          if (failure != null) {
            outcome.unknown(MetadataExceptions.unwrap(failure));
            return;
          }
          leadership.intents().endedWithoutEffect(intent, index);
          outcome.failed(
              error.code() == ErrorCode.OUTCOME_UNKNOWN
                  ? new MetadataException(ErrorCode.UNAVAILABLE, error.getMessage())
                  : error);
        });
  }

  private void unknown(String reason, long patientUntilNanos) {
    LOG.warn(
        "The outcome of a store change is unknown ({} {}): {}; its paths stay locked until it is"
            + " resolved",
        intent.getKind(),
        intent.getPathsList(),
        reason);
    leadership
        .intents()
        .settleLater(new UnsettledIntent(intent, outcome, patientUntilNanos, reason));
  }
}

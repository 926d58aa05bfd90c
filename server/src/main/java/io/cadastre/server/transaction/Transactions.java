package io.cadastre.server.transaction;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write path: join an attempt in flight, lock, check for a stored response, plan, journal,
 * respond. It never blocks the calling thread on a lock, a store or the journal. Thread-safe.
 *
 * <p>Once an entry is submitted, it owns the locks. They are freed when it is applied or known not
 * to be in the log, or when the term's lock table is closed. They are never freed because a caller
 * stopped waiting.
 */
public final class Transactions {
  private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
  private static final int MAX_ATTEMPTS = 20;

  private final PathResolver resolver;
  private final ReadGate gate;
  private final StoreChanges storeChanges;
  private final StoreExecutor inspections;
  private final long lockTimeoutNanos;
  private final boolean storesAnswers;

  /**
   * An operation that waited for a lock resumes on the lock table's executor.
   *
   * @param inspections runs each {@link Inspection}
   * @param lockTimeoutNanos the longest wait for locks
   */
  public Transactions(
      PathResolver resolver,
      ReadGate gate,
      StoreChanges storeChanges,
      StoreExecutor inspections,
      long lockTimeoutNanos,
      Failpoints failpoints) {
    this.storesAnswers = !failpoints.skips(Failpoints.Point.STORE_ANSWER);
    this.resolver = resolver;
    this.gate = gate;
    this.storeChanges = storeChanges;
    this.inspections = inspections;
    this.lockTimeoutNanos = lockTimeoutNanos;
  }

  /**
   * Runs an operation. The caller has {@linkplain OperationTable#admit admitted} its id.
   *
   * @return fails with a {@link MetadataException}; OUTCOME_UNKNOWN if it may still take effect
   */
  public CompletableFuture<Applied> run(
      Leadership leadership, CallContext call, Operation operation) {
    return settle(leadership, call, attempt(leadership, call, operation));
  }

  /**
   * As {@link #run}, but an operation that fails may run again after a sync.
   *
   * @param sync gets each failure, and returns whether to try again; its own failure becomes the
   *     call's
   */
  public CompletableFuture<Applied> runAgainAfterSync(
      Leadership leadership,
      CallContext call,
      Operation operation,
      Function<MetadataException, CompletableFuture<Boolean>> sync) {
    return settle(leadership, call, attempts(leadership, call, operation, sync));
  }

  private CompletableFuture<Applied> attempts(
      Leadership leadership,
      CallContext call,
      Operation operation,
      Function<MetadataException, CompletableFuture<Boolean>> sync) {
    return attempt(leadership, call, operation)
        .exceptionallyCompose(failure ->
            sync.apply(MetadataExceptions.unwrap(failure))
                .thenCompose(again ->
                    again
                        ? attempts(leadership, call.after(Synced.ALL), operation, sync)
                        : CompletableFuture.failedFuture(failure)));
  }

  /**
   * Ends a call that failed before it could be {@linkplain #run run}. If another attempt of the
   * call was decided first, the result is that attempt's answer.
   */
  public CompletableFuture<Applied> refuse(
      Leadership leadership, CallContext call, MetadataException error) {
    return settle(leadership, call, CompletableFuture.failedFuture(error));
  }

  /**
   * Makes sure that a final answer is the only one that the call ever gets. A change stores its
   * answer with its effect. A refusal, or a success that changes nothing, leaves no trace, so a
   * delayed attempt of the same call would be planned again and could take effect. Such an answer
   * is therefore stored before the caller gets it. Another attempt may be decided in between: then
   * this answer is dropped, and the caller gets the other one.
   */
  private CompletableFuture<Applied> settle(
      Leadership leadership, CallContext call, CompletableFuture<Applied> outcome) {
    return outcome
        .handle((applied, failure) -> {
          Optional<Done> unstored =
              call.onlyAttempt() || !storesAnswers ? Optional.empty() : unstored(applied, failure);
          if (unstored.isPresent()) {
            return settle(
                leadership,
                call,
                attempt(leadership, call, new AnswerOnlyOperation(call, unstored.get())));
          }
          if (failure == null && applied.done().hasStoredError()) {
            return CompletableFuture.<Applied>failedFuture(
                ErrorInfos.toException(applied.done().getStoredError()));
          }
          return outcome;
        })
        .thenCompose(Function.identity());
  }

  /** The answer, if it is final for the caller and nothing in the journal says so. */
  private static Optional<Done> unstored(Applied applied, Throwable failure) {
    if (failure == null) {
      return applied.journaled() ? Optional.empty() : Optional.of(applied.done());
    }
    MetadataException error = MetadataExceptions.unwrap(failure);
    // A reused id holds the answer of another request.
    return error.advice().outcome() == RetryAdvice.Outcome.FAILED
            && error.code() != ErrorCode.OPERATION_ID_REUSED
        ? Optional.of(StoredAnswers.of(error))
        : Optional.empty();
  }

  /** Runs the operation, or joins the attempt that is in flight under the same id. */
  private CompletableFuture<Applied> attempt(
      Leadership leadership, CallContext call, Operation operation) {
    InFlightOperations.Attempt attempt = new InFlightOperations.Attempt(call);
    try {
      InFlightOperations.Attempt running =
          call.operationId() == null ? null : leadership.inFlight().joinOrRegister(call, attempt);
      if (running != null) {
        return leadership.inFlight().await(running, call).thenApply(Applied::repeated);
      }
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
    new Run(leadership, call, operation, attempt).lock(1);
    return leadership.inFlight().await(attempt, call);
  }

  /**
   * Whether an earlier attempt of this call has been answered, is in flight, or has an open intent.
   * {@link #run} then returns that attempt's answer, waits for it or refuses the id, whatever the
   * stores hold now; that attempt has already synced the paths. This is only a hint, which costs
   * almost nothing for a new id, and {@link #run} makes the decision.
   */
  public boolean isRepeat(Leadership leadership, CallContext call, AppliedView view) {
    if (leadership.inFlight().isRunning(call)) {
      return true;
    }
    OperationId id = call.operationId();
    try {
      if (leadership.operations().find(id, call.caller().user(), call.digest(), view).isPresent()) {
        return true;
      }
    } catch (MetadataException e) {
      // The id was reused or has expired. It is refused under the locks.
      return true;
    }
    return leadership.intents().open() > 0 && OpenIntents.isOpen(view, id);
  }

  /** One operation, from its first lock to its outcome. */
  private final class Run {
    private final Leadership leadership;
    private final CallContext call;
    private final Operation operation;
    private final InFlightOperations.Attempt attempt;

    Run(
        Leadership leadership,
        CallContext call,
        Operation operation,
        InFlightOperations.Attempt attempt) {
      this.leadership = leadership;
      this.call = call;
      this.operation = operation;
      this.attempt = attempt;
    }

    void lock(int tries) {
      CompletableFuture<LockedPaths> locked;
      try (AppliedView view = leadership.view()) {
        long now = System.nanoTime();
        long deadline = now + Math.min(lockTimeoutNanos, Math.max(0, call.deadlineNanos() - now));
        locked = leadership.locks().acquire(locks(view), deadline);
      } catch (AnsweredBefore e) {
        answer(e.answer);
        return;
      } catch (MetadataException e) {
        observed(e);
        return;
      } catch (RuntimeException e) {
        defect(e);
        return;
      }
      if (locked.isDone()) {
        planWhenLocked(locked, tries);
      } else {
        // Granted locks arrive on the lock table's executor. Another dispatch could be rejected,
        // and would leak them. A failure may arrive on any thread, and is cheap to handle.
        locked.whenComplete((held, failure) -> planWhenLocked(locked, tries));
      }
    }

    /** A retry must get its first answer even if the path has become something else meanwhile. */
    private LockRequest locks(AppliedView view) {
      try {
        LockRequest request = operation.locks(view);
        Optional<SteppedIntent> holder = leadership.intents().lengthyHolder(request);
        if (holder.isPresent()) {
          throw holder.get().locked();
        }
        return request;
      } catch (MetadataException e) {
        Optional<Applied> before = answeredBefore(view);
        if (before.isPresent()) {
          throw new AnsweredBefore(before.get());
        }
        throw e;
      }
    }

    private void planWhenLocked(CompletableFuture<LockedPaths> locked, int tries) {
      LockedPaths held;
      try {
        held = locked.join();
      } catch (RuntimeException e) {
        failed(MetadataExceptions.unwrap(e));
        return;
      }
      Plan plan;
      try (AppliedView view = leadership.view()) {
        Optional<Applied> before = answeredBefore(view);
        if (before.isPresent()) {
          held.close();
          answer(before.get());
          return;
        }
        // The call may have waited for a sync, for its locks or for an inspection.
        call.caller().checkAgain();
        if (!operation.runsWhileReadOnly()) {
          leadership.readOnly().enter(attempt);
        }
        PlanContext context =
            new PlanContext(
                view,
                resolver,
                call.caller(),
                leadership.clock().millis(),
                leadership.ids(),
                leadership.keys(),
                call.synced());
        plan = operation.plan(context);
        if (plan instanceof Plan.Nothing nothing) {
          held.close();
          answer(
              new Applied(nothing.done(), view.stateIndex(), leadership.term(), false, List.of()));
          return;
        }
        leadership.intents().late().check(held.request());
      } catch (MetadataException e) {
        held.close();
        observed(e);
        return;
      } catch (RuntimeException e) {
        held.close();
        defect(e);
        return;
      }
      execute(plan, held, tries);
    }

    private void execute(Plan plan, LockedPaths held, int tries) {
      if (plan instanceof Plan.LockAgain || plan instanceof Plan.Inspect) {
        held.close();
        if (tries >= MAX_ATTEMPTS) {
          failed(
              new MetadataException(
                  ErrorCode.LOCK_TIMEOUT,
                  "The directories of the path keep changing; nothing was done, try again"));
        } else if (plan instanceof Plan.Inspect inspect) {
          inspect(inspect.inspection(), tries);
        } else {
          lock(tries + 1);
        }
      } else if (!attempt.submit()) {
        // Too late: the callers get an error that says that nothing was done.
        held.close();
      } else if (plan instanceof Plan.Commit commit) {
        new LockedOutcome(held, attempt.outcome)
            .journal(leadership, call, new Concluded(commit.records(), List.of()), commit.done());
      } else if (plan instanceof Plan.ThroughStore through) {
        throughStore(through.change(), held);
      }
    }

    /** A caller that follows the progress outwaits its deadline, so an inspection extends that. */
    private void inspect(Inspection inspection, int tries) {
      long startNanos = System.nanoTime();
      InspectionRun run =
          new InspectionRun(
              leadership, inspection, call.caller().share(), inspections, attempt.outcome::isDone);
      attempt.inspection = run;
      run.start()
          .whenComplete((unused, failure) -> {
            attempt.inspection = null;
            CallContext extended = call.extendedBy(System.nanoTime() - startNanos);
            new Run(leadership, extended, operation, attempt).inspected(failure, tries);
          });
    }

    private void inspected(Throwable failure, int tries) {
      if (failure == null) {
        lock(tries + 1);
      } else if (failure instanceof MetadataException refusal) {
        observed(refusal);
      } else {
        defect(failure);
      }
    }

    private Optional<Applied> answeredBefore(AppliedView view) {
      OperationId id = call.operationId();
      if (id == null) {
        return Optional.empty();
      }
      Optional<Applied> before =
          leadership.operations().find(id, call.caller().user(), call.digest(), view);
      if (before.isEmpty()) {
        leadership.operations().checkRoom();
      }
      return before;
    }

    private void throughStore(StoreChange change, LockedPaths held) {
      storeChanges
          .run(leadership, call, change, held)
          .whenComplete((applied, failure) -> {
            if (failure == null) {
              attempt.outcome.complete(applied);
            } else {
              observed(MetadataExceptions.unwrap(failure));
            }
          });
    }

    /**
     * Returns an answer that was not journaled now, once the lease proves that this master leads.
     */
    private void answer(Applied applied) {
      gate.pass(leadership, call.deadlineNanos())
          .whenComplete((unused, failure) -> {
            if (failure == null) {
              attempt.outcome.complete(applied);
            } else {
              failed(MetadataExceptions.unwrap(failure));
            }
          });
    }

    /** A refusal also reveals the namespace's state, so a deposed leader must not return it. */
    private void observed(MetadataException refusal) {
      if (refusal.code().fault() == ErrorCode.Fault.CLUSTER) {
        failed(refusal);
        return;
      }
      gate.pass(leadership, call.deadlineNanos())
          .whenComplete((unused, failure) ->
              failed(failure == null ? refusal : MetadataExceptions.unwrap(failure)));
    }

    private void defect(Throwable e) {
      LOG.error("An operation failed with an internal error: {}", operation, e);
      failed(MetadataExceptions.unwrap(e));
    }

    private void failed(MetadataException e) {
      attempt.outcome.completeExceptionally(e);
    }
  }

  /** Aborts the computation of the locks, because the call was already answered. */
  private static final class AnsweredBefore extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Applied answer;

    AnsweredBefore(Applied answer) {
      super(null, null, false, false);
      this.answer = answer;
    }
  }

  /** Combines an operation's records with the answer that is stored with them. */
  static PlannedOperation planned(CallContext call, List<JournalRecord> records, Done done) {
    PlannedOperation.Builder planned = PlannedOperation.newBuilder().addAllRecords(records);
    if (call.operationId() != null) {
      planned.setAnswer(StoredAnswers.row(call, done));
    }
    return planned.build();
  }
}

package io.cadastre.server.transaction;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.OperationAnswer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Operations that have begun and are not settled. A second call with the same id joins the first
 * one. Callers stop waiting at their deadlines; an operation that was submitted, and its locks, do
 * not. Thread-safe.
 */
final class InFlightOperations {
  private static final long FAR_NANOS = Long.MAX_VALUE / 2;

  private record Id(long client, long sequence) {}

  /** One caller that waits for one operation. Not a record: a set of these must not hash them. */
  private static final class Waiting {
    final Attempt attempt;
    final CompletableFuture<Applied> answer = new CompletableFuture<>();
    final CallContext call;

    /** When to report progress next. Not after the call's deadline. */
    volatile long wakeNanos;

    Waiting(Attempt attempt, CallContext call) {
      this.attempt = attempt;
      this.call = call;
    }

    long wakeAfter(long nowNanos) {
      long left = call.deadlineNanos() - nowNanos;
      wakeNanos =
          nowNanos + (call.progressNanos() > 0 ? Math.min(call.progressNanos(), left) : left);
      return wakeNanos;
    }
  }

  private final OpenIntents intents;
  private final ConcurrentHashMap<Id, Attempt> byId = new ConcurrentHashMap<>();
  private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
  private final AtomicLong earliest = new AtomicLong(System.nanoTime() + FAR_NANOS);
  private volatile boolean closed;

  InFlightOperations(OpenIntents intents) {
    this.intents = intents;
  }

  /** One operation on its way; its future completes once its fate is known. */
  static final class Attempt {
    final String user;
    final byte[] digest;
    final CompletableFuture<Applied> outcome = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);

    /** Somebody else waits for it too. */
    private volatile boolean joined;

    /** Null unless the operation is waiting for an {@link Inspection}. */
    volatile InspectionRun inspection;

    private enum State {
      /** Nothing was done yet. */
      OPEN,
      /** It may take effect even if nobody waits any more. */
      SUBMITTED,
      /** Its callers are told that nothing was done. */
      EXPIRED
    }

    Attempt(CallContext call) {
      this(call.caller().user(), call.digest());
    }

    private Attempt(String user, byte[] digest) {
      this.user = user;
      this.digest = digest;
    }

    /**
     * Asked once, right before anything is done.
     *
     * @return false if nothing must be done any more, since the callers are told so
     */
    boolean submit() {
      return state.compareAndSet(State.OPEN, State.SUBMITTED);
    }

    /**
     * Whether another attempt may use the id. After an unknown outcome none may in this term: the
     * entry can still be applied, and a second answer under one id would halt every replica.
     */
    boolean isOver() {
      if (!outcome.isDone()) {
        return false;
      }
      if (!outcome.isCompletedExceptionally() || state.get() != State.SUBMITTED) {
        return true;
      }
      MetadataException error =
          MetadataExceptions.unwrap(outcome.handle((applied, failure) -> failure).join());
      return error.code() != ErrorCode.OUTCOME_UNKNOWN
          || error.context().containsKey(ErrorInfos.GIVEN_UP);
    }

    /** Gives it up, unless it was submitted: then it says false. */
    private boolean expire() {
      return state.compareAndSet(State.OPEN, State.EXPIRED) || state.get() == State.EXPIRED;
    }
  }

  /**
   * Joins the operation with this id, or returns null after registering `fresh` as the one to join.
   */
  Attempt joinOrRegister(CallContext call, Attempt fresh) {
    Attempt running = register(id(call), fresh);
    if (running == fresh) {
      return null;
    }
    OperationTable.checkSame(running.user, running.digest, call.caller().user(), call.digest());
    running.joined = true;
    return running;
  }

  /** Returns the attempt that has the id now. */
  private Attempt register(Id id, Attempt fresh) {
    // An attempt that is over may still be registered: its callers can be notified first.
    Attempt running = byId.merge(id, fresh, (old, unused) -> old.isOver() ? fresh : old);
    if (running == fresh) {
      fresh.outcome.whenComplete((applied, failure) -> {
        if (fresh.isOver()) {
          byId.remove(id, fresh);
        }
      });
    }
    return running;
  }

  /**
   * Registers an operation that an earlier leader has submitted.
   *
   * @return for its outcome
   */
  CompletableFuture<Applied> inherit(OperationAnswer planned) {
    Attempt attempt = new Attempt(planned.getUser(), planned.getRequestDigest().toByteArray());
    attempt.submit();
    register(new Id(planned.getClient(), planned.getSequence()), attempt);
    return attempt.outcome;
  }

  /** Whether there is an operation to join. */
  boolean isRunning(CallContext call) {
    return byId.containsKey(id(call));
  }

  private static Id id(CallContext call) {
    return new Id(call.operationId().getClient(), call.operationId().getSequence());
  }

  /** A future for one caller, which gives up at the deadline while the operation goes on. */
  CompletableFuture<Applied> await(Attempt attempt, CallContext call) {
    if (attempt.outcome.isDone()) {
      return attempt.outcome;
    }
    Waiting entry = new Waiting(attempt, call);
    long wakeNanos = entry.wakeAfter(System.nanoTime());
    CompletableFuture<Applied> answer = entry.answer;
    waiting.add(entry);
    atLatest(wakeNanos);
    attempt.outcome.whenComplete((applied, failure) -> {
      waiting.remove(entry);
      if (failure == null) {
        answer.complete(applied);
      } else {
        answer.completeExceptionally(failure);
      }
    });
    if (closed) {
      expire(entry);
    }
    return answer;
  }

  /** Operations that somebody waits for. */
  int size() {
    return waiting.size();
  }

  /** Answers those whose deadline has passed. Cheap while no deadline can have. */
  void sweep(long nowNanos) {
    if (nowNanos - earliest.get() < 0) {
      return;
    }
    // First this, so that the deadline of one who comes while we look is not forgotten.
    earliest.set(nowNanos + FAR_NANOS);
    for (Waiting entry : waiting) {
      if (nowNanos - entry.wakeNanos < 0) {
        atLatest(entry.wakeNanos);
      } else if (reportInspection(entry)) {
        waiting.remove(entry);
      } else if (nowNanos - entry.call.deadlineNanos() >= 0 || stepped(entry).isPresent()) {
        expire(entry);
      } else {
        atLatest(entry.wakeAfter(nowNanos));
      }
    }
  }

  /**
   * Reports a running inspection to a caller that follows the progress. The operation continues,
   * and the caller joins it again.
   */
  private static boolean reportInspection(Waiting entry) {
    InspectionRun inspection = entry.attempt.inspection;
    if (inspection == null || entry.call.progressNanos() == 0) {
      return false;
    }
    entry.answer.completeExceptionally(inspection.stillRunning());
    return true;
  }

  private Optional<SteppedIntent> stepped(Waiting entry) {
    OperationId id = entry.call.operationId();
    return id == null || closed
        ? Optional.empty()
        : intents.stepped(id.getClient(), id.getSequence());
  }

  private void atLatest(long deadlineNanos) {
    if (deadlineNanos - earliest.get() < 0) {
      earliest.accumulateAndGet(deadlineNanos, (a, b) -> a - b < 0 ? a : b);
    }
  }

  /**
   * Ends the wait of one caller, and with it the operation if nothing was done yet. Not if others
   * wait for it as well: they may have more time. A term that is over leaves nobody any.
   */
  private void expire(Waiting entry) {
    Attempt attempt = entry.attempt;
    if ((closed || !attempt.joined) && attempt.expire()) {
      // Answers the caller, and frees the id for another attempt.
      attempt.outcome.completeExceptionally(
          closed
              ? new MetadataException(
                  ErrorCode.NOT_LEADER, "This master lost leadership before anything was done")
              : new MetadataException(
                  ErrorCode.DEADLINE_EXCEEDED, "The deadline passed before anything was done"));
    } else {
      waiting.remove(entry);
      entry.answer.completeExceptionally(
          stepped(entry).map(SteppedIntent::stillRunning).orElseGet(this::notKnownInTime));
    }
  }

  private MetadataException notKnownInTime() {
    return unknown(
        "The outcome of the operation was not known before "
            + (closed ? "this master lost leadership" : "the deadline"));
  }

  static MetadataException unknown(String text) {
    return new MetadataException(
        ErrorCode.OUTCOME_UNKNOWN,
        text + "; it may still take effect. Retry with the same operation id");
  }

  /** Term over: whoever still waits will get no answer here. */
  void close() {
    closed = true;
    for (Waiting entry : waiting) {
      expire(entry);
    }
  }
}

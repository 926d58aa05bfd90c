package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.time.Backoff;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.DoubleSupplier;

/**
 * Decides what follows a failed attempt, from the error's {@link RetryAdvice}. Deterministic except
 * for the jitter. The dispatcher enforces the call's deadline.
 */
final class RetryPolicy {
  /**
   * The maximum pause before the next search for the leader, so that a failover is noticed soon.
   */
  private static final int MAX_ELSEWHERE_MILLIS = 50;

  /** Errors that end a stream and would end the next one too, whether or not a master sent them. */
  private static final Set<ErrorCode> REFUSED_AT_THE_DOOR =
      EnumSet.of(ErrorCode.UNSUPPORTED, ErrorCode.UNAUTHENTICATED, ErrorCode.PERMISSION_DENIED);

  /** What to do next. */
  sealed interface Decision {
    /** Return this error to the caller. */
    record Fail(MetadataException error) implements Decision {}

    /** Send again after a pause, to whichever master leads then. */
    record Resend(long pauseNanos) implements Decision {}

    /** This master cannot serve the call: find the leader, and send again after a pause. */
    record Elsewhere(long pauseNanos) implements Decision {}
  }

  /**
   * The state of a call.
   *
   * @param attempts how often the call was sent, including the failed attempt
   * @param storeErrors see {@link #countStoreError}
   * @param retries whether the call may be repeated
   * @param pinned whether the call may go to only one master
   * @param maybeExecuted whether the call is a mutation that an earlier attempt may have executed
   */
  record State(
      int attempts, int storeErrors, boolean retries, boolean pinned, boolean maybeExecuted) {}

  private final RetrySettings settings;
  private final Backoff delays;
  private final DoubleSupplier dice;

  /**
   * @param dice supplies random numbers from 0 to 1
   */
  RetryPolicy(RetrySettings settings, DoubleSupplier dice) {
    this.settings = settings;
    this.delays = Backoff.ofMillis(settings.initialBackoffMillis(), settings.maxBackoffMillis());
    this.dice = dice;
  }

  /** Decides after a master has responded with an error. */
  Decision afterError(State call, MetadataException error) {
    RetryAdvice.Retry retry = error.advice().retry();
    if (!call.retries() || !allows(settings, retry, call.storeErrors(), call.pinned())) {
      return new Decision.Fail(verdict(call, error));
    }
    return retry == RetryAdvice.Retry.ELSEWHERE
        ? new Decision.Elsewhere(soon(call.attempts()))
        : new Decision.Resend(backoff(call.attempts(), 1));
  }

  /**
   * Adds this error to the count if it is a store's. Other errors do not count, so that a failover
   * does not use up the attempts for the store.
   */
  static int countStoreError(int storeErrors, MetadataException error) {
    return error.advice().retry() == RetryAdvice.Retry.LIMITED ? storeErrors + 1 : storeErrors;
  }

  /**
   * Whether this advice allows another attempt.
   *
   * @param storeErrors so far, the last error included
   * @param pinned whether the request may go to one master only
   */
  static boolean allows(
      RetrySettings settings, RetryAdvice.Retry retry, int storeErrors, boolean pinned) {
    return switch (retry) {
      case NEVER -> false;
      case ELSEWHERE -> !pinned;
      case LATER -> true;
      case LIMITED -> storeErrors < settings.storeAttempts();
    };
  }

  /** Decides after the stream has broken before the response. */
  Decision afterBreak(State call, MetadataException cause) {
    boolean refusedForGood =
        cause.context().containsKey(ErrorInfos.NOT_BEGUN)
            ? cause.advice().retry() == RetryAdvice.Retry.NEVER
            : REFUSED_AT_THE_DOOR.contains(cause.code());
    if (!call.retries() || refusedForGood) {
      return new Decision.Fail(call.maybeExecuted() ? CallErrors.outcomeUnknown(cause) : cause);
    }
    return call.pinned()
        ? new Decision.Resend(backoff(call.attempts(), 1))
        : new Decision.Elsewhere(soon(call.attempts()));
  }

  /** The pause after this many attempts, in nanoseconds. Jitter shortens it by up to a half. */
  long backoff(int attempts, int free) {
    return (long) (delays.nanos(attempts - free) * (0.5 + dice.getAsDouble() / 2));
  }

  /** No pause the first time, then short ones, in case two masters redirect to each other. */
  private long soon(int attempts) {
    return attempts <= 1 ? 0 : Math.min(backoff(attempts, 2), MAX_ELSEWHERE_MILLIS * 1_000_000L);
  }

  private static MetadataException verdict(State call, MetadataException error) {
    boolean decided = error.advice().outcome() == RetryAdvice.Outcome.FAILED;
    if (!call.maybeExecuted() || decided || error.code() == ErrorCode.OUTCOME_UNKNOWN) {
      return error;
    }
    return CallErrors.outcomeUnknown(error);
  }
}

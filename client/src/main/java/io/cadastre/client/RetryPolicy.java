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
 * Decides what follows a failed attempt, by the error's {@link RetryAdvice}: pure, but for the dice
 * of the jitter. The call's deadline is the dispatcher's business.
 */
final class RetryPolicy {
  /** The longest pause before asking again who leads: a failover must be seen soon. */
  private static final int MAX_ELSEWHERE_MILLIS = 50;

  /** Ends of a stream that the next stream would meet again, whether or not a master sent them. */
  private static final Set<ErrorCode> REFUSED_AT_THE_DOOR =
      EnumSet.of(ErrorCode.UNSUPPORTED, ErrorCode.UNAUTHENTICATED, ErrorCode.PERMISSION_DENIED);

  /** What to do next. */
  sealed interface Decision {
    /** Give this to the caller. */
    record Fail(MetadataException error) implements Decision {}

    /** Send again after a pause, to whichever master leads then. */
    record Resend(long pauseNanos) implements Decision {}

    /** The master is not the right one: find the leader, and send again after a pause. */
    record Elsewhere(long pauseNanos) implements Decision {}
  }

  /**
   * A call as this policy sees it.
   *
   * @param attempts how often it was sent, the failed attempt included
   * @param storeErrors see {@link #countStoreError}
   * @param retries whether it may be repeated
   * @param pinned whether it may go to one master only
   * @param maybeExecuted whether it is a mutation that an earlier attempt may have carried out
   */
  record State(
      int attempts, int storeErrors, boolean retries, boolean pinned, boolean maybeExecuted) {}

  private final RetrySettings settings;
  private final Backoff delays;
  private final DoubleSupplier dice;

  /**
   * @param dice numbers from 0 to 1
   */
  RetryPolicy(RetrySettings settings, DoubleSupplier dice) {
    this.settings = settings;
    this.delays = Backoff.ofMillis(settings.initialBackoffMillis(), settings.maxBackoffMillis());
    this.dice = dice;
  }

  /** After an error that a master answered. */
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

  /** After the stream broke before the answer came. */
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

  /** The pause after this many attempts in nanoseconds: doubling, with a jitter of one half. */
  long backoff(int attempts, int free) {
    return (long) (delays.nanos(attempts - free) * (0.5 + dice.getAsDouble() / 2));
  }

  /** At once the first time, then with short pauses, so that two confused masters don't spin us. */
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

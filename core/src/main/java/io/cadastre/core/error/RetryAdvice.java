package io.cadastre.core.error;

/**
 * Tells a client how to handle an error: whether to retry the request, and what it may report about
 * a mutation's outcome. One rule derives the advice from the error. Masters send it with every
 * error, and clients follow it instead of interpreting the code.
 */
public record RetryAdvice(Retry retry, Outcome outcome) {
  /** Context key of an OUTCOME_UNKNOWN that no retry will resolve. */
  public static final String GIVEN_UP = "given up";

  /** Whether to send the request again. A change keeps its operation id. */
  public enum Retry {
    NEVER,
    /** Immediately, to another master. */
    ELSEWHERE,
    /** After a pause, until the call's timeout. */
    LATER,
    /** After a pause, but only a few times: the user must see that a store fails. */
    LIMITED
  }

  /** The outcome of a mutation. */
  public enum Outcome {
    /** Final: no attempt with this operation id took effect, and none will. */
    FAILED,
    /** This attempt did nothing. Another attempt may have taken effect, or still may. */
    ATTEMPT_FAILED,
    /** This attempt may have taken effect, or still may. */
    UNKNOWN
  }

  /**
   * The advice for an error that arose in this process, or came from a master that sends none.
   *
   * @param givenUp whether its context has {@link #GIVEN_UP}
   */
  static RetryAdvice of(ErrorCode code, boolean givenUp) {
    return new RetryAdvice(givenUp ? Retry.NEVER : retry(code), outcome(code));
  }

  private static Retry retry(ErrorCode code) {
    if (code == ErrorCode.PARTIAL) {
      // The rest was done, and the caller decides whether the missing part is worth another run.
      return Retry.NEVER;
    }
    return switch (code.retry()) {
      case NEVER -> Retry.NEVER;
      case ELSEWHERE -> Retry.ELSEWHERE;
      case LATER, SAME_ID -> code.fault() == ErrorCode.Fault.STORE ? Retry.LIMITED : Retry.LATER;
    };
  }

  private static Outcome outcome(ErrorCode code) {
    if (code == ErrorCode.OUTCOME_UNKNOWN) {
      return Outcome.UNKNOWN;
    }
    return code.settlesEarlierAttempts() ? Outcome.FAILED : Outcome.ATTEMPT_FAILED;
  }
}

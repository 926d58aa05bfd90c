package io.cadastre.core.api;

import io.cadastre.core.api.proto.ErrorInfo;
import io.cadastre.core.api.proto.Property;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;

/** {@link MetadataException} to {@link ErrorInfo} and back. Stateless. */
public final class ErrorInfos {
  /** The context key under which the leader's host:port travels in {@link ErrorInfo#getLeader}. */
  public static final String LEADER = "leader";

  /**
   * In the context of OUTCOME_UNKNOWN: nobody will ever know better, so that trying again under the
   * same operation id is of no use.
   */
  public static final String GIVEN_UP = RetryAdvice.GIVEN_UP;

  /**
   * Context key of the path at which the namespace is behind the store. Each client adds how its
   * own user syncs that path.
   */
  public static final String STALE = "stale";

  /**
   * In the context of a refusal that a mount's exclusions have caused, or may have caused: the
   * value of that option.
   */
  public static final String EXCLUDED = "excluded";

  /**
   * In the context of NOT_FOUND, if the caller verifies objects itself: the store was not asked,
   * and may have the path at this URI.
   */
  public static final String UNLOADED = "unloaded";

  /** In the context of OUTCOME_UNKNOWN: the change is still running, and this is how far it is. */
  public static final String PROGRESS = "progress";

  /** Beside {@link #PROGRESS}: opaque text that changes whenever the change has advanced. */
  public static final String PROGRESS_ID = "progress id";

  /** In the context of what ends a stream: none of the calls that were sent on it was looked at. */
  public static final String NOT_BEGUN = "not begun";

  /**
   * Key of the id of a token that a master does not know. A master that is behind may have yet to
   * learn of it.
   */
  public static final String UNKNOWN_TOKEN = "unknown token";

  /** In the context of BUSY: the user whose groups changed while the request was in progress. */
  public static final String GROUPS_CHANGED = "groups changed";

  private ErrorInfos() {}

  public static ErrorInfo toProto(MetadataException error) {
    ErrorCode code = error.code();
    RetryAdvice advice = error.advice();
    ErrorInfo.Builder info =
        ErrorInfo.newBuilder()
            .setCode(code.name())
            .setMessage(error.getMessage() == null ? "" : error.getMessage())
            .setRetryable(code.retryable())
            .setOutcomeUnknown(code == ErrorCode.OUTCOME_UNKNOWN)
            .setRetry(ErrorInfo.Retry.valueOf(advice.retry().name()))
            .setOutcome(ErrorInfo.Outcome.valueOf(advice.outcome().name()));
    error
        .context()
        .forEach((key, value) -> {
          if (key.equals(LEADER)) {
            info.setLeader(value);
          } else {
            info.addContext(Property.newBuilder().setKey(key).setValue(value));
          }
        });
    return info.build();
  }

  /**
   * The error as an exception. A code that is not known here is INTERNAL; one that says that its
   * outcome is unknown is OUTCOME_UNKNOWN, whatever its name. The advice is the sender's.
   */
  public static MetadataException toException(ErrorInfo info) {
    ErrorCode code =
        info.getOutcomeUnknown() ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.byName(info.getCode());
    MetadataException error = new MetadataException(code, info.getMessage());
    if (!code.name().equals(info.getCode())) {
      error.with("code", info.getCode());
    }
    if (!info.getLeader().isEmpty()) {
      error.with(LEADER, info.getLeader());
    }
    for (Property property : info.getContextList()) {
      error.with(property.getKey(), property.getValue());
    }
    return info.getRetry() == ErrorInfo.Retry.RETRY_UNSPECIFIED
        ? error
        : error.withAdvice(advice(info));
  }

  private static RetryAdvice advice(ErrorInfo info) {
    return new RetryAdvice(
        switch (info.getRetry()) {
          case ELSEWHERE -> RetryAdvice.Retry.ELSEWHERE;
          case LATER -> RetryAdvice.Retry.LATER;
          case LIMITED -> RetryAdvice.Retry.LIMITED;
          case NEVER, RETRY_UNSPECIFIED, UNRECOGNIZED -> RetryAdvice.Retry.NEVER;
        },
        switch (info.getOutcome()) {
          case FAILED -> RetryAdvice.Outcome.FAILED;
          case ATTEMPT_FAILED -> RetryAdvice.Outcome.ATTEMPT_FAILED;
          case UNKNOWN, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> RetryAdvice.Outcome.UNKNOWN;
        });
  }
}

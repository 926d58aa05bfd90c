package io.cadastre.server.api.http.request;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import java.time.Duration;

/**
 * Decides about the attempts of one call. The master retries while another master may answer, or
 * while the outcome is unknown, and leaves other retries to the HTTP client. An unknown outcome
 * stays unknown until a final answer arrives. Used by one thread at a time.
 */
final class Attempts {
  static final Duration PAUSE = Duration.ofMillis(50);

  private final CallRequest request;
  private final long endNanos;
  private MetadataException unknown;
  private MetadataException reported;

  Attempts(CallRequest request, long endNanos) {
    this.request = request;
    this.endNanos = endNanos;
  }

  /** The request of the next attempt. */
  CallRequest next() {
    return unknown == null ? request : request.toBuilder().clearOnlyAttempt().build();
  }

  /** Records the failure of an attempt; true if another one should follow after {@link #PAUSE}. */
  boolean failed(MetadataException failure) {
    RetryAdvice advice = failure.advice();
    boolean again =
        advice.retry() == RetryAdvice.Retry.ELSEWHERE
            || failure.context().containsKey(ErrorInfos.GROUPS_CHANGED);
    if (advice.outcome() == RetryAdvice.Outcome.UNKNOWN) {
      unknown = failure;
      again = advice.retry() != RetryAdvice.Retry.NEVER && !isWantedProgress(failure);
    }
    reported =
        unknown == null || advice.outcome() == RetryAdvice.Outcome.FAILED ? failure : unknown;
    return again && System.nanoTime() + PAUSE.toNanos() - endNanos <= 0;
  }

  private boolean isWantedProgress(MetadataException failure) {
    return request.getProgressMillis() != 0 && failure.context().containsKey(ErrorInfos.PROGRESS);
  }

  /** The error of the whole call, if no further attempt follows. */
  MetadataException failure() {
    return reported;
  }
}

package io.cadastre.server.namespace.replica;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import java.util.concurrent.TimeUnit;

/**
 * How new the answer of a read must be, as its caller has said.
 *
 * @param sessionIndex for SESSION: the newest state index that the caller has seen
 * @param sessionEpoch the epoch of that; 0: not said
 * @param boundMillis for BOUNDED
 * @param anyMaster whether a master that does not lead may answer
 */
public record Recency(
    ReadLevel level, long sessionIndex, long sessionEpoch, long boundMillis, boolean anyMaster) {
  public static Recency of(CallRequest request) {
    return new Recency(
        request.getReadLevel(),
        request.getSessionIndex(),
        request.getSessionEpoch(),
        Integer.toUnsignedLong(request.getBoundMillis()),
        request.getAnyMaster());
  }

  public static Recency of(ListRequest request) {
    return new Recency(
        request.getReadLevel(),
        request.getSessionIndex(),
        request.getSessionEpoch(),
        Integer.toUnsignedLong(request.getBoundMillis()),
        request.getAnyMaster());
  }

  boolean isLocal() {
    return level == ReadLevel.LOCAL;
  }

  boolean isLinearizable() {
    return level == ReadLevel.LINEARIZABLE || level == ReadLevel.UNRECOGNIZED;
  }

  /** Whether a state of this index has all that the caller has seen, and need not be newer. */
  boolean isMetBy(long stateIndex) {
    return isLocal() || (level == ReadLevel.SESSION && stateIndex >= sessionIndex);
  }

  /** Everything that was answered before this moment must be in the answer. */
  long sinceNanos(long arrivalNanos) {
    return level == ReadLevel.BOUNDED
        ? arrivalNanos - TimeUnit.MILLISECONDS.toNanos(boundMillis)
        : arrivalNanos;
  }

  /**
   * Checks what the caller says to have seen against a state that is new enough.
   *
   * @throws MetadataException EPOCH_CHANGED or INVALID_ARGUMENT
   */
  void check(AppliedView view) {
    if (level != ReadLevel.SESSION) {
      return;
    }
    if (sessionEpoch != 0 && sessionEpoch != view.recoveryEpoch()) {
      throw new MetadataException(
              ErrorCode.EPOCH_CHANGED,
              "The cluster was recovered after the session began; start a new session")
          .with("session_epoch", sessionEpoch)
          .with("epoch", view.recoveryEpoch());
    }
    if (sessionIndex > view.stateIndex()) {
      throw MetadataException.invalid(
          "session_index",
          "this cluster has not reached "
              + Long.toUnsignedString(sessionIndex)
              + "; its newest state is "
              + view.stateIndex());
    }
  }
}

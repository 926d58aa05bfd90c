package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashResult;

/** Comparing the states of the members. */
public interface StateChecks {
  /**
   * Leader: journals a CheckState record, waits for the members' hashes, journals the verdict.
   * Blocks for at most the timeout. The check itself continues until no member has made progress
   * for that long; meanwhile the result says that it is running.
   */
  CheckStateResult check(long timeoutMillis);

  /** Leader: waits again for the check at this index, or starts a new one if it is not known. */
  default CheckStateResult resume(long stateIndex, long timeoutMillis) {
    return check(timeoutMillis);
  }

  /**
   * As {@link #check} or {@link #resume}, but returns a check that is still running early.
   *
   * @param stateIndex 0 starts a new check
   * @param progressMillis how long to wait for the end of a check that has been journaled
   */
  default CheckStateResult follow(long stateIndex, long timeoutMillis, long progressMillis) {
    return stateIndex == 0 ? check(timeoutMillis) : resume(stateIndex, timeoutMillis);
  }

  /** This master's hash at a CheckState record, as far as it is known. */
  StateHashResult result(long stateIndex);
}

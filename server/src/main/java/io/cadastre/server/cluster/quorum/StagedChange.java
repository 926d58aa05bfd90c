package io.cadastre.server.cluster.quorum;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.Set;

/**
 * The addition of a master that outlasts one call. Raft adds a master only when it has replayed the
 * log after its checkpoint, and that log grows with the time that the transfer took. Raft continues
 * after the call has timed out, and refuses repetitions as BUSY until it is done. Thread-safe.
 */
final class StagedChange {
  private volatile Set<?> staged = Set.of();

  /**
   * Starts the change, or checks on it.
   *
   * @param members after the change; they identify it
   * @return false if the change is still running
   */
  boolean attempt(Set<?> members, Runnable change) {
    try {
      change.run();
      staged = Set.of();
      return true;
    } catch (MetadataException e) {
      boolean isOwn = e.code() == ErrorCode.BUSY && staged.equals(members);
      if (e.code() != ErrorCode.DEADLINE_EXCEEDED && !isOwn) {
        throw e;
      }
      staged = members;
      return false;
    }
  }
}

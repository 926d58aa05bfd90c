package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.OperationId;
import io.cadastre.server.transaction.access.Caller;

/**
 * One call on its way.
 *
 * @param operationId of a mutation; null for reads and for what the master does by itself
 * @param digest of the request, to tell a retry from another request under the same id; null
 *     without an id
 * @param deadlineNanos {@link System#nanoTime()} at which the caller stops waiting
 * @param onlyAttempt no other attempt with this operation id can still arrive
 * @param progressNanos after how long the caller wants to hear the progress of a change that runs
 *     in steps, instead of waiting on; 0 for never
 * @param synced for the next attempt
 */
public record CallContext(
    Caller caller,
    OperationId operationId,
    byte[] digest,
    long deadlineNanos,
    boolean onlyAttempt,
    long progressNanos,
    Synced synced) {

  /** A call that waits until its deadline. */
  public CallContext(
      Caller caller,
      OperationId operationId,
      byte[] digest,
      long deadlineNanos,
      boolean onlyAttempt) {
    this(caller, operationId, digest, deadlineNanos, onlyAttempt, 0, Synced.ALL);
  }

  /** A call that the master makes itself, so that no network can delay or duplicate it. */
  public CallContext(Caller caller, OperationId operationId, byte[] digest, long deadlineNanos) {
    this(caller, operationId, digest, deadlineNanos, true);
  }

  /** The same call with a later deadline. */
  CallContext extendedBy(long nanos) {
    return new CallContext(
        caller, operationId, digest, deadlineNanos + nanos, onlyAttempt, progressNanos, synced);
  }

  public CallContext after(Synced newSynced) {
    return new CallContext(
        caller, operationId, digest, deadlineNanos, onlyAttempt, progressNanos, newSynced);
  }

  public long remainingMillis() {
    return Math.max(0, (deadlineNanos - System.nanoTime()) / 1_000_000);
  }
}

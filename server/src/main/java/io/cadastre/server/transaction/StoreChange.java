package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.Done;
import io.cadastre.journal.record.proto.JournalRecord;
import java.util.List;

/**
 * The store's side of an operation. It is made while planning, and runs later on a store thread,
 * under the operation's locks. The view that it was planned with is closed by then.
 */
public sealed interface StoreChange permits StoreRead, StoreWrite {
  /** The mount whose share of threads it uses; 0 if there is no mount yet. */
  default long mountId() {
    return 0;
  }

  /** An operation's own records, and its response. {@link Effects} adds what follows from them. */
  record Effect(List<JournalRecord> records, Done done) {
    public Effect {
      records = List.copyOf(records);
    }
  }

  /** The store may or may not have done it: the intent stays open until it is settled. */
  final class OutcomeUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long mayArriveUntilNanos;

    /**
     * @param mayArriveUntilNanos {@link System#nanoTime()} until which the last request that was
     *     sent had time
     */
    public OutcomeUnknownException(String message, long mayArriveUntilNanos, Throwable cause) {
      super(message, cause, true, false);
      this.mayArriveUntilNanos = mayArriveUntilNanos;
    }

    public long mayArriveUntilNanos() {
      return mayArriveUntilNanos;
    }
  }
}

package io.cadastre.journal.raft;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.PendingEntry;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated journal as the write path and the read path use it. Entries go in through {@link
 * #submit} on the leader and come out of the {@link ApplyEngine} on every member, in the same
 * order. Thread-safe.
 *
 * <p>Only an entry's {@link PendingEntry} reports that it was applied. The future of {@link
 * #submit} explains why that report may never come.
 */
public interface Journal {
  /**
   * Appends an entry to the log. Call it on the leader only.
   *
   * @return completes when the entry was applied, or fails with a {@link SubmitException}
   */
  CompletableFuture<Void> submit(PendingEntry pending);

  /** The applier, which provides views and notifies listeners. */
  ApplyEngine engine();

  /** A view of the newest applied state. The caller closes it. */
  default AppliedView view() {
    return engine().view();
  }

  /** The term in which this node leads and has caught up, or 0. */
  long leadingTerm();

  /**
   * Whether this node leads and no other node can lead at this moment. The check is local and takes
   * nanoseconds. After a false result, the lease returns within a heartbeat or leadership is lost.
   *
   * <p>A read that checks first and takes its view afterwards is linearizable, however long the
   * process is paused in between. A true result means that no node has led in a later term, so
   * every change acknowledged until then was published here first and is in the view. A change that
   * the view lacks was acknowledged after the read began, so it may be ordered after the read. A
   * view taken before the check is valid only if the same term still leads.
   */
  boolean mayServe();

  /** Gives up leadership if this node has it, so that an election follows. Does not wait. */
  void stepDown(String reason);

  /** A submitted entry was not applied, or its outcome is unknown. */
  final class SubmitException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final boolean certainlyNotInLog;

    SubmitException(boolean certainlyNotInLog, Throwable cause) {
      super(cause.getMessage(), cause);
      this.certainlyNotInLog = certainlyNotInLog;
    }

    /** If false, the entry may be in the log and may be applied at any time. */
    public boolean certainlyNotInLog() {
      return certainlyNotInLog;
    }
  }
}

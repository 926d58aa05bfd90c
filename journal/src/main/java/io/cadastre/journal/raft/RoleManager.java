package io.cadastre.journal.raft;

import io.cadastre.core.thread.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Turns Ratis' callbacks into an ordered sequence of events on one thread. Ratis makes them from
 * many threads, while it holds its locks. {@link #leadingTerm()} is reset immediately when
 * leadership is lost, so that no work starts before the event is handled.
 */
final class RoleManager implements AutoCloseable {
  private final ExecutorService thread;
  private final String self;
  private final LeadershipListener listener;
  private final FatalHandler fatal;
  private volatile long leadingTerm;
  // Leadership of this term and all earlier terms is permanently lost. Guarded by this.
  private long lostTerm;
  private boolean told;

  RoleManager(String self, LeadershipListener listener, FatalHandler fatal) {
    this.self = self;
    this.listener = listener;
    this.fatal = fatal;
    this.thread = Executors.newSingleThreadExecutor(Threads.named(self + "-role"));
  }

  /** The term in which this node leads and may serve, or 0. */
  long leadingTerm() {
    return leadingTerm;
  }

  /**
   * Reports that this node has applied everything that was acknowledged before its term. The call
   * comes through the applier's queue, so the term may already be lost; the call is then ignored.
   */
  void leaderReady(long term) {
    synchronized (this) {
      if (term <= lostTerm) {
        return;
      }
      leadingTerm = term;
    }
    run(() -> {
      if (told) {
        told = false;
        listener.notLeading();
      }
      if (leadingTerm == term) {
        told = true;
        listener.leading(term);
      }
    });
  }

  /**
   * Reports that this node does not lead.
   *
   * @param currentTerm the node's current term; it can lead again only in a later one
   */
  void notLeader(long currentTerm) {
    synchronized (this) {
      lostTerm = Math.max(lostTerm, currentTerm);
      if (leadingTerm > lostTerm) {
        return;
      }
      leadingTerm = 0;
    }
    run(() -> {
      if (told && leadingTerm == 0) {
        told = false;
        listener.notLeading();
      }
    });
  }

  /** Another node, or this one, was elected in this term. */
  void leaderChanged(String node, long currentTerm) {
    if (!node.equals(self)) {
      notLeader(currentTerm);
    }
    run(() -> listener.leaderChanged(node));
  }

  private void run(Runnable event) {
    try {
      thread.execute(() -> {
        try {
          event.run();
        } catch (Throwable e) {
          fatal.halt("Cannot change the role of this master", e);
        }
      });
    } catch (RejectedExecutionException e) {
      // The manager is closing, so role changes no longer matter.
      leadingTerm = 0;
    }
  }

  /** Ends the current leadership, if any, and waits until the listener has been notified. */
  @Override
  public void close() {
    notLeader(Long.MAX_VALUE);
    thread.shutdown();
    try {
      if (!thread.awaitTermination(10, TimeUnit.SECONDS)) {
        thread.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

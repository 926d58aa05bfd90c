package io.cadastre.server.sync;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.sync.freshness.Backlog;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Submits the background syncs of invalid paths. Thread-safe; used on the leader. */
public final class InvalidationRuns {
  private final SyncQueue queue;
  private final SyncMemory memory;

  InvalidationRuns(SyncQueue queue, SyncMemory memory) {
    this.queue = queue;
    this.memory = memory;
  }

  public Backlog backlog(Leadership leadership) {
    return new Backlog(memory.rules(), memory.freshness(leadership).marks(), leadership.keys());
  }

  /** A run, and the requests for which it has not paid yet. */
  public static final class Run {
    public final SyncProgress progress = new SyncProgress();
    private final RequestBudget budget;
    private final AtomicLong paid;
    private CompletableFuture<SyncProgress> done;

    private Run(RequestBudget budget, int freeRequests) {
      this.budget = budget;
      this.paid = new AtomicLong(freeRequests);
    }

    public CompletableFuture<SyncProgress> done() {
      return done;
    }

    /** Waits as long as the requests since the last call require. */
    public void pay() throws InterruptedException {
      long sent = progress.sum(Count.LISTINGS) + progress.sum(Count.LOOKUPS);
      budget.pay(sent - paid.getAndAccumulate(sent, Math::max));
    }
  }

  /**
   * Starts the run that a directory needs. A run over a subtree pays after each page; the caller
   * pays for the rest when the run has ended.
   *
   * @param freeRequests the first requests, for which nobody pays
   * @throws io.cadastre.core.error.MetadataException while nothing may be written
   */
  public Run start(
      Leadership leadership,
      MountPoint mount,
      Backlog.Finding finding,
      RequestBudget budget,
      int freeRequests) {
    queue.admit();
    Run run = new Run(budget, freeRequests);
    SyncDepth depth = finding.need() == Backlog.Need.SUBTREE ? SyncDepth.ALL : SyncDepth.CHILDREN;
    How how = How.background(How.Origin.INVALIDATION);
    SyncRequest request =
        new SyncRequest(mount, finding.path(), depth, how, backlog(leadership).demand(finding));
    run.done = queue.submitThrottled(leadership, request, run.progress, run::pay);
    return run;
  }
}

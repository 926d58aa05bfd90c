package io.cadastre.server.sync.trigger;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.Backlog;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.sync.queue.SyncMemory;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Submits the background syncs of invalid paths. Thread-safe; used on the leader. */
public final class InvalidationRuns {
  private final SyncQueue queue;
  private final SyncMemory memory;

  public InvalidationRuns(SyncQueue queue, SyncMemory memory) {
    this.queue = queue;
    this.memory = memory;
  }

  public Backlog backlog(Leadership leadership) {
    return new Backlog(
        memory.rules(),
        memory.freshness(leadership).marks(),
        leadership.keys(),
        leadership.created());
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
   * Starts the run for one directory that needs a listing, or for several that need lookups. A run
   * over a subtree pays after each page; the caller pays for the rest when the run has ended.
   *
   * @param concurrency the maximum number of lookups at a time
   * @param freeRequests the first requests, for which nobody pays
   * @throws io.cadastre.core.error.MetadataException while nothing may be written
   */
  public Run start(
      Leadership leadership,
      MountPoint mount,
      List<Backlog.Finding> findings,
      int concurrency,
      RequestBudget budget,
      int freeRequests) {
    queue.admit();
    Run run = new Run(budget, freeRequests);
    Backlog.Finding first = findings.get(0);
    How how = How.background(How.Origin.INVALIDATION);
    SyncRequest request;
    if (first.need() == Backlog.Need.LOOKUPS) {
      List<NamespacePath> entries =
          findings.stream()
              .flatMap(finding ->
                  finding.names().stream()
                      .filter(name -> NameStates.fits(finding.path(), name))
                      .map(finding.path()::child))
              .toList();
      request =
          new SyncRequest(
              mount,
              commonDirectory(findings),
              SyncDepth.SELF,
              how,
              Demand.EVERYTHING,
              sync -> sync.compareEntries(entries, concurrency));
    } else {
      request =
          new SyncRequest(
              mount,
              first.path(),
              first.need() == Backlog.Need.SUBTREE ? SyncDepth.ALL : SyncDepth.CHILDREN,
              how,
              Demand.EVERYTHING);
    }
    run.done = queue.submitThrottled(leadership, request, run.progress, run::pay);
    return run;
  }

  private static NamespacePath commonDirectory(List<Backlog.Finding> findings) {
    NamespacePath common = findings.get(0).path();
    for (Backlog.Finding finding : findings) {
      while (!common.isPrefixOf(finding.path())) {
        common = common.parent();
      }
    }
    return common;
  }
}

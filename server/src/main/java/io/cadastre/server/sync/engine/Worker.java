package io.cadastre.server.sync.engine;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.ledger.Scan;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.reconcile.InvalidEntries;
import io.cadastre.server.sync.reconcile.PathSync;
import io.cadastre.server.sync.reconcile.Reconciler;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.source.Listing;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.sync.write.Decisions;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsException;
import java.util.List;

/** One thread of a run: it plans a directory, or compares one page of a listing. */
final class Worker {
  private final SyncContext context;
  private final Ledger ledger;
  private final SyncRun run;
  final Decisions writer;
  final Reconciler reconciler;
  final PathSync lookups;

  Worker(SyncContext context, Ledger ledger, SyncRun run, SyncPace.Worker pace) {
    this.context = context;
    this.ledger = ledger;
    this.run = run;
    this.writer = Decisions.of(context, pace, ledger::hold);
    this.reconciler = new Reconciler(context, ledger, writer, run.isRecursive());
    this.lookups = new PathSync(context, ledger, writer);
  }

  /** Reports failures in the progress. */
  void work(WorkQueue.Task task) throws InterruptedException {
    boolean planning = task.listing() == null;
    NamespacePath path = planning ? task.directory() : task.scan().top().path();
    boolean more = false;
    try {
      if (context.progress().isCancelled() || !context.isOnMount(run.target)) {
        ledger.distrust();
      } else if (run.isSpent()) {
        abandon(task.scan());
      } else if (planning) {
        plan(path);
      } else {
        more = compareNext(task);
      }
    } catch (UfsException e) {
      // A denied directory says nothing about the others, but a failing store does.
      if (e.kind() != UfsException.Kind.DENIED || planning || task.listing().isFlat()) {
        ledger.distrust();
      }
      context.progress().fail(path, e.kind().errorCode(), e.getMessage());
    } catch (MetadataException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.checkLeading(cause);
      ledger.distrust();
      context.progress().fail(path, cause.code(), cause.getMessage());
    }
    if (more) {
      // Once the listing is back in the queue, another thread may own it.
      run.queue.putBack(task);
    } else if (!planning) {
      run.queue.remove(task);
    }
  }

  private void plan(NamespacePath directory) throws InterruptedException {
    List<String> invalid = run.planner.plan(directory);
    if (!invalid.isEmpty()) {
      InvalidEntries entries = new InvalidEntries(lookups);
      entries.compare(run.target, invalid.stream().map(directory::child).toList(), 1);
      entries.reportFailures();
      run.lookedUp(directory);
    }
  }

  /** Returns whether more pages follow. */
  private boolean compareNext(WorkQueue.Task task) throws InterruptedException {
    Scan scan = task.scan();
    if (scan.isLost()) {
      return false;
    }
    Listing.Response response;
    try {
      response = task.listing().next();
    } catch (UfsException e) {
      scan.abandon();
      if (!e.lostDirectory()) {
        throw e;
      }
      if (scan.setLost()) {
        reconciler.lost(scan.top(), scan.topId());
      }
      return false;
    }
    Page page = response.page();
    if (page == null) {
      reconciler.settleIfDue();
      return true;
    }
    boolean last = run.window.endsWith(scan, page) || page.last();
    if (!last) {
      scan.divide(page.upTo());
    }
    if (response.rest() != null) {
      scan.divide(response.rest().start());
      run.queue.add(scan, response.rest());
    }
    reconciler.compare(scan, page, names -> run.planner.subdirectories(scan, page.after(), names));
    if (context.leadership().isClosed()) {
      throw new InterruptedException("the leader's term has ended");
    }
    writer.rest();
    if (!last && !run.wantsMore(page)) {
      abandon(scan);
      return false;
    }
    return !last;
  }

  /**
   * @param scan null for a directory that was not planned
   */
  private void abandon(Scan scan) {
    if (scan != null) {
      scan.abandon();
    }
    if (run.isRecursive()) {
      // The subtree must get no mark.
      context.unsettled().add(scan == null ? 0 : scan.topId());
    }
  }
}

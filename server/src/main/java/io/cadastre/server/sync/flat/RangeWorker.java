package io.cadastre.server.sync.flat;

import io.cadastre.core.error.MetadataException;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.traversal.Crew;
import io.cadastre.server.sync.traversal.SyncRun;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsException;

/**
 * One thread of a flat run: compares a page of a range, and puts the range back. After a range has
 * failed, the run deletes nothing. Used by one thread.
 */
final class RangeWorker implements Crew.Worker<RangeSync> {
  private final SyncContext context;
  private final SyncRun run;
  private final RangeQueue queue;
  private final Runnable found;
  private final Runnable lost;
  private final SyncPace.Worker pace;

  /**
   * @param found called when a range is waiting
   * @param lost called if the store has deleted or replaced the top directory
   */
  RangeWorker(SyncContext context, SyncRun run, RangeQueue queue, Runnable found, Runnable lost) {
    this.lost = lost;
    this.context = context;
    this.run = run;
    this.queue = queue;
    this.found = found;
    this.pace = context.pace().worker(context.throttle());
  }

  @Override
  public void work(RangeSync range) throws InterruptedException {
    if (compareNext(range)) {
      // Once the range is back in the queue, another thread may own it.
      queue.putBack(range);
    } else {
      queue.remove(range);
    }
    found.run();
  }

  /** Returns whether the range has more pages. */
  private boolean compareNext(RangeSync range) throws InterruptedException {
    try {
      if (!context.progress().isCancelled()) {
        boolean more = range.compareNext(queue::add);
        pace.worked(range::drain);
        return more;
      }
    } catch (UfsException e) {
      if (e.lostDirectory()) {
        lost.run();
        range.giveUp();
        return false;
      }
      fail(e.kind().errorCode().name(), e.getMessage());
    } catch (MetadataException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.checkLeading(cause);
      fail(cause.code().name(), cause.getMessage());
    }
    run.distrust();
    range.giveUp();
    return false;
  }

  private void fail(String code, String message) {
    context.progress().fail(run.target().path().toString(), code, message);
  }

  @Override
  public void settle() {
    // A range writes its own marks, because another thread may resume it.
  }

  @Override
  public void close() {
    // The thread holds no resources.
  }
}

package io.cadastre.server.sync.service;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.engine.SyncRun;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.SteppedIntent;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One flat listing of a part of a bucket's directory, for a {@link PatternSync}. It never fails: if
 * it is not complete, the ordinary syncs of that part follow, and report the reason.
 */
final class RangeSync implements Awaited {
  static final int UNLIMITED = Integer.MAX_VALUE;

  private final AccessSync.Parts parts;
  private final Leadership leadership;
  private final User user;
  private final Read directory;
  private final long untilNanos;
  private final SyncProgress progress = new SyncProgress();
  private SyncRequest.Job job;
  private int maxPages;
  private volatile boolean complete;

  RangeSync(
      AccessSync.Parts parts, Leadership leadership, User user, Read directory, long untilNanos) {
    this.parts = parts;
    this.leadership = leadership;
    this.user = user;
    this.directory = directory;
    this.untilNanos = untilNanos;
  }

  /** Only an ordinary sync reports what a large rename or delete keeps it from comparing. */
  static boolean isPossible(AccessSync.Parts parts, Leadership leadership, Read directory) {
    return parts.queue().readAheadMethod(directory.mount().mount())
            == SyncQueue.ReadAheadMethod.FLAT_LISTING
        && leadership.intents().stepped().stream().noneMatch(SteppedIntent::isLengthy);
  }

  /** Compares known subdirectories. */
  RangeSync ofSiblings(List<String> names, int pages) {
    return of(run -> run.compareSiblings(names), pages);
  }

  /**
   * Compares all entries in a range, and what is below them.
   *
   * @param pages where the listing gives up, or {@link #UNLIMITED}
   */
  RangeSync ofKeys(KeyRange keys, int pages) {
    return of(run -> run.compareKeys(keys), pages);
  }

  private RangeSync of(SyncRequest.Job comparison, int pages) {
    job = comparison;
    maxPages = pages;
    return this;
  }

  @Override
  public CompletableFuture<Verdict> next() {
    MountPoint mount = directory.mount().mount();
    How how = How.accessing(untilNanos);
    SyncRequest request =
        new SyncRequest(mount, directory.path(), SyncDepth.ALL, how, Demand.EVERYTHING, this::run);
    String staleReason = parts.memory().rules().staleReason(mount);
    return CompletableFuture.completedFuture(request)
        .thenCompose(unused -> parts.waiters().ask(mount, user, () -> submit(request)))
        .handle((ended, failure) -> {
          complete = complete && failure == null && progress.isClean();
          return Verdict.answer(complete ? staleReason : "", List.of());
        });
  }

  private CompletableFuture<SyncProgress> submit(SyncRequest request) {
    parts.queue().admit();
    return maxPages == UNLIMITED
        ? parts.queue().submit(leadership, user, request, progress)
        : parts.queue().submitShort(leadership, user, request, progress);
  }

  private void run(SyncRun run) throws InterruptedException {
    job.run(maxPages == UNLIMITED ? run.outlivingCallers() : run.strictlyLimitedTo(maxPages));
    complete = run.isComplete();
  }

  @Override
  public Progress keepWaiting(long nanos) {
    progress.waitUntil(nanos);
    return new Progress(progress.responses(), progress.entries());
  }

  boolean isComplete() {
    return complete;
  }

  long requests() {
    return progress.responses();
  }

  long files() {
    return progress.sum(Count.FILES);
  }
}

package io.cadastre.server.sync.trigger;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Submits the small syncs that verify store events. Thread-safe; used on the leader. */
public final class SampleRuns {
  /** A directory's own entry is not compared, because that would take more requests. */
  private static final Demand LISTINGS =
      (view, directory) -> new Demand.Need(Demand.Fresh.ENTRY, 0, List.of());

  private final SyncQueue queue;

  /**
   * What one run compares.
   *
   * @param window the part of a large directory
   */
  public record Sample(NamespacePath path, SyncDepth depth, Window window) {
    public Sample(NamespacePath path, SyncDepth depth) {
      this(path, depth, Window.WHOLE);
    }
  }

  public SampleRuns(SyncQueue queue) {
    this.queue = queue;
  }

  /**
   * Starts a run that lists at most this many pages.
   *
   * @throws io.cadastre.core.error.MetadataException while nothing may be written
   */
  public CompletableFuture<SyncProgress> start(
      Leadership leadership, MountPoint mount, Sample sample, int pages) {
    queue.admit();
    SyncRequest request =
        new SyncRequest(
            mount,
            sample.path(),
            sample.depth(),
            How.background(How.Origin.SAMPLE),
            LISTINGS,
            run -> run.limitedTo(pages).run(),
            sample.window());
    return queue.submitThrottled(leadership, request, new SyncProgress(), SyncPace.Throttle.NONE);
  }
}

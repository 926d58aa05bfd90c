package io.cadastre.server.sync;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.engine.SyncRun;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncTarget;

/**
 * What a read, a task, a schedule, an event or a read-ahead asks of the {@link SyncQueue}.
 *
 * @param job what the run does on its thread
 */
record SyncRequest(MountPoint mount, NamespacePath path, SyncDepth depth, How how, Job job) {
  interface Job {
    void run(SyncContext context, SyncTarget target) throws InterruptedException;
  }

  /** The comparison of a path, down to a depth. */
  static SyncRequest of(
      MountPoint mount, NamespacePath path, SyncDepth depth, How how, Demand demand) {
    return new SyncRequest(
        mount,
        path,
        depth,
        how,
        (context, target) -> {
          // A range may pass through loaded directories. A load would add new entries to them but
          // keep deleted ones, a state that the store never had.
          boolean ranges = depth == SyncDepth.ALL && target.store().supportsFlatListing();
          boolean compares = ranges && how.onAccess() && demand != Demand.EVERYTHING;
          new SyncRun(compares ? context.refreshing() : context, target, depth, demand).run();
        });
  }
}

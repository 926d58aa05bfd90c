package io.cadastre.server.sync.queue;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.engine.SyncRun;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.run.SyncContext.How;

/**
 * What a read, a task, a schedule, an event or a read-ahead asks of the {@link SyncQueue}.
 *
 * @param job what the run does on its thread
 */
public record SyncRequest(
    MountPoint mount,
    NamespacePath path,
    SyncDepth depth,
    How how,
    Demand demand,
    Job job,
    Window window) {
  public interface Job {
    void run(SyncRun run) throws InterruptedException;
  }

  public SyncRequest(
      MountPoint mount, NamespacePath path, SyncDepth depth, How how, Demand demand, Job job) {
    this(mount, path, depth, how, demand, job, Window.WHOLE);
  }

  /** The comparison of a path, down to a depth. */
  public SyncRequest(
      MountPoint mount, NamespacePath path, SyncDepth depth, How how, Demand demand) {
    this(mount, path, depth, how, demand, SyncRun::run);
  }
}

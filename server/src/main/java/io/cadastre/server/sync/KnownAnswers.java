package io.cadastre.server.sync;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Resolution;
import java.util.Collection;
import java.util.Optional;

/**
 * Decides which differences from a store matter to an audit: those that the leader would answer
 * from its own state. Sends no request to a store. Thread-safe.
 */
public final class KnownAnswers {
  private final SyncRuns runs;
  private final SyncMemory memory;
  private final SyncSettings settings;

  KnownAnswers(SyncRuns runs, SyncMemory memory, SyncSettings settings) {
    this.runs = runs;
    this.memory = memory;
    this.settings = settings;
  }

  /**
   * Whether some read shows this path, or its absence, without a request to the store. False for an
   * invalidated path, and for a missing path whose directory was never listed.
   */
  public boolean covers(Leadership leadership, AppliedView view, NamespacePath path) {
    Optional<MountPoint> mount = view.mounts().resolve(path).map(MountResolution::mount);
    Optional<Resolution> resolved = runs.resolved(view, path);
    if (mount.isEmpty() || resolved.isEmpty()) {
      return false;
    }
    Resolution target = resolved.get();
    Freshness.Covering covering =
        memory.freshness(leadership).covering(view, target, mount.get().path(), SyncDepth.SELF);
    boolean valid = covering.uncovered() == Freshness.Invalid.NOTHING;
    if (target.exists()) {
      return valid;
    }
    return (covering.exists() && valid)
        || memory
            .absent(leadership)
            .find(view, target, mount.get(), covering.since(), -1, leadership.clock().millis())
            .isPresent();
  }

  /** Whether these paths and their subtrees exceed the mass-delete guard's entry count. */
  public boolean exceedGuardCount(AppliedView view, Collection<NamespacePath> paths) {
    long limit = settings.guardCount();
    long entries = 0;
    for (NamespacePath path : paths) {
      Optional<Resolution> target = runs.existing(view, path);
      if (target.isPresent()) {
        entries += 1 + EntryCounter.below(view, target.get().id(), limit);
      }
      if (entries > limit) {
        return true;
      }
    }
    return false;
  }
}

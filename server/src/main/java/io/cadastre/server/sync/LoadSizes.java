package io.cadastre.server.sync;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Resolution;
import java.util.List;
import java.util.Optional;

/**
 * Estimates how much a recursive load has to compare, from what the namespace has. There is no
 * estimate for a first load, because stores do not report their size. Thread-safe.
 */
final class LoadSizes {
  /** Rows that are counted while the cluster has no totals: some tenths of a second. */
  static final long MAX_COUNTED_ROWS = 500_000;

  private final SyncRuns runs;
  private final SyncMemory memory;

  LoadSizes(SyncRuns runs, SyncMemory memory) {
    this.runs = runs;
    this.memory = memory;
  }

  /** Sets the expected counts, if all of these paths were completely loaded before. */
  void expect(Leadership leadership, List<NamespacePath> tops, SyncProgress progress) {
    try (AppliedView view = leadership.view()) {
      if (!tops.stream().allMatch(top -> isLoaded(leadership, view, top))) {
        return;
      }
      long directories = 0;
      long files = 0;
      for (NamespacePath top : tops) {
        Size all = size(view, top, tops.size());
        if (all.directories() == 0) {
          return;
        }
        directories += all.directories();
        files += all.files();
        // A mount below is a top of its own, or no part of the load.
        for (MountPoint below : view.mounts().mountsBelow(top)) {
          if (isDirectlyBelow(view, top, below.path())) {
            Size nested = size(view, below.path(), tops.size());
            directories -= nested.directories();
            files -= nested.files();
          }
        }
      }
      progress.expect(Math.max(0, directories), files);
    }
  }

  /** A directory and all below it; 0 for what is not known. */
  private record Size(long directories, long files) {}

  private Size size(AppliedView view, NamespacePath path, int tops) {
    Optional<Resolution> top = runs.existing(view, path).filter(Resolution::isDirectory);
    if (top.isEmpty()) {
      return new Size(0, 0);
    }
    if (!view.hasTotals()) {
      return new Size(EntryCounter.directories(view, top.get().id(), MAX_COUNTED_ROWS / tops), 0);
    }
    TotalsRow totals = view.totals(top.get().id());
    return new Size(totals.directories() + 1, totals.files());
  }

  private static boolean isDirectlyBelow(AppliedView view, NamespacePath top, NamespacePath mount) {
    return view.mounts()
        .resolve(mount.parent())
        .filter(outer -> outer.mount().path().depth() > top.depth())
        .isEmpty();
  }

  private boolean isLoaded(Leadership leadership, AppliedView view, NamespacePath path) {
    Optional<Resolution> target = runs.existing(view, path);
    Optional<MountResolution> mount = view.mounts().resolve(path);
    return target.isPresent()
        && mount.isPresent()
        && memory
            .freshness(leadership)
            .covering(view, target.get(), mount.get().mount().path(), SyncDepth.ALL)
            .exists();
  }
}

package io.cadastre.server.sync;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.FreshDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.freshness.StoreNeed;
import io.cadastre.server.sync.freshness.StoreNeeds;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Resolution;
import java.util.Optional;

/**
 * Decides which directories the run of one read may skip, each by its own interval. Thread-safe.
 */
final class SkipRules {
  private final SyncRuns runs;
  private final SyncRules rules;
  private final Leadership leadership;
  private final StoreNeeds.Read read;
  private final Freshness freshness;

  SkipRules(
      SyncRuns runs,
      SyncRules rules,
      Leadership leadership,
      Freshness freshness,
      StoreNeeds.Read read) {
    this.runs = runs;
    this.rules = rules;
    this.leadership = leadership;
    this.read = read;
    try (AppliedView view = leadership.view()) {
      this.freshness =
          runs.existing(view, read.path())
              .map(top -> StoreNeeds.forRead(view, top, read.depth(), freshness))
              .orElse(freshness);
    }
  }

  FreshDirectories of(StoreNeed.Scope scope) {
    boolean invalidOnly = scope == StoreNeed.Scope.INVALID;
    boolean recursive = read.depth() == SyncDepth.ALL;
    if (recursive ? isEachListed() : !invalidOnly) {
      return FreshDirectories.NONE;
    }
    return new FreshDirectories(
        scope == StoreNeed.Scope.ALL,
        invalidOnly,
        this::listing,
        directory -> invalidOnly && recursive ? subtree(directory) : Freshness.NEVER);
  }

  /** Whether a recursive run lists every directory, even one that was compared recently. */
  private boolean isEachListed() {
    if (read.options().getLoadType() == LoadType.ALWAYS) {
      return true;
    }
    try (AppliedView view = leadership.view()) {
      return read.interval() == 0 && !rules.differsBelow(view, read.path(), read.options());
    }
  }

  /** Returns the mark that covers a directory's entries, or NEVER if they must be listed. */
  private Freshness.Covering listing(NamespacePath directory) {
    try (AppliedView view = leadership.view()) {
      long interval = rules.interval(view, directory, read.options());
      // The directory may have become a file while it was queued.
      Optional<Resolution> target = runs.existing(view, directory);
      if (target.isEmpty()
          || interval == 0
          || rules.loadType(view, directory, read.options()) == LoadType.ALWAYS) {
        return Freshness.NEVER;
      }
      Freshness.Covering covering =
          freshness.covering(view, target.get(), read.mount().mount().path(), SyncDepth.CHILDREN);
      boolean listed =
          SyncRules.isOld(interval, covering, leadership.clock().millis())
              || covering.uncovered() == Freshness.Invalid.ALL
              || (covering.invalidated() && StaleEntries.areMany(view, target.get()));
      return listed ? Freshness.NEVER : covering;
    }
  }

  /** Returns the mark that covers a whole subtree, or NEVER if anything in it may be due. */
  private Freshness.Covering subtree(NamespacePath directory) {
    try (AppliedView view = leadership.view()) {
      Optional<Resolution> target = runs.existing(view, directory);
      if (target.isEmpty() || rules.differsBelow(view, directory, read.options())) {
        return Freshness.NEVER;
      }
      Freshness.Covering covering =
          freshness.covering(view, target.get(), read.mount().mount().path(), SyncDepth.ALL);
      long interval = rules.interval(view, directory, read.options());
      return SyncRules.isDue(interval, covering, leadership.clock().millis())
          ? Freshness.NEVER
          : covering;
    }
  }
}

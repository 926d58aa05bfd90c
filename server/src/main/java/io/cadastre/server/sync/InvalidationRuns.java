package io.cadastre.server.sync;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.admission.User;
import io.cadastre.server.sync.freshness.FreshDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.sync.pool.SyncPool;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Resolution;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides what the background comparison of invalidated paths does at one directory, and starts the
 * runs. Thread-safe; used on the leader.
 *
 * <p>An invalidated subtree is compared in one run, never directory by directory: the mass-delete
 * guard must see all of its deletes together. That run lists everything, so it is only for subtrees
 * that were loaded completely.
 */
public final class InvalidationRuns {
  private final SyncRuns runs;
  private final SyncPool pool;
  private final SyncMemory memory;
  private final Runnable admission;

  InvalidationRuns(SyncRuns runs, SyncPool pool, SyncMemory memory, Runnable admission) {
    this.pool = pool;
    this.runs = runs;
    this.memory = memory;
    this.admission = admission;
  }

  /** What a directory needs. All but SUBTREE leave its subdirectories to be inspected. */
  public enum Need {
    NOTHING,
    LOOKUPS,
    LISTING,
    SUBTREE
  }

  /**
   * A directory in or below which something is invalid.
   *
   * @param complete whether everything below it was loaded once
   * @param mark of its entries
   */
  public record Finding(
      MountResolution mount, long id, boolean complete, Need need, Freshness.Covering mark) {}

  public static SyncRow syncRow(AppliedView view, long directoryId) {
    return SyncRow.decode(view.get(Family.SYNC, KeyLayout.id(directoryId)));
  }

  /** The sync row of a mount's root. */
  public SyncRow rootRow(AppliedView view, MountPoint mount) {
    return runs.existing(view, mount.path())
        .map(root -> syncRow(view, root.id()))
        .orElse(SyncRow.NONE);
  }

  /**
   * Inspects a directory without a request to its store.
   *
   * @param handledIndex invalidations of whole directories up to this state index are ignored
   * @param parentComplete whether everything below its parent was loaded once. A directory that was
   *     never listed is new then, and is loaded with all its contents.
   * @return empty if nothing in or below it needs a comparison, or it has left this mount
   */
  public Optional<Finding> inspect(
      Leadership leadership,
      long mountId,
      NamespacePath path,
      long handledIndex,
      boolean parentComplete) {
    // A mark that is journaled during an inspection is in neither its view nor the mark buffer. For
    // a reader that costs one listing; here it could cost the listing of a whole mount.
    Optional<Finding> first = inspectOnce(leadership, mountId, path, handledIndex, parentComplete);
    Optional<Finding> second = inspectOnce(leadership, mountId, path, handledIndex, parentComplete);
    return first.equals(second)
        ? first
        : inspectOnce(leadership, mountId, path, handledIndex, parentComplete);
  }

  private Optional<Finding> inspectOnce(
      Leadership leadership,
      long mountId,
      NamespacePath path,
      long handledIndex,
      boolean parentComplete) {
    try (AppliedView view = leadership.view()) {
      MountResolution mount =
          view.mounts().resolve(path).filter(on -> on.mount().mountId() == mountId).orElse(null);
      Resolution target = runs.existing(view, path).filter(Resolution::isDirectory).orElse(null);
      if (mount == null || target == null) {
        return Optional.empty();
      }
      NamespacePath root = mount.mount().path();
      Freshness freshness = memory.freshness(leadership);
      boolean listed = freshness.wasLoaded(view, target, root, SyncDepth.CHILDREN);
      boolean complete = freshness.wasLoaded(view, target, root, SyncDepth.ALL);
      Freshness.Covering all = freshness.covering(view, target, root, SyncDepth.ALL);
      Freshness.Covering entries = freshness.covering(view, target, root, SyncDepth.CHILDREN);
      SyncRow row = syncRow(view, target.id());
      Need need = Need.NOTHING;
      if (!listed && parentComplete) {
        need = Need.SUBTREE;
      } else if (!all.invalidated()) {
        return Optional.empty();
      } else if (complete
          && all.invalid() == Freshness.Invalid.ALL
          && row.invalidatedIndex() > handledIndex) {
        need = Need.SUBTREE;
      } else if (listed
          && entries.invalidated()
          && (row.names() > 0 || row.entriesIndex() > handledIndex)) {
        boolean many =
            entries.invalid() == Freshness.Invalid.ALL || StaleEntries.areMany(view, target);
        need = many ? Need.LISTING : Need.LOOKUPS;
      }
      return Optional.of(new Finding(mount, target.id(), complete, need, entries));
    }
  }

  /** A run, and the requests for which it has not paid yet. */
  public static final class Run {
    private final SyncProgress progress = new SyncProgress();
    private final RequestBudget budget;
    private CompletableFuture<SyncProgress> done;
    private long paid;

    private Run(RequestBudget budget) {
      this.budget = budget;
    }

    public CompletableFuture<SyncProgress> done() {
      return done;
    }

    public void cancel() {
      progress.cancel();
    }

    /** Waits as long as the requests since the last call require. */
    public void pay() throws InterruptedException {
      budget.pay(unpaid());
    }

    private synchronized long unpaid() {
      long before = paid;
      paid = progress.listings.sum() + progress.lookups.sum();
      return paid - before;
    }
  }

  /**
   * Starts the run that a directory needs. A run over a subtree pays after each page; the caller
   * pays for the rest when the run has ended.
   *
   * @throws io.cadastre.core.error.MetadataException while nothing may be written
   */
  public Run start(
      Leadership leadership, NamespacePath path, Finding finding, RequestBudget budget) {
    admission.run();
    Run run = new Run(budget);
    How how = How.changing(true, System.nanoTime() + Loads.WITHOUT_END_NANOS);
    SyncContext context = runs.context(leadership, run.progress, how, pool, run::pay);
    FreshDirectories fresh =
        finding.need() == Need.LOOKUPS
            ? new FreshDirectories(false, true, top -> finding.mark(), top -> Freshness.NEVER)
            : FreshDirectories.NONE;
    SyncDepth depth = finding.need() == Need.SUBTREE ? SyncDepth.ALL : SyncDepth.CHILDREN;
    run.done = runs.run(pool, context, User.ADMINISTRATION, finding.mount(), path, depth, fresh);
    return run;
  }
}

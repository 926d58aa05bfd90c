package io.cadastre.server.sync;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.admission.User;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.FreshDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.DifferenceListener;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.PathResolver;
import io.cadastre.server.transaction.Resolution;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Starts the syncs that a command, a schedule or a task requests. Thread-safe; used on the leader.
 */
public final class Loads {
  /** In effect, no deadline for a load. Only its requests to the store time out. */
  public static final long WITHOUT_END_NANOS = TimeUnit.DAYS.toNanos(365);

  /** Up to this many known directories, an audit lists each one instead of all keys of a bucket. */
  private static final long MAX_AUDIT_LISTINGS = 1_000;

  private final SyncRuns runs;
  private final PathResolver resolver;
  private final SyncMemory memory;
  private final SyncSettings settings;
  private final Runnable admission;
  private final Caller system;
  private final LoadSizes sizes;

  Loads(
      SyncRuns runs,
      PathResolver resolver,
      SyncMemory memory,
      SyncSettings settings,
      Runnable admission,
      Caller system) {
    this.runs = runs;
    this.resolver = resolver;
    this.memory = memory;
    this.settings = settings;
    this.admission = admission;
    this.system = system;
    this.sizes = new LoadSizes(runs, memory);
  }

  /** A started load: its live progress, and a future that completes when it ends. */
  public record Load(SyncProgress progress, CompletableFuture<SyncProgress> done) {}

  /**
   * Starts {@code load-metadata} for the path and its children, or for its subtree and all mounts
   * in it. A forced load also compares the known entries.
   *
   * @throws MetadataException NOT_A_MOUNT if there is no mount to load; NOT_FOUND if the path does
   *     not exist, which may be reported only when the load ends
   */
  public Load load(
      Leadership leadership,
      NamespacePath path,
      boolean recursive,
      boolean force,
      boolean overrideGuard,
      boolean dryRun,
      long deadlineNanos) {
    SyncDepth depth = recursive ? SyncDepth.ALL : SyncDepth.CHILDREN;
    return begin(
        leadership,
        new SyncProgress(),
        path,
        depth,
        How.changing(force, deadlineNanos).withDryRun(dryRun).withOverrideGuard(overrideGuard),
        mount -> FreshDirectories.NONE);
  }

  /**
   * A point in time, as a state index and a cluster time. Both are needed, because a mark has the
   * index at which it was found to be valid, which can be later than its comparison.
   */
  private record Since(long index, long millis) {}

  /**
   * Starts a task's load, or resumes the one that an earlier leader began. A flat listing continues
   * from the task's positions. A traversal skips the directories that were compared since the task
   * was requested.
   *
   * @throws MetadataException NOT_A_MOUNT if there is no mount to load
   */
  public Load resume(Leadership leadership, PutTask task) {
    boolean force = task.getForce();
    Since since = new Since(task.getStartIndex(), task.getStartMillis());
    // Without positions, only a traversal can skip what an earlier leader has done.
    boolean mayListFlat = !task.hasCounts() || hasPositions(leadership);
    return begin(
        leadership,
        SyncProgress.resuming(task.getPositionsList()),
        NamespacePath.of(task.getPath()),
        task.getRecursive() ? SyncDepth.ALL : SyncDepth.CHILDREN,
        How.changing(force, withoutEnd()).withOverrideGuard(task.getOverrideGuard()),
        mount ->
            new FreshDirectories(
                mayListFlat,
                directory -> comparedSince(leadership, mount, directory, force, since)));
  }

  /**
   * Whether a load of this path must be forced although the caller has not asked for that: it is an
   * empty, invalidated directory, such as a new mount with events. Only a forced load clears the
   * invalidation, so the store would be listed twice. There is no entry that forcing could change.
   */
  public static boolean impliesForce(AppliedView view, Resolution top) {
    if (!top.isDirectory() || InodeRow.childCount(top.row()) > 0) {
      return false;
    }
    SyncRow marks = SyncRow.decode(view.get(Family.SYNC, KeyLayout.id(top.id())));
    return marks.invalidatedIndex() > marks.allIndex();
  }

  /** Whether the cluster's format level allows positions in tasks. */
  public static boolean hasPositions(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      return view.formatLevel() >= FormatVersion.LOAD_POSITIONS;
    }
  }

  /**
   * Starts a scheduled sync of the path's whole subtree.
   *
   * @throws MetadataException NOT_A_MOUNT if the path is not on a mount
   */
  public Load scheduled(Leadership leadership, NamespacePath path) {
    admission.run();
    SyncProgress progress = new SyncProgress();
    sizes.expect(leadership, List.of(path), progress);
    How how = How.changing(true, withoutEnd());
    return new Load(
        progress,
        run(leadership, progress, path, SyncDepth.ALL, how, mount -> FreshDirectories.NONE));
  }

  /**
   * Starts a dry run, which reports differences and changes nothing.
   *
   * @param listener receives each difference, on the run's threads
   * @throws MetadataException NOT_A_MOUNT if there is no mount to compare
   */
  public Load compare(
      Leadership leadership, NamespacePath path, boolean recursive, DifferenceListener listener) {
    return begin(
        leadership,
        new SyncProgress(listener),
        path,
        recursive ? SyncDepth.ALL : SyncDepth.CHILDREN,
        // A dry run deletes nothing, so it reports an empty root like any other difference.
        How.changing(true, withoutEnd()).withDryRun(true).withOverrideGuard(true),
        mount -> FreshDirectories.NONE);
  }

  /**
   * Compares the known directories of one mount, without the mounts below it, and changes nothing.
   * A directory that only the store has is one difference, whatever it holds.
   *
   * @param listener receives each difference, on the run's threads
   * @throws MetadataException NOT_A_MOUNT if the path is on no mount
   */
  public Load audit(Leadership leadership, NamespacePath path, DifferenceListener listener) {
    admission.run();
    long known;
    try (AppliedView view = leadership.view()) {
      known =
          runs.existing(view, path)
              .map(top -> EntryCounter.directories(view, top.id(), LoadSizes.MAX_COUNTED_ROWS))
              .orElse(0L);
    }
    boolean flat = known == 0 || known > MAX_AUDIT_LISTINGS;
    FreshDirectories listed = new FreshDirectories(flat, directory -> Freshness.NEVER);
    SyncProgress progress = new SyncProgress(listener);
    How how = How.auditing(withoutEnd());
    return new Load(progress, run(leadership, progress, path, SyncDepth.ALL, how, mount -> listed));
  }

  private static long withoutEnd() {
    return System.nanoTime() + WITHOUT_END_NANOS;
  }

  private Load begin(
      Leadership leadership,
      SyncProgress progress,
      NamespacePath path,
      SyncDepth depth,
      How how,
      Function<MountResolution, FreshDirectories> fresh) {
    admission.run();
    LoadTops tops;
    try (AppliedView view = leadership.view()) {
      tops = LoadTops.of(view, path, depth);
    }
    if (depth == SyncDepth.ALL) {
      sizes.expect(leadership, tops.paths(), progress);
    }
    CompletableFuture<SyncProgress> done =
        tops.run(
            progress,
            settings.concurrency(),
            (top, part) -> run(leadership, part, top, depth, how, fresh));
    return new Load(
        progress, done.thenApply(ended -> checkFound(leadership, path, ended, how.dryRun())));
  }

  /**
   * Fails the load of a missing path, so that a typo does not look like a load without changes.
   *
   * @throws MetadataException NOT_FOUND if neither the store nor the namespace had the path
   */
  private SyncProgress checkFound(
      Leadership leadership, NamespacePath path, SyncProgress progress, boolean dryRun) {
    // A dry run creates no ancestors, so it stops at the first missing one.
    boolean found = !progress.foundNothing() || (dryRun && progress.created.sum() > 0);
    if (!found && progress.isClean() && !progress.isCancelled()) {
      try (AppliedView view = leadership.view()) {
        resolver.resolve(view, path, system).existing();
      }
    }
    return progress;
  }

  private CompletableFuture<SyncProgress> run(
      Leadership leadership,
      SyncProgress progress,
      NamespacePath path,
      SyncDepth depth,
      How how,
      Function<MountResolution, FreshDirectories> fresh) {
    MountResolution mount;
    try (AppliedView view = leadership.view()) {
      mount =
          view.mounts()
              .resolve(path)
              .orElseThrow(
                  () ->
                      new MetadataException(
                          ErrorCode.NOT_A_MOUNT, "The path is not in a mount: " + path));
    }
    return runs.run(
        runs.context(leadership, progress, how),
        User.ADMINISTRATION,
        mount,
        path,
        depth,
        fresh.apply(mount));
  }

  /**
   * Returns the directory's mark if it was compared since the given point, or else NEVER. For a
   * load that is not forced, the mark of a load is enough.
   */
  private Freshness.Covering comparedSince(
      Leadership leadership,
      MountResolution mount,
      NamespacePath directory,
      boolean refresh,
      Since since) {
    try (AppliedView view = leadership.view()) {
      Optional<Resolution> target = runs.existing(view, directory);
      if (target.isEmpty()) {
        return Freshness.NEVER;
      }
      Freshness.Covering covering =
          memory
              .freshness(leadership)
              .covering(view, target.get(), mount.mount().path(), SyncDepth.CHILDREN);
      boolean recent =
          covering.millis() >= since.millis()
              || (!refresh && covering.millis() == Freshness.LOADED_MILLIS);
      return recent
              && covering.uncovered() == Freshness.Invalid.NOTHING
              && covering.index() >= since.index()
          ? covering
          : Freshness.NEVER;
    }
  }
}

package io.cadastre.server.sync.trigger;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.pool.InTurn;
import io.cadastre.server.sync.queue.SyncMemory;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.DifferenceListener;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncMode;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Submits the syncs that a command, a schedule or a task requests. Thread-safe; used on the leader.
 */
public final class Loads {
  private final SyncQueue queue;
  private final SyncMemory memory;
  private final SyncSettings settings;

  public Loads(SyncQueue queue, SyncMemory memory, SyncSettings settings) {
    this.queue = queue;
    this.memory = memory;
    this.settings = settings;
  }

  /** A started load: its live progress, and a future that completes when it ends. */
  public record Load(SyncProgress progress, CompletableFuture<SyncProgress> done) {}

  /**
   * Starts {@code load-metadata} for the path and its children, or for its subtree and all mounts
   * in it.
   *
   * @throws MetadataException NOT_A_MOUNT if there is no mount to load; NOT_FOUND if the path does
   *     not exist, which may be reported only when the load ends
   */
  public Load load(
      Leadership leadership,
      NamespacePath path,
      boolean recursive,
      boolean dryRun,
      long deadlineNanos) {
    How how = new How(How.Origin.LOAD, dryRun ? SyncMode.REPORT : SyncMode.COMPARE, deadlineNanos);
    return begin(leadership, new SyncProgress(), path, recursive, how, mount -> Demand.EVERYTHING);
  }

  /**
   * Starts a task's load, or resumes the one that an earlier leader began. A flat listing continues
   * from the task's position. Any other run skips what was compared since the task was requested.
   *
   * @throws MetadataException NOT_A_MOUNT if there is no mount to load
   */
  public Load resume(Leadership leadership, PutTask task) {
    return begin(
        leadership,
        // A stored task without force has passed known entries without comparing them.
        SyncProgress.resuming(task.getForce() ? task.getPositionsList() : List.of()),
        NamespacePath.of(task.getPath()),
        task.getRecursive(),
        new How(How.Origin.LOAD, SyncMode.COMPARE, How.withoutEnd()),
        mount ->
            memory
                .freshness(leadership)
                .demandSince(mount.path(), task.getStartIndex(), task.getStartMillis()));
  }

  /**
   * Starts a dry run, which reports differences and changes nothing.
   *
   * @param listener receives each difference, on the run's threads
   * @throws MetadataException NOT_A_MOUNT if there is no mount to compare
   */
  public Load compare(
      Leadership leadership, NamespacePath path, boolean recursive, DifferenceListener listener) {
    // A dry run deletes nothing, so it reports an empty root like any other difference.
    How how = new How(How.Origin.LOAD, SyncMode.REPORT, How.withoutEnd());
    return begin(
        leadership, new SyncProgress(listener), path, recursive, how, mount -> Demand.EVERYTHING);
  }

  /**
   * Starts a sync of a subtree, without the mounts below it.
   *
   * @throws MetadataException NOT_A_MOUNT if the path is on no mount
   */
  public Load subtree(Leadership leadership, NamespacePath path, How.Origin origin) {
    queue.admit();
    SyncProgress progress = new SyncProgress();
    expect(leadership, List.of(path), progress);
    return new Load(
        progress,
        run(leadership, progress, path, true, How.background(origin), mount -> Demand.EVERYTHING));
  }

  /**
   * Compares the known directories of one mount, and changes nothing. A directory that only the
   * store has is one difference, whatever it holds.
   *
   * @param listener receives each difference, on the run's threads
   * @throws MetadataException NOT_A_MOUNT if the path is on no mount
   */
  public Load audit(Leadership leadership, NamespacePath path, DifferenceListener listener) {
    queue.admit();
    SyncProgress progress = new SyncProgress(listener);
    How how = new How(How.Origin.AUDIT, SyncMode.REPORT, How.withoutEnd());
    return new Load(
        progress, run(leadership, progress, path, true, how, mount -> Demand.EVERYTHING));
  }

  /** Runs the path, and each mount below it if it is recursive. One that fails stops no other. */
  private Load begin(
      Leadership leadership,
      SyncProgress whole,
      NamespacePath path,
      boolean recursive,
      How how,
      Function<MountPoint, Demand> demand) {
    queue.admit();
    List<NamespacePath> tops = tops(leadership, path, recursive);
    if (recursive) {
      expect(leadership, tops, whole);
    }
    Function<NamespacePath, CompletableFuture<SyncProgress>> part =
        top -> {
          SyncProgress own = whole.part();
          return CompletableFuture.completedFuture(own)
              .thenCompose(unused ->
                  own.isCancelled()
                      ? CompletableFuture.completedFuture(own)
                      : run(leadership, own, top, recursive, how, demand))
              .exceptionally(failure -> failed(own, top, MetadataExceptions.unwrap(failure)));
        };
    CompletableFuture<?> done =
        tops.size() == 1
            ? run(leadership, whole, tops.get(0), recursive, how, demand)
            : InTurn.ask(tops, settings.concurrency(), part)
                .thenAccept(all -> all.forEach(CompletableFuture::join));
    return new Load(
        whole, done.thenApply(ended -> checkFound(leadership, path, whole, !how.mode().writes())));
  }

  private static SyncProgress failed(
      SyncProgress part, NamespacePath top, MetadataException cause) {
    if (cause.code() == ErrorCode.NOT_LEADER) {
      throw cause;
    }
    part.fail(top, cause.code(), cause.getMessage());
    return part;
  }

  private static List<NamespacePath> tops(
      Leadership leadership, NamespacePath path, boolean recursive) {
    try (AppliedView view = leadership.view()) {
      List<NamespacePath> tops = new ArrayList<>();
      view.mounts().resolve(path).ifPresent(mount -> tops.add(path));
      List<MountPoint> below = view.mounts().mountsBelow(path);
      if (recursive) {
        below.forEach(mount -> tops.add(mount.path()));
      }
      if (tops.isEmpty()) {
        throw notAMount(path, below.isEmpty() ? "" : "; use -R to include the mounts below it");
      }
      return tops;
    }
  }

  private static MetadataException notAMount(NamespacePath path, String remedy) {
    return new MetadataException(
        ErrorCode.NOT_A_MOUNT, "The path is not in a mount: " + path + remedy);
  }

  private CompletableFuture<SyncProgress> run(
      Leadership leadership,
      SyncProgress progress,
      NamespacePath path,
      boolean recursive,
      How how,
      Function<MountPoint, Demand> demand) {
    MountPoint mount;
    try (AppliedView view = leadership.view()) {
      mount = view.mounts().resolve(path).orElseThrow(() -> notAMount(path, "")).mount();
    }
    SyncDepth depth = recursive ? SyncDepth.ALL : SyncDepth.CHILDREN;
    return queue.submit(
        leadership,
        User.ADMINISTRATION,
        new SyncRequest(mount, path, depth, how, demand.apply(mount)),
        progress);
  }

  /**
   * Fails the load of a missing path, so that a typo does not look like a load without changes.
   *
   * @throws MetadataException NOT_FOUND if neither the store nor the namespace had the path
   */
  private SyncProgress checkFound(
      Leadership leadership, NamespacePath path, SyncProgress progress, boolean dryRun) {
    // A dry run creates no ancestors, so it stops at the first missing one.
    boolean found = !progress.foundNothing() || (dryRun && progress.sum(Count.CREATED) > 0);
    if (!found && progress.isClean() && !progress.isCancelled()) {
      try (AppliedView view = leadership.view()) {
        memory.rules().require(view, path);
      }
    }
    return progress;
  }

  /**
   * Sets the expected counts, if all of these paths were completely loaded before. A first load has
   * no estimate, because stores do not report their size.
   */
  private void expect(Leadership leadership, List<NamespacePath> tops, SyncProgress progress) {
    EntryCounter.Size sum = EntryCounter.Size.UNKNOWN;
    try (AppliedView view = leadership.view()) {
      for (NamespacePath path : tops) {
        EntryCounter.Size size =
            memory
                .rules()
                .read(view, new Query(path, SyncDepth.ALL, SyncOptions.getDefaultInstance()))
                .filter(top ->
                    top.isDirectory()
                        && memory
                            .freshness(leadership)
                            .marks()
                            .wasLoaded(view, top.target(), top.mountPoint(), SyncDepth.ALL))
                .map(top -> EntryCounter.onMount(view, memory.rules(), top.target()))
                .orElse(EntryCounter.Size.UNKNOWN);
        if (size.directories() == 0) {
          return;
        }
        sum = sum.plus(size, 1);
      }
    }
    progress.expect(sum.directories(), sum.files());
  }
}

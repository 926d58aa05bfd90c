package io.cadastre.server.sync.flat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.run.LoadPositions;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.traversal.Crew;
import io.cadastre.server.sync.traversal.DirectorySync;
import io.cadastre.server.sync.traversal.PathSync;
import io.cadastre.server.sync.traversal.Seen;
import io.cadastre.server.sync.traversal.SyncRun;
import io.cadastre.server.sync.write.EmptyRoot;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Compares a subtree by listing ranges of its keys, for stores where that is cheaper than
 * descending. It produces the same namespace, marks and held deletes as a traversal. Directories
 * that have no key, and are kept only for a mount below them, go to the run's queue. Used by the
 * run's thread; helper threads work on the ranges.
 */
public final class FlatSync {

  /** There are several, because ranges differ in size and each has only one page in flight. */
  private static final int RANGES_PER_THREAD = 4;

  private final SyncContext context;
  private final SyncRun run;
  private final SyncTarget target;
  private final long topId;
  // Directories that only the namespace has, kept for mounts below them. Any thread adds to this.
  private final Set<NamespacePath> kept = ConcurrentHashMap.newKeySet();

  private volatile boolean topIsLost;

  private FlatSync(SyncContext context, SyncRun run, long topId) {
    this.context = context;
    this.run = run;
    this.target = run.target();
    this.topId = topId;
  }

  /**
   * Compares everything below the run's path.
   *
   * @param topId the inode id of that path
   */
  public static void compare(SyncContext context, SyncRun run, long topId)
      throws InterruptedException {
    new FlatSync(context, run, topId).run();
  }

  private void run() throws InterruptedException {
    context.retries().allowBriefly();
    int wanted = RANGES_PER_THREAD * context.settings().concurrency();
    long mountId = target.mount().mountId();
    LoadPositions positions = context.progress().positions();
    FlatProgress flat;
    try {
      flat =
          positions
              .earlier(mountId)
              .flatMap(position -> FlatProgress.resume(context, run, topId, position))
              .orElseGet(() -> FlatProgress.begin(context, run, topId, splitPoints(wanted)));
    } catch (UfsException e) {
      failed(e);
      return;
    }
    positions.track(mountId, flat::position);
    RangeSplitter splitter = new RangeSplitter(wanted);
    RangeQueue queue = new RangeQueue(context.progress(), wanted);
    SyncSettings settings = context.settings().perPart(wanted);
    for (KeyRange range : flat.remaining()) {
      queue.add(new RangeSync(context, run, range, splitter.add(), flat, settings, kept::add));
    }
    work(queue);
    if (topIsLost) {
      compareTop();
    } else if (run.isTrusted()) {
      finish(flat.cuts());
    }
  }

  /** Returns no points if one of the many probes fails. The ranges are then split as they run. */
  private List<String> splitPoints(int ranges) {
    try {
      return target.store().splitPoints(target.storePath(), ranges, context.storeDeadline());
    } catch (UfsException e) {
      if (e.retryable()) {
        return List.of();
      }
      throw e;
    }
  }

  private void work(RangeQueue queue) throws InterruptedException {
    RangeCrew crew = new RangeCrew(queue);
    crew.crew.found();
    crew.crew.work(crew.worker());
  }

  /** Connects the crew with its workers, which notify it when they return a range to the queue. */
  private final class RangeCrew {
    private final RangeQueue queue;
    private final Crew<RangeSync> crew;

    RangeCrew(RangeQueue queue) {
      this.queue = queue;
      this.crew =
          new Crew<>(
              context, target, queue, () -> context.settings().concurrency() - 1, this::worker);
    }

    RangeWorker worker() {
      return new RangeWorker(context, run, queue, () -> crew.found(), () -> topIsLost = true);
    }
  }

  private void failed(UfsException failure) throws InterruptedException {
    if (failure.lostDirectory()) {
      compareTop();
    } else {
      run.distrust();
      context
          .progress()
          .fail(target.path().toString(), failure.kind().errorCode().name(), failure.getMessage());
    }
  }

  /** The top directory was deleted or replaced during the run, so its own entry is looked up. */
  private void compareTop() throws InterruptedException {
    SyncWriter writer = run.newWriter(null);
    run.deletes().discard();
    PathSync.Outcome now = new PathSync(context, writer, run.deletes()).run(target);
    writer.finish();
    if (now == PathSync.Outcome.UNKNOWN) {
      run.distrust();
    } else if (now == PathSync.Outcome.DIRECTORY) {
      writer.returned(target.path(), topId);
    }
  }

  /** Decides about the directories that span ranges, after all ranges have succeeded. */
  private void finish(CutDirectories cuts) throws InterruptedException {
    if (!cuts.top().isSeen() && !isEmptyByRight()) {
      return;
    }
    cuts.kindChanges().write(context, run);
    forget(cuts);
    Deque<DirectorySync.Listed> done = new ArrayDeque<>();
    for (CutDirectory cut : cuts.all()) {
      boolean top = cut.parent() == null;
      if ((!top && !cut.isSeen()) || cut.isIgnored()) {
        continue;
      }
      context.progress().directories.increment();
      if (cut.known() == Seen.ALL) {
        done.add(new DirectorySync.Listed(cut.path(), cut.id(), cut.outcome()));
      }
    }
    done.forEach(run::markLater);
    queueKept();
  }

  /** Queues only the topmost kept directories; the traversal finds the others. */
  private void queueKept() {
    for (NamespacePath path : kept) {
      boolean below =
          IntStream.range(target.path().depth() + 1, path.depth())
              .anyMatch(depth -> kept.contains(path.ancestor(depth)));
      if (!below) {
        run.queue().add(path);
      }
    }
  }

  /** Drops the deletes in directories that are deleted themselves, or were listed only in part. */
  private void forget(CutDirectories cuts) throws InterruptedException {
    Set<Long> gone = new HashSet<>();
    Set<Long> unknown = new HashSet<>();
    for (CutDirectory cut : cuts.all()) {
      if (cut.parent() != null && !cut.isSeen()) {
        gone.add(cut.knownId());
        delete(cut);
      }
      if (cut.known() == Seen.PART) {
        unknown.add(cut.knownId());
      }
    }
    run.deletes().forgetOf(gone);
    run.deletes().dropOf(unknown);
  }

  /** Deletes a known directory that no range has seen, if its parent still exists. */
  private void delete(CutDirectory cut) {
    CutDirectory above = cut.parent();
    boolean there = above.parent() == null || above.isSeen();
    if (!there || above.isIgnored() || cut.isReplaced() || !context.how().refresh()) {
      return;
    }
    String name = cut.path().name();
    try (AppliedView view = context.leadership().view()) {
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(above.id(), name));
      if (row == null || InodeRow.id(row) != cut.knownId()) {
        return;
      }
      boolean mount = view.mounts().isMountPointOrAbove(cut.path());
      if (mount && InodeRow.isDirectory(row) && !view.mounts().isMountPoint(cut.path())) {
        kept.add(cut.path());
      }
      long index = above.outcome().index();
      Decider.onlyInNamespace(name, row, mount)
          .ifPresent(
              decision -> {
                above.left(Seen.ALL, true);
                run.deletes()
                    .add(new Pending(target.at(above.path()), above.id(), decision, index));
              });
    }
  }

  /** Whether a listing without keys means that the directory is empty. */
  private boolean isEmptyByRight() throws InterruptedException {
    if (target.isRoot()) {
      return context.how().overrideGuard() || isEmptyRootExplained();
    }
    StoreLookup lookup = context.lookupWithRetries(target);
    try {
      if (lookup instanceof StoreLookup.Present present
          && present.status().isDirectory()
          && context.isListedEmpty(target)) {
        return true;
      }
      compareTop();
    } catch (UfsException e) {
      failed(e);
    }
    return false;
  }

  private boolean isEmptyRootExplained() {
    try (AppliedView view = context.leadership().view()) {
      EmptyRoot root = EmptyRoot.of(view, target.path(), topId);
      if (root.holdsDeletes()) {
        run.distrust();
        root.report(context.progress(), target.path());
      }
      return !root.holdsDeletes();
    }
  }
}

package io.cadastre.server.sync.traversal;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.server.sync.buffer.DirectoryQueue;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.FreshDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Gaps;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.run.StoreUse;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.DeleteCollector;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.ufs.spi.UfsException;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One sync, from its first request to its marks: the path itself, and then its directories, breadth
 * first and on several threads. A mark covers only what was compared: CHILDREN for each directory
 * that was listed and written completely, and ALL only if the whole subtree was.
 */
public final class SyncRun {
  /** Passes over {@link Gaps} in a run that no access waits for. The next read closes the rest. */
  private static final int MAX_BACKGROUND_PASSES = 3;

  /** How long marks may wait. A failover repeats the work that was not marked. */
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SyncContext context;
  private final SyncTarget target;
  private final SyncDepth depth;
  private final FreshDirectories fresh;
  private final FlatPass flat;
  private final SyncWriter writer;
  private final DeleteCollector deletes;
  private final DirectoryQueue queue;
  private final Crew<DirectoryWindow.Found> crew;
  private final RunMarks marks;

  /** False once the store seems to be failing. The run then deletes nothing. */
  private volatile boolean trusted = true;

  /** Whether a directory was skipped because it is fresh. */
  private volatile boolean skippedAny;

  private volatile long beginIndex;

  // Time of the oldest comparison that this run relies on; guarded by this.
  private long oldestMillis;

  /**
   * Compares a whole subtree by a flat listing, for stores where that is cheaper than descending.
   */
  public interface FlatPass {
    void compare(SyncContext context, SyncRun run, long topId) throws InterruptedException;
  }

  public SyncRun(
      SyncContext context,
      SyncTarget target,
      SyncDepth depth,
      FreshDirectories fresh,
      FlatPass flat) {
    this.context = context;
    this.target = target;
    this.depth = depth;
    this.fresh = fresh;
    this.flat = flat;
    this.marks = new RunMarks(context, target);
    this.writer = newWriter();
    this.deletes = new DeleteCollector(context, writer, target);
    this.queue =
        new DirectoryQueue(
            context.settings().spillDirectory(), context.settings().directoriesInMemory());
    this.crew =
        new Crew<>(
            context,
            target,
            new DirectoryWindow(context, target, queue, this::isListed),
            this::mostHelpers,
            () -> new DirectoryWorker(context, this, newWriter()));
  }

  /** Only recursive runs rest. */
  private SyncWriter newWriter() {
    return newWriter(isRecursive() ? context.pace().worker(context.throttle()) : null);
  }

  /**
   * A writer for one thread of this run.
   *
   * @param pace null if the writer does not rest by itself
   */
  public SyncWriter newWriter(SyncPace.Worker pace) {
    return new SyncWriter(context, pace, delete -> deletes().add(delete));
  }

  /** The writer of the run's own thread. */
  SyncWriter writer() {
    return writer;
  }

  public SyncTarget target() {
    return target;
  }

  boolean isRecursive() {
    return depth == SyncDepth.ALL;
  }

  public DirectoryQueue queue() {
    return queue;
  }

  public DeleteCollector deletes() {
    return deletes;
  }

  /** The state index before the first request to the store. */
  public long beginIndex() {
    return beginIndex;
  }

  /** The cluster time of the oldest comparison that the run relies on. */
  public synchronized long oldestMillis() {
    return oldestMillis;
  }

  /** Resumes a run that began at this index and time. The ALL mark will carry both. */
  public synchronized void continues(long index, long millis) {
    beginIndex = index;
    oldestMillis = Math.min(oldestMillis, millis);
  }

  /** Directories were added to the queue. */
  void found() {
    crew.found();
  }

  /** The store seems to be failing, so the run deletes nothing. */
  public void distrust() {
    trusted = false;
    context.retries().stop();
  }

  public boolean isTrusted() {
    return trusted;
  }

  /** Marks a directory when the run's deletes are written. */
  public void markLater(DirectorySync.Listed directory) {
    marks.markLater(directory);
  }

  /** A store on this host leaves half of the processors to other work. */
  private int mostHelpers() {
    int half = Runtime.getRuntime().availableProcessors() / 2;
    return isRecursive() ? target.atOnce(context.settings().concurrency(), half) - 1 : 0;
  }

  private boolean isListed(NamespacePath path) {
    return !maySkip() || !(fresh.allBelow(path).exists() || fresh.of(path).exists());
  }

  /** Whether the run skips directories that are fresh. */
  private boolean maySkip() {
    return isRecursive() || fresh.insideOnly();
  }

  /** Whether a directory's whole subtree is fresh. If so, the run relies on that mark. */
  boolean skipsAllBelow(NamespacePath path) {
    return relyOn(fresh.allBelow(path));
  }

  /** Returns the invalid entries of a directory that is otherwise fresh. */
  List<String> invalidEntries(NamespacePath path) {
    Optional<Long> id = directoryId(path);
    if (id.isEmpty()) {
      return List.of();
    }
    try (AppliedView view = context.leadership().view()) {
      List<String> names = StaleEntries.of(view, context.marks(), id.get()).names();
      for (String name : List.copyOf(names)) {
        if (view.mounts().isMountPoint(path.child(name))) {
          // The mount hides this store's entry of that name.
          context.marks().entry(id.get(), name, beginIndex);
          names.remove(name);
        }
      }
      return names;
    }
  }

  /** Whether a directory is fresh. If so, the run relies on that mark. */
  boolean skips(NamespacePath path) {
    return maySkip() && relyOn(fresh.of(path));
  }

  private boolean relyOn(Freshness.Covering compared) {
    if (!compared.exists()) {
      return false;
    }
    skippedAny = true;
    synchronized (this) {
      oldestMillis = Math.min(oldestMillis, compared.millis());
    }
    return true;
  }

  /** The requests and comparisons of a run. */
  interface Comparison {
    void run() throws InterruptedException;
  }

  public void run() throws InterruptedException {
    run(this::compare);
  }

  /** Runs a comparison at or below the run's path, and reports its failure in the progress. */
  void run(Comparison comparison) throws InterruptedException {
    StoreUse use = context.progress().asks(target.store());
    context.observations().begin(context.run(), target.path());
    try (deletes;
        queue) {
      begin();
      comparison.run();
    } catch (UfsException e) {
      context
          .progress()
          .fail(target.path().toString(), e.kind().errorCode().name(), e.getMessage());
    } catch (MetadataException e) {
      context.checkLeading(e);
      context.progress().fail(target.path().toString(), e.code().name(), e.getMessage());
    } finally {
      context.observations().end(context.run());
      use.end();
      context.progress().queue(0);
    }
  }

  private void begin() {
    long millis = context.leadership().clock().millis();
    try (AppliedView view = context.leadership().view()) {
      beginIndex = view.stateIndex();
      marks.begin(view);
    }
    synchronized (this) {
      oldestMillis = millis;
    }
    context
        .run()
        .begin(
            beginIndex, millis, isRecursive() && (isFlat() || fresh.equals(FreshDirectories.NONE)));
  }

  private void compare() throws InterruptedException {
    long index = context.run().beginIndex();
    long millis = context.run().beginMillis();
    if (context.progress().positions().earlier(target.mount().mountId()).isPresent()) {
      context.retries().allow();
    }
    PathSync.Outcome outcome =
        (fresh.insideOnly() || isProvedByListing()) && isFreshItself()
            ? PathSync.Outcome.DIRECTORY
            : new PathSync(context, writer, deletes).run(target);
    writer.finish();
    Coverage covered = new Coverage(target.path(), index, 0);
    boolean present = outcome == PathSync.Outcome.DIRECTORY;
    if (depth != SyncDepth.SELF
        && context.progress().isClean()
        && (present || isKept(target.path()))) {
      covered = directories(present, covered);
    } else {
      trusted &= context.progress().isClean();
      finishDeletes();
      if (outcome.isPresent()) {
        marks.markSelf(index, millis);
      }
    }
    if (context.progress().isWhole()) {
      // A recursive run finds displaced directories as gaps.
      boolean lost = context.run().isDisplaced() && (covered.directoryId() == 0 || !isRecursive());
      context.progress().cover(lost ? Coverage.none(target.path()) : covered);
    }
  }

  /**
   * Whether the listing makes a lookup of its directory unnecessary. A prefix has no attributes,
   * and a listing fails if it does not exist.
   */
  private boolean isProvedByListing() {
    return depth == SyncDepth.CHILDREN
        && context.how().onAccess()
        && !target.store().supportsDirectories();
  }

  /** Whether the path is a directory whose own entry needs no comparison. */
  private boolean isFreshItself() {
    try (AppliedView view = context.leadership().view()) {
      Resolution known =
          context
              .resolver()
              .resolveUnlessBelowFile(view, target.path(), context.caller())
              .orElse(null);
      return known != null
          && known.isDirectory()
          && !context.freshness().mayLackAcls(view, known, target.mount().path(), SyncDepth.SELF)
          && !context
              .freshness()
              .covering(view, known, target.mount().path(), SyncDepth.SELF)
              .invalidated();
    }
  }

  void finishDeletes() throws InterruptedException {
    if (!isOnMount(target.path())) {
      distrust();
      context
          .progress()
          .fail(
              target.path().toString(),
              ErrorCode.NOT_A_MOUNT.name(),
              "The store was unmounted or replaced during the sync; sync the path again");
    }
    if (trusted && !context.progress().isCancelled()) {
      deletes.finish(looksAtAll());
    } else {
      deletes.discard();
    }
    writer.finish();
    deletes.mark();
  }

  /**
   * Whether this run has compared the whole mount. With a guard override, it may skip fresh parts.
   */
  private boolean looksAtAll() {
    return isRecursive()
        && target.isRoot()
        && context.how().refresh()
        && (!skippedAny || context.how().overrideGuard());
  }

  /** Whether listing all keys, in ranges, is cheaper than descending. */
  private boolean isFlat() {
    return isRecursive() && fresh.none() && target.store().supportsFlatListing();
  }

  /**
   * Compares the directories, and returns what that has covered.
   *
   * @param present whether the store has the path; else it is kept for a mount below it
   * @param itself what the lookup of the path has covered
   */
  private Coverage directories(boolean present, Coverage itself) throws InterruptedException {
    Optional<Long> topId = directoryId(target.path());
    if (topId.isEmpty()) {
      finishDeletes();
      return itself;
    }
    if (present && isFlat()) {
      flat.compare(context, this, topId.get());
    } else {
      queue.add(target.path());
    }
    compareQueued();
    long complete = closeGaps(topId.get(), itself.index());
    if (isRecursive()
        && isWhole()
        && writer.isAllSettled()
        && marks.mayMark(target.path(), topId.get(), itself.index())) {
      // Each skipped mark, even an old one, was found to be valid after the run began.
      marks.markLoaded(topId.get(), PutSyncMark.Depth.ALL, oldestMillis(), beginIndex, complete);
    }
    return new Coverage(target.path(), complete, topId.get());
  }

  private void compareQueued() throws InterruptedException {
    try (DirectoryWorker own = new DirectoryWorker(context, this, writer)) {
      crew.work(own);
    }
    finishDeletes();
    marks.markDeferred();
  }

  private boolean isWhole() {
    return trusted && !context.how().dryRun() && context.progress().isWhole();
  }

  /**
   * Compares the subtrees that have arrived or become outdated since an index, until none is left.
   *
   * @return the state index up to which the run has covered them
   */
  private long closeGaps(long topId, long since) throws InterruptedException {
    long complete = since;
    for (int pass = 0; isWhole() && !context.progress().isCancelled(); pass++) {
      long index;
      long gaps;
      try (AppliedView view = context.leadership().view()) {
        if (!PlaceCheck.isInPlace(context, view, target, topId, since)) {
          break;
        }
        Resolution top = context.resolver().resolve(view, target.path(), context.caller());
        index = view.stateIndex();
        // A resumed run has not seen what arrived under an earlier leader.
        gaps =
            new Gaps(view, pass == 0 ? beginIndex : complete, marks::hasListing, queue::add)
                .of(top, depth);
      }
      if (gaps == 0) {
        return index;
      }
      Optional<NamespacePath> returned = context.run().takeReturned();
      if (context.how().onAccess()
          ? System.nanoTime() - context.how().deadlineNanos() >= 0
          : pass == MAX_BACKGROUND_PASSES) {
        returned.ifPresent(context::failReplaced);
        break;
      }
      compareQueued();
      complete = index;
    }
    return complete;
  }

  /** Whether a worker should settle, given the directories and the time since it last did. */
  public static boolean isToSettle(int directories, long settledNanos) {
    return directories >= SyncWriter.MAX_UNSETTLED
        || System.nanoTime() - settledNanos >= SETTLE_NANOS;
  }

  /** Flushes the marks without the usual delay, if the writer has journaled changes. */
  public void journalMarks(SyncWriter writer) {
    if (writer.takeWritten()) {
      context.marks().flush();
    }
  }

  /** Marks directories whose decisions are all applied, and forgets them. */
  public void mark(Deque<DirectorySync.Listed> listed) {
    marks.mark(listed);
  }

  /** Whether a path still belongs to the mount of the run. */
  boolean isOnMount(NamespacePath path) {
    try (AppliedView view = context.leadership().view()) {
      return target.at(path).isOn(view.mounts());
    }
  }

  /** Whether a directory stays, for a mount below it, if the store does not have it. */
  boolean isKept(NamespacePath path) {
    boolean holdsMount;
    try (AppliedView view = context.leadership().view()) {
      holdsMount = target.at(path).isOn(view.mounts()) && view.mounts().holdsMountBelow(path);
    }
    return context.how().refresh() && holdsMount && directoryId(path).isPresent();
  }

  Optional<Long> directoryId(NamespacePath path) {
    try (AppliedView view = context.leadership().view()) {
      Resolution resolution = context.resolver().resolve(view, path, context.caller());
      return resolution.isDirectory() ? Optional.of(resolution.id()) : Optional.empty();
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.NOT_A_DIRECTORY) {
        return Optional.empty();
      }
      throw e;
    }
  }
}

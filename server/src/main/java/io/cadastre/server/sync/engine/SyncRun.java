package io.cadastre.server.sync.engine;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.ComparedDirectories;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.Gaps;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.plan.Planner;
import io.cadastre.server.sync.plan.WindowListing;
import io.cadastre.server.sync.reconcile.InvalidEntries;
import io.cadastre.server.sync.reconcile.PathSync;
import io.cadastre.server.sync.reconcile.PermissionSync;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.StoreUse;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.sync.source.ReadWindow;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** One sync, from its first request to its marks. Used by one thread, which helpers join. */
public final class SyncRun {
  /**
   * Passes over {@link Gaps} in a run that no access waits for, or after its first caller's
   * deadline. The next read closes the rest.
   */
  private static final int MAX_BACKGROUND_PASSES = 3;

  /** The listings that are open at a time. {@link ListingsAhead} bounds their prefetched pages. */
  private static final int WINDOW = 32;

  final SyncTarget target;
  final WorkQueue queue;
  final Planner planner;
  final WindowListing window;
  private final Crew crew;
  private final SyncContext context;
  private final SyncDepth depth;
  private final Demand demand;
  private final Ledger ledger;
  private final Worker own;

  /** Directories whose invalid entries were looked up, and whose listings that has outdated. */
  private final Queue<NamespacePath> outdated = new ConcurrentLinkedQueue<>();

  private final AtomicLong pagesLeft = new AtomicLong(Long.MAX_VALUE);

  private final AtomicLong entriesLeft = new AtomicLong(Long.MAX_VALUE);

  /** Whether the run has reached one of those limits. */
  private volatile boolean spent;

  /** The requests and comparisons of a run. */
  private interface Comparison {
    void run() throws InterruptedException;
  }

  public SyncRun(
      SyncContext context, SyncTarget target, SyncDepth depth, Window window, Demand demand) {
    this.context = context;
    this.target = target;
    this.depth = depth;
    this.demand = demand;
    long millis = context.leadership().clock().millis();
    try (AppliedView view = context.leadership().view()) {
      context.run().begin(view.stateIndex(), millis);
      this.ledger = new Ledger(context, target, view);
    }
    context.run().listsAll = isRecursive() && demand == Demand.EVERYTHING;
    if (isRecursive()) {
      context.run().comparesAllSince = demand.comparesAllSince(context.run().beginIndex());
    }
    this.queue = new WorkQueue(context, this::maxOpen);
    this.window = new WindowListing(context, ledger, target, window, queue);
    this.planner = new Planner(context, ledger, target, demand, isRecursive(), this.window, queue);
    this.crew =
        new Crew(
            context.pool(), target.mount().mountId(), queue, this::maxHelpers, this::newWorker);
    this.own = newWorker();
  }

  boolean isRecursive() {
    return depth == SyncDepth.ALL;
  }

  /** Only recursive runs rest. */
  private Worker newWorker() {
    return new Worker(
        context, ledger, this, isRecursive() ? context.pace().worker(context.throttle()) : null);
  }

  /** A store on this host leaves half of the processors to other work. */
  private int maxHelpers() {
    int half = Runtime.getRuntime().availableProcessors() / 2;
    return isRecursive() ? target.atOnce(context.settings().concurrency(), half) - 1 : 0;
  }

  private int maxOpen() {
    if (planner.isFlat() && !context.how().onAccess()) {
      return planner.wantedRanges();
    }
    if (target.hasOnlyPrefixes() && context.how().onAccess() && !context.run().limited) {
      // Unlike ranges of names, ranges of keys are repeated after a timeout.
      return Math.max(ReadWindow.of(context, target), isRecursive() ? WINDOW : 1);
    }
    return target.atOnce(
        WINDOW, context.pace().givesWay() ? 1 : Runtime.getRuntime().availableProcessors());
  }

  /** Compares the run's path, down to its depth. */
  public void run() throws InterruptedException {
    run(this::compare);
  }

  /** Compares a directory's permissions, and syncs the directory only if they differ. */
  public void comparePermissions(ComparedDirectories compared) throws InterruptedException {
    if (new PermissionSync(context, target).differs(compared)) {
      run();
    }
  }

  /**
   * For a read-ahead or a sample, whose directories may be much larger than estimated. The rest
   * stays due.
   */
  public SyncRun limitedTo(int pages) {
    context.run().limited = true;
    pagesLeft.set(pages);
    return this;
  }

  /** As {@link #limitedTo}, and requests no page beyond the limit. */
  public SyncRun strictlyLimitedTo(int pages) {
    context.run().tentative = true;
    return limitedTo(pages);
  }

  /** For a call, whose retry can use what the run has done. */
  public SyncRun outlivingCallers() {
    context.run().outlivesCallers = depth != SyncDepth.SELF;
    return this;
  }

  /** As {@link #limitedTo}, for about this many entries. */
  public SyncRun limitedToEntries(long entries) {
    context.run().limited |= entries < Long.MAX_VALUE;
    entriesLeft.set(entries);
    return this;
  }

  /**
   * Compares subdirectories of the run's path by one range, but not the entries beside them.
   *
   * @return the mean number of files in a directory
   */
  public long compareSiblings(List<String> names) throws InterruptedException {
    context.retries().stop();
    runOnPart(() -> {
      context
          .directoryId(target.path())
          .ifPresent(id -> planner.listSiblings(target, id, List.of(KeyRange.around(names))));
      work(false);
      // Followers can then serve these directories.
      context.buffer().flush();
    });
    return context.progress().sum(Count.FILES)
        / Math.max(1, context.progress().sum(Count.DIRECTORIES));
  }

  /** Compares the keys of one range below the run's path, which is a known directory. */
  public void compareKeys(KeyRange range) throws InterruptedException {
    runOnPart(() -> {
      context.directoryId(target.path()).ifPresent(id -> planner.listPart(target, id, range));
      work(false);
    });
  }

  /** A change that the run finds must not outdate the rest of the subtree, which it never lists. */
  private void runOnPart(Comparison comparison) throws InterruptedException {
    context.run().comparesAllSince = OptionalLong.empty();
    run(comparison);
  }

  /** Looks up invalid entries below the run's path, with at most this many requests at a time. */
  public void compareEntries(List<NamespacePath> invalid, int concurrency)
      throws InterruptedException {
    run(() -> {
      InvalidEntries entries = new InvalidEntries(own.lookups);
      try {
        entries.compare(target, invalid, concurrency);
        // Each removal has its own response, so the failure of another lookup does not put it
        // in doubt.
        ledger.finishDeletes(own.writer);
      } finally {
        entries.reportFailures();
      }
    });
  }

  /**
   * The invalid entries of a directory were looked up, which may have shown that it needs a
   * listing.
   */
  void lookedUp(NamespacePath directory) {
    try (AppliedView view = context.leadership().view()) {
      if (context
          .directory(view, directory)
          .filter(found ->
              Overrides.ofListing(context.marks().facts().state(view, found.id())).outdated()
                      > context.run().beginIndex()
                  && demand.of(view, found).listing())
          .isPresent()) {
        outdated.add(directory);
      }
    }
  }

  /** Counts a page after which more follow. */
  boolean wantsMore(Page page) {
    if (pagesLeft.decrementAndGet() <= 0 || entriesLeft.addAndGet(-page.entries().size()) <= 0) {
      spent = true;
    }
    return !spent;
  }

  boolean isSpent() {
    return spent;
  }

  /** Whether the finished run has neither reached its limit nor missed an entry. */
  public boolean isComplete() {
    return !spent && context.progress().isWhole();
  }

  /** Reports a failure in the progress. */
  private void run(Comparison comparison) throws InterruptedException {
    StoreUse use = context.progress().asks(target.store());
    context
        .observations()
        .begin(context.run(), target.mount().mountId(), target.path(), depth != SyncDepth.SELF);
    try (ledger;
        queue) {
      comparison.run();
    } catch (UfsException e) {
      context.progress().fail(target.path(), e.kind().errorCode(), e.getMessage());
    } catch (MetadataException e) {
      context.checkLeading(e);
      context.progress().fail(target.path(), e.code(), e.getMessage());
    } finally {
      context.observations().end(context.run());
      use.end();
    }
  }

  private void compare() throws InterruptedException {
    SyncProgress progress = context.progress();
    Page nothing = Page.ofNothing(context.run().beginIndex(), context.run().beginMillis());
    checkLengthyChanges();
    if (progress.positions().earlier(target.mount().mountId()).isPresent()) {
      context.retries().allow();
    }
    boolean lookup = needsLookup();
    PathSync.Outcome outcome = lookup ? own.lookups.run(target) : PathSync.Outcome.DIRECTORY;
    Optional<Long> topId =
        context
            .directoryId(target.path())
            .filter(id -> depth != SyncDepth.SELF && progress.isClean());
    Coverage covered = new Coverage(target.path(), nothing.index(), 0);
    if (topId.isPresent() && (outcome == PathSync.Outcome.DIRECTORY || context.isKept(target))) {
      if (outcome == PathSync.Outcome.DIRECTORY) {
        queue.add(target.path());
      } else {
        own.reconciler.compareIfKept(target, topId.get(), nothing);
      }
      work(isRecursive());
      while (ledger.isWhole() && context.unsettled().isEmpty() && window.resume()) {
        work(false);
      }
      long complete =
          window.hasBegun() || spent ? nothing.index() : closeGaps(topId.get(), nothing.index());
      covered = new Coverage(target.path(), complete, topId.get(), window.upTo());
      if (isRecursive()) {
        ledger.markSubtree(topId.get(), covered.index());
      }
    } else {
      if (!progress.isClean()) {
        ledger.distrust();
      }
      ledger.finishDeletes(own.writer);
      if (outcome.isPresent()) {
        ledger.markSelf();
      }
      if (topId.filter(this::staysForWriter).isPresent()) {
        covered = new Coverage(target.path(), nothing.index(), topId.get());
      }
    }
    checkLengthyChanges();
    if (progress.isWhole()) {
      // A recursive run finds displaced directories as gaps.
      boolean lost = context.run().displaced && (covered.directoryId() == 0 || !isRecursive());
      // Another run may have deleted the known directory because of an older response.
      lost |=
          (covered.directoryId() != 0 || !lookup) && context.directoryId(target.path()).isEmpty();
      progress.cover(lost ? Coverage.none(target.path()) : covered);
    }
  }

  /** Such a directory has lost its other entries, and no further run would remove it. */
  private boolean staysForWriter(long id) {
    try (AppliedView view = context.leadership().view()) {
      return context.directory(view, target.path()).filter(top -> top.id() == id).isPresent()
          && view.totals(id).incompleteFiles() > 0;
    }
  }

  /**
   * Whether the path's own entry must be compared. It need not be if its listing is fresh, or if it
   * is a prefix, which has no attributes and exists if it has keys.
   */
  private boolean needsLookup() {
    try (AppliedView view = context.leadership().view()) {
      Resolution top =
          depth == SyncDepth.SELF ? null : context.directory(view, target.path()).orElse(null);
      NamespacePath mountPoint = target.mount().path();
      return top == null
          || context.marks().mayLackAcls(view, top, mountPoint, SyncDepth.SELF)
          || context.marks().isInvalid(view, top, mountPoint)
          || (!(context.how().isForCaller() && target.hasOnlyPrefixes())
              && demand.of(view, top).fresh() == Demand.Fresh.NOTHING);
    }
  }

  /**
   * Works until the queue is empty, and then writes the deletes.
   *
   * @param subtree whether the queue covers the run's whole subtree
   */
  private void work(boolean subtree) throws InterruptedException {
    crew.work(own);
    if (!outdated.isEmpty()) {
      List.copyOf(outdated).forEach(queue::add);
      crew.work(own);
      outdated.clear();
    }
    for (Ledger.Doubt doubt : ledger.endListings()) {
      Optional<Long> known = context.directoryId(doubt.path());
      PathSync.Outcome now = own.lookups.resolve(target.at(doubt.path()));
      // No page had the entries of a directory that exists again.
      if (now == PathSync.Outcome.DIRECTORY
          && known.isPresent()
          && known.equals(context.directoryId(doubt.path()))) {
        own.writer.returned(doubt.path(), known.get());
      }
    }
    ledger.finishDeletes(own.writer);
  }

  /**
   * Compares the subtrees that have arrived or become outdated since an index, until none is left.
   *
   * @return the state index up to which the run has covered them
   */
  private long closeGaps(long topId, long since) throws InterruptedException {
    long complete = since;
    for (int pass = 0; ledger.isWhole() && !context.progress().isCancelled(); pass++) {
      long index;
      try (AppliedView view = context.leadership().view()) {
        if (!PlaceCheck.isInPlace(context, view, target, topId, since)) {
          break;
        }
        index = view.stateIndex();
        // A resumed run has not seen what arrived under an earlier leader.
        Gaps gaps =
            new Gaps(
                view,
                context.marks(),
                pass == 0 ? context.run().beginIndex() : complete,
                queue::add);
        if (gaps.of(context.directory(view, target.path()).orElseThrow(), depth) == 0) {
          return index;
        }
      }
      Optional<NamespacePath> returned =
          Optional.ofNullable(context.run().returned.getAndSet(null));
      if (pass >= MAX_BACKGROUND_PASSES
          && (!context.how().onAccess()
              || System.nanoTime() - context.how().deadlineNanos() >= 0)) {
        returned.ifPresent(context::failReplaced);
        break;
      }
      work(isRecursive());
      complete = index;
    }
    return complete;
  }

  /**
   * During a lengthy rename or delete, reads show the state before it, and nothing is synced there.
   * A difference in its source, or in a directory above its paths, may be another program's, so the
   * caller gets a warning.
   *
   * @throws MetadataException LOCK_TIMEOUT if a caller needs a part of that state that was never
   *     loaded
   */
  private void checkLengthyChanges() {
    if (!context.how().onAccess()) {
      return;
    }
    context.leadership().intents().stepped().stream()
        .filter(SteppedIntent::isLengthy)
        .forEach(context.run()::overlaps);
    NamespacePath skipped = context.run().skippedSource;
    if (skipped != null) {
      String reason = "not synced while a large rename or delete of " + skipped + " is running";
      context
          .progress()
          .unreadable(target.path().toString(), ErrorCode.LOCK_TIMEOUT.name(), reason, true);
    }
    for (NamespacePath source : context.run().lengthySources) {
      boolean inside = source.isPrefixOf(target.path());
      if (inside || (isRecursive() && target.path().isPrefixOf(source))) {
        try (AppliedView view = context.leadership().view()) {
          if (!context
              .resolve(view, inside ? target.path() : source)
              .map(top -> isLoaded(view, top, source))
              .orElse(true)) {
            throw new MetadataException(
                ErrorCode.LOCK_TIMEOUT,
                "a large rename or delete of "
                    + source
                    + " is running, and this part was never loaded; retry when it has ended");
          }
        }
      }
    }
  }

  private boolean isLoaded(AppliedView view, Resolution top, NamespacePath source) {
    if (!top.exists()) {
      int deepest = top.existingDepth();
      return deepest < source.depth()
          || context.marks().isListed(view, top.directories().get(deepest).id());
    }
    if (!top.isDirectory() || depth == SyncDepth.SELF) {
      return true;
    }
    return context.marks().isListed(view, top.id())
        && (!isRecursive()
            || context.marks().wasLoaded(view, top, target.mount().path(), SyncDepth.ALL)
            || EntryCounter.allRows(
                view,
                top.id(),
                row ->
                    !InodeRow.isDirectory(row)
                        || context.marks().isListed(view, InodeRow.id(row))));
  }
}

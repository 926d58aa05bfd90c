package io.cadastre.server.sync.service;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.PatternStep;
import io.cadastre.server.sync.freshness.PatternStep.Match;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.pool.InTurn;
import io.cadastre.server.sync.queue.SharedRuns;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The syncs of a listing with a pattern, on the leader. It walks the {@link PatternStep}s depth
 * first, and syncs each like the ordinary read that it stands for. In a bucket, a {@link RangeSync}
 * replaces many steps where that takes fewer requests. It holds one chunk of names for each level,
 * and never blocks.
 *
 * <p>A directory can arrive behind the walk. So if the subtree has changed in such a way, another
 * pass syncs the steps that have moved or are not loaded.
 *
 * <p>After four passes the read is answered anyway, so that a busy subtree cannot starve it.
 */
final class PatternSync implements Awaited {
  /** In a subtree that keeps changing, the read accepts the arrivals during its last pass. */
  private static final int MAX_PASSES = 4;

  /** Beyond this bound, a later pass repeats the syncs that have left no mark. */
  private static final int MAX_UNMARKED = 10_000;

  private static final int MAX_CONCURRENT_STEPS = 8;
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final AccessSync.Parts parts;
  private final Leadership leadership;
  private final User user;
  private final Query whole;
  private final Freshness freshness;
  private final SyncRules rules;

  private final Set<Awaited> running = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Progress> ended = new AtomicReference<>(new Progress(0, 0));
  private final AtomicReference<String> staleReason = new AtomicReference<>("");

  /** The directories whose sync has left no mark, such as the window of a large one. */
  private final Set<NamespacePath> unmarked = ConcurrentHashMap.newKeySet();

  private final RangeBudget exactBudget = new RangeBudget(true);
  private final RangeBudget cachedBudget = new RangeBudget(false);
  private volatile long untilNanos;
  private int passes;

  /** The time at which a scope's age became the interval of all steps; otherwise 0. */
  private long agedMillis;

  /** The state index at which the previous pass began. */
  private long previousIndex;

  PatternSync(
      AccessSync.Parts parts, Leadership leadership, User user, Query whole, long untilNanos) {
    this.parts = parts;
    this.leadership = leadership;
    this.user = user;
    this.untilNanos = untilNanos;
    this.freshness = parts.freshness(leadership);
    this.rules = freshness.rules();
    this.whole = MountFreshness.isScoped(whole.options()) ? inScope(whole) : whole;
  }

  /**
   * The flat listings of an exact read are the cheapest way to sync a pattern. So a scope's age
   * applies to the whole pattern only if it leaves nothing due.
   */
  private Query inScope(Query query) {
    long now = leadership.clock().millis();
    Query aged = parts.scopes().resolve(leadership, user, query, now);
    try (AppliedView view = leadership.view()) {
      if (!PatternStep.all(view, rules, aged, step -> freshness.check(view, step, now).isFresh())) {
        return query;
      }
    }
    agedMillis = now;
    return aged;
  }

  /** When the interval of a step ends. A scope's first marks would expire during the walk. */
  private long sinceMillis() {
    return agedMillis > 0 ? agedMillis : leadership.clock().millis();
  }

  @Override
  public Progress keepWaiting(long nanos) {
    untilNanos = nanos;
    return running.stream().map(one -> one.keepWaiting(nanos)).reduce(ended.get(), Progress::plus);
  }

  @Override
  public CompletableFuture<Verdict> next() {
    Coverage begun;
    try (AppliedView view = leadership.view()) {
      begun = Coverage.ofSubtree(view, freshness, whole.path());
    }
    return PatternStep.first(whole)
        .map(this::visit)
        .orElse(DONE)
        .thenCompose(unused -> afterPass(begun));
  }

  private CompletableFuture<Verdict> afterPass(Coverage begun) {
    boolean holds;
    try (AppliedView view = leadership.view()) {
      holds = freshness.holds(view, begun, whole);
    }
    previousIndex = begun.index();
    return holds || ++passes == MAX_PASSES
        ? CompletableFuture.completedFuture(
            Verdict.answer(staleReason.get(), holds ? List.of(begun) : List.of()))
        : next();
  }

  /** Syncs a step, and those below it. */
  private CompletableFuture<Void> visit(PatternStep step) {
    if (whole.options().getAllowStale() && System.nanoTime() - untilNanos >= 0) {
      staleReason.compareAndSet("", "the sync of " + whole.path() + " did not end in time");
      return DONE;
    }
    if (passes > 0) {
      return missed(step)
          .map(query -> sync(step, query))
          .orElse(DONE)
          .thenCompose(unused -> descend(step));
    }
    return syncFlat(step)
        .thenCompose(covered ->
            covered ? DONE : sync(step, step.query()).thenCompose(unused -> descend(step)));
  }

  /** What a later pass must sync of a step. */
  private Optional<Query> missed(PatternStep step) {
    Query query = step.query();
    try (AppliedView view = leadership.view()) {
      Resolution directory = rules.directory(view, step.directory()).orElse(null);
      if (directory == null) {
        return Optional.empty();
      }
      if (rules.directoriesTo(view, step.directory()).stream()
          .anyMatch(above ->
              freshness.marks().facts().state(view, above.id()).reparentIndex() > previousIndex)) {
        return Optional.of(query);
      }
      return query.depth() == SyncDepth.SELF || unmarked.contains(step.directory())
          ? Optional.empty()
          : unloaded(view, query);
    }
  }

  /** The same read at any age; empty if it needs no sync. */
  private Optional<Query> unloaded(AppliedView view, Query query) {
    SyncOptions.Builder options =
        query.options().toBuilder()
            .setIntervalMillis(MountFreshness.UNLIMITED)
            .clearFreshTables()
            .clearScope();
    if (rules.loadType(view, query.path(), query.options()) == LoadType.ALWAYS) {
      options.setLoadType(LoadType.ONCE);
    }
    Query atAnyAge =
        new Query(query.path(), query.depth(), options.build(), false).within(query.window());
    return isDue(view, atAnyAge) ? Optional.of(atAnyAge) : Optional.empty();
  }

  private boolean isDue(AppliedView view, Query query) {
    return !freshness.check(view, query, sinceMillis()).isFresh();
  }

  private CompletableFuture<Void> sync(PatternStep step, Query query) {
    SharedRuns.Wait wait = new SharedRuns.Wait(sinceMillis(), deadline());
    return await(new AccessSync(parts, leadership, user, query, wait, false))
        .handle((verdict, failure) -> {
          if (failure != null) {
            skip(query, MetadataExceptions.unwrap(failure));
            rememberIfUnmarked(step);
          } else if (!query.window().prefix().isEmpty()) {
            rememberIfUnmarked(step);
          }
          return null;
        });
  }

  private void skip(Query query, MetadataException failure) {
    if (failure.code() != ErrorCode.STORE_REFUSED
        || !query.options().getSkipRefused()
        || query.path().equals(whole.path())
        || !maySkip(query.path())) {
      throw failure;
    }
    staleReason.compareAndSet("", failure.getMessage());
  }

  /**
   * A shell's glob skips a closed directory, such as lost+found. A bucket's own clients fail
   * instead, and known entries that cannot be compared must not be shown.
   */
  private boolean maySkip(NamespacePath path) {
    try (AppliedView view = leadership.view()) {
      return view.mounts().resolve(path).filter(on -> on.mount().isBucket()).isEmpty()
          && rules
              .resolve(view, path)
              .filter(found -> found.exists())
              .filter(found -> !found.isDirectory() || InodeRow.childCount(found.row()) > 0)
              .isEmpty();
    }
  }

  private void rememberIfUnmarked(PatternStep step) {
    try (AppliedView view = leadership.view()) {
      if (unmarked.size() < MAX_UNMARKED && unloaded(view, step.query()).isPresent()) {
        unmarked.add(step.directory());
      }
    }
  }

  /** The walk continues for a while without a caller, whose retry can resume the wait. */
  private long deadline() {
    long until = untilNanos;
    long late = System.nanoTime() - until;
    if (late >= SyncContext.GRACE.toNanos()) {
      throw new MetadataException(
          ErrorCode.DEADLINE_EXCEEDED,
          "The call's time ran out while " + whole.path() + " was synced; use a longer timeout");
    }
    return late < 0 ? until : until + SyncContext.GRACE.toNanos();
  }

  private CompletableFuture<Verdict> await(Awaited sync) {
    running.add(sync);
    return DONE.thenCompose(unused -> sync.next())
        .whenComplete((verdict, failure) -> {
          running.remove(sync);
          ended.accumulateAndGet(sync.keepWaiting(untilNanos), Progress::plus);
          if (verdict != null) {
            staleReason.compareAndSet("", verdict.staleReason());
          }
        });
  }

  /**
   * On an exact bucket, covers a step and all below it by one flat listing, where the bucket's own
   * clients would send no fewer requests.
   *
   * @return whether it has
   */
  private CompletableFuture<Boolean> syncFlat(PatternStep step) {
    NamespacePath directory = step.directory();
    String prefix = step.pattern().at(step.level()).prefix();
    boolean subtree = step.pattern().endsInSubtree() && !step.isLast();
    Read parent = null;
    try (AppliedView view = leadership.view()) {
      subtree = subtree && flatRead(view, directory).filter(PatternSync::isExact).isPresent();
      if (!subtree
          && !directory.equals(whole.path())
          && step.query().depth() != SyncDepth.SELF
          && rules.directoryId(view, directory).isEmpty()) {
        parent =
            flatRead(view, directory.parent())
                .filter(read -> isExact(read) && read.isDirectory() && hasRanges(read))
                .orElse(null);
      }
    }
    if (subtree && prefix.isEmpty()) {
      return sync(step, step.subtree()).thenApply(unused -> true);
    }
    if (subtree) {
      return sync(step, new Query(directory, SyncDepth.SELF, whole.options()))
          .thenCompose(unused -> syncPrefix(step, prefix));
    }
    // The listing of a directory that is not loaded would need a lookup first.
    return parent == null
        ? CompletableFuture.completedFuture(false)
        : covers(range(parent).ofKeys(KeyRange.around(List.of(directory.name())), 1));
  }

  private CompletableFuture<Boolean> syncPrefix(PatternStep step, String prefix) {
    Read read;
    try (AppliedView view = leadership.view()) {
      read = flatRead(view, step.directory()).filter(this::hasRanges).orElse(null);
    }
    if (read == null || !read.isDirectory()) {
      return CompletableFuture.completedFuture(read != null);
    }
    return covers(range(read).ofKeys(KeyRange.withPrefix(prefix), RangeSync.UNLIMITED))
        .whenComplete((covered, failure) -> rememberIfUnmarked(step));
  }

  private RangeSync range(Read directory) {
    return new RangeSync(parts, leadership, user, directory, deadline());
  }

  private CompletableFuture<Boolean> covers(RangeSync range) {
    return await(range).thenApply(unused -> range.isComplete());
  }

  /** The read of a bucket's directory, if a flat listing may pass through everything below it. */
  private Optional<Read> flatRead(AppliedView view, NamespacePath directory) {
    return rules
        .read(view, new Query(directory, SyncDepth.CHILDREN, whole.options()))
        .filter(read -> read.mount().mount().isBucket() && !read.mount().mount().inactive())
        .filter(read -> !view.mounts().holdsMountBelow(directory))
        .filter(
            read -> view.policies().under(directory).keySet().stream().allMatch(directory::equals));
  }

  private boolean hasRanges(Read read) {
    return !whole.options().getAllowStale() && RangeSync.isPossible(parts, leadership, read);
  }

  private static boolean isExact(Read read) {
    return read.interval() == MountFreshness.EXACT;
  }

  private CompletableFuture<Void> descend(PatternStep step) {
    return step.isLast() ? DONE : repeat(new Subdirectories(step)::next);
  }

  /** Runs an action until it returns false. A loop, because thousands may complete immediately. */
  private static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> action) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    repeat(action, done);
    return done;
  }

  private static void repeat(
      Supplier<CompletableFuture<Boolean>> action, CompletableFuture<Void> done) {
    CompletableFuture<Boolean> more;
    do {
      more = DONE.thenCompose(unused -> action.get());
    } while (more.isDone() && !more.isCompletedExceptionally() && more.join());
    var unused =
        more.whenComplete((again, failure) -> {
          if (failure != null) {
            done.completeExceptionally(failure);
          } else if (again) {
            repeat(action, done);
          } else {
            done.complete(null);
          }
        });
  }

  /** Syncs the steps in the matching subdirectories of one step, in the order of their names. */
  private final class Subdirectories {
    /** The single steps that are started together. A failure stops the walk after them. */
    private static final int MAX_SINGLES = 64;

    private final PatternStep step;
    private List<Match> chunk = List.of();
    private int next;

    /** The directories before this index were in a range that has failed. */
    private int singlesUntil;

    Subdirectories(PatternStep step) {
      this.step = step;
    }

    /** Syncs one range or some single steps, and returns whether there may be more. */
    CompletableFuture<Boolean> next() {
      List<PatternStep> singles = new ArrayList<>();
      RangeBudget.Range range = null;
      Read flat;
      boolean readsAhead;
      try (AppliedView view = leadership.view()) {
        flat =
            flatRead(view, step.directory())
                .filter(read -> passes == 0 && hasRanges(read) && !budget(read).isSpent())
                .orElse(null);
        readsAhead = rules.interval(view, step.directory(), whole.options()) > 0;
        if (next == chunk.size() && !readChunk(view, flat != null)) {
          return CompletableFuture.completedFuture(false);
        }
        while (next < chunk.size() && singles.size() < MAX_SINGLES) {
          range = flat == null || next < singlesUntil ? null : plan(view, flat);
          if (range != null) {
            break;
          }
          step.below(chunk.get(next++).name()).ifPresent(singles::add);
        }
      }
      return range != null && singles.isEmpty()
          ? syncRange(flat, range)
          : visitAll(singles, readsAhead);
    }

    private boolean readChunk(AppliedView view, boolean sized) {
      String after = chunk.isEmpty() ? "" : chunk.get(chunk.size() - 1).name();
      chunk = step.matches(view, rules, after, sized ? RangeBudget.PAGE_KEYS : 0);
      next = 0;
      singlesUntil = 0;
      return !chunk.isEmpty();
    }

    private RangeBudget budget(Read read) {
      return isExact(read) ? exactBudget : cachedBudget;
    }

    private RangeBudget.Range plan(AppliedView view, Read flat) {
      return budget(flat).plan(chunk, next, index -> keys(view, flat, chunk.get(index)));
    }

    /** On a mount that caches, a range has only due directories whose size is known. */
    private long keys(AppliedView view, Read flat, Match match) {
      Optional<PatternStep> below = step.below(match.name());
      if (below.isEmpty() || !(isExact(flat) || isDue(view, below.get().query()))) {
        return RangeBudget.ALONE;
      }
      Resolution found = rules.directory(view, step.directory().child(match.name())).orElse(null);
      if (found == null) {
        return RangeBudget.ALONE;
      }
      TotalsRow totals = view.totals(found.id());
      boolean known =
          totals.directories() == 0
              ? freshness.marks().isListed(view, found.id())
              : freshness.marks().wasLoaded(view, found, flat.mountPoint(), SyncDepth.ALL);
      if (known) {
        return PatternStep.keys(totals);
      }
      return isExact(flat) ? exactBudget.guess(totals) : RangeBudget.ALONE;
    }

    private CompletableFuture<Boolean> syncRange(Read flat, RangeBudget.Range planned) {
      List<String> names = chunk.subList(next, planned.end()).stream().map(Match::name).toList();
      RangeSync range = range(flat).ofSiblings(names, planned.maxPages());
      return covers(range)
          .thenApply(covered -> {
            if (covered) {
              budget(flat).completed(names.size(), range.requests(), range.files());
              next = planned.end();
            } else {
              budget(flat).wasted(range.requests());
              singlesUntil = planned.end();
            }
            return true;
          });
    }

    /**
     * Only the last level is concurrent, or the levels would multiply. The read-ahead of a positive
     * interval is concurrent itself, and needs the directories in order.
     */
    private CompletableFuture<Boolean> visitAll(List<PatternStep> steps, boolean readsAhead) {
      boolean concurrent = !readsAhead && steps.stream().allMatch(PatternStep::isLast);
      AtomicReference<Throwable> failed = new AtomicReference<>();
      return InTurn.ask(
              steps,
              concurrent ? Math.min(parts.concurrency(), MAX_CONCURRENT_STEPS) : 1,
              one ->
                  failed.get() != null
                      ? DONE
                      : DONE.thenCompose(unused -> visit(one))
                          .whenComplete((unused, failure) -> failed.compareAndSet(null, failure)))
          .thenCompose(unused ->
              failed.get() == null
                  ? CompletableFuture.completedFuture(true)
                  : CompletableFuture.failedFuture(failed.get()));
    }
  }
}

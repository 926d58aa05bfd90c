package io.cadastre.server.sync;

import com.codahale.metrics.Counter;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.ahead.NextSiblings;
import io.cadastre.server.sync.ahead.Walk;
import io.cadastre.server.sync.freshness.FreshDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.StoreNeeds;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.traversal.SiblingSync;
import io.cadastre.server.sync.traversal.SiblingSync.Directory;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Resolution;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Syncs the next due directories when callers list neighbors, as a query does with the partitions
 * of a table. It only writes marks earlier: whether a read is fresh is decided as always. So it
 * needs a positive sync interval. Thread-safe; used on the leader.
 */
final class ReadAhead {
  private static final int MAX_WALKS = 256;

  private final SyncRuns runs;
  private final StoreNeeds needs;
  private final SyncMemory memory;
  private final int maxBatches;
  private final Counter started;
  private final Counter used;

  // By the id of the parent directory. Evicts on the thread that inserts.
  private final Cache<Long, Walk> walks =
      Caffeine.newBuilder().maximumSize(MAX_WALKS).executor(Runnable::run).build();

  /**
   * A caller's listing of one directory.
   *
   * @param untilNanos when the caller stops waiting for the store
   */
  record Listing(Leadership leadership, AppliedView view, StoreNeeds.Read read, long untilNanos) {
    Resolution target() {
      return read.target();
    }
  }

  /**
   * @param maxBatches how many requests may be ahead of the callers in one directory; 0 for none
   */
  ReadAhead(SyncRuns runs, StoreNeeds needs, SyncMemory memory, int maxBatches, Metrics metrics) {
    this.runs = runs;
    this.needs = needs;
    this.memory = memory;
    this.maxBatches = maxBatches;
    this.started = metrics.counter(MetricNames.SYNC_READ_AHEAD_DIRECTORIES);
    this.used = metrics.counter(MetricNames.SYNC_READ_AHEAD_USED);
  }

  /** Whether a read is a listing of a known directory that has siblings on its mount. */
  boolean concerns(StoreNeeds.Read read) {
    return maxBatches > 0
        && read.depth() == SyncDepth.CHILDREN
        && read.interval() > 0
        && read.options().getLoadType() != LoadType.ALWAYS
        && read.target() != null
        && read.target().isDirectory()
        && !read.mount().isMountPoint();
  }

  /** Takes note of a listing that needs no sync, and keeps ahead of its walk. */
  void fresh(Listing listing) {
    Walk walk = walks.getIfPresent(listing.target().parentId());
    if (walk != null) {
      synchronized (walk) {
        walk.batchOf(listing.target().id()).ifPresent(batch -> hit(listing, walk, batch));
      }
    }
  }

  /**
   * Takes note of a listing that is due.
   *
   * @return the end of the run that is reading its directory, if there is one. The caller must then
   *     check again whether it is due
   */
  Optional<CompletableFuture<?>> due(Listing listing) {
    Resolution target = listing.target();
    if (runs.kindOf(listing.read().mount().mount()) == SyncRuns.StoreKind.IMMEDIATE) {
      return Optional.empty();
    }
    Walk walk = walks.get(target.parentId(), id -> new Walk(maxBatches));
    synchronized (walk) {
      if (!walk.isReading(target.id())) {
        long nextId = NextSiblings.idAfter(listing.view(), target.parentId(), target.path().name());
        if (!walk.miss(target.id(), nextId, listing.leadership().clock().millis())) {
          return Optional.empty();
        }
        fill(listing, walk, true);
      }
      Optional<Walk.Batch> batch = walk.batchOf(target.id());
      batch.ifPresent(found -> hit(listing, walk, found));
      return batch.map(Walk.Batch::done);
    }
  }

  /** A listing has waited for a run, and is still due. */
  void waitedInVain(StoreNeeds.Read read) {
    Walk walk = walks.getIfPresent(read.target().parentId());
    if (walk != null) {
      synchronized (walk) {
        walk.waitedInVain();
      }
    }
  }

  private void hit(Listing listing, Walk walk, Walk.Batch batch) {
    boolean first = batch.isUnused();
    walk.hit(batch, listing.target().id());
    used.inc();
    if (first) {
      fill(listing, walk, false);
    }
  }

  /**
   * Starts as many batches as the walk has earned.
   *
   * @param own whether to start just one, which replaces the caller's own sync
   */
  private void fill(Listing listing, Walk walk, boolean own) {
    AppliedView view = listing.view();
    Resolution target = listing.target();
    boolean flat = runs.kindOf(listing.read().mount().mount()) == SyncRuns.StoreKind.BUCKET;
    Freshness freshness = memory.freshness(listing.leadership());
    try (NextSiblings siblings =
        new NextSiblings(
            view,
            target,
            walk,
            flat,
            path -> isDue(listing, path),
            // A caller's miss shows that what the finished batches have read may be due again.
            own ? walk::isReading : id -> id == target.id() || walk.batchOf(id).isPresent(),
            id -> freshness.listing(view, id).exists())) {
      boolean more = own || walk.hasRoom();
      while (more) {
        List<Directory> batch = siblings.next();
        more = !batch.isEmpty() && start(listing, walk, batch, flat) && !own && walk.hasRoom();
      }
    }
  }

  private boolean isDue(Listing listing, NamespacePath path) {
    Leadership leadership = listing.leadership();
    Freshness freshness = memory.freshness(leadership);
    return eligible(listing.view(), listing.read(), path)
        .filter(
            read ->
                needs
                    .of(listing.view(), read, freshness, null, leadership.clock().millis())
                    .refresh())
        .isPresent();
  }

  /** The listing of another path with the caller's options, if it may be read ahead. */
  private Optional<StoreNeeds.Read> eligible(
      AppliedView view, StoreNeeds.Read origin, NamespacePath path) {
    return needs
        .read(view, path, SyncDepth.CHILDREN, origin.options())
        .filter(read -> read.mount().mount().mountId() == origin.mount().mount().mountId())
        .filter(this::concerns);
  }

  /** Returns false if no thread is free. */
  private boolean start(Listing listing, Walk walk, List<Directory> directories, boolean flat) {
    Leadership leadership = listing.leadership();
    StoreNeeds.Read read = listing.read();
    // A caller who waits for this run needs time for its own sync if the run fails.
    long now = System.nanoTime();
    How how = How.accessing(true, now + (listing.untilNanos() - now) / 2);
    SyncContext context = runs.context(leadership, new SyncProgress(), how);
    Optional<CompletableFuture<SyncProgress>> run =
        flat
            ? runs.runIfIdle(
                context,
                read.mount(),
                read.path().parent(),
                parent -> compareFlat(context, parent, read, walk, directories))
            : runs.runIfIdle(
                context,
                read.mount(),
                directories.get(0).path(),
                SyncRuns.comparison(context, SyncDepth.CHILDREN, FreshDirectories.NONE));
    if (run.isEmpty()) {
      return false;
    }
    String last = directories.get(directories.size() - 1).path().name();
    walk.started(
        new Walk.Batch(
            directories.stream().map(Directory::id).toList(),
            run.get().handle((progress, failure) -> null)),
        NextSiblings.idAfter(listing.view(), listing.target().parentId(), last),
        leadership.clock().millis());
    started.inc(directories.size());
    return true;
  }

  private void compareFlat(
      SyncContext context,
      SyncTarget parent,
      StoreNeeds.Read origin,
      Walk walk,
      List<Directory> directories)
      throws InterruptedException {
    SiblingSync sync =
        new SiblingSync(
            context,
            parent,
            path -> {
              try (AppliedView view = context.leadership().view()) {
                return eligible(view, origin, path).isPresent();
              }
            });
    int meanKeys = sync.run(directories);
    synchronized (walk) {
      walk.measured(meanKeys);
    }
  }
}

package io.cadastre.server.sync.trigger;

import com.codahale.metrics.Counter;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.plan.NextSiblings;
import io.cadastre.server.sync.plan.Walk;
import io.cadastre.server.sync.queue.SharedRuns;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Resolution;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Syncs the next due directories when callers list neighbors, as a query does with the partitions
 * of a table. It only writes marks earlier: whether a read is fresh is decided as always. So it
 * needs a scope or a positive sync interval. Thread-safe; used on the leader.
 *
 * <p>A walk in descending order gains nothing, and a store on this host is not read ahead.
 */
public final class ReadAhead {
  private static final int MAX_WALKS = 256;

  /** After this many unknown names, their directory is listed, for at most as many pages. */
  private static final int UNKNOWN_NAMES = 4;

  private final SyncQueue queue;
  private final int maxBatches;
  private final Counter started;
  private final Counter used;

  // By the id of the parent directory. Evicts on the thread that inserts.
  private final Cache<Long, Walk> walks =
      Caffeine.newBuilder().maximumSize(MAX_WALKS).executor(Runnable::run).build();

  // By the path of the parent directory, which may be unknown itself.
  private final Cache<NamespacePath, Unknown> unknown =
      Caffeine.newBuilder().maximumSize(MAX_WALKS).executor(Runnable::run).build();

  /** The due listings of unknown names since a directory was listed, and its next listing. */
  private static final class Unknown {
    int misses;
    CompletableFuture<?> listing = CompletableFuture.completedFuture(null);

    synchronized void reset() {
      misses = 0;
    }
  }

  /** What a caller has already waited for. */
  public enum Waited {
    NOTHING,
    PARENT,
    BATCH
  }

  /** A caller's listing of one directory, with or without its subtree. */
  public record Listing(
      Leadership leadership,
      Freshness freshness,
      AppliedView view,
      Read read,
      SharedRuns.Wait caller) {
    Resolution target() {
      return read.target();
    }

    /** A caller who waits for a read-ahead needs time for its own sync if that fails. */
    How how() {
      long now = System.nanoTime();
      return How.accessing(now + (caller.untilNanos() - now) / 2);
    }

    /** Whether the caller's listing of this sibling would be due, and may be read ahead. */
    boolean isDue(NamespacePath path) {
      Query query = new Query(path, SyncDepth.CHILDREN, read.options(), false);
      return freshness.check(view, query, leadership.clock().millis()).due().stream()
          .anyMatch(due ->
              due.reason() != Verdict.Reason.LOAD
                  && due.read().isDirectory()
                  && concerns(due.read()));
    }
  }

  /**
   * @param maxBatches how many requests may be ahead of the callers in one directory; 0 for none
   */
  public ReadAhead(SyncQueue queue, int maxBatches, Metrics metrics) {
    this.queue = queue;
    this.maxBatches = maxBatches;
    this.started = metrics.counter(MetricNames.SYNC_READ_AHEAD_DIRECTORIES);
    this.used = metrics.counter(MetricNames.SYNC_READ_AHEAD_USED);
  }

  /** Whether a read is a listing of a directory that has siblings on its mount. */
  private static boolean concerns(Read read) {
    return read.depth() != SyncDepth.SELF
        && read.interval() > 0
        && read.loadType() != LoadType.ALWAYS
        && !read.mount().isMountPoint();
  }

  /**
   * Takes note of a read, and keeps ahead of its walk.
   *
   * @return the end of the batch that is reading the caller's directory, if it needs one. The
   *     caller must then ask for its verdict again
   */
  public Optional<CompletableFuture<?>> listed(Listing listing, boolean fresh, Waited earlier) {
    Read read = listing.read();
    if (maxBatches == 0 || !concerns(read)) {
      return Optional.empty();
    }
    if (!read.isDirectory()) {
      return fresh || earlier != Waited.NOTHING ? Optional.empty() : listParent(listing);
    }
    if (queue.readAheadMethod(read.mount().mount()) == SyncQueue.ReadAheadMethod.NONE) {
      return Optional.empty();
    }
    boolean waited = earlier == Waited.BATCH;
    long id = listing.target().id();
    boolean due = !fresh && listing.isDue(read.path());
    // A caller that allows a stale result has a timeout for its own run.
    boolean waits = due && !waited && !read.options().getAllowStale();
    long parentId = listing.target().parentId();
    Walk walk =
        waits ? walks.get(parentId, unused -> new Walk(maxBatches)) : walks.getIfPresent(parentId);
    if (walk == null) {
      return Optional.empty();
    }
    synchronized (walk) {
      if (due && waited) {
        walk.waitedInVain();
      }
      if (waited || (due && !waits)) {
        return Optional.empty();
      }
      if (due && !walk.isReading(id)) {
        long nextId = NextSiblings.idAfter(listing.view(), parentId, read.path().name());
        if (!walk.miss(id, nextId, listing.leadership().clock().millis())) {
          return Optional.empty();
        }
        fill(listing, walk, true);
      }
      Optional<Walk.Batch> batch = walk.batchOf(id);
      batch.ifPresent(found -> hit(listing, walk, found));
      return due ? batch.map(Walk.Batch::done) : Optional.empty();
    }
  }

  /**
   * An engine that takes its partitions from a catalog never lists the table, so their neighbors
   * are unknown. A directory that is too large is tried again after twice as many names.
   */
  private Optional<CompletableFuture<?>> listParent(Listing listing) {
    Read read = listing.read();
    MountPoint mount = read.mount().mount();
    if (!mount.isBucket() || read.options().getAllowStale()) {
      return Optional.empty();
    }
    Unknown names = unknown.get(read.path().parent(), parent -> new Unknown());
    synchronized (names) {
      if (names.listing.isDone()
          && ++names.misses >= UNKNOWN_NAMES
          && Integer.bitCount(names.misses) == 1) {
        int pages = names.misses;
        SyncRequest request =
            new SyncRequest(
                mount,
                read.path().parent(),
                SyncDepth.CHILDREN,
                listing.how(),
                Demand.EVERYTHING,
                run -> {
                  run.limitedTo(pages).run();
                  if (run.isComplete()) {
                    names.reset();
                  }
                });
        names.listing = queue.submitIfIdle(listing.leadership(), request).orElse(names.listing);
      }
      return names.listing.isDone() ? Optional.empty() : Optional.of(names.listing);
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
    boolean flat =
        queue.readAheadMethod(listing.read().mount().mount())
            == SyncQueue.ReadAheadMethod.FLAT_LISTING;
    try (NextSiblings siblings =
        new NextSiblings(
            view,
            target,
            walk,
            flat,
            listing::isDue,
            // A caller's miss shows that what the finished batches have read may be due again.
            own ? walk::isReading : id -> id == target.id() || walk.batchOf(id).isPresent(),
            id -> listing.freshness().marks().isListed(view, id))) {
      boolean more = own || walk.hasRoom();
      while (more) {
        Map<String, Long> batch = siblings.next();
        more = !batch.isEmpty() && start(listing, walk, batch, flat) && !own && walk.hasRoom();
      }
    }
  }

  /**
   * @param ids of the directories, in the order of their names
   * @return false if no thread is free
   */
  private boolean start(Listing listing, Walk walk, Map<String, Long> ids, boolean flat) {
    How how = listing.how();
    MountPoint mount = listing.read().mount().mount();
    NamespacePath parent = listing.read().path().parent();
    List<String> names = List.copyOf(ids.keySet());
    SyncRequest.Job range = run -> walk.measured(run.limitedTo(2).compareSiblings(names));
    Optional<CompletableFuture<?>> run =
        queue.submitIfIdle(
            listing.leadership(),
            flat
                ? new SyncRequest(mount, parent, SyncDepth.ALL, how, Demand.EVERYTHING, range)
                : new SyncRequest(
                    mount, parent.child(names.get(0)), SyncDepth.CHILDREN, how, Demand.EVERYTHING));
    if (run.isPresent()) {
      walk.started(
          new Walk.Batch(ids.values(), run.get()),
          NextSiblings.idAfter(
              listing.view(), listing.target().parentId(), names.get(names.size() - 1)),
          listing.leadership().clock().millis());
      started.inc(names.size());
    }
    return run.isPresent();
  }
}

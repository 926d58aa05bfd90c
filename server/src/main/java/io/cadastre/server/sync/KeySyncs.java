package io.cadastre.server.sync;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.admission.User;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.keys.KeyAccess;
import io.cadastre.server.sync.keys.KeyFreshness;
import io.cadastre.server.sync.keys.KeyWalk;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the syncs that let pages of keys be served. A page waits briefly for small directories.
 * Anything larger is compared in the background, once as many pages have gone to the store as the
 * comparison is expected to take. So a large directory that keeps changing is not listed after
 * every write. Thread-safe; used on the leader.
 */
public final class KeySyncs {
  private static final Logger LOG = LoggerFactory.getLogger(KeySyncs.class);

  /** A directory that was never listed may turn out to be huge. */
  private static final long MAX_WAIT_MILLIS = 2_000;

  /** If a subtree turns out to be huge, a background sync with back pressure takes over. */
  private static final long MAX_SMALL_SUBTREE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Leaves the other threads for recursive runs to loads and reads. */
  private static final int MAX_SUBTREES = 2;

  private static final int MAX_COUNTED_PATHS = 10_000;

  private final SyncService sync;
  private final SyncQueue queue;
  private final Set<NamespacePath> subtrees = ConcurrentHashMap.newKeySet();
  private final Cache<NamespacePath, Long> forwardedPages =
      Caffeine.newBuilder().maximumSize(MAX_COUNTED_PATHS).executor(Runnable::run).build();

  KeySyncs(SyncService sync, SyncQueue queue) {
    this.sync = sync;
    this.queue = queue;
  }

  /**
   * Returns the freshness rules for the view of an access.
   *
   * @param leadership null on a follower
   */
  public KeyFreshness freshness(
      Leadership leadership, KeyAccess access, SyncOptions options, long nowMillis) {
    return new KeyFreshness(access.view(), options, nowMillis, sync.freshness(leadership));
  }

  /**
   * Whether a mount holds deletes back, or misses the changes that events or peers should report.
   */
  public boolean isStale(MountPoint mount) {
    return !sync.freshness(null).rules().staleReason(mount).isEmpty();
  }

  /**
   * Starts the syncs for one page.
   *
   * @param flat whether the page shows the keys below subdirectories too
   * @return whether the page is worth another attempt; never fails
   */
  public CompletableFuture<Boolean> compare(
      Leadership leadership, User user, List<KeyFreshness.Due> due, boolean flat) {
    NamespacePath top = due.get(0).path().commonAncestor(due.get(due.size() - 1).path());
    long keys = keys(leadership, top);
    if (flat && isSmall(keys)) {
      SyncOptions options = due.get(0).options();
      return sync(leadership, user, new Query(top, SyncDepth.ALL, options));
    }
    long dueKeys = due.stream().mapToLong(directory -> keys(leadership, directory.path())).sum();
    if (due.size() > KeyWalk.MAX_DUE || (due.size() > 1 && 2 * dueKeys > KeyLimits.MAX_KEYS)) {
      subtree(leadership, top, keys);
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    boolean waits = true;
    for (KeyFreshness.Due directory : due) {
      waits &= isSmall(directory.entries());
      if (isWorthListing(directory.path(), directory.entries())) {
        boolean whole = flat && isSmall(keys(leadership, directory.path()));
        Query query =
            new Query(
                directory.path(), whole ? SyncDepth.ALL : SyncDepth.CHILDREN, directory.options());
        all = all.thenCombine(sync(leadership, user, query), Boolean::logicalAnd);
      }
    }
    return waits ? all : CompletableFuture.completedFuture(false);
  }

  /** The known files below a directory. */
  private long keys(Leadership leadership, NamespacePath path) {
    try (AppliedView view = leadership.view()) {
      return sync.freshness(leadership)
          .rules()
          .directory(view, path)
          .filter(found -> view.hasTotals())
          .map(found -> view.totals(found.id()).files())
          .orElse(0L);
    }
  }

  /** Joining a running sync is safe, because the next attempt checks the marks again. */
  private CompletableFuture<Boolean> sync(Leadership leadership, User user, Query query) {
    long deadline =
        query.depth() == SyncDepth.ALL
            ? System.nanoTime() + MAX_SMALL_SUBTREE_NANOS
            : SyncContext.How.withoutEnd();
    Optional<CompletableFuture<?>> running = queue.running(query.path(), query.depth());
    return start(
            query.path(),
            () -> running.orElseGet(() -> sync.beforeRead(leadership, user, query, deadline)))
        .completeOnTimeout(false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void subtree(Leadership leadership, NamespacePath top, long keys) {
    synchronized (subtrees) {
      if (subtrees.size() >= MAX_SUBTREES
          || subtrees.stream().anyMatch(running -> running.isPrefixOf(top))
          || queue.running(top, SyncDepth.ALL).isPresent()
          || !isWorthListing(top, keys)) {
        return;
      }
      subtrees.add(top);
    }
    var unused =
        start(
                top,
                () ->
                    sync.loads().subtree(leadership, top, SyncContext.How.Origin.KEY_PAGES).done())
            .thenRun(() -> subtrees.remove(top));
  }

  /** Completes with whether the sync has succeeded. */
  private static CompletableFuture<Boolean> start(
      NamespacePath path, Supplier<CompletableFuture<?>> run) {
    return CompletableFuture.completedFuture(run)
        .thenCompose(Supplier::get)
        .handle(
            (result, failure) -> {
              if (failure != null) {
                LOG.debug("The sync of {} for a page of keys has failed", path, failure);
              }
              return failure == null;
            });
  }

  private static boolean isSmall(long keys) {
    return keys < 2L * KeyLimits.MAX_KEYS;
  }

  /** Counts a page that could not be served. */
  private boolean isWorthListing(NamespacePath path, long keys) {
    if (isSmall(keys)) {
      return true;
    }
    boolean worth = forwardedPages.asMap().merge(path, 1L, Long::sum) >= keys / KeyLimits.MAX_KEYS;
    if (worth) {
      forwardedPages.invalidate(path);
    }
    return worth;
  }
}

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
   * @return whether the page is worth another attempt; never fails
   */
  public CompletableFuture<Boolean> compare(
      Leadership leadership, User user, List<KeyFreshness.Due> due) {
    if (due.size() > KeyWalk.MAX_DUE) {
      subtree(leadership, due.get(0).path().commonAncestor(due.get(due.size() - 1).path()));
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    boolean waits = true;
    for (KeyFreshness.Due directory : due) {
      waits &= isSmall(directory.entries());
      if (isWorthListing(directory.path(), directory.entries())) {
        all = all.thenCombine(list(leadership, user, directory), Boolean::logicalAnd);
      }
    }
    return waits ? all : CompletableFuture.completedFuture(false);
  }

  /** Joining a running listing is safe, because the next attempt checks the marks again. */
  private CompletableFuture<Boolean> list(Leadership leadership, User user, KeyFreshness.Due due) {
    Query query = new Query(due.path(), SyncDepth.CHILDREN, due.options());
    Optional<CompletableFuture<?>> running = queue.runningListing(due.path());
    return start(
            due.path(),
            () ->
                running.orElseGet(
                    () -> sync.beforeRead(leadership, user, query, SyncContext.How.withoutEnd())))
        .completeOnTimeout(false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void subtree(Leadership leadership, NamespacePath top) {
    long keys;
    try (AppliedView view = leadership.view()) {
      keys =
          sync.freshness(leadership)
              .rules()
              .directory(view, top)
              .filter(found -> view.hasTotals())
              .map(found -> view.totals(found.id()).files())
              .orElse(0L);
    }
    synchronized (subtrees) {
      if (subtrees.size() >= MAX_SUBTREES
          || subtrees.stream().anyMatch(running -> running.isPrefixOf(top))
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

package io.cadastre.server.sync.service;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.keys.KeyAccess;
import io.cadastre.server.sync.keys.KeyFreshness;
import io.cadastre.server.sync.keys.KeyWalk;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.trigger.PaidLoads;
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
 * Anything larger is compared in the background, as {@link PaidLoads} allows. Thread-safe; used on
 * the leader.
 *
 * <p>A directory or subtree is small if it has fewer than 2,000 known entries. A page waits for one
 * small directory, for a small subtree if it has no delimiter, or for up to 8 small directories
 * with at most 500 known files below them. A background sync takes the common subtree of the due
 * directories. It starts after one forwarded page for each 1,000 known keys, or two if they were
 * never loaded completely, so a large directory is not listed after every write.
 */
public final class KeySyncs {
  private static final Logger LOG = LoggerFactory.getLogger(KeySyncs.class);

  /** A directory that was never listed may turn out to be huge. */
  private static final long MAX_WAIT_MILLIS = 2_000;

  /** If a subtree turns out to be huge, a background sync with back pressure takes over. */
  private static final long MAX_SMALL_SUBTREE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Leaves the other threads for recursive runs to loads and reads. */
  private static final int MAX_SUBTREES = 2;

  private final SyncService sync;
  private final SyncQueue queue;
  private final Set<NamespacePath> subtrees = ConcurrentHashMap.newKeySet();
  private final PaidLoads paid;

  KeySyncs(SyncService sync, SyncQueue queue, PaidLoads paid) {
    this.paid = paid;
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

  public boolean isExact(AppliedView view, NamespacePath directory, SyncOptions options) {
    return sync.choices().choice(view, directory, options).isExact();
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
    if (flat && PaidLoads.isSmall(keys)) {
      SyncOptions options = due.get(0).options();
      return sync(
          leadership,
          user,
          new Query(top, SyncDepth.ALL, options).limitedTo(paid.pay(top, keys, false)));
    }
    long dueKeys = due.stream().mapToLong(directory -> keys(leadership, directory.path())).sum();
    if (due.size() > KeyWalk.MAX_DUE || (due.size() > 1 && 2 * dueKeys > KeyLimits.MAX_KEYS)) {
      subtree(leadership, top, keys);
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    boolean waits = true;
    for (KeyFreshness.Due directory : due) {
      waits &= PaidLoads.isSmall(directory.entries());
      long entries = pay(leadership, directory.path(), SyncDepth.CHILDREN, directory.entries());
      if (entries > 0) {
        boolean whole = flat && PaidLoads.isSmall(keys(leadership, directory.path()));
        Query query =
            new Query(
                    directory.path(),
                    whole ? SyncDepth.ALL : SyncDepth.CHILDREN,
                    directory.options())
                .limitedTo(entries);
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
          .map(found -> view.totals(found.id()).files())
          .orElse(0L);
    }
  }

  /** Joining a running sync is safe, because the next attempt checks the marks again. */
  private CompletableFuture<Boolean> sync(Leadership leadership, User user, Query asked) {
    // The check of the marks treats a scoped call as exact.
    Query query =
        MountFreshness.isScoped(asked.options())
            ? asked.withOptions(
                asked.options().toBuilder()
                    .clearScope()
                    .setIntervalMillis(MountFreshness.EXACT)
                    .build())
            : asked;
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
    long entries;
    synchronized (subtrees) {
      if (subtrees.size() >= MAX_SUBTREES
          || subtrees.stream().anyMatch(running -> running.isPrefixOf(top))
          || queue.running(top, SyncDepth.ALL).isPresent()) {
        return;
      }
      entries = pay(leadership, top, SyncDepth.ALL, keys);
      if (entries == 0) {
        return;
      }
      subtrees.add(top);
    }
    var unused =
        start(
                top,
                () -> {
                  queue.admit();
                  try (AppliedView view = leadership.view()) {
                    return queue.submit(
                        leadership,
                        User.ADMINISTRATION,
                        PaidLoads.request(mountOf(view, top), top, SyncDepth.ALL, entries),
                        new SyncProgress());
                  }
                })
            .thenRun(() -> subtrees.remove(top));
  }

  /** Completes with whether the sync has succeeded. */
  private static CompletableFuture<Boolean> start(
      NamespacePath path, Supplier<CompletableFuture<?>> run) {
    return CompletableFuture.completedFuture(run)
        .thenCompose(Supplier::get)
        .handle((result, failure) -> {
          if (failure != null) {
            LOG.debug("The sync of {} for a page of keys has failed", path, failure);
          }
          return failure == null;
        });
  }

  /** Counts a page that could not be served; see {@link PaidLoads#pay}. */
  private long pay(Leadership leadership, NamespacePath path, SyncDepth depth, long keys) {
    Freshness freshness = sync.freshness(leadership);
    try (AppliedView view = leadership.view()) {
      boolean loaded =
          freshness
              .rules()
              .directory(view, path)
              .filter(found ->
                  freshness.marks().wasLoaded(view, found, mountOf(view, path).path(), depth))
              .isPresent();
      return paid.pay(path, keys, loaded);
    }
  }

  private static MountPoint mountOf(AppliedView view, NamespacePath path) {
    return view.mounts()
        .resolve(path)
        .orElseThrow(
            () -> new MetadataException(ErrorCode.BUSY, "The mounts have changed: " + path))
        .mount();
  }
}

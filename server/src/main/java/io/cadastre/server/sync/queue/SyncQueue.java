package io.cadastre.server.sync.queue;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.sync.buffer.UnsettledDirectories;
import io.cadastre.server.sync.engine.SyncRun;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.pool.SyncPool;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.RunState;
import io.cadastre.server.sync.run.StoreRetries;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits sync requests and runs them on the pools. Callers that want the same thing share a run.
 * Thread-safe; used on the leader.
 *
 * <p>Recursive runs have their own pool, so a long load never delays a reader. If a mount's
 * settings change, its run starts again, because its marks would otherwise cover names that it has
 * not compared. A dry run has already sent results, so it fails with BUSY instead.
 */
public final class SyncQueue {
  private static final Logger LOG = LoggerFactory.getLogger(SyncQueue.class);

  private final MountedFileSystems stores;
  private final SyncMemory memory;
  private final SyncSettings settings;
  private final SyncPools pools;
  private final SyncMetrics metrics;
  private final ComparisonListener comparisons;
  private final Runnable admission;
  private final SharedRuns shared = new SharedRuns();
  private final Map<Long, ReadAheadMethod> readAheadMethods = new ConcurrentHashMap<>();

  /** How directories of a store are best read ahead. */
  public enum ReadAheadMethod {
    /** Not at all, because its requests hardly wait. */
    NONE,
    /** Many in one flat listing. */
    FLAT_LISTING,
    /** Each by its own requests. */
    EACH_DIRECTORY;

    static ReadAheadMethod of(MountPoint mount, UnderFileSystem store) {
      if (store.supportsFlatListing() && StoreKinds.hasOnlyPrefixes(mount, store)) {
        return FLAT_LISTING;
      }
      return store.isOnThisHost() ? NONE : EACH_DIRECTORY;
    }
  }

  public SyncQueue(
      MountedFileSystems stores,
      SyncMemory memory,
      SyncSettings settings,
      SyncPools pools,
      SyncMetrics metrics,
      ComparisonListener comparisons,
      Runnable admission) {

    this.stores = stores;
    this.memory = memory;
    this.settings = settings;
    this.pools = pools;
    this.metrics = metrics;
    this.comparisons = comparisons;
    this.admission = admission;
  }

  /**
   * @throws MetadataException while writes are refused
   */
  public void admit() {
    admission.run();
  }

  /** Runs a request as soon as a thread is available for it. */
  public CompletableFuture<SyncProgress> submit(
      Leadership leadership, User user, SyncRequest request, SyncProgress progress) {
    SyncPool pool = request.depth() == SyncDepth.ALL ? pools.recursive() : pools.single();
    return new Run(leadership, request, progress, pool, SyncPace.Throttle.NONE).submit(user);
  }

  /** Runs a recursive request of a few pages, which must not wait behind the long ones. */
  public CompletableFuture<SyncProgress> submitShort(
      Leadership leadership, User user, SyncRequest request, SyncProgress progress) {
    return new Run(leadership, request, progress, pools.single(), SyncPace.Throttle.NONE)
        .submit(user);
  }

  /** Runs a request that mostly waits for its rate limit, on threads of its own. */
  public CompletableFuture<SyncProgress> submitThrottled(
      Leadership leadership,
      SyncRequest request,
      SyncProgress progress,
      SyncPace.Throttle throttle) {
    return new Run(leadership, request, progress, pools.invalidated(), throttle)
        .submit(User.ADMINISTRATION);
  }

  /** The outcome of a run that begins after this call, and may serve other callers too. */
  public CompletableFuture<SyncProgress> share(
      Leadership leadership,
      User user,
      SharedRuns.Key key,
      SharedRuns.Wait wait,
      Function<SharedRuns.Wait, SyncRequest> request) {
    SyncProgress progress = new SyncProgress();
    return shared.join(
        key, wait, progress, all -> submit(leadership, user, request.apply(all), progress));
  }

  /** See {@link SharedRuns#keepWaiting}. */
  public Optional<SyncProgress> keepWaiting(SharedRuns.Key key, long untilNanos) {
    return shared.keepWaiting(key, untilNanos);
  }

  /** The end of a shared run that has begun, and covers this path to this depth. */
  public Optional<CompletableFuture<?>> running(NamespacePath path, SyncDepth depth) {
    return shared.running(key -> key.path().equals(path) && key.depth().compareTo(depth) >= 0);
  }

  /**
   * Starts a short run, unless it would take a thread that a caller's sync is waiting for.
   *
   * @return completes normally when the run has ended, however it did
   */
  public Optional<CompletableFuture<?>> submitIfIdle(Leadership leadership, SyncRequest request) {
    Run run =
        new Run(leadership, request, new SyncProgress(), pools.single(), SyncPace.Throttle.NONE);
    try {
      admit();
      return pools.single().help(request.mount().mountId(), run)
          ? Optional.of(run.done.exceptionally(failure -> null))
          : Optional.empty();
    } catch (MetadataException | RejectedExecutionException refused) {
      return Optional.empty();
    }
  }

  /** One request on its way through a pool. */
  private final class Run implements Runnable {
    private final Leadership leadership;
    private final SyncRequest request;
    private final SyncProgress progress;
    private final SyncPool pool;
    private final SyncPace.Throttle throttle;
    private final CompletableFuture<SyncProgress> done = new CompletableFuture<>();

    Run(
        Leadership leadership,
        SyncRequest request,
        SyncProgress progress,
        SyncPool pool,
        SyncPace.Throttle throttle) {
      this.leadership = leadership;
      this.request = request;
      this.progress = progress;
      this.pool = pool;
      this.throttle = throttle;
    }

    public CompletableFuture<SyncProgress> submit(User user) {
      try (AppliedView view = leadership.view()) {
        pool.run(request.mount().mountId(), user, view.mounts().size(), this);
      } catch (RejectedExecutionException e) {
        done.completeExceptionally(
            new MetadataException(ErrorCode.BUSY, "Too many syncs are queued; try again later"));
      }
      return done;
    }

    @Override
    public void run() {
      long begin = System.nanoTime();
      MetadataException failure = null;
      try {
        compare();
      } catch (InterruptedException e) {
        failure =
            new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
      } catch (MetadataException e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        // Also for an Error: the callers that share the run would wait forever.
        LOG.error("A sync of {} failed with an internal error", request.path(), e);
        failure = MetadataExceptions.unwrap(e);
      }
      metrics.ended(
          progress, !request.how().mode().writes(), System.nanoTime() - begin, failure != null);
      if (failure == null) {
        done.complete(progress);
      } else {
        done.completeExceptionally(failure);
      }
    }

    /**
     * Starts again whenever the mount gets other settings, because the run's store is closed then.
     */
    private void compare() throws InterruptedException {
      Demand demand = request.demand();
      Demand repeated = repeatedDemand();
      while (true) {
        MountPoint mount = sameMount(leadership, request);
        MountedFileSystems.OpenStore open = stores.of(mount);
        try {
          compare(mount, open.store(), demand);
          if (!isSuperseded(open)) {
            return;
          }
        } catch (RuntimeException e) {
          if (!isSuperseded(open)) {
            throw e;
          }
        }
        if (!request.how().mode().writes()) {
          // The differences that were reported cannot be taken back.
          throw new MetadataException(
              ErrorCode.BUSY,
              "The options of "
                  + mount.path()
                  + " have changed during the comparison; run it again");
        }
        progress.restart(mount.mountId());
        demand = repeated;
      }
    }

    /** A long run skips what it has compared, unless the new settings have invalidated that. */
    private Demand repeatedDemand() {
      if (request.demand() != Demand.EVERYTHING
          || request.depth() != SyncDepth.ALL
          || request.how().onAccess()) {
        return request.demand();
      }
      try (AppliedView view = leadership.view()) {
        return memory
            .freshness(leadership)
            .demandSince(request.mount().path(), view.stateIndex(), leadership.clock().millis());
      }
    }

    private boolean isSuperseded(MountedFileSystems.OpenStore open) {
      try (AppliedView view = leadership.view()) {
        return !leadership.isClosed()
            && !progress.isCancelled()
            && view.mounts()
                .byId(open.mount().mountId())
                .filter(now ->
                    !MountedFileSystems.isSameStore(now, open.mount()) || !stores.isOpen(open))
                .isPresent();
      }
    }

    private void compare(MountPoint mount, UnderFileSystem store, Demand demand)
        throws InterruptedException {
      SyncMemory.Term term = memory.of(leadership);
      StoreRetries retries =
          new StoreRetries(
              leadership,
              progress,
              settings.retryMillis(),
              () -> progress.callersDeadline(request.how().deadlineNanos()),
              metrics.retries);
      SyncContext context =
          new SyncContext(
              leadership,
              stores,
              term.freshness(),
              term.buffer(),
              progress,
              settings,
              request.how(),
              NameStates.of(mount),
              pool,
              pools.listings(),
              pools.pace(),
              throttle,
              new UnsettledDirectories(settings.runMemory()),
              retries,
              term.observations(),
              term.digests(),
              term.unreported(),
              new RunState(),
              memory.failpoints());
      request
          .job()
          .run(
              new SyncRun(
                  context,
                  new SyncTarget(mount, store, request.path()),
                  request.depth(),
                  request.window(),
                  demand));
      readAheadMethods.put(mount.mountId(), ReadAheadMethod.of(mount, store));
      if (context.ranOutOfTime()) {
        // The store is not to blame for a call that has spent its time on something else.
        throw new MetadataException(
            ErrorCode.DEADLINE_EXCEEDED,
            "The call's time ran out while "
                + request.path()
                + " was synced; retry with a longer timeout. The last request: "
                + progress.firstFailure());
      }
      if (context.mode().writes() && !progress.isFruitless()) {
        boolean avoidable =
            request.how().origin() == SyncContext.How.Origin.ACCESS
                && progress.sum(Count.CREATED, Count.UPDATED, Count.REPLACED, Count.DELETED) == 0;
        comparisons.compared(
            mount, context.run().foundOutsideChange, avoidable ? progress.responses() : 0);
      }
    }
  }

  /** What the last run has learned about a mount's store. Unlike opening it, this never blocks. */
  public ReadAheadMethod readAheadMethod(MountPoint mount) {
    return readAheadMethods.getOrDefault(mount.mountId(), ReadAheadMethod.NONE);
  }

  /**
   * Returns the mount's current state. Its options may have changed while the run was queued.
   *
   * @throws MetadataException BUSY if the path is no longer on this mount; a retry finds the new
   *     one
   */
  private static MountPoint sameMount(Leadership leadership, SyncRequest request) {
    try (AppliedView view = leadership.view()) {
      return view.mounts()
          .resolve(request.path())
          .map(MountResolution::mount)
          .filter(mount -> mount.mountId() == request.mount().mountId())
          .orElseThrow(() ->
              new MetadataException(
                  ErrorCode.BUSY,
                  "The mounts changed while the sync was queued: " + request.path()));
    }
  }
}

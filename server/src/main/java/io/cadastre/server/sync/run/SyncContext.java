package io.cadastre.server.sync.run;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.buffer.UnsettledDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.pool.ListingsAhead;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.pool.SyncPool;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The state and services that all parts of one run share.
 *
 * @param buffer the marks that are not journaled yet
 * @param how the run's mode and deadline
 * @param pool supplies the run's helper threads
 * @param listings holds the prefetched pages
 * @param pace throttles recursive runs
 * @param throttle the rate limit of this run, if it is recursive
 * @param unsettled the ids of directories with a decision that was not written; thread-safe
 * @param retries decides which failed requests are retried
 * @param observations the responses of all runs of this leadership
 */
public record SyncContext(
    Leadership leadership,
    MountedFileSystems stores,
    Freshness freshness,
    MarkBuffer buffer,
    SyncProgress progress,
    SyncSettings settings,
    How how,
    NameStates names,
    SyncPool pool,
    ListingsAhead listings,
    SyncPace pace,
    SyncPace.Throttle throttle,
    UnsettledDirectories unsettled,
    StoreRetries retries,
    Observations observations,
    SpanDigests digests,
    UnreportedChanges unreported,
    RunState run,
    Failpoints failpoints) {
  /**
   * For how long the sync of a listing continues after its last caller, so that a retry can join
   * it.
   */
  public static final Duration GRACE = Duration.ofMinutes(1);

  /** A store that does not respond within less time is not at fault. */
  private static final long FAIR_REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * How a run works.
   *
   * @param deadlineNanos when the caller stops waiting; bounds each request to the store
   */
  public record How(Origin origin, SyncMode mode, long deadlineNanos) {
    /** In effect, no deadline. Only the run's requests to the store time out. */
    public static final long WITHOUT_END_NANOS = TimeUnit.DAYS.toNanos(365);

    /** What has requested a run. */
    public enum Origin {
      /** A read that waits, which exempts the run from back pressure. */
      ACCESS(RequestCause.READ),
      /** The same for a mutation. */
      CHANGE(RequestCause.CHANGE),
      /** Reads of a part of the path, which go to the store until the run has ended. */
      PAID_LOAD(RequestCause.READ),
      /** A command or a task. */
      LOAD(RequestCause.COMMAND),
      SCHEDULE(RequestCause.SCHEDULE),
      INVALIDATION(RequestCause.EVENT),
      /** A dry run that stays out of the directories that only the store has. */
      AUDIT(RequestCause.AUDIT),
      /** A small sync that verifies store events. */
      SAMPLE(RequestCause.AUDIT);

      private final RequestCause cause;

      Origin(RequestCause cause) {
        this.cause = cause;
      }
    }

    public static How accessing(long deadlineNanos) {
      return new How(Origin.ACCESS, SyncMode.COMPARE, deadlineNanos);
    }

    /** A comparison without a deadline. */
    public static How background(Origin origin) {
      return new How(origin, SyncMode.COMPARE, withoutEnd());
    }

    public static long withoutEnd() {
      return System.nanoTime() + WITHOUT_END_NANOS;
    }

    public boolean onAccess() {
      return origin == Origin.ACCESS || origin == Origin.CHANGE;
    }

    /** Whether the run's requests count as the cost of a read. */
    public boolean isForCaller() {
      return onAccess() || origin == Origin.PAID_LOAD;
    }
  }

  public SyncMode mode() {
    return how.mode();
  }

  /** The names of a directory of the run's mount. */
  public NameStates.Directory namesIn(AppliedView view, SyncTarget directory, long id) {
    return names.in(view, directory.path(), id);
  }

  public Marks marks() {
    return freshness.marks();
  }

  /** The newest state index. */
  public long stateIndex() {
    try (AppliedView view = leadership.view()) {
      return view.stateIndex();
    }
  }

  /** Empty if the path is below a file. */
  public Optional<Resolution> resolve(AppliedView view, NamespacePath path) {
    return freshness.rules().resolve(view, path);
  }

  /** Empty unless the path is a directory. */
  public Optional<Resolution> directory(AppliedView view, NamespacePath path) {
    return freshness.rules().directory(view, path);
  }

  public Optional<Long> directoryId(NamespacePath path) {
    try (AppliedView view = leadership.view()) {
      return directory(view, path).map(Resolution::id);
    }
  }

  /**
   * Whether to complete an incomplete file that the store has. An object appears only when its
   * upload has ended. A file must be another one than the writer's, or see {@link
   * EvidenceRule#isEndedByMarker}.
   */
  public boolean isEnded(SyncTarget directory, UfsStatus file) {
    NamespacePath root = directory.mount().path();
    try (AppliedView view = leadership.view()) {
      return resolve(view, directory.path().child(file.name()))
          .filter(Resolution::exists)
          .filter(found ->
              directory.mount().isBucket()
                  || ContentVersions.isAnotherFile(found.body(), directory.store(), file)
                  || EvidenceRule.isEndedByMarker(view, found, root, file))
          .isPresent();
    }
  }

  /** Whether a path still belongs to its mount, and the mount has the run's settings. */
  public boolean isOnMount(SyncTarget target) {
    try (AppliedView view = leadership.view()) {
      return target.isOn(view.mounts());
    }
  }

  /** Whether a sync keeps a directory that the store lacks, for a mount or an ownership. */
  public boolean isKept(SyncTarget directory) {
    try (AppliedView view = leadership.view()) {
      return directory.isOn(view.mounts())
          && (view.mounts().holdsMountBelow(directory.path())
              || resolve(view, directory.path())
                  .filter(found -> found.exists() && !directory.isRoot())
                  .filter(found ->
                      names
                              .in(view, found.path().parent(), found.parentId())
                              .entry(found.path().name(), null, found.row())
                              .state()
                          == NameState.KEPT)
                  .isPresent());
    }
  }

  /** Whether the store may have failed only because the callers' time was over. */
  public boolean ranOutOfTime() {
    return progress.isBlocked()
        && progress.blockedCode() == ErrorCode.STORE_UNAVAILABLE
        && deadlineNanos() - System.nanoTime() < FAIR_REQUEST_NANOS;
  }

  /** When the run's last request must have ended. */
  private long deadlineNanos() {
    long callers = progress.callersDeadline(how.deadlineNanos());
    return run.outlivesCallers && progress.responses() > 0 ? callers + GRACE.toNanos() : callers;
  }

  /** Shows a response to the other runs. Call it before comparing the response with any row. */
  public void publish(Observation observation) {
    observations.add(run, observation, stateIndex());
  }

  /** Deadline of one request to a store. */
  public StoreDeadline storeDeadline() {
    return stores.deadline(deadlineNanos()).withCause(how.origin().cause);
  }

  /**
   * Ends the run if a failure comes from a lost leadership. An append has an unknown outcome only
   * then.
   *
   * @throws MetadataException NOT_LEADER
   */
  public void checkLeading(MetadataException failure) {
    if (failure.code() == ErrorCode.NOT_LEADER
        || failure.code() == ErrorCode.OUTCOME_UNKNOWN
        || leadership.isClosed()) {
      throw new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
    }
  }

  /** Reports a directory that was replaced faster than the run could compare it. */
  public void failReplaced(NamespacePath path) {
    progress.fail(
        path, ErrorCode.BUSY, "The directory was replaced during the sync; sync it again");
  }

  /** Reports a path whose lookup has failed. */
  public void fail(NamespacePath path, StoreLookup.Unknown unknown) {
    progress.fail(path, unknown.cause().kind().errorCode(), unknown.reason());
  }

  /** A lookup that is repeated as {@link #retries} allows. The caller must hold no path lock. */
  public StoreLookup lookupWithRetries(SyncTarget target) throws InterruptedException {
    try {
      return retries.call(
          target,
          () -> {
            StoreLookup lookup = lookup(target);
            if (lookup instanceof StoreLookup.Unknown unknown) {
              throw unknown.cause();
            }
            return lookup;
          });
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  /** One lookup; any failure gives an unknown result. */
  public StoreLookup lookup(SyncTarget target) {
    return lookup(target, () -> target.store().status(target.storePath(), storeDeadline()));
  }

  /** One {@link UnderFileSystem#fileStatus}. */
  public StoreLookup lookupFile(SyncTarget target) {
    return lookup(target, () -> target.store().fileStatus(target.storePath(), storeDeadline()));
  }

  /** An excluded path is absent without a request. */
  private StoreLookup lookup(SyncTarget target, Supplier<StoreLookup> request) {
    if (names.excludes(target.storePath())) {
      return StoreLookup.ABSENT;
    }
    progress.add(Count.LOOKUPS);
    try {
      StoreLookup lookup = request.get();
      if (!(lookup instanceof StoreLookup.Unknown)) {
        progress.responded();
      }
      return lookup;
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  /**
   * Whether a lengthy rename or delete holds this path. That is no failure: until the change ends,
   * the namespace is right to show the state before it. But a change that the read-only switch has
   * paused does not end, so the run reports that its result is stale.
   */
  public boolean skipsForLengthyChange(NamespacePath path) {
    Optional<SteppedIntent> holder =
        leadership().intents().lengthyHolder(LockRequest.forWrite(path));
    holder.ifPresent(change -> {
      NamespacePath source = run.overlaps(change);
      // Only the differences in a rename's destination are certain to be its own.
      if (change.intent().getPathsList().stream()
          .skip(1)
          .noneMatch(destination -> NamespacePath.of(destination).isPrefixOf(path))) {
        run.skippedSource = source;
      }
    });
    if (holder.isPresent() && holder.get().isFrozen()) {
      progress()
          .unreadable(
              path.toString(),
              ErrorCode.READ_ONLY.name(),
              "not synced: its rename or delete is paused while the cluster is read-only",
              true);
    }
    return holder.isPresent();
  }
}

package io.cadastre.server.sync;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.admission.User;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.mount.StaleMounts;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.DueAncestors.Ancestor;
import io.cadastre.server.sync.freshness.FreshDirectories;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.StoreNeed;
import io.cadastre.server.sync.freshness.StoreNeeds;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.pool.InTurn;
import io.cadastre.server.sync.pool.ListingsAhead;
import io.cadastre.server.sync.pool.MountAnswers;
import io.cadastre.server.sync.pool.StoreWaiters;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.pool.SyncPool;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.PathResolver;
import io.cadastre.server.transaction.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Syncs what a read or a change needs. It decides in memory whether a path is due, and sends the
 * requests to the store from the sync pools. Thread-safe; used on the leader.
 */
public final class SyncService {
  /** One user's calls that wait for one mount may use at most 1/N of a master's call limit. */
  private static final int SHARE_OF_CALLS_OF_ONE_MOUNT = 4;

  /** The result for a path that is not on a mount, and so is always fresh. */
  private static final CompletableFuture<Checked> FRESH =
      CompletableFuture.completedFuture(Checked.withoutState(""));

  private final SyncRuns runs;
  private final AncestorSyncs ancestors;
  private final Loads loads;
  private final KeySyncs keys;
  private final KnownAnswers knownAnswers;
  private final Standings standings;
  private final SyncRules rules;
  private final StoreNeeds needs;
  private final SyncMemory memory;
  private final SyncSettings settings;
  private final Pools pools;
  private final Runnable admission;
  private final SharedRuns shared;
  private final ReadAhead readAhead;
  private final StoreWaiters waiters;
  private final Caller system;
  private final StaleMounts staleMounts = new StaleMounts();

  /** Why a path is checked. */
  enum Access {
    CHANGE,
    /** A read that the directories above its path have to authorize, so they are checked first. */
    AUTHORIZED_READ,
    READ,
    /** A listing that has waited for a directory to be read ahead. */
    REPEATED_READ
  }

  /**
   * The thread pools of syncs.
   *
   * @param single for short runs over one path or directory, which readers wait for
   * @param recursive for runs over subtrees, which may take hours
   * @param invalidated for background runs over invalidated paths, which mostly wait for their rate
   *     limit and must not hold the threads of other runs
   * @param listings prefetches the pages of listings
   * @param pace throttles recursive runs
   */
  public record Pools(
      SyncPool single,
      SyncPool recursive,
      SyncPool invalidated,
      ListingsAhead listings,
      SyncPace pace) {}

  /**
   * @param admission throws a {@link MetadataException} while writes are refused
   */
  public SyncService(
      PathResolver resolver,
      MountedFileSystems stores,
      Configuration configuration,
      SyncSettings settings,
      Pools pools,
      Metrics metrics,
      Runnable admission,
      Failpoints failpoints) {
    this.rules = new SyncRules(configuration, staleMounts);
    this.system = Caller.system(configuration.get(ConfigKeys.SECURITY_SUPERUSER));
    this.needs = new StoreNeeds(resolver, rules, system, staleMounts);
    this.settings = settings;
    this.pools = pools;
    this.admission = admission;
    this.shared = new SharedRuns();
    this.waiters =
        new StoreWaiters(
            Math.max(1, configuration.get(ConfigKeys.CALLS_MAX) / SHARE_OF_CALLS_OF_ONE_MOUNT));
    SyncMetrics figures = new SyncMetrics(metrics);
    this.memory =
        new SyncMemory(
            configuration.get(ConfigKeys.SYNC_ABSENT_CACHE_MAX_ENTRIES),
            resolver.facts(),
            figures,
            failpoints);
    this.runs = new SyncRuns(resolver, stores, memory, settings, pools, figures, system);
    this.ancestors = new AncestorSyncs(resolver, stores, runs, rules, memory, system);
    this.loads = new Loads(runs, resolver, memory, settings, admission, system);
    this.keys = new KeySyncs(this, runs, needs, rules, memory);
    this.knownAnswers = new KnownAnswers(runs, memory, settings);
    this.standings = new Standings(rules, memory);
    this.readAhead =
        new ReadAhead(runs, needs, memory, configuration.get(ConfigKeys.SYNC_READ_AHEAD), metrics);
    metrics.gauge(MetricNames.SYNC_MARKS_WAITING, memory::marksWaiting);
    metrics.gauge(MetricNames.ABSENT_CACHE_ENTRIES, memory::absentPaths);
  }

  /** The mounts whose events or peer clusters are unreachable. */
  public StaleMounts staleMounts() {
    return staleMounts;
  }

  /** The syncs that commands, schedules and tasks request. */
  public Loads loads() {
    return loads;
  }

  /** Background comparisons of invalidated paths. */
  public InvalidationRuns invalidations() {
    return new InvalidationRuns(runs, pools.invalidated(), memory, admission);
  }

  public KeySyncs keys() {
    return keys;
  }

  public ChangeSyncs changes() {
    return new ChangeSyncs(this, runs, needs, ancestors);
  }

  public AncestorSyncs ancestors() {
    return ancestors;
  }

  public KnownAnswers knownAnswers() {
    return knownAnswers;
  }

  public Standings standings() {
    return standings;
  }

  /** Records that a call has arrived, so that recursive runs yield to callers. */
  public void called() {
    pools.pace().called();
  }

  /**
   * Journals the buffered marks. The leader calls this every {@code
   * cadastre.master.metadata.sync.mark.delay}.
   */
  public void flushMarks(Leadership leadership) {
    memory.marks(leadership).flush();
  }

  /**
   * Syncs or loads what a read of this path needs. A recursive read also does this for each mount
   * below the path, with that mount's own settings.
   *
   * @return a future that fails if the store is unavailable and the caller does not allow a stale
   *     result
   */
  public CompletableFuture<Checked> beforeRead(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncDepth depth,
      SyncOptions options,
      long deadlineNanos) {
    long now = System.nanoTime();
    long untilNanos = now + (deadlineNanos - now) / (options.getAllowStale() ? 2 : 1);
    List<StoreNeeds.Part> parts = new ArrayList<>(0);
    if (depth != SyncDepth.SELF) {
      try (AppliedView view = leadership.view()) {
        parts.addAll(needs.others(view, path, depth, options));
      }
    }
    Access access = isSuperuser(user) ? Access.READ : Access.AUTHORIZED_READ;
    if (parts.isEmpty()) {
      return before(leadership, user, path, depth, options, access, untilNanos);
    }
    StoreNeeds.Part own = new StoreNeeds.Part(path, depth, options);
    parts.add(0, own);
    Queue<Coverage> covered = new ConcurrentLinkedQueue<>();
    return InTurn.ask(
            parts,
            settings.concurrency(),
            part ->
                before(
                        leadership,
                        user,
                        part.path(),
                        part.depth(),
                        part.options(),
                        part.equals(own) ? access : Access.READ,
                        untilNanos)
                    .thenApply(
                        checked -> {
                          if (part.depth() == depth) {
                            covered.addAll(checked.covered());
                          }
                          return checked.staleReason();
                        }))
        .thenApply(
            answers -> new Checked(MountAnswers.together(answers), null, List.copyOf(covered)));
  }

  /**
   * Whether a read may be answered from a view; otherwise it has to sync again.
   *
   * @param leadership null on a follower
   */
  public boolean covers(
      Leadership leadership, AppliedView view, List<Coverage> covered, SyncDepth depth) {
    for (Coverage coverage : covered) {
      if (!needs.holds(view, coverage, depth, memory.freshness(leadership))) {
        return memory.failpoints().skips(Failpoints.Point.SYNC_ANSWER);
      }
    }
    return true;
  }

  /**
   * Returns what a read needs from the stores, using only the marks in a view. Followers call this.
   * It may report a need that the leader would not, but never misses one.
   *
   * @param nowMillis cluster time, not earlier than the leader's
   */
  public StoreNeed need(
      AppliedView view,
      User user,
      NamespacePath path,
      SyncDepth depth,
      SyncOptions options,
      long nowMillis) {
    StoreNeed together = StoreNeed.NOTHING;
    StoreNeeds.Read read = needs.read(view, path, depth, options).orElse(null);
    if (read != null) {
      together = needs.of(view, read, memory.freshness(null), null, nowMillis);
      if (!isSuperuser(user)
          && !together.needed()
          && !ancestors.ofRead(null, view, read, options, nowMillis).isEmpty()) {
        together = together.and(StoreNeed.ANCESTORS);
      }
    }
    for (StoreNeeds.Part part : needs.others(view, path, depth, options)) {
      StoreNeed need = needOfOneMount(view, part.path(), part.depth(), part.options(), nowMillis);
      together = together.and(part.depth() == SyncDepth.ALL ? need : need.ofUpload());
    }
    return together;
  }

  private StoreNeed needOfOneMount(
      AppliedView view, NamespacePath path, SyncDepth depth, SyncOptions options, long nowMillis) {
    return needs
        .read(view, path, depth, options)
        .map(read -> needs.of(view, read, memory.freshness(null), null, nowMillis))
        .orElse(StoreNeed.NOTHING);
  }

  /** Only a superuser has the share of an operator. */
  static boolean isSuperuser(User user) {
    return user.operator();
  }

  /**
   * @param untilNanos when the caller stops waiting for the store
   */
  CompletableFuture<Checked> before(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncDepth depth,
      SyncOptions given,
      Access access,
      long untilNanos) {
    StoreNeeds.Read read;
    StoreNeed need;
    List<Ancestor> due;
    Optional<CompletableFuture<?>> ahead = Optional.empty();
    try (AppliedView view = leadership.view()) {
      read = needs.read(view, path, depth, given).orElse(null);
      if (read == null) {
        return FRESH;
      }
      long now = leadership.clock().millis();
      due =
          access == Access.AUTHORIZED_READ
              ? ancestors.ofRead(leadership, view, read, given, now)
              : List.of();
      need =
          needs.of(
              view,
              read,
              memory.freshness(leadership),
              access == Access.CHANGE ? null : memory.absent(leadership),
              now);
      if (need.needed() && memory.marks(leadership).isAheadOf(view)) {
        return before(leadership, user, path, depth, given, access, untilNanos);
      }
      if (due.isEmpty() && access != Access.CHANGE && readAhead.concerns(read)) {
        ahead = readAhead(new ReadAhead.Listing(leadership, view, read, untilNanos), need, access);
      }
    }
    if (!due.isEmpty()) {
      return compare(leadership, user, due, given, untilNanos)
          .thenCompose(
              above ->
                  before(leadership, user, path, depth, given, Access.READ, untilNanos)
                      .thenApply(checked -> checked.orStale(above.staleReason())));
    }
    if (ahead.isPresent()) {
      return waiters
          .ask(read.mount().mount(), user, ahead::get)
          .thenCompose(
              unused ->
                  before(leadership, user, path, depth, given, Access.REPEATED_READ, untilNanos));
    }
    if (!need.needed()) {
      return CompletableFuture.completedFuture(
          new Checked(need.staleReason(), need.state(), need.covered()));
    }
    CompletableFuture<Checked> synced = sync(leadership, user, read, need, untilNanos);
    return need.refresh() || access == Access.CHANGE
        ? synced
        : synced.thenCompose(
            loaded ->
                !loaded.covered().isEmpty() && isDueAfterLoad(leadership, read)
                    ? before(leadership, user, path, depth, given, Access.READ, untilNanos)
                    : synced);
  }

  /** A load compares no known entry, but a rename may have brought in entries that are due. */
  private boolean isDueAfterLoad(Leadership leadership, StoreNeeds.Read loaded) {
    try (AppliedView view = leadership.view()) {
      long now = leadership.clock().millis();
      // By finding a new _SUCCESS, or a new directory below an older mark.
      boolean outdatesItself =
          loaded.depth() == SyncDepth.SELF
              || rules.loadType(view, loaded.path(), loaded.options()) == LoadType.ALWAYS;
      return needs
          .read(view, loaded.path(), loaded.depth(), loaded.options())
          .map(read -> needs.of(view, read, memory.freshness(leadership), null, now))
          .filter(need -> need.refresh() && need.state() != null)
          .filter(need -> !outdatesItself || need.state().covering().invalidated())
          .isPresent();
    }
  }

  /** Returns the end of a run that a listing should wait for, instead of starting its own. */
  private Optional<CompletableFuture<?>> readAhead(
      ReadAhead.Listing listing, StoreNeed need, Access access) {
    if (access == Access.REPEATED_READ) {
      if (need.needed()) {
        readAhead.waitedInVain(listing.read());
      }
      return Optional.empty();
    }
    try {
      admission.run();
    } catch (MetadataException writesRefused) {
      return Optional.empty();
    }
    if (!need.needed()) {
      readAhead.fresh(listing);
      return Optional.empty();
    }
    // Such a caller's own run has a timeout after which it gets the stale result.
    return listing.read().options().getAllowStale() ? Optional.empty() : readAhead.due(listing);
  }

  /** Starts or joins the runs for the directories above a path. */
  CompletableFuture<Checked> compare(
      Leadership leadership, User user, List<Ancestor> due, SyncOptions options, long untilNanos) {
    return ask(
        due.get(0).mount(),
        user,
        options,
        untilNanos,
        () ->
            ancestors
                .compare(leadership, user, due, untilNanos)
                .thenApply(
                    ended ->
                        Checked.withoutState(
                            ended.stream()
                                .map(progress -> answer(progress, options))
                                .filter(reason -> !reason.isEmpty())
                                .findFirst()
                                .orElse(""))));
  }

  /** Starts or joins the run that a read needs. */
  private CompletableFuture<Checked> sync(
      Leadership leadership, User user, StoreNeeds.Read read, StoreNeed need, long untilNanos) {
    SyncOptions options = read.options();
    SharedRuns.Key key =
        new SharedRuns.Key(
            read.path(),
            read.depth(),
            need.refresh(),
            need.scope(),
            read.interval(),
            below(read.depth(), options));
    return ask(
        read.mount().mount(),
        user,
        options,
        untilNanos,
        () ->
            shared
                .join(key, untilNanos, until -> start(leadership, user, read, need, until))
                .thenApply(
                    progress -> new Checked(answer(progress, options), null, progress.covered())));
  }

  /** Waits for a store, within the user's share of its calls. */
  private CompletableFuture<Checked> ask(
      MountPoint mount,
      User user,
      SyncOptions options,
      long untilNanos,
      Supplier<CompletableFuture<Checked>> question) {
    try {
      admission.run();
    } catch (MetadataException e) {
      return options.getAllowStale()
          ? CompletableFuture.completedFuture(Checked.withoutState(e.getMessage()))
          : CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Checked> asked = waiters.ask(mount, user, question);
    return options.getAllowStale() ? staleInTime(asked, mount, untilNanos) : asked;
  }

  /** In a recursive run, the options decide for each directory whether it is fresh enough. */
  private static SyncOptions below(SyncDepth depth, SyncOptions options) {
    return depth == SyncDepth.ALL
        ? options.toBuilder().clearAllowStale().build()
        : SyncOptions.getDefaultInstance();
  }

  /** A caller that allows a stale result gets one before its deadline, whatever the store does. */
  private static CompletableFuture<Checked> staleInTime(
      CompletableFuture<Checked> asked, MountPoint mount, long untilNanos) {
    return asked
        .exceptionally(
            failure -> {
              MetadataException cause = MetadataExceptions.unwrap(failure);
              if (cause.code().fault() == ErrorCode.Fault.STORE
                  || cause.code() == ErrorCode.BUSY
                  || cause.code() == ErrorCode.DEADLINE_EXCEEDED) {
                return Checked.withoutState(cause.getMessage());
              }
              throw cause;
            })
        .completeOnTimeout(
            Checked.withoutState("the store of " + mount.path() + " did not respond in time"),
            untilNanos - System.nanoTime(),
            TimeUnit.NANOSECONDS);
  }

  private static String answer(SyncProgress progress, SyncOptions options) {
    if (progress.isBlocked() && !options.getAllowStale()) {
      ErrorCode code = progress.blockedCode();
      throw new MetadataException(
          code,
          cause(code)
              + ", so the result would be staler than requested: "
              + progress.firstFailure());
    }
    return progress.condition().isEmpty() ? progress.firstFailure() : progress.condition();
  }

  private static String cause(ErrorCode code) {
    if (code == ErrorCode.STORE_REFUSED) {
      return "The store refused a request of the master";
    }
    return code.fault() == ErrorCode.Fault.STORE
        ? "The store is unavailable"
        : "The sync could not finish";
  }

  private CompletableFuture<SyncProgress> start(
      Leadership leadership, User user, StoreNeeds.Read read, StoreNeed need, long deadlineNanos) {
    SyncContext context =
        runs.context(leadership, new SyncProgress(), How.accessing(need.refresh(), deadlineNanos));
    FreshDirectories fresh =
        new SkipRules(runs, rules, leadership, memory.freshness(leadership), read).of(need.scope());
    return runs.run(context, user, read.mount(), read.path(), read.depth(), fresh)
        .thenApply(progress -> inTime(context, read.path()));
  }

  /** Does not blame the store for a call that has spent its time on something else. */
  private static SyncProgress inTime(SyncContext context, NamespacePath path) {
    SyncProgress progress = context.progress();
    if (progress.isBlocked()
        && progress.blockedCode() == ErrorCode.STORE_UNAVAILABLE
        && context.run().isRushed()
        && System.nanoTime() - context.how().deadlineNanos() >= 0) {
      throw new MetadataException(
          ErrorCode.DEADLINE_EXCEEDED,
          "The call's time ran out while " + path + " was synced; retry with a longer timeout");
    }
    return progress;
  }

  /**
   * Returns the cluster time at which the path's whole subtree was last compared, or 0 if it never
   * was or must be compared again. For a file, this is the time of its own mark. For a missing
   * path, the time at which the store reported it absent also applies.
   */
  public long comparedMillis(Leadership leadership, AppliedView view, NamespacePath path) {
    Optional<MountResolution> mount = view.mounts().resolve(path);
    Optional<Resolution> resolved = runs.resolved(view, path);
    if (mount.isEmpty() || resolved.isEmpty()) {
      return 0;
    }
    Resolution target = resolved.get();
    MountPoint on = mount.get().mount();
    boolean file = target.exists() && !target.isDirectory();
    Freshness.Covering covering =
        memory
            .freshness(leadership)
            .covering(view, target, on.path(), file ? SyncDepth.SELF : SyncDepth.ALL);
    if (target.exists()) {
      return covering.comparedMillis();
    }
    long asked =
        memory
            .absent(leadership)
            .find(view, target, on, covering.since(), -1, leadership.clock().millis())
            .map(AbsentPathCache.Check::millis)
            .orElse(0L);
    return Math.max(covering.comparedMillis(), asked);
  }
}

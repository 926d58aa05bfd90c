package io.cadastre.server.sync.service;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.PatternStep;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.ReadPaths;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.pool.StoreWaiters;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.queue.ComparisonListener;
import io.cadastre.server.sync.queue.SyncMemory;
import io.cadastre.server.sync.queue.SyncMetrics;
import io.cadastre.server.sync.queue.SyncPools;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.UnreportedChanges;
import io.cadastre.server.sync.trigger.AncestorSyncs;
import io.cadastre.server.sync.trigger.InvalidationRuns;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.sync.trigger.PaidLoads;
import io.cadastre.server.sync.trigger.ReadAhead;
import io.cadastre.server.sync.trigger.SampleRuns;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.PathResolver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The entry point of sync: it wires the parts, and syncs what a read needs. Thread-safe. */
public final class SyncService {
  /** One user's calls that wait for one mount may use at most 1/N of a master's call limit. */
  private static final int SHARE_OF_CALLS_OF_ONE_MOUNT = 4;

  private final StaleMounts staleMounts = new StaleMounts();
  private final SyncMemory memory;
  private final SyncQueue queue;
  private final SyncPace pace;
  private final AncestorSyncs ancestors;
  private final AccessSync.Parts access;
  private final WaitingReads waiting;
  private final Loads loads;
  private final KeySyncs keys;
  private final SyncSettings settings;

  /**
   * @param admission throws a {@link MetadataException} while writes are refused
   */
  public SyncService(
      PathResolver resolver,
      MountedFileSystems stores,
      Configuration configuration,
      SyncSettings settings,
      SyncPools pools,
      Metrics metrics,
      ComparisonListener comparisons,
      Runnable admission,
      Failpoints failpoints) {
    SyncRules rules = new SyncRules(configuration, resolver, staleMounts);
    SyncMetrics figures = new SyncMetrics(metrics);
    int absentPaths = configuration.get(ConfigKeys.SYNC_ABSENT_CACHE_MAX_ENTRIES);
    int waiters =
        Math.max(1, configuration.get(ConfigKeys.CALLS_MAX) / SHARE_OF_CALLS_OF_ONE_MOUNT);
    this.settings = settings;
    this.pace = pools.pace();
    this.memory = new SyncMemory(absentPaths, rules, resolver.facts(), figures, failpoints);
    this.queue = new SyncQueue(stores, memory, settings, pools, figures, comparisons, admission);
    this.ancestors = new AncestorSyncs(stores, queue, memory);
    ReadAhead readAhead =
        new ReadAhead(queue, configuration.get(ConfigKeys.SYNC_READ_AHEAD), metrics);
    PaidLoads paid = new PaidLoads(queue, memory);
    this.access =
        new AccessSync.Parts(
            memory,
            queue,
            ancestors,
            readAhead,
            new StoreWaiters(waiters),
            paid,
            new Scopes(configuration.get(ConfigKeys.SYNC_SCOPE_MAX_AGE)),
            new EventBarriers(stores),
            Set.of(),
            settings.concurrency());
    this.waiting = new WaitingReads(access);
    this.loads = new Loads(queue, memory, settings);
    this.keys = new KeySyncs(this, queue, paid);
    memory.publish(metrics);
    metrics.gauge(
        MetricNames.SYNC_MARKS_WAITING,
        () -> memory.current().map(term -> term.buffer().waiting()).orElse(0));
    metrics.gauge(
        MetricNames.ABSENT_CACHE_ENTRIES,
        () -> memory.current().map(term -> term.freshness().absent().size()).orElse(0L));
  }

  /** The mounts whose peer clusters are unreachable. */
  public StaleMounts staleMounts() {
    return staleMounts;
  }

  public MountFreshness choices() {
    return memory.rules().choices();
  }

  public EventBarriers barriers() {
    return access.barriers();
  }

  public ReadPaths readPaths() {
    return memory.rules().readPaths();
  }

  /** The changes that this term's syncs have found before any event. */
  public UnreportedChanges unreported(Leadership leadership) {
    return memory.of(leadership).unreported();
  }

  /** The syncs that verify store events. */
  public SampleRuns samples() {
    return new SampleRuns(queue);
  }

  /** The syncs that commands, schedules and tasks request. */
  public Loads loads() {
    return loads;
  }

  /** Background comparisons of invalidated paths. */
  public InvalidationRuns invalidations() {
    return new InvalidationRuns(queue, memory);
  }

  public KeySyncs keys() {
    return keys;
  }

  public ChangeSyncs changes(Leadership leadership, User user, long deadlineNanos) {
    return new ChangeSyncs(access, waiting, leadership, user, deadlineNanos);
  }

  public AncestorSyncs ancestors() {
    return ancestors;
  }

  public SyncSettings settings() {
    return settings;
  }

  /**
   * @param leadership null on a follower, which knows only the journaled marks
   */
  public Freshness freshness(Leadership leadership) {
    return memory.freshness(leadership);
  }

  /** With the marks of this master's term, if it leads. */
  public Freshness newestFreshness() {
    return memory.current().map(SyncMemory.Term::freshness).orElseGet(() -> freshness(null));
  }

  /** Records that a call has arrived, so that recursive runs yield to callers. */
  public void called() {
    pace.called();
  }

  /** Journals the buffered marks. */
  public void flushMarks(Leadership leadership) {
    memory.of(leadership).buffer().flush();
  }

  /**
   * On the leader: syncs or loads what a read needs.
   *
   * @return a future that fails if a store is unavailable and the caller does not allow a stale
   *     result
   */
  public CompletableFuture<Verdict> beforeRead(
      Leadership leadership, User user, Query query, long deadlineNanos) {
    return MountFreshness.isScoped(query.options())
        ? access
            .scopes()
            .enter(leadership, user, query.options())
            .thenCompose(unused -> await(leadership, user, query, deadlineNanos))
        : await(leadership, user, query, deadlineNanos);
  }

  private CompletableFuture<Verdict> await(
      Leadership leadership, User user, Query query, long deadlineNanos) {
    return StalePlans.concern(query)
        ? new StalePlans(leadership, freshness(leadership), user, query)
            .around(() -> waiting.await(leadership, user, query, deadlineNanos))
        : waiting.await(leadership, user, query, deadlineNanos);
  }

  /**
   * On a follower: the verdict on a read. If only the directories above its path are due, the
   * verdict names the path.
   *
   * @param nowMillis cluster time, not earlier than the leader's
   */
  public Verdict check(AppliedView view, User user, Query asked, long nowMillis) {
    Query query = memory.rules().withFreshPermissions(view, user, asked);
    Verdict verdict = freshness(null).check(view, query, nowMillis);
    if (!verdict.isFresh()
        || ancestors.ofRead(null, user, view, verdict, query, nowMillis).isEmpty()) {
      return verdict;
    }
    Verdict.Due own = new Verdict.Due(query, verdict.state().read(), Verdict.Reason.EXPIRED);
    return new Verdict(List.of(own), verdict.loaded(), "", verdict.state(), List.of());
  }

  /**
   * Like {@link #check}, for a query with a pattern. It names one due step.
   *
   * @param acceptsDue whether the caller needs to know if all steps are loaded, although one is due
   */
  public Verdict checkPattern(
      AppliedView view, User user, Query query, long nowMillis, boolean acceptsDue) {
    AtomicReference<Verdict> worst = new AtomicReference<>(Verdict.FRESH);
    PatternStep.all(
        view,
        memory.rules(),
        query,
        step -> {
          Verdict verdict = check(view, user, step, nowMillis);
          if (!verdict.isFresh() || (worst.get().isFresh() && !verdict.staleReason().isEmpty())) {
            worst.set(verdict);
          }
          return verdict.isFresh() || (acceptsDue && verdict.loaded());
        });
    Verdict found = worst.get();
    List<Coverage> covered = List.of(Coverage.ofSubtree(view, freshness(null), query.path()));
    return new Verdict(found.due(), found.loaded(), found.staleReason(), null, covered);
  }

  /** The ordinary reads that a query with a pattern stands for, in a view. */
  public void forEachStep(AppliedView view, Query query, Consumer<Query> action) {
    PatternStep.all(
        view,
        memory.rules(),
        query,
        step -> {
          action.accept(step);
          return true;
        });
  }

  /**
   * Whether a read may be answered from a view; otherwise it has to sync again.
   *
   * @param leadership null on a follower
   */
  public boolean covers(
      Leadership leadership, AppliedView view, List<Coverage> covered, Query query) {
    for (Coverage coverage : covered) {
      if (!freshness(leadership).holds(view, coverage, query)) {
        return memory.failpoints().skips(Failpoints.Point.SYNC_ANSWER);
      }
    }
    return true;
  }
}

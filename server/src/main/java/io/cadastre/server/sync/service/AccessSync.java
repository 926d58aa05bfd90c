package io.cadastre.server.sync.service;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.DueAncestors.Ancestor;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.freshness.Verdict.Due;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.pool.InTurn;
import io.cadastre.server.sync.pool.MountAnswers;
import io.cadastre.server.sync.pool.StoreWaiters;
import io.cadastre.server.sync.queue.SharedRuns;
import io.cadastre.server.sync.queue.SyncMemory;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncMode;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.trigger.AncestorSyncs;
import io.cadastre.server.sync.trigger.PaidLoads;
import io.cadastre.server.sync.trigger.ReadAhead;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The syncs that one read or change waits for, on the leader. It asks for the verdict, submits what
 * is due, and asks again until nothing is. Its steps run one after the other, and never block.
 */
final class AccessSync implements Awaited {
  /**
   * What all accesses share.
   *
   * @param caughtUp the mounts whose barriers the call has passed
   */
  record Parts(
      SyncMemory memory,
      SyncQueue queue,
      AncestorSyncs ancestors,
      ReadAhead readAhead,
      StoreWaiters waiters,
      PaidLoads paid,
      Scopes scopes,
      EventBarriers barriers,
      Set<Long> caughtUp,
      int concurrency) {
    Parts caughtUpWith(Set<Long> mountIds) {
      return new Parts(
          memory,
          queue,
          ancestors,
          readAhead,
          waiters,
          paid,
          scopes,
          barriers,
          Set.copyOf(mountIds),
          concurrency);
    }

    Freshness freshness(Leadership leadership) {
      return memory.freshness(leadership).caughtUpWith(caughtUp);
    }
  }

  /** How long a listing waits for the permissions of a mount point that it only shows. */
  private static final long MOUNT_POINT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Parts parts;
  private final Leadership leadership;
  private final User user;
  private Query query;

  /** The caller's options, and the same with an interval in place of a scope. */
  private final SyncOptions requested;

  private final SyncOptions resolved;
  private volatile SharedRuns.Wait wait;
  private final Freshness freshness;

  private final How.Origin origin;
  private boolean checksAncestors;
  private boolean readsAhead;
  private ReadAhead.Waited waited = ReadAhead.Waited.NOTHING;

  /** The queries that were synced. */
  private Map<Query, Verdict> results = Map.of();

  private String staleAncestors = "";

  /** The runs that the access waits for, and the responses of those that have ended. */
  private final Set<SharedRuns.Key> awaited = ConcurrentHashMap.newKeySet();

  private final AtomicLong endedResponses = new AtomicLong();

  /**
   * @param untilNanos when the caller stops waiting for the store
   * @param change true for a mutation, which does not trust a cached absence: if the store has the
   *     path by now, it would refuse the change and every retry
   */
  AccessSync(
      Parts parts, Leadership leadership, User user, Query query, long untilNanos, boolean change) {
    this(
        parts,
        leadership,
        user,
        query,
        new SharedRuns.Wait(leadership.clock().millis(), untilNanos),
        change);
  }

  /**
   * @param wait has the time from which the query's interval counts, which is not before the call
   */
  AccessSync(
      Parts parts,
      Leadership leadership,
      User user,
      Query query,
      SharedRuns.Wait wait,
      boolean change) {
    this.parts = parts;
    this.leadership = leadership;
    this.user = user;
    this.wait = wait;
    this.requested = query.options();
    this.query =
        change ? query : parts.scopes().resolve(leadership, user, query, wait.sinceMillis());
    this.resolved = this.query.options();
    Freshness cached = parts.freshness(leadership);
    this.freshness = change ? cached.withoutAbsentPaths() : cached;
    this.origin = change ? How.Origin.CHANGE : How.Origin.ACCESS;
    this.checksAncestors = !change;
    this.readsAhead = !change && query.window().equals(Window.WHOLE);
  }

  @Override
  public Progress keepWaiting(long untilNanos) {
    wait = new SharedRuns.Wait(wait.sinceMillis(), untilNanos);
    List<SyncProgress> runs =
        awaited.stream()
            .flatMap(key -> parts.queue().keepWaiting(key, untilNanos).stream())
            .toList();
    return new Progress(
        endedResponses.get() + runs.stream().mapToLong(SyncProgress::responses).sum(),
        runs.stream().mapToLong(SyncProgress::entries).sum());
  }

  @Override
  public CompletableFuture<Verdict> next() {
    Verdict verdict;
    List<Ancestor> above = List.of();
    Optional<CompletableFuture<?>> batch = Optional.empty();
    try (AppliedView view = leadership.view()) {
      if (checksAncestors) {
        query = freshness.rules().withFreshPermissions(view, user, confirmingAbsence(view));
      }
      verdict = freshness.check(view, query, wait.sinceMillis(), results.keySet());
      if (checksAncestors) {
        checksAncestors = false;
        above =
            parts.ancestors().ofRead(leadership, user, view, verdict, query, wait.sinceMillis());
      }
      if (above.isEmpty() && readsAhead && verdict.state() != null) {
        ReadAhead.Listing listing =
            new ReadAhead.Listing(leadership, freshness, view, verdict.state().read(), wait);
        batch = parts.readAhead().listed(listing, verdict.isFresh(), waited);
        readsAhead = batch.isPresent();
        waited = listing.read().isDirectory() ? ReadAhead.Waited.BATCH : ReadAhead.Waited.PARENT;
      }
    }
    if (!above.isEmpty()) {
      return compare(above)
          .thenCompose(reason -> {
            staleAncestors = reason;
            return next();
          });
    }
    if (batch.isPresent()) {
      return parts
          .waiters()
          .ask(verdict.state().read().mount().mount(), user, batch::get)
          .thenCompose(unused -> next());
    }
    if (verdict.isFresh()) {
      return CompletableFuture.completedFuture(result(verdict));
    }
    return InTurn.ask(verdict.due(), parts.concurrency(), this::sync)
        .thenCompose(ended -> record(verdict.due(), ended));
  }

  /**
   * A scope does not apply to the status of an unknown path. Engines decide by such a status
   * whether they must delete an output before they write it.
   */
  private Query confirmingAbsence(AppliedView view) {
    boolean unknown =
        MountFreshness.isScoped(requested)
            && query.depth() == SyncDepth.SELF
            && freshness.rules().read(view, query).filter(read -> !read.exists()).isPresent();
    return unknown
        ? query.withOptions(resolved.toBuilder().setIntervalMillis(MountFreshness.EXACT).build())
        : query;
  }

  private Verdict result(Verdict last) {
    if (results.isEmpty() && staleAncestors.isEmpty()) {
      return last;
    }
    List<Verdict> all = new ArrayList<>(results.values());
    all.add(last);
    Verdict sum = Verdict.of(all);
    return Verdict.answer(
        sum.staleReason().isEmpty() ? staleAncestors : sum.staleReason(), sum.covered());
  }

  private CompletableFuture<Verdict> record(List<Due> due, List<CompletableFuture<Verdict>> ended) {
    results = new LinkedHashMap<>(results);
    List<MetadataException> failures = new ArrayList<>();
    for (int i = 0; i < due.size(); i++) {
      if (!isMounted(due.get(i))) {
        // The next verdict is about what has taken the mount's place.
        continue;
      }
      try {
        Query part = due.get(i).query();
        Verdict result = ended.get(i).join();
        // The coverage of an upload's key says nothing about a listing.
        results.put(
            part,
            part.depth() == query.depth()
                ? result
                : Verdict.answer(result.staleReason(), List.of()));
      } catch (CompletionException e) {
        failures.add(MetadataExceptions.unwrap(e));
      }
    }
    return failures.isEmpty()
        ? next()
        : CompletableFuture.failedFuture(MountAnswers.failure(failures));
  }

  private boolean isMounted(Due due) {
    try (AppliedView view = leadership.view()) {
      return view.mounts().byId(due.read().mount().mount().mountId()).isPresent();
    }
  }

  /** Starts or joins the run for one due query. */
  private CompletableFuture<Verdict> sync(Due due) {
    Read read = due.read();
    // In a recursive run, the options decide for each directory whether it is fresh enough.
    SyncOptions.Builder options =
        read.depth() == SyncDepth.ALL
            ? read.options().toBuilder().clearAllowStale().clearSkipRefused()
            : SyncOptions.newBuilder()
                .setIntervalMillis(read.interval())
                .setLoadType(read.loadType());
    SharedRuns.Key key =
        new SharedRuns.Key(
            read.mount().mount().mountId(),
            read.path(),
            read.depth(),
            forSharing(options, read.mount().mount()),
            due.query().window(),
            due.query().maxEntries());
    awaited.add(key);
    CompletableFuture<Verdict> result =
        ask(
            read.mount().mount(),
            due.query(),
            () ->
                parts
                    .queue()
                    .share(leadership, user, key, wait, all -> request(due, all))
                    .whenComplete((progress, failure) -> awaited.remove(key))
                    .thenApply(progress -> {
                      endedResponses.addAndGet(progress.responses());
                      if (!due.query().window().equals(Window.WHOLE)) {
                        parts.paid().afterWindow(leadership, read, progress);
                      }
                      return Verdict.answer(staleReason(progress, due.query()), progress.covered());
                    }));
    boolean isOnlyShown =
        due.query().depth() == SyncDepth.SELF
            && !read.path().equals(query.path())
            && due.query().options().getAllowStale();
    return isOnlyShown
        ? result.completeOnTimeout(
            late(read.mount().mount()), MOUNT_POINT_WAIT_NANOS, TimeUnit.NANOSECONDS)
        : result;
  }

  /**
   * Equal for the calls that accept the same marks. Those of one scope do, although their intervals
   * differ. A call that has passed a barrier accepts more than one that has not.
   */
  private SyncOptions forSharing(SyncOptions.Builder options, MountPoint mount) {
    if (parts.caughtUp().contains(mount.mountId())) {
      options.setDefaultIntervalMillis(MountFreshness.UNLIMITED);
    }
    long age = resolved.getIntervalMillis();
    if (MountFreshness.isScoped(requested)
        && !MountFreshness.isScoped(resolved)
        && age > 0
        && age != requested.getIntervalMillis()
        && age == options.getIntervalMillis()) {
      options.clearIntervalMillis().setScope(user.name() + "/" + requested.getScope());
    }
    return options.build();
  }

  private SyncRequest request(Due due, SharedRuns.Wait callers) {
    Read read = due.read();
    try (AppliedView view = leadership.view()) {
      Demand demand = freshness.demand(view, read, callers.sinceMillis());
      return new SyncRequest(
          read.mount().mount(),
          read.path(),
          read.depth(),
          new How(origin, SyncMode.COMPARE, callers.untilNanos()),
          demand,
          run -> run.outlivingCallers().limitedToEntries(due.query().maxEntries()).run(),
          due.query().window());
    }
  }

  /** Compares the permissions of directories, and returns a stale reason. */
  CompletableFuture<String> compare(List<Ancestor> due) {
    return ask(
            due.get(0).mount(),
            query,
            () ->
                parts
                    .ancestors()
                    .compare(leadership, user, due, wait)
                    .thenApply(ended ->
                        ended.stream()
                            .map(progress -> staleReason(progress, query))
                            .filter(reason -> !reason.isEmpty())
                            .findFirst()
                            .orElse(""))
                    .thenApply(reason -> Verdict.answer(reason, List.of())))
        .thenApply(Verdict::staleReason);
  }

  /**
   * Waits for a store, within the user's share of its calls. A caller that allows a stale result
   * gets one before its deadline, whatever the store does.
   */
  private CompletableFuture<Verdict> ask(
      MountPoint mount, Query part, Supplier<CompletableFuture<Verdict>> request) {
    boolean allowStale = part.options().getAllowStale();
    try {
      parts.queue().admit();
    } catch (MetadataException e) {
      return allowStale
          ? CompletableFuture.completedFuture(Verdict.answer(e.getMessage(), List.of()))
          : CompletableFuture.failedFuture(e);
    }
    CompletableFuture<Verdict> asked = parts.waiters().ask(mount, user, request);
    return allowStale
        ? asked
            .exceptionally(AccessSync::stale)
            .completeOnTimeout(
                late(mount), wait.untilNanos() - System.nanoTime(), TimeUnit.NANOSECONDS)
        : asked;
  }

  private static Verdict late(MountPoint mount) {
    return Verdict.answer("the store of " + mount.path() + " did not respond in time", List.of());
  }

  private static Verdict stale(Throwable failure) {
    MetadataException cause = MetadataExceptions.unwrap(failure);
    if (cause.code().fault() == ErrorCode.Fault.STORE
        || cause.code() == ErrorCode.BUSY
        || cause.code() == ErrorCode.DEADLINE_EXCEEDED) {
      return Verdict.answer(cause.getMessage(), List.of());
    }
    throw cause;
  }

  /**
   * Whether the store has refused only paths below the query's, which the caller can do without.
   */
  private boolean skipsRefused(SyncProgress progress) {
    String top = query.path().toString();
    return query.options().getSkipRefused()
        && progress.blockedCode() == ErrorCode.STORE_REFUSED
        && progress.failures().stream()
            .allMatch(failure -> failure.getPath().length() > top.length());
  }

  private String staleReason(SyncProgress progress, Query part) {
    if (progress.isBlocked() && !part.options().getAllowStale() && !skipsRefused(progress)) {
      ErrorCode code = progress.blockedCode();
      String cause =
          code == ErrorCode.STORE_REFUSED
              ? "The store refused a request of the master"
              : code.fault() == ErrorCode.Fault.STORE
                  ? "The store is unavailable"
                  : "The sync could not finish";
      throw new MetadataException(
          code,
          cause + ", so the result would be staler than requested: " + progress.firstFailure());
    }
    return progress.firstFailure();
  }
}

package io.cadastre.server.namespace;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.BalanceEffect;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Count;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.ShortList;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.balance.ServedReads;
import io.cadastre.server.namespace.listing.ListScope;
import io.cadastre.server.namespace.listing.ListService;
import io.cadastre.server.namespace.listing.Listing;
import io.cadastre.server.namespace.listing.LoadedSubtrees;
import io.cadastre.server.namespace.listing.ReadableTotals;
import io.cadastre.server.namespace.replica.ReadNeed;
import io.cadastre.server.namespace.replica.ReadPass;
import io.cadastre.server.namespace.replica.Recency;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict.PathState;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.table.TableSearch;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.SkippedEntries;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Serves reads of the namespace, each from one view. Runs on any master; thread-safe. */
public final class NamespaceReads {
  private final LeadershipSource leaderships;
  private final ReplicaReads replica;
  private final PathResolver resolver;
  private final SyncService sync;
  private final ListService lists;
  private final EffectivePolicies policies;
  private final Executor scans;
  private final ResponseFilter filter;
  private final KeyReads keys;
  private final ServedReads counted;

  /**
   * @param scans bounded pool for reads that walk a subtree
   */
  public NamespaceReads(
      LeadershipSource leaderships,
      ReplicaReads replica,
      PathResolver resolver,
      SyncService sync,
      ListService lists,
      ServedReads counted,
      Configuration configuration,
      Executor scans) {
    this.leaderships = leaderships;
    this.replica = replica;
    this.resolver = resolver;
    this.sync = sync;
    this.lists = lists;
    this.counted = counted;
    this.policies = new EffectivePolicies(configuration, sync.choices());
    this.scans = scans;
    this.filter = new ResponseFilter(() -> replica.newestView(), resolver);
    this.keys = new KeyReads(leaderships, this, resolver, sync.keys(), scans);
  }

  KeyReads keys() {
    return keys;
  }

  ServedReads counted() {
    return counted;
  }

  /** Filters responses by this master's newest state. */
  ResponseFilter filter() {
    return filter;
  }

  /** Builds the response of a read from its view. */
  interface Reader {
    CallResponse.Builder read(AppliedView view, ReadPass pass);
  }

  /** A request, its caller and its deadline. */
  record Call(CallRequest request, Caller caller, long arrivalNanos, long deadlineNanos) {}

  CompletableFuture<CallResponse.Builder> status(Call call) {
    GetStatus request = call.request().getGetStatus();
    NamespacePath path = NamespacePath.of(request.getPath());
    Reader reader =
        (view, pass) -> CallResponse.newBuilder().setStatus(status(view, pass, path, call));
    if (!StatusSync.isRequested(request)) {
      return read(need(call, path, SyncDepth.SELF, request.getSync()), reader);
    }
    // A follower that has not caught up would choose by the previous policies and mounts.
    return replica
        .ready(ofState(call), leaderships::require)
        .thenCompose(_ -> statusWithChosenSync(call, path, reader));
  }

  private CompletableFuture<CallResponse.Builder> statusWithChosenSync(
      Call call, NamespacePath path, Reader reader) {
    GetStatus request = call.request().getGetStatus();
    StatusSync chosen;
    try (AppliedView view = replica.newestView()) {
      chosen = StatusSync.of(view, sync.newestFreshness().rules(), path, request);
    }
    // The read's view can have a file on the way that the view of the choice lacked.
    return status(call, path, chosen, reader)
        .exceptionallyCompose(failure ->
            chosen.needsSync(failure)
                ? status(call, path, chosen.withSync(request), reader)
                : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<CallResponse.Builder> status(
      Call call, NamespacePath path, StatusSync chosen, Reader reader) {
    return CompletableFuture.completedFuture(need(call, path, SyncDepth.SELF, chosen.options()))
        .thenCompose(need ->
            answer(
                need,
                pass -> {
                  Optional<CallResponse.Builder> response = readNow(need, pass, reader);
                  response.ifPresent(
                      found -> chosen.describe(found.getServedBuilder(), pass.state() == null));
                  return CompletableFuture.completedFuture(response);
                }))
        .exceptionally(failure -> {
          throw chosen.error(failure);
        });
  }

  CompletableFuture<CallResponse.Builder> exists(Call call) {
    NamespacePath path = NamespacePath.of(call.request().getExists().getPath());
    SyncOptions options = call.request().getExists().getSync();
    return read(
        need(call, path, SyncDepth.SELF, options),
        (view, pass) -> {
          boolean exists = exists(view, pass, path, call.caller());
          view.mounts()
              .resolve(path)
              .ifPresent(found -> counted.lookup(found.mount(), options.getBalance()));
          return CallResponse.newBuilder().setExists(exists);
        });
  }

  /**
   * Responds with a whole listing in one page, or with an empty page if the caller must use a
   * stream. It does not sync a due directory, because the directory may turn out to be too large,
   * and at interval 0 the stream would list the store again.
   */
  CompletableFuture<CallResponse.Builder> shortList(Call call) {
    ShortList request = call.request().getList();
    ReadNeed need =
        need(call, NamespacePath.of(request.getPath()), SyncDepth.CHILDREN, request.getSync());
    if (replica.mayNeedSync(need)) {
      return CompletableFuture.completedFuture(CallResponse.newBuilder().setPage(ByteString.EMPTY));
    }
    Caller caller = call.caller();
    return read(
        need,
        (view, pass) -> {
          Resolution target = resolve(view, pass, need.path(), caller);
          ServedAt served =
              ResponseFilter.served(view, caller, request.getPath(), served(view, need, pass));
          return CallResponse.newBuilder()
              .setPage(lists.onlyPage(request, target, caller, view, served));
        });
  }

  /** Responds like a stat if one lookup is enough. Otherwise walks the subtree on a scan thread. */
  CompletableFuture<CallResponse.Builder> count(Call call) {
    Count request = call.request().getCount();
    LargestEntries.checkLimit(Integer.toUnsignedLong(request.getLargest()));
    NamespacePath path = NamespacePath.of(request.getPath());
    if (request.getSkipSync()) {
      try (AppliedView view = replica.newestView()) {
        sync.readPaths().addTotals(view, path);
      }
    }
    ReadNeed need =
        request.getSkipSync() ? ofState(call) : need(call, path, SyncDepth.ALL, request.getSync());
    return answer(
        need,
        pass -> {
          Optional<AppliedView> covered = replica.coveredView(need, pass);
          if (covered.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
          Optional<CallResponse.Builder> known;
          try (AppliedView view = covered.get()) {
            known = countByLookup(view, need, pass, path, call);
          }
          return known.isPresent()
              ? CompletableFuture.completedFuture(known)
              : countByWalk(need, pass, path, call);
        });
  }

  private Optional<CallResponse.Builder> countByLookup(
      AppliedView view, ReadNeed need, ReadPass pass, NamespacePath path, Call call) {
    if (call.request().getCount().getLargest() > 0) {
      return Optional.empty();
    }
    return new ReadableTotals(view, call.caller())
        .count(inode(view, pass, path, call.caller()))
        .map(count -> response(view, pass, call, count).setServed(served(view, need, pass)));
  }

  /** A count that skips the sync has no equivalent in the bare store. */
  private CallResponse.Builder response(
      AppliedView view, ReadPass pass, Call call, CountResult count) {
    Count request = call.request().getCount();
    NamespacePath path = NamespacePath.of(request.getPath());
    LoadedSubtrees loaded = new LoadedSubtrees(sync);
    if (request.getSkipSync()) {
      return CallResponse.newBuilder()
          .setCount(loaded.withSyncedTime(view, path, loaded.withPartial(view, path, count)));
    }
    if (request.getSync().getBalance() == BalanceEffect.SAVES_REQUESTS) {
      counted.subtree(view, path, count);
    }
    boolean unloaded = loaded.maySkipLoad(view, path, request.getSync(), pass.staleReason());
    return CallResponse.newBuilder()
        .setCount(unloaded ? loaded.withPartial(view, path, count) : count);
  }

  private CompletableFuture<Optional<CallResponse.Builder>> countByWalk(
      ReadNeed need, ReadPass pass, NamespacePath path, Call call) {
    Caller caller = call.caller();
    Reader walk =
        (view, unused) -> {
          InodeBody top = inode(view, pass, path, caller);
          SubtreeCounter counter =
              new SubtreeCounter(
                  view, call.request().getCount(), top, caller, call.deadlineNanos());
          return response(view, pass, call, counter.count());
        };
    return CompletableFuture.supplyAsync(() -> readNow(need, pass, walk), caller.share().on(scans));
  }

  CompletableFuture<CallResponse.Builder> policies(Call call) {
    String path = call.request().getListPolicies().getPath();
    NamespacePath top = path.isEmpty() ? NamespacePath.ROOT : NamespacePath.of(path);
    return read(
        ofState(call),
        (view, pass) -> CallResponse.newBuilder().setPolicies(policies.list(view.policies(), top)));
  }

  CompletableFuture<CallResponse.Builder> effectivePolicy(Call call) {
    NamespacePath path = NamespacePath.of(call.request().getEffectivePolicy().getPath());
    return read(
        ofState(call),
        (view, pass) -> CallResponse.newBuilder().setEffective(policies.effective(view, path)));
  }

  /** Opens a listing, which the caller must close. Called on a thread of the scan pool. */
  CompletableFuture<Listing> list(
      ListRequest request, Caller caller, long arrivalNanos, long deadlineNanos) {
    NamespacePath path = NamespacePath.of(request.getPath());
    Recency recency = Recency.of(request);
    ReadNeed need =
        ListScope.of(request, path)
            .toSync(() -> wasSmall(path))
            .map(query -> new ReadNeed(recency, caller.share(), query, arrivalNanos, deadlineNanos))
            .orElseGet(() -> ReadNeed.ofState(recency, arrivalNanos, deadlineNanos));
    Executor turns = caller.share().on(scans);
    boolean tables =
        (request.getRecursive() || !request.getPattern().isEmpty())
            && need.depth() == SyncDepth.ALL
            && need.sync().getFreshTables();
    return answer(
        need,
        pass ->
            tables
                ? CompletableFuture.supplyAsync(() -> withTablesBelow(need, pass, caller), turns)
                    .thenCompose(Function.identity())
                    .thenCompose(all -> open(request, caller, need, all))
                : open(request, caller, need, pass));
  }

  private boolean wasSmall(NamespacePath directory) {
    try (AppliedView view = replica.newestView()) {
      return sync.newestFreshness().hasStayedSmall(view, directory);
    }
  }

  /** Called after the sync, so that a listing that waits for a store holds no slot. */
  private CompletableFuture<Optional<Listing>> open(
      ListRequest request, Caller caller, ReadNeed need, ReadPass pass) {
    return lists.admit(
        caller,
        need.deadlineNanos(),
        caller.share().on(scans),
        slot ->
            replica
                .coveredView(need, pass)
                .map(view ->
                    lists.open(
                        request,
                        pass.covered().stream().anyMatch(covered -> !covered.upTo().isEmpty()),
                        caller,
                        slot,
                        view,
                        ResponseFilter.served(
                            view, caller, request.getPath(), served(view, need, pass)))));
  }

  /** Syncs the tables that a recursive listing passes through; keeps the first stale reason. */
  private CompletableFuture<ReadPass> withTablesBelow(ReadNeed need, ReadPass pass, Caller caller) {
    List<NamespacePath> tables;
    try (AppliedView view = replica.view(need.recency())) {
      tables = TableSearch.below(view, resolver, resolver.resolve(view, need.path(), caller));
    }
    CompletableFuture<ReadPass> all = CompletableFuture.completedFuture(pass);
    PathPattern pattern = need.query().pattern();
    for (NamespacePath table : tables) {
      if (pattern != null && !pattern.selectsAllBelow(need.path(), table)) {
        continue;
      }
      all =
          all.thenCompose(earlier ->
              replica
                  .ready(need.at(table), leaderships::require)
                  .thenApply(latest -> earlier.staleReason().isEmpty() ? latest : earlier));
    }
    return all.thenApply(synced -> synced.withCovered(pass.covered()));
  }

  static ReadNeed need(Call call, NamespacePath path, SyncDepth depth, SyncOptions options) {
    return need(call, new Query(path, depth, options));
  }

  static ReadNeed need(Call call, Query query) {
    return new ReadNeed(
        Recency.of(call.request()),
        call.caller().share(),
        query,
        call.arrivalNanos(),
        call.deadlineNanos());
  }

  static ReadNeed ofState(Call call) {
    return ReadNeed.ofState(Recency.of(call.request()), call.arrivalNanos(), call.deadlineNanos());
  }

  CompletableFuture<CallResponse.Builder> read(ReadNeed need, Reader reader) {
    return answer(need, pass -> CompletableFuture.completedFuture(readNow(need, pass, reader)));
  }

  /**
   * Syncs what is due, and then reads. If the namespace has changed in a way that the sync does not
   * cover, the attempt is empty, and both steps are repeated.
   */
  private <T> CompletableFuture<T> answer(
      ReadNeed need, Function<ReadPass, CompletableFuture<Optional<T>>> attempt) {
    CompletableFuture<ReadPass> ready = replica.ready(need, leaderships::require);
    CompletableFuture<Optional<T>> result =
        ready.isDone() && !ready.isCompletedExceptionally()
            ? attempt.apply(ready.join())
            : ready.thenCompose(attempt);
    return result.thenCompose(found ->
        found.isPresent() ? CompletableFuture.completedFuture(found.get()) : again(need, attempt));
  }

  private <T> CompletableFuture<T> again(
      ReadNeed need, Function<ReadPass, CompletableFuture<Optional<T>>> attempt) {
    if (System.nanoTime() - need.deadlineNanos() >= 0) {
      throw new MetadataException(
          ErrorCode.BUSY,
          "Directories kept changing while "
              + need.path()
              + " was synced; try again, or read a smaller subtree");
    }
    return CompletableFuture.supplyAsync(() -> answer(need.withoutProgress(), attempt), scans)
        .thenCompose(Function.identity());
  }

  private Optional<CallResponse.Builder> readNow(ReadNeed need, ReadPass pass, Reader reader) {
    return replica
        .coveredView(need, pass)
        .map(view -> {
          try (view) {
            return reader.read(view, pass).setServed(served(view, need, pass));
          }
        });
  }

  private ServedAt served(AppliedView view, ReadNeed need, ReadPass pass) {
    ServedAt.Builder served =
        ServedAt.newBuilder()
            .setStateIndex(view.stateIndex())
            .setTerm(view.term())
            .setEpoch(view.recoveryEpoch())
            .setAgeMillis(pass.ageMillis())
            .setStaleReason(pass.staleReason());
    if (need.path() != null && need.query().pattern() != null) {
      reportSkippedOfSteps(view, need.query(), served);
    } else if (need.path() != null) {
      reportSkipped(view, need.query(), served);
    }
    return served.build();
  }

  private void reportSkipped(AppliedView view, Query query, ServedAt.Builder served) {
    if (query.depth() != SyncDepth.SELF) {
      SkippedEntries.report(view, resolver, query.path(), query.depth() == SyncDepth.ALL, served);
    }
  }

  /** Counts the skipped entries of all directories that a pattern lists, and names the first. */
  private void reportSkippedOfSteps(AppliedView view, Query query, ServedAt.Builder served) {
    ServedAt.Builder subtree = ServedAt.newBuilder();
    reportSkipped(view, query, subtree);
    if (subtree.getSkippedEntries() > 0) {
      sync.forEachStep(
          view,
          query,
          step -> {
            long earlier = served.getSkippedEntries();
            ServedAt.Builder own = earlier == 0 ? served : ServedAt.newBuilder();
            reportSkipped(view, step, own);
            served.setSkippedEntries(earlier + own.getSkippedEntries());
          });
    }
  }

  private FileStatus.Builder status(
      AppliedView view, ReadPass pass, NamespacePath path, Call call) {
    Freshness freshness = sync.freshness(pass.leadership());
    PathState state = checked(view, pass, call.caller()).orElse(null);
    if (state == null) {
      Resolution resolution = resolver.resolve(view, path, call.caller());
      Optional<MountResolution> mount = view.mounts().resolve(path);
      if (mount.isEmpty()) {
        return StatusReader.status(path, resolution.existing());
      }
      state = freshness.state(view, mount.get(), resolution);
    }
    counted.lookup(
        state.read().mount().mount(), call.request().getGetStatus().getSync().getBalance());
    String due = freshness.explain(view, state, pass.nowMillis(view));
    if (!state.target().exists()) {
      throw MetadataException.notFound(path).with("sync", due);
    }
    FileStatus.Builder status = StatusReader.status(path, state.target().row());
    status
        .setMountPoint(state.read().mount().isMountPoint())
        .setStoreUri(state.read().mount().storeUri())
        .setSyncedMillis(
            Math.max(view.pastMillis(status.getSyncedMillis()), state.comparedMillis()))
        .setDue(due);
    if (state.target().isDirectory()) {
      SyncOptions options = call.request().getGetStatus().getSync();
      if (sync.choices().choice(view, path, options).isExact()
          || !freshness.marks().isListed(view, state.target().id())) {
        status.setChildCount(EntryBlock.UNKNOWN_CHILD_COUNT);
      }
      status.setChildrenSyncedMillis(
          freshness
              .marks()
              .listedMillis(view, state.target(), state.read().mountPoint(), SyncDepth.CHILDREN));
    }
    return status;
  }

  private boolean exists(AppliedView view, ReadPass pass, NamespacePath path, Caller caller) {
    return checked(view, pass, caller)
        .map(PathState::target)
        .or(() -> resolver.resolveUnlessBelowFile(view, path, caller))
        .filter(Resolution::exists)
        .isPresent();
  }

  /**
   * What the freshness check found, if it still holds. That check ignores permissions.
   *
   * @throws MetadataException PERMISSION_DENIED if the caller may not reach the path
   */
  private static Optional<PathState> checked(AppliedView view, ReadPass pass, Caller caller) {
    Optional<PathState> state = pass.stateIn(view);
    state.ifPresent(found -> PathResolver.checkPassage(caller, found.target()));
    return state;
  }

  private InodeBody inode(AppliedView view, ReadPass pass, NamespacePath path, Caller caller) {
    return InodeRow.body(resolve(view, pass, path, caller).existing());
  }

  private Resolution resolve(AppliedView view, ReadPass pass, NamespacePath path, Caller caller) {
    return checked(view, pass, caller)
        .map(PathState::target)
        .orElseGet(() -> resolver.resolve(view, path, caller));
  }
}

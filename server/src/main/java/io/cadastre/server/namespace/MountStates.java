package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FitnessProblem;
import io.cadastre.core.api.proto.ListMounts;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountState;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.NamespaceReads.Call;
import io.cadastre.server.namespace.balance.Balances;
import io.cadastre.server.namespace.balance.ClusterCounts;
import io.cadastre.server.namespace.listing.ReadableTotals;
import io.cadastre.server.namespace.replica.ReadPass;
import io.cadastre.server.state.mount.SyncSources;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Serves the mount table, and on request each mount's state and balance. Sends no request to a
 * store. Thread-safe.
 */
public final class MountStates {
  private final NamespaceReads reads;
  private final PathResolver resolver;
  private final SyncService sync;
  private final SyncSources sources;
  private final ClusterCounts counts;
  private final Supplier<List<FitnessProblem>> problems;
  private final Executor scans;

  public MountStates(
      NamespaceReads reads,
      PathResolver resolver,
      SyncService sync,
      SyncSources sources,
      ClusterCounts counts,
      Supplier<List<FitnessProblem>> problems,
      Executor scans) {
    this.reads = reads;
    this.resolver = resolver;
    this.sync = sync;
    this.sources = sources;
    this.counts = counts;
    this.problems = problems;
    this.scans = scans;
  }

  CompletableFuture<CallResponse.Builder> list(Call call) {
    ListMounts request = call.request().getListMounts();
    if (request.hasGateway()) {
      counts.own().announced(request.getGateway(), call.caller().user());
    }
    if (!request.getState()) {
      return reads.read(
          NamespaceReads.ofState(call),
          (view, pass) -> CallResponse.newBuilder().setMounts(MountReader.table(view)));
    }
    // The read comes first, so that a follower does not spend its time to catch up on the
    // collection.
    return reads
        .read(
            NamespaceReads.ofState(call),
            (view, pass) -> CallResponse.newBuilder().setMounts(table(view, pass, call.caller())))
        .thenCompose(response ->
            counts
                .collect()
                .thenApply(Optional::of)
                .completeOnTimeout(
                    Optional.empty(),
                    (call.deadlineNanos() - System.nanoTime()) / 2,
                    TimeUnit.NANOSECONDS)
                .thenApplyAsync(
                    balances -> {
                      balances.ifPresent(all -> add(response.getMountsBuilder(), all));
                      return response;
                    },
                    call.caller().share().on(scans)));
  }

  private MountTable.Builder table(AppliedView view, ReadPass pass, Caller caller) {
    MountTable.Builder table = MountReader.table(view).toBuilder();
    Freshness freshness = sync.freshness(pass.leadership());
    List<String> unusable =
        problems.get().stream()
            .filter(problem -> problem.getCheck().equals(FitnessCheck.STORE.toString()))
            .map(FitnessProblem::getMount)
            .toList();
    for (MountEntry.Builder entry : table.getMountsBuilderList()) {
      MountPoint mount = view.mounts().byId(entry.getMountId()).orElseThrow();
      MountState.Builder state =
          entry
              .getStateBuilder()
              .setExact(sources.isExact(view, mount))
              .addAllSources(sources.of(view, mount));
      if (unusable.contains(entry.getPath())) {
        entry.setCondition("UNUSABLE: a master cannot read the store; see `cadastre health`");
      }
      size(view, mount.path(), caller).ifPresent(state::setSize);
      freshness
          .rules()
          .directory(view, mount.path())
          .ifPresent(root -> {
            long synced = freshness.marks().listedMillis(view, root, mount.path(), SyncDepth.ALL);
            state
                .setLoaded(freshness.marks().wasLoaded(view, root, mount.path(), SyncDepth.ALL))
                .setSyncedMillis(synced > Marks.OLDEST_MILLIS ? synced : 0);
          });
    }
    return table;
  }

  private static void add(MountTable.Builder table, Balances balances) {
    table.addAllGateways(balances.gateways()).addAllMissingMasters(balances.missing());
    for (MountEntry.Builder entry : table.getMountsBuilderList()) {
      MountState.Builder state =
          entry
              .getStateBuilder()
              .setComparisons(balances.comparisons(entry.getMountId()))
              .setBalance(
                  balances.of(
                      entry.getMountId(),
                      NamespacePath.of(entry.getPath()),
                      entry.getStoreKind() == MountEntry.StoreKind.OBJECT_STORE,
                      entry.getState().getExact()));
      balances.lagMillis(entry.getMountId()).ifPresent(state::setLagMillis);
    }
  }

  private Optional<CountResult> size(AppliedView view, NamespacePath path, Caller caller) {
    try {
      return new ReadableTotals(view, caller).count(resolver.resolve(view, path, caller).body());
    } catch (MetadataException e) {
      if (e.code().fault() != ErrorCode.Fault.CALLER) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Publishes a mount's size and its number of sync sources, which are 0 before a migration. */
  public void publish(
      Metrics metrics,
      Supplier<AppliedView> views,
      Predicate<AppliedView> needsMigration,
      NamespacePath path) {
    Caller system = Caller.system("metrics");
    BiConsumer<MetricName, ToLongFunction<AppliedView>> gauge =
        (name, value) ->
            metrics.gauge(
                name,
                () -> {
                  try (AppliedView view = views.get()) {
                    return needsMigration.test(view) ? 0 : value.applyAsLong(view);
                  }
                },
                path.toString());
    gauge.accept(
        MetricNames.MOUNT_FILES,
        view -> size(view, path, system).map(CountResult::getFiles).orElse(0L));
    gauge.accept(
        MetricNames.MOUNT_BYTES,
        view -> size(view, path, system).map(CountResult::getBytes).orElse(0L));
    gauge.accept(
        MetricNames.MOUNT_SYNC_SOURCES,
        view -> view.mounts().at(path).map(mount -> sources.of(view, mount).size()).orElse(0));
  }
}

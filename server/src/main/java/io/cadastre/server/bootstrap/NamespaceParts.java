package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.rpc.TopLinks;
import io.cadastre.server.cluster.fitness.Fitness;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.namespace.FeedReads;
import io.cadastre.server.namespace.FollowerChecks;
import io.cadastre.server.namespace.MountChecks;
import io.cadastre.server.namespace.MountStates;
import io.cadastre.server.namespace.NamespaceReads;
import io.cadastre.server.namespace.NamespaceService;
import io.cadastre.server.namespace.SyncCommands;
import io.cadastre.server.namespace.balance.ServedReads;
import io.cadastre.server.namespace.feed.FeedWaiters;
import io.cadastre.server.namespace.listing.ListService;
import io.cadastre.server.namespace.listing.ListViews;
import io.cadastre.server.namespace.listing.LoadedSubtrees;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Limit;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.SyncSources;
import io.cadastre.server.sync.task.SyncOverview;
import io.cadastre.server.transaction.Failpoints;

/** The entry points for reads, mutations and sync commands, which all protocols share. */
record NamespaceParts(
    NamespaceService service, SyncCommands commands, ListViews views, MountStates mounts) {
  static NamespaceParts of(
      Configuration configuration,
      JournalParts following,
      ReplicaReads replica,
      UfsParts ufs,
      ChangeParts changes,
      SyncParts syncs,
      BalanceParts balances,
      TopLinks peers,
      Fitness fitness,
      MasterExecutors executors,
      Metrics metrics) {
    MasterRole role = following.role();
    ListViews views = listViews(configuration, metrics);
    ServedReads counted =
        new ServedReads(
            balances.own(), syncs.sync().freshness(null).rules(), ufs.mounted()::pageEntries);
    ListService listings =
        new ListService(
            configuration.get(ConfigKeys.MASTER_NAME),
            changes.resolver(),
            views,
            () -> following.journal().engine().view(),
            counted,
            new LoadedSubtrees(syncs.sync()),
            configuration.get(ConfigKeys.LIST_PAGE_ENTRIES));
    NamespaceReads reads =
        new NamespaceReads(
            role,
            replica,
            changes.resolver(),
            syncs.sync(),
            listings,
            counted,
            configuration,
            executors.scans);
    SyncSources syncSources = new SyncSources(syncs.sync().choices(), ufs.mounted());
    FeedReads feeds =
        new FeedReads(
            reads,
            syncSources,
            syncs.sync().choices(),
            new ContentVersions(ufs.mounted()),
            new FeedWaiters(following.journal().engine(), replica, executors.timer),
            executors.planner,
            Failpoints.parse(configuration.get(ConfigKeys.TEST_FAILPOINTS)));
    MountStates mounts =
        new MountStates(
            reads,
            changes.resolver(),
            syncs.sync(),
            syncSources,
            balances.all(),
            fitness::problems,
            executors.scans);
    SyncOverview overview = new SyncOverview(syncs.tasks(), syncs.schedules());
    return new NamespaceParts(
        new NamespaceService(
            role,
            replica,
            reads,
            feeds,
            new MountChecks(
                configuration.get(ConfigKeys.MASTER_NAME),
                role,
                reads,
                replica::newestView,
                ufs.mounted(),
                new FollowerChecks(following.journal()::membership, peers::forward)),
            mounts,
            changes.transactions(),
            operationParts(changes, ufs, syncs, syncSources),
            syncs.sync(),
            overview,
            syncs.webhooks()),
        new SyncCommands(role, changes.resolver(), syncs.sync(), overview),
        views,
        mounts);
  }

  private static ListViews listViews(Configuration configuration, Metrics metrics) {
    return new ListViews(
        Admission.Settings.of(Limit.VIEWS, configuration),
        configuration.get(ConfigKeys.LIST_VIEW_IDLE),
        configuration.get(ConfigKeys.LIST_VIEW_LIFE),
        TimeSource.system(),
        metrics);
  }

  private static OperationFactory.Parts operationParts(
      ChangeParts changes, UfsParts ufs, SyncParts syncs, SyncSources sources) {
    return new OperationFactory.Parts(
        changes.resolver(), ufs.access(), ufs.mounted(), sources, syncs.sync().choices());
  }
}

package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.rpc.ClusterGrpcService;
import io.cadastre.server.api.rpc.ClusterLinks;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.namespace.crosscluster.ChangeSource;
import io.cadastre.server.namespace.crosscluster.ClusterCommands;
import io.cadastre.server.namespace.crosscluster.ClusterRegistryUpdater;
import io.cadastre.server.namespace.crosscluster.Following;

/** Clusters that share stores: what this one tells the others, and how it follows them. */
record ClusterParts(
    ClusterLinks links,
    ChangeSource source,
    ClusterRegistryUpdater registry,
    Following following,
    ClusterCommands commands,
    MasterRole role,
    MasterExecutors executors) {
  static ClusterParts of(
      Configuration configuration,
      StorageParts storage,
      JournalParts journaling,
      SyncParts syncs,
      ReplicaParts replica,
      MasterExecutors executors,
      Dialer dialer,
      Metrics metrics) {
    ApplyEngine engine = journaling.journal().engine();
    MasterRole role = journaling.role();
    ClusterLinks links = new ClusterLinks(dialer);
    ChangeSource source =
        new ChangeSource(
            storage.clusterId(),
            engine,
            replica.barriers(),
            executors.scans,
            configuration.get(ConfigKeys.CLUSTERS_FOLLOWERS_MAX));
    engine.addListener(source::applied);
    metrics.gauge(MetricNames.CLUSTERS_KEPT, () -> kept(engine));
    ClusterRegistryUpdater registry =
        new ClusterRegistryUpdater(
            links, journaling.journal()::membership, ClusterRegistryUpdater.NEW_THREADS);
    Following following =
        new Following(
            links,
            syncs.sync().staleMounts(),
            configuration.get(ConfigKeys.CLUSTERS_SILENCE).toMillis(),
            metrics);
    return new ClusterParts(
        links,
        source,
        registry,
        following,
        new ClusterCommands(role::require, engine, links, registry, following),
        role,
        executors);
  }

  private static long kept(ApplyEngine engine) {
    try (AppliedView view = engine.view()) {
      return view.changeCount();
    }
  }

  ClusterGrpcService service(AuditLog audit) {
    return new ClusterGrpcService(
        source, commands, role::leaderAddress, executors.scans, executors.admin, audit);
  }
}

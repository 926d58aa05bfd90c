package io.cadastre.server.bootstrap;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.cluster.quorum.FormatRaiser;
import io.cadastre.server.cluster.quorum.MemberFormats;
import io.cadastre.server.cluster.quorum.MemberInfos;
import io.cadastre.server.cluster.quorum.PreferredLeader;
import io.cadastre.server.namespace.through.IntentResolver;
import io.cadastre.server.namespace.upkeep.ChangeTrimmer;
import io.cadastre.server.namespace.upkeep.IncompleteFiles;
import io.cadastre.server.namespace.upkeep.IntentSettler;
import io.cadastre.server.namespace.upkeep.KeyLeaseExpirer;
import io.cadastre.server.namespace.upkeep.LeaseExpirer;
import io.cadastre.server.namespace.upkeep.MountMigration;
import io.cadastre.server.namespace.upkeep.MountPlaces;
import io.cadastre.server.namespace.upkeep.OperationExpirer;
import io.cadastre.server.namespace.upkeep.Reclaimer;
import io.cadastre.server.namespace.upkeep.RetainedExpirer;
import io.cadastre.server.sync.event.BackgroundRate;
import io.cadastre.server.sync.event.EventSamples;
import io.cadastre.server.sync.event.EventSettings;
import io.cadastre.server.sync.event.EventSources;
import io.cadastre.server.sync.event.InvalidatedPaths;
import io.cadastre.server.sync.task.MarkFlusher;
import io.cadastre.server.transaction.LeaderTask;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds the leader's background tasks. Stateless. */
final class LeaderWork {
  private LeaderWork() {}

  /**
   * Returns the tasks.
   *
   * @param members requests the status of the other masters
   */
  static List<LeaderTask> of(
      Configuration configuration,
      UfsParts ufs,
      ChangeParts changes,
      SyncParts syncs,
      MemberInfos members,
      PreferredLeader.Quorum quorum,
      BackupParts backups,
      ClusterParts clusters,
      BalanceParts balances,
      Metrics metrics,
      MemberFormats formats,
      FormatRaiser raiser) {
    return List.of(
        new Reclaimer(
            configuration.get(ConfigKeys.RECLAIM_ENTRIES_PER_SECOND),
            syncs.pace()::givesWay,
            metrics),
        new IncompleteFiles(
            changes.transactions(),
            ufs.access(),
            configuration.get(ConfigKeys.FILE_INCOMPLETE_TTL).toMillis(),
            configuration.get(ConfigKeys.FILE_INCOMPLETE_SCAN_INTERVAL).toMillis(),
            ufs.deadline().plus(configuration.get(ConfigKeys.LOCK_TIMEOUT)).toNanos()),
        new LeaseExpirer(
            syncs.sync(),
            configuration.get(ConfigKeys.FILE_INCOMPLETE_TTL).toMillis(),
            configuration.get(ConfigKeys.FILE_INCOMPLETE_SCAN_INTERVAL).toMillis()),
        new KeyLeaseExpirer(KeyLimits.LEASE_TTL),
        new RetainedExpirer(RetainedExpirer.TTL),
        new IntentSettler(
            ufs.executor(),
            new IntentResolver(ufs.mounted()),
            ufs.intents(),
            ufs.deadline().toNanos()),
        new OperationExpirer(
            configuration.get(ConfigKeys.OPERATIONS_LIFE).toMillis(),
            configuration.get(ConfigKeys.OPERATIONS_MAX)),
        new ChangeTrimmer(
            configuration.get(ConfigKeys.STORE_CHANGES_MAX),
            configuration.get(ConfigKeys.STORE_CHANGES_LIFE).toMillis()),
        new MountPlaces(ufs.mounted()),
        new MountMigration(ufs.mounted(), formats::haveOneVersion),
        eventSources(configuration, ufs, syncs, metrics),
        new EventSamples(
            syncs.sync(),
            configuration.get(ConfigKeys.EVENTS_SAMPLE_INTERVAL),
            configuration.get(ConfigKeys.EVENTS_SAMPLE_REQUESTS)),
        new InvalidatedPaths(
            syncs.sync().invalidations(),
            new BackgroundRate(
                configuration.get(ConfigKeys.SYNC_INVALIDATED_RATE),
                configuration.isSet(ConfigKeys.SYNC_INVALIDATED_RATE)),
            ufs.mounted()::concurrency,
            balances.own()::lagging,
            metrics),
        syncs.waste(),
        new MarkFlusher(syncs.sync(), configuration.get(ConfigKeys.SYNC_MARK_DELAY).toMillis()),
        syncs.tasks(),
        syncs.trees(),
        syncs.schedules(),
        backups.scheduler(),
        backups.archiver(),
        clusters.registry(),
        clusters.following(),
        new PreferredLeader(
            configuration.get(ConfigKeys.LEADER_PREFERENCE),
            () -> preferences(members),
            quorum,
            System::nanoTime),
        raiser);
  }

  private static EventSources eventSources(
      Configuration configuration, UfsParts ufs, SyncParts syncs, Metrics metrics) {
    return new EventSources(
        ufs.mounted(),
        syncs.sync(),
        syncs.webhooks(),
        new EventSettings(
            configuration.get(ConfigKeys.EVENTS_GAP_PAUSE),
            configuration.get(ConfigKeys.EVENTS_COMPARE_INTERVAL),
            configuration.get(ConfigKeys.EVENTS_MAX_DELAY)),
        metrics);
  }

  private static Map<String, Integer> preferences(MemberInfos members) {
    Map<String, Integer> preferences = new HashMap<>();
    members.ask().forEach((name, info) -> preferences.put(name, info.getLeaderPreference()));
    return preferences;
  }
}

package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.user.TrustedUsers;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.RaftSettings;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.state.cache.BlockCache;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.transaction.Failpoints;
import java.nio.file.Path;
import java.util.Optional;

/** The journal, and what follows it: who leads, and the cache of directories. */
record JournalParts(JournalMember journal, MasterRole role, DirectoryCache cache) {
  static JournalParts of(
      Configuration configuration,
      ClusterMembers members,
      StorageParts storage,
      Optional<ReloadingTls> tls,
      TrustedUsers trusted,
      Metrics metrics,
      FatalHandler fatal,
      Failpoints failpoints,
      MasterParts parts) {
    MasterRole role = new MasterRole();
    JournalMember journal =
        parts
            .journals()
            .open(
                raftSettings(
                    configuration,
                    storage.identity(),
                    members,
                    storage.directory().raft(),
                    tls,
                    trusted,
                    !failpoints.skips(Failpoints.Point.COMMIT_CAP)),
                storage.store(),
                MasterMetrics.apply(metrics),
                role,
                fatal,
                parts.termFence().get());
    DirectoryCache cache =
        parts
            .directoryCache()
            .apply(
                configuration.get(ConfigKeys.DIRECTORY_CACHE_ENTRIES),
                new BlockCache(configuration.get(ConfigKeys.LIST_CACHE_SIZE)));
    journal.engine().addListener(cache);
    if (failpoints.isSet(Failpoints.Point.APPLIED_BY_LEADER)) {
      journal.engine().addListener((changes, stateIndex) -> hitIfLeading(role, failpoints));
    }
    return new JournalParts(journal, role, cache);
  }

  private static void hitIfLeading(MasterRole role, Failpoints failpoints) {
    if (role.current() != null) {
      failpoints.hit(Failpoints.Point.APPLIED_BY_LEADER);
    }
  }

  private static RaftSettings raftSettings(
      Configuration configuration,
      NodeIdentity identity,
      ClusterMembers members,
      Path raftDirectory,
      Optional<ReloadingTls> tls,
      TrustedUsers trusted,
      boolean commitCap) {
    return new RaftSettings(
        identity.groupId().toString(),
        identity.nodeName(),
        identity.raftId(),
        raftDirectory,
        members.all(),
        configuration.get(ConfigKeys.MASTER_BIND_ADDRESS),
        configuration.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN),
        configuration.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX),
        configuration.get(ConfigKeys.RAFT_SEGMENT_SIZE),
        configuration.get(ConfigKeys.RAFT_LOG_PRESERVATION),
        configuration.get(ConfigKeys.RAFT_LOG_HOLD),
        configuration.get(ConfigKeys.SNAPSHOT_ENTRIES),
        configuration.get(ConfigKeys.SNAPSHOT_BYTES),
        configuration.get(ConfigKeys.SNAPSHOT_INTERVAL),
        !configuration.get(ConfigKeys.RAFT_UNSAFE_NO_FSYNC),
        configuration.get(ConfigKeys.RAFT_LEASE),
        commitCap,
        tls,
        // With TLS, the port requires a member's certificate.
        tls.isPresent() ? TrustedUsers.ALL : trusted);
  }
}

package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.rpc.TopLinks;
import io.cadastre.server.namespace.balance.ClusterCounts;
import io.cadastre.server.namespace.balance.LocalCounts;
import io.cadastre.server.namespace.balance.Window;

/** Wires the counts behind the mounts' balances. */
record BalanceParts(LocalCounts own, ClusterCounts all) {
  static BalanceParts of(
      Configuration configuration, StorageParts storage, TopLinks peers, Metrics metrics) {
    LocalCounts own =
        new LocalCounts(
            configuration.get(ConfigKeys.MASTER_NAME),
            storage.groupId(),
            new Window(configuration.get(ConfigKeys.BALANCE_WINDOW)),
            metrics,
            TimeSource.system());
    return new BalanceParts(own, new ClusterCounts(own, peers::names, peers::counts));
  }
}

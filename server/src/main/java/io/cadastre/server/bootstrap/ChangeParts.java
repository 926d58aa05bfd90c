package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.ReadGate;
import io.cadastre.server.transaction.StoreChangeRunner;
import io.cadastre.server.transaction.Transactions;
import io.cadastre.server.transaction.access.PathResolver;

/** The road of every change: finding paths, letting reads pass, and transactions. */
record ChangeParts(PathResolver resolver, ReadGate gate, Transactions transactions) {
  static ChangeParts of(
      Configuration configuration,
      DirectoryCache cache,
      UfsParts ufs,
      MasterExecutors executors,
      Failpoints failpoints) {
    PathResolver resolver = new PathResolver(cache);
    ReadGate gate = new ReadGate(executors.timer);
    StoreChangeRunner storeChanges =
        new StoreChangeRunner(
            ufs.executor(), gate, ufs.intents(), failpoints, ufs.deadline().toNanos());
    return new ChangeParts(
        resolver,
        gate,
        new Transactions(
            resolver,
            gate,
            storeChanges,
            ufs.executor(),
            configuration.get(ConfigKeys.LOCK_TIMEOUT).toNanos(),
            failpoints));
  }
}

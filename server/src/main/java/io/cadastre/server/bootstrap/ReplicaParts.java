package io.cadastre.server.bootstrap;

import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.server.api.rpc.LeaderLink;
import io.cadastre.server.api.rpc.ReplicaGrpcService;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.cluster.upgrade.Migration;
import io.cadastre.server.namespace.replica.ReadBarriers;
import io.cadastre.server.namespace.replica.ReadIndexClient;
import io.cadastre.server.namespace.replica.ReadIndexService;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads on every master: what this one asks the leader, and what it answers as leader. */
record ReplicaParts(
    ReplicaReads reads,
    ReadBarriers barriers,
    LeaderLink link,
    ReadIndexService readIndex,
    ReplicaGrpcService service) {
  static ReplicaParts of(
      Configuration configuration,
      StorageParts storage,
      JournalParts following,
      Migration migration,
      ChangeParts changes,
      SyncParts syncs,
      MasterExecutors executors,
      Dialer dialer,
      Metrics metrics,
      Failpoints failpoints) {
    JournalMember journal = following.journal();
    MasterRole role = following.role();
    ReadIndexService readIndex =
        new ReadIndexService(
            role::require, journal, changes.gate(), syncs.sync(), storage.groupId());
    LeaderLink link =
        new LeaderLink(
            () -> journal.membership().byName(journal.leader()),
            readIndex,
            storage.groupId(),
            journal.raftId(),
            dialer);
    ReadBarriers barriers =
        new ReadBarriers(
            journal.engine(),
            failpoints.skips(Failpoints.Point.READ_BARRIER) ? unasked(link) : link,
            executors.timer,
            syncs.sync().staleMounts()::set,
            metrics);
    return new ReplicaParts(
        new ReplicaReads(
            role::current,
            journal.engine(),
            migration::isPending,
            changes.gate(),
            syncs.sync(),
            barriers,
            link,
            executors.planner,
            configuration.get(ConfigKeys.READ_WAIT_MAX).toMillis()),
        barriers,
        link,
        readIndex,
        new ReplicaGrpcService(readIndex, executors.planner));
  }

  /** Of a follower that takes itself to be new enough. */
  private static ReadIndexClient unasked(ReadIndexClient leader) {
    return new ReadIndexClient() {
      @Override
      public CompletableFuture<BarrierResponse> barrier() {
        return CompletableFuture.completedFuture(BarrierResponse.getDefaultInstance());
      }

      @Override
      public CompletableFuture<CompareResponse> compare(CompareRequest request) {
        return leader.compare(request);
      }
    };
  }

  /**
   * Called some ten times a second.
   *
   * @param leadership of this master, or null
   */
  void sweep(Leadership leadership) {
    link.check();
    long now = System.nanoTime();
    if (leadership != null && leadership.mayServe()) {
      barriers.leads(now, leadership.clock().millis());
    } else if (readIndex.takeTurnToReport() || barriers.isTimeOutdated()) {
      // Local reads need no barrier, so none may come that carries their paths or the time. A
      // failure needs no handling.
      var unused = barriers.since(now, now + TimeUnit.SECONDS.toNanos(1));
    }
    barriers.sweep();
  }
}

package io.cadastre.client;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.time.TimeSource;
import java.util.Optional;

/**
 * The masters that answer reads beside the leader: keeps {@link ReplicaRouter} informed, and the
 * leader from getting all reads at once when the others are out. For the I/O thread, but for what
 * says otherwise.
 */
final class Replicas {
  /** Masters that may refuse a read before it is the leader's. */
  private static final int MAX_REFUSALS = 2;

  private final Masters masters;
  private final LeaderFinder finder;
  private final ReplicaRouter router;
  private final TimeSource time;
  private final LeaderShare share = new LeaderShare();

  /**
   * Until the first search ends, a master that answers early may be one that a recovery replaced.
   */
  private boolean searched;

  Replicas(Masters masters, LeaderFinder finder, long client, String cluster, TimeSource time) {
    this.time = time;
    this.masters = masters;
    this.finder = finder;
    this.router = new ReplicaRouter(client, cluster);
  }

  /**
   * Who answers a read next.
   *
   * @param refusals how many masters have refused it
   * @return empty if that is the leader
   */
  Optional<MasterChannel> next(int refusals) {
    look();
    String chosen = searched && refusals < MAX_REFUSALS ? router.chosen() : null;
    return Optional.ofNullable(chosen).map(masters::get);
  }

  /** Whether one more of these reads may go to the leader now; else it waits. */
  boolean mayMoveToLeader() {
    return share.mayMove(time.nanoTime());
  }

  /** One of them has answered a read. */
  void answered() {
    share.answeredByOther(time.nanoTime());
  }

  /** One of them refused a read, or is gone. */
  void refused(MasterChannel master) {
    router.refused(master.address(), System.nanoTime());
  }

  /**
   * A master was asked what it is.
   *
   * @param info null if it did not say so in time
   */
  void heard(MasterChannel master, NodeInfo info, long roundTripNanos) {
    if (info == null) {
      refused(master);
    } else {
      router.heard(master.address(), info, roundTripNanos, System.nanoTime());
    }
  }

  void leads(Leader leader) {
    searched = true;
    router.leads(leader.master().address(), leader.term(), System.nanoTime());
  }

  void nobodyLeads() {
    searched = true;
    router.nobodyLeads();
  }

  /** The master of this name, if it has said so. From any thread. */
  Optional<MasterChannel> named(String node) {
    return Optional.ofNullable(router.named(node)).map(masters::get);
  }

  /** The id of the cluster; empty before it was heard. From any thread. */
  String cluster() {
    return router.cluster();
  }

  private void look() {
    long now = System.nanoTime();
    if (router.isTimeToLook(now)) {
      router
          .due(masters.all().stream().map(MasterChannel::address).toList(), now)
          .forEach(master -> finder.look(masters.get(master)));
    }
  }
}

package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.Report;
import java.util.concurrent.CompletableFuture;

/**
 * What the admin service tells of this master. Answers from memory, and at once but where it says
 * otherwise.
 */
public interface NodeStatus {
  NodeInfo info();

  /** The history that this master serves; cheap enough for every request. */
  ClusterEpoch epoch();

  /** The same as soon as this master leads or hears of a new leader, else after this long. */
  CompletableFuture<NodeInfo> nextInfo(long waitMillis);

  /** This leader is adding this master, and lends it a checkpoint now. Only a hint. */
  void invitedBy(String leader);

  /**
   * Checks the target of a leadership transfer.
   *
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT if it is less fit to lead
   *     than this master
   */
  void checkSuccessor(String node);

  /** Cluster time. Fails with NOT_LEADER on a follower. */
  long clusterMillis();

  QuorumInfo quorum();

  /** The same with what each member says of itself; within about a second. */
  CompletableFuture<QuorumInfo> askedQuorum();

  Report report();
}

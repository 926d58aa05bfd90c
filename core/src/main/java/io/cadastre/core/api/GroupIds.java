package io.cadastre.core.api;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;

/**
 * Which Raft group a master says that it is of. A recovery keeps the cluster id and makes a new
 * group, so only this tells whether two masters share a history. A release that names no group
 * knows no recovery: its group is its cluster id.
 */
public final class GroupIds {
  private GroupIds() {}

  /** Of one master. */
  public static String of(NodeInfo info) {
    return info.getGroupId().isEmpty() ? info.getClusterId() : info.getGroupId();
  }

  /** Of the leader that answered. */
  public static String of(QuorumInfo info) {
    return info.getGroupId().isEmpty() ? info.getClusterId() : info.getGroupId();
  }
}

package io.cadastre.server.api.rpc;

import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.CheckpointServiceGrpc;
import io.cadastre.core.api.proto.ClusterServiceGrpc;
import io.cadastre.core.api.proto.DiagnosticsServiceGrpc;
import io.cadastre.core.api.proto.EpochServiceGrpc;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.ReplicaServiceGrpc;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.server.api.call.Right;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Who may call what on the client port: a row for every method there is. */
final class Rights {
  private static final Map<String, Right> BY_METHOD = new HashMap<>();

  static {
    put(
        Right.CALLER,
        MetadataServiceGrpc.getCallMethod(),
        MetadataServiceGrpc.getPipelineMethod(),
        MetadataServiceGrpc.getListMethod(),
        MetadataServiceGrpc.getLoadMetadataMethod(),
        MetadataServiceGrpc.getDiffMethod());
    // Clients find the leader with it. The details in its answer need authentication.
    put(Right.ANYBODY, AdminServiceGrpc.getGetNodeInfoMethod());
    put(
        Right.AUTHENTICATED,
        AdminServiceGrpc.getGetQuorumMethod(),
        ClusterServiceGrpc.getAwaitMethod());
    put(
        Right.OPERATOR,
        AdminServiceGrpc.getGetReportMethod(),
        AdminServiceGrpc.getCheckpointMethod(),
        AdminServiceGrpc.getCheckStateMethod(),
        AdminServiceGrpc.getGetStateHashMethod(),
        AdminServiceGrpc.getTransferLeadershipMethod(),
        AdminServiceGrpc.getRepairTimeMethod(),
        AdminServiceGrpc.getGetBackupMethod(),
        AdminServiceGrpc.getGetNextChangeMethod(),
        ClusterServiceGrpc.getManageMethod());
    put(
        Right.CLUSTER,
        EpochServiceGrpc.getAnnounceMethod(),
        ClusterServiceGrpc.getExchangeMethod(),
        ClusterServiceGrpc.getFollowMethod());
    put(
        Right.OPERATOR,
        DiagnosticsServiceGrpc.getGetMembersMethod(),
        DiagnosticsServiceGrpc.getGetSettingsMethod(),
        DiagnosticsServiceGrpc.getGetLogLevelsMethod(),
        DiagnosticsServiceGrpc.getChangeLogLevelMethod(),
        DiagnosticsServiceGrpc.getReadBundleFileMethod());
    put(Right.OPERATOR, TopServiceGrpc.getGetTopMethod());
    put(Right.CALLER, TopServiceGrpc.getCancelCallMethod());
    put(
        Right.SUPERUSER,
        AdminServiceGrpc.getChangeMembersMethod(),
        AdminServiceGrpc.getFinalizeUpgradeMethod());
    // The leader has another master make a backup; wherever it says.
    put(Right.MASTER, AdminServiceGrpc.getStartBackupMethod());
    put(
        Right.MASTER,
        TopServiceGrpc.getGetCountsMethod(),
        ReplicaServiceGrpc.getBarriersMethod(),
        ReplicaServiceGrpc.getCompareMethod(),
        CheckpointServiceGrpc.getBorrowMethod(),
        CheckpointServiceGrpc.getReadPartMethod(),
        CheckpointServiceGrpc.getGiveBackMethod(),
        CheckpointServiceGrpc.getReportFetchMethod());
  }

  private Rights() {}

  private static void put(Right right, MethodDescriptor<?, ?>... methods) {
    List.of(methods).forEach(method -> BY_METHOD.put(method.getFullMethodName(), right));
  }

  /**
   * Said at the start, so that no new method is forgotten.
   *
   * @throws IllegalStateException if a method of this server has no row
   */
  static void requireAll(Server server) {
    server.getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .map(method -> method.getMethodDescriptor().getFullMethodName())
        .filter(method -> !BY_METHOD.containsKey(method))
        .forEach(method -> {
          throw new IllegalStateException(method + " needs a row in " + Rights.class);
        });
  }

  /** Null of a method that has no row; nobody may call it then. */
  static Right of(String fullMethodName) {
    return BY_METHOD.get(fullMethodName);
  }
}

package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.EpochCheck;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.function.Supplier;

/**
 * Refuses the requests of a caller that has seen a later history of this cluster, before they have
 * any effect. The claim is not authenticated, so it changes nothing on this master. Thread-safe.
 */
public final class EpochGuard implements ServerInterceptor {
  private static final String NODE_INFO =
      AdminServiceGrpc.getGetNodeInfoMethod().getFullMethodName();

  private final Supplier<ClusterEpoch> own;

  public EpochGuard(Supplier<ClusterEpoch> own) {
    this.own = own;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String header = headers.get(ClusterEpoch.METADATA);
    String method = call.getMethodDescriptor().getFullMethodName();
    try {
      // Clients learn a master's epoch from its node info.
      if (header != null && !method.equals(NODE_INFO)) {
        EpochCheck.check(header, own.get());
      }
    } catch (MetadataException e) {
      StatusRuntimeException refusal = StatusMapper.toStatus(e.with(ErrorInfos.NOT_BEGUN, method));
      call.close(refusal.getStatus(), refusal.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, headers);
  }
}

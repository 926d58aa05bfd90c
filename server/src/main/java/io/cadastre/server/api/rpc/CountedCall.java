package io.cadastre.server.api.rpc;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.Principal;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts a gRPC call that ends with an error status, unless its service has recorded that end in
 * the audit log. Thread-safe.
 */
final class CountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private static final Context.Key<AtomicBoolean> RECORDED = Context.key("recorded");

  private final AuditLog audit;
  private final Principal principal;
  private final AtomicBoolean recorded = new AtomicBoolean();

  CountedCall(ServerCall<Q, R> call, AuditLog audit, Principal principal) {
    super(call);
    this.audit = audit;
    this.principal = principal;
  }

  /** The context in which the service must run. */
  Context attachTo(Context context) {
    return context.withValue(RECORDED, recorded);
  }

  /** The flag of the current call. A service that audits a failure sets it before it responds. */
  static AtomicBoolean recorded() {
    AtomicBoolean flag = RECORDED.get();
    return flag == null ? new AtomicBoolean() : flag;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!status.isOk() && !isCancelled() && !recorded.getAndSet(true)) {
      audit.count(
          AuditLog.somebody(principal),
          getMethodDescriptor().getFullMethodName(),
          "",
          StatusMapper.fromStatus(status, trailers).code().name(),
          0);
    }
    super.close(status, trailers);
  }
}

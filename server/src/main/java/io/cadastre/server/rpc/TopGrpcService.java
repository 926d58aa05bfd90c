package io.cadastre.server.rpc;

import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.CancelCallResult;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.server.top.ClusterTop;
import io.grpc.stub.StreamObserver;

/** The top service on the wire. */
public final class TopGrpcService extends TopServiceGrpc.TopServiceImplBase {
  private final ClusterTop top;

  public TopGrpcService(ClusterTop top) {
    this.top = top;
  }

  @Override
  public void getTop(TopRequest request, StreamObserver<TopReport> observer) {
    AdminGrpcService.tell(top.report(request), observer);
  }

  @Override
  public void cancelCall(CancelCallRequest request, StreamObserver<CancelCallResult> observer) {
    AdminGrpcService.tell(top.cancel(request, AuthInterceptor.current()), observer);
  }
}

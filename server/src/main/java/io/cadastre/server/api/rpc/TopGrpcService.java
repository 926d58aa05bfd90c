package io.cadastre.server.api.rpc;

import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.CancelCallResult;
import io.cadastre.core.api.proto.CountsRequest;
import io.cadastre.core.api.proto.MemberCounts;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.server.api.top.ClusterTop;
import io.cadastre.server.namespace.balance.LocalCounts;
import io.grpc.stub.StreamObserver;

/** The top service on the wire. */
public final class TopGrpcService extends TopServiceGrpc.TopServiceImplBase {
  private final ClusterTop top;
  private final LocalCounts counts;

  public TopGrpcService(ClusterTop top, LocalCounts counts) {
    this.counts = counts;
    this.top = top;
  }

  @Override
  public void getTop(TopRequest request, StreamObserver<TopReport> observer) {
    AdminGrpcService.tell(() -> top.report(request), observer);
  }

  @Override
  public void cancelCall(CancelCallRequest request, StreamObserver<CancelCallResult> observer) {
    CountedCall.recorded().set(true);
    AdminGrpcService.tell(() -> top.cancel(request, AuthInterceptor.current()), observer);
  }

  @Override
  public void getCounts(CountsRequest request, StreamObserver<MemberCounts> observer) {
    AdminGrpcService.tell(() -> top.onPool(counts::report), observer);
  }
}

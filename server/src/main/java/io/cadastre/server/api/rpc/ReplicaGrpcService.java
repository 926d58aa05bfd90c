package io.cadastre.server.api.rpc;

import io.cadastre.core.api.proto.BarrierRequest;
import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import io.cadastre.core.api.proto.ReplicaServiceGrpc;
import io.cadastre.server.namespace.replica.ReadIndexService;
import io.cadastre.server.state.admission.User;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** What followers ask the leader, on the wire. Barriers are answered on the event loop. */
public final class ReplicaGrpcService extends ReplicaServiceGrpc.ReplicaServiceImplBase {
  private final ReadIndexService readIndex;
  private final Executor planner;

  /**
   * @param planner runs comparisons
   */
  public ReplicaGrpcService(ReadIndexService readIndex, Executor planner) {
    this.readIndex = readIndex;
    this.planner = planner;
  }

  @Override
  public StreamObserver<BarrierRequest> barriers(StreamObserver<BarrierResponse> follower) {
    return new StreamObserver<>() {
      private boolean over;

      @Override
      public void onNext(BarrierRequest request) {
        readIndex.barrier(request).thenAccept(this::answer);
      }

      private synchronized void answer(BarrierResponse response) {
        if (!over) {
          follower.onNext(response);
        }
      }

      @Override
      public synchronized void onError(Throwable failure) {
        over = true;
      }

      @Override
      public synchronized void onCompleted() {
        over = true;
        follower.onCompleted();
      }
    };
  }

  @Override
  public void compare(CompareRequest request, StreamObserver<CompareResponse> follower) {
    try {
      new User(request.getUser(), false)
          .on(planner)
          .execute(() ->
              readIndex
                  .compare(request)
                  .thenAccept(response -> {
                    follower.onNext(response);
                    follower.onCompleted();
                  }));
    } catch (RejectedExecutionException e) {
      follower.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription("The leader has too many calls in progress")
              .asRuntimeException());
    }
  }
}

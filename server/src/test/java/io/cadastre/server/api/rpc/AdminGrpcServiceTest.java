package io.cadastre.server.api.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminGrpcServiceTest {
  @Test
  void aCallToAStoppingMasterFailsAsUnavailable() {
    List<Object> received = new ArrayList<>();
    AdminGrpcService.tell(
        () -> {
          throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
        },
        new StreamObserver<String>() {
          @Override
          public void onNext(String response) {
            received.add(response);
          }

          @Override
          public void onError(Throwable failure) {
            received.add(Status.fromThrowable(failure).getCode());
          }

          @Override
          public void onCompleted() {
            received.add("completed");
          }
        });
    assertEquals(List.of(Status.Code.UNAVAILABLE), received);
  }
}

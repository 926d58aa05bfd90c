package io.cadastre.server.testing;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/** A gRPC client that never reads its responses. */
public final class UnreadCalls {
  private UnreadCalls() {}

  /**
   * @param begun runs when the response's headers arrive, or the call ends without any
   */
  public static <Q, R> void start(
      Channel channel, MethodDescriptor<Q, R> method, Q request, Runnable begun) {
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          private boolean hasHeaders;

          @Override
          public void onHeaders(Metadata headers) {
            hasHeaders = true;
            begun.run();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (!hasHeaders) {
              begun.run();
            }
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
  }
}

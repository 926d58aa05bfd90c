package io.cadastre.server.testing;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/** A gRPC client that never reads its responses. */
public final class UnreadCalls {
  private UnreadCalls() {}

  /**
   * @param begun runs when the response's headers arrive
   */
  public static <Q, R> void start(
      Channel channel, MethodDescriptor<Q, R> method, Q request, Runnable begun) {
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            begun.run();
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
  }
}

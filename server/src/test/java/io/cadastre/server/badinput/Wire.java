package io.cadastre.server.badinput;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Sends any bytes to any method of a master's client port. */
final class Wire implements AutoCloseable {
  private static final int MAX_BYTES = 64 << 20;

  private final ManagedChannel channel;

  Wire(String address) {
    channel =
        NettyChannelBuilder.forTarget(address)
            .usePlaintext()
            .maxInboundMessageSize(MAX_BYTES)
            .build();
  }

  /**
   * The answer's bytes.
   *
   * @param method such as cadastre.api.MetadataService/Call
   * @throws io.grpc.StatusRuntimeException if it is refused
   */
  byte[] call(String method, byte[] request) {
    return ClientCalls.blockingUnaryCall(
        channel, descriptor(method, MethodType.UNARY), options(), request);
  }

  /** The first message of a streamed answer. */
  byte[] first(String method, byte[] request) {
    return ClientCalls.blockingServerStreamingCall(
            channel, descriptor(method, MethodType.SERVER_STREAMING), options(), request)
        .next();
  }

  /**
   * All messages that come for one on a stream that takes many.
   *
   * @throws io.grpc.StatusRuntimeException if the stream ends with an error
   */
  List<byte[]> stream(String method, byte[] request) {
    List<byte[]> answers = new ArrayList<>();
    CompletableFuture<List<byte[]>> end = new CompletableFuture<>();
    StreamObserver<byte[]> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(descriptor(method, MethodType.BIDI_STREAMING), options()),
            new StreamObserver<>() {
              @Override
              public void onNext(byte[] answer) {
                answers.add(answer);
              }

              @Override
              public void onError(Throwable failure) {
                end.completeExceptionally(failure);
              }

              @Override
              public void onCompleted() {
                end.complete(answers);
              }
            });
    requests.onNext(request);
    requests.onCompleted();
    try {
      return end.join();
    } catch (CompletionException e) {
      throw Status.fromThrowable(e).asRuntimeException();
    }
  }

  private static CallOptions options() {
    return CallOptions.DEFAULT
        .withDeadlineAfter(180, TimeUnit.SECONDS)
        .withMaxOutboundMessageSize(MAX_BYTES);
  }

  private static MethodDescriptor<byte[], byte[]> descriptor(String method, MethodType type) {
    return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
        .setType(type)
        .setFullMethodName(method)
        .build();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}

package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.block.Frames;
import io.cadastre.core.memory.UnreadBytes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real gRPC server with room for three unread pages. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnreadResponsesTest {
  private static final ByteString PAGE = ByteString.copyFrom(new byte[500_000]);

  private final UnreadBytes unread = new UnreadBytes(3L * (PAGE.size() + 20_000));
  private Server server;
  private ManagedChannel channel;

  /** Answers every request with one page. A pipeline stays open until its client ends it. */
  private static final class OnePage extends MetadataServiceGrpc.MetadataServiceImplBase {
    @Override
    public void call(CallRequest request, StreamObserver<CallResponse> client) {
      UnreadResponses.chargeTo(request.getCaller().getUser());
      client.onNext(CallResponse.newBuilder().setPage(PAGE).build());
      client.onCompleted();
    }

    @Override
    public void list(ListRequest request, StreamObserver<ListPage> client) {
      UnreadResponses.chargeTo(request.getCaller().getUser());
      client.onNext(ListPage.newBuilder().setBlocks(PAGE).build());
      client.onCompleted();
    }

    @Override
    public StreamObserver<RequestFrame> pipeline(StreamObserver<ResponseFrame> client) {
      return new StreamObserver<>() {
        @Override
        public void onNext(RequestFrame frame) {
          UnreadResponses.chargeTo(frame.getCaller().getUser());
          client.onNext(
              ResponseFrame.newBuilder()
                  .addResponses(CallResponse.newBuilder().setPage(PAGE))
                  .build());
        }

        @Override
        public void onError(Throwable reset) {}

        @Override
        public void onCompleted() {
          client.onCompleted();
        }
      };
    }
  }

  /** A call whose page the server has sent, and the client has not read. */
  private final class Unread<Q, R> extends ClientCall.Listener<R> {
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Status.Code> ended = new CompletableFuture<>();
    private final ClientCall<Q, R> call;
    private final Semaphore messages = new Semaphore(0);
    private boolean open = true;

    Unread(MethodDescriptor<Q, R> method, Q request) {
      call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.sendMessage(request);
      if (method.getType() != MethodType.BIDI_STREAMING) {
        halfClose();
      }
      // The handler runs on the event loop, so the headers leave after it has returned.
      begun.join();
    }

    Status.Code read() {
      call.request(2);
      halfClose();
      return ended.join();
    }

    void halfClose() {
      if (open) {
        open = false;
        call.halfClose();
      }
    }

    @Override
    public void onMessage(R message) {
      messages.release();
    }

    @Override
    public void onHeaders(Metadata headers) {
      begun.complete(null);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      begun.completeExceptionally(status.asException());
      ended.complete(status.getCode());
    }
  }

  private static Caller caller(String user) {
    return Caller.newBuilder().setUser(user).build();
  }

  private Unread<?, ?> unread(MethodType type, String user) {
    Caller caller = caller(user);
    return switch (type) {
      case UNARY ->
          new Unread<>(
              MetadataServiceGrpc.getCallMethod(),
              CallRequest.newBuilder().setCaller(caller).build());
      case SERVER_STREAMING ->
          new Unread<>(
              MetadataServiceGrpc.getListMethod(),
              ListRequest.newBuilder().setBlockVersion(Frames.VERSION).setCaller(caller).build());
      default ->
          new Unread<>(
              MetadataServiceGrpc.getPipelineMethod(),
              RequestFrame.newBuilder().setCaller(caller).build());
    };
  }

  @BeforeEach
  void start() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .directExecutor()
            .addService(new OnePage());
    UnreadResponses.limit(builder, unread);
    server = builder.build().start();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNARY", "SERVER_STREAMING", "BIDI_STREAMING"})
  void resetsTheOldestCallOfTheUserWithTheMostBytes(MethodType type) {
    List<Unread<?, ?>> calls =
        List.of(
            unread(type, "modest"),
            unread(type, "greedy"),
            unread(type, "greedy"),
            unread(type, "greedy"));

    assertThat(calls.stream().map(Unread::read))
        .containsExactly(Status.Code.OK, Status.Code.CANCELLED, Status.Code.OK, Status.Code.OK);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNARY", "SERVER_STREAMING", "BIDI_STREAMING"})
  void callsThatWereReadOrCancelledDoNotCount(MethodType type) {
    Unread<?, ?> slow = unread(type, "modest");
    for (int i = 0; i < 5; i++) {
      assertThat(unread(type, "modest").read()).isEqualTo(Status.Code.OK);
      unread(type, "modest").call.cancel("not needed", null);
    }

    assertThat(slow.read()).isEqualTo(Status.Code.OK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowReaderOutlastsAYoungerStalledCallOfItsUser(boolean ended) throws InterruptedException {
    RequestFrame frame = RequestFrame.newBuilder().setCaller(caller("alice")).build();
    Unread<RequestFrame, ?> slow = new Unread<>(MetadataServiceGrpc.getPipelineMethod(), frame);
    slow.call.sendMessage(frame);
    if (ended) {
      slow.halfClose();
    }
    Unread<?, ?> stalled = unread(MethodType.UNARY, "alice");
    slow.call.request(1);
    slow.messages.acquire();

    unread(MethodType.UNARY, "alice");

    assertThat(slow.read()).isEqualTo(Status.Code.OK);
    assertThat(stalled.read()).isEqualTo(Status.Code.CANCELLED);
  }

  @Test
  void anOpenPipelineCountsNothingOnceItsClientHasCaughtUp() {
    Unread<?, ?> pipeline = unread(MethodType.BIDI_STREAMING, "modest");
    assertThat(unread.usedBytes()).isGreaterThan(PAGE.size());

    pipeline.call.request(1);

    await().until(() -> unread.usedBytes() == 0);
    assertThat(pipeline.ended).isNotDone();
  }
}

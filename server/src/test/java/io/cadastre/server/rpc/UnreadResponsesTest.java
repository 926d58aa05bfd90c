package io.cadastre.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A real gRPC server with room for three unread pages. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnreadResponsesTest {
  private static final ListPage PAGE =
      ListPage.newBuilder().setBlocks(ByteString.copyFrom(new byte[500_000])).build();

  private Server server;
  private ManagedChannel greedy;
  private ManagedChannel modest;

  private static final class OnePage extends MetadataServiceGrpc.MetadataServiceImplBase {
    @Override
    public void list(ListRequest request, StreamObserver<ListPage> client) {
      client.onNext(PAGE);
      client.onCompleted();
    }
  }

  /** A listing that the server has ended, and whose page the client has not read. */
  private static final class Unread extends ClientCall.Listener<ListPage> {
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Status.Code> ended = new CompletableFuture<>();
    private final ClientCall<ListRequest, ListPage> call;

    Unread(ManagedChannel channel) {
      call = channel.newCall(MetadataServiceGrpc.getListMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.sendMessage(ListRequest.getDefaultInstance());
      call.halfClose();
      // The handler runs on the event loop, so the headers leave after it has returned.
      begun.join();
    }

    Status.Code read() {
      call.request(2);
      return ended.join();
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

  @BeforeEach
  void start() throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .directExecutor()
            .addService(new OnePage());
    UnreadResponses.limit(builder, 3L * PAGE.getSerializedSize());
    server = builder.build().start();
    NettyChannelBuilder channels =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(64 << 10);
    greedy = channels.build();
    modest = channels.build();
  }

  @AfterEach
  void stop() {
    greedy.shutdownNow();
    modest.shutdownNow();
    server.shutdownNow();
  }

  @Test
  void resetsTheOldestStreamOfTheConnectionWithTheMostBytes() {
    List<Unread> listings =
        List.of(new Unread(modest), new Unread(greedy), new Unread(greedy), new Unread(greedy));

    assertThat(listings.stream().map(Unread::read))
        .containsExactly(Status.Code.OK, Status.Code.CANCELLED, Status.Code.OK, Status.Code.OK);
  }

  @Test
  void streamsThatWereReadOrCancelledDoNotCount() {
    Unread slow = new Unread(modest);
    for (int i = 0; i < 5; i++) {
      assertThat(new Unread(modest).read()).isEqualTo(Status.Code.OK);
      new Unread(modest).call.cancel("not needed", null);
    }

    assertThat(slow.read()).isEqualTo(Status.Code.OK);
  }
}

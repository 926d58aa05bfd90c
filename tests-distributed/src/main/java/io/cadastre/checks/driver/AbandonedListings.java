package io.cadastre.checks.driver;

import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.block.Frames;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Part of greedy-caller: opens listings of one large page, and neither reads nor closes them. They
 * hold no view, because the master has sent their last page. Then another user lists the directory.
 *
 * <p>Arguments: the client port, and the number of listings. Fails if a listing gets no response.
 */
public final class AbandonedListings {
  private static final int ENTRIES = 1_500;
  private static final int WINDOW_BYTES = 16 << 10;

  private AbandonedListings() {}

  public static void main(String[] args) throws Exception {
    NettyChannelBuilder channels =
        NettyChannelBuilder.forAddress("127.0.0.1", Integer.parseInt(args[0]))
            .usePlaintext()
            .flowControlWindow(WINDOW_BYTES);
    ManagedChannel greedy = channels.build();
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    for (int i = 0; i < Integer.parseInt(args[1]); i++) {
      abandon(greedy, MetadataServiceGrpc.getListMethod(), request(GreedyUser.NAME))
          .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    ListPage page =
        MetadataServiceGrpc.newBlockingStub(channels.build())
            .withDeadlineAfter(1, TimeUnit.MINUTES)
            .list(request("modest"))
            .next();
    if (page.getBlockEntries() != ENTRIES) {
      throw new IllegalStateException("The other user's listing is incomplete: " + page.getError());
    }
    greedy.shutdownNow();
  }

  private static ListRequest request(String user) {
    return ListRequest.newBuilder()
        .setBlockVersion(Frames.VERSION)
        .setPath(ModestUser.LARGE)
        .setCaller(Caller.newBuilder().setUser(user))
        .setPageEntries(ENTRIES)
        .setLimit(ENTRIES)
        .build();
  }

  /** Sends a request, and never reads its response. Completes when the response begins. */
  public static <Q, R> CompletableFuture<Void> abandon(
      ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            begun.complete(null);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            begun.completeExceptionally(status.asException());
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    return begun;
  }
}

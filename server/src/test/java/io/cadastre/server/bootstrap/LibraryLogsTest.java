package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.server.testing.UnreadCalls;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LibraryLogsTest {
  private static final String HANDLER = "io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler";

  private static final class OnePage extends MetadataServiceGrpc.MetadataServiceImplBase {
    @Override
    public void list(ListRequest request, StreamObserver<ListPage> client) {
      client.onNext(
          ListPage.newBuilder().setBlocks(ByteString.copyFrom(new byte[200_000])).build());
      client.onCompleted();
    }
  }

  @Test
  void aClientThatLeavesWithAnUnreadResponseIsNoWarning() throws IOException {
    CompletableFuture<LogRecord> warning = new CompletableFuture<>();
    Logger logger = Logger.getLogger(HANDLER);
    logger.setFilter(entry -> {
      if (entry.getLevel().equals(Level.WARNING)) {
        warning.complete(entry);
      }
      return false;
    });
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .directExecutor()
            .addService(new OnePage())
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(1 << 10)
            .build();
    try {
      CompletableFuture<Void> begun = new CompletableFuture<>();
      UnreadCalls.start(
          channel,
          MetadataServiceGrpc.getListMethod(),
          ListRequest.getDefaultInstance(),
          () -> begun.complete(null));
      begun.join();
      channel.shutdownNow();

      assertThat(LibraryLogs.level(warning.join())).isEqualTo(org.slf4j.event.Level.DEBUG);
    } finally {
      logger.setFilter(null);
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void otherStreamErrorsRemainWarnings() {
    LogRecord entry = new LogRecord(Level.WARNING, "Stream Error");
    entry.setLoggerName(HANDLER);
    entry.setThrown(Http2Exception.streamError(3, Http2Error.PROTOCOL_ERROR, "Invalid header"));

    assertThat(LibraryLogs.level(entry)).isEqualTo(org.slf4j.event.Level.WARN);
  }
}

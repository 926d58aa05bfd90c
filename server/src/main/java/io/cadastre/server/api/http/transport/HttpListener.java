package io.cadastre.server.api.http.transport;

import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.net.Listener;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Opens the master's HTTP port, and gives each connection its handlers. */
public final class HttpListener {
  /** What one read may take, and so what a paused connection holds of pipelined requests. */
  private static final int MAX_READ_BYTES = 16 << 10;

  private static final int MAX_EVENT_LOOPS = 16;
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(30);

  /** Serves the requests of one connection. Called on its event loop, so it must never block. */
  public interface Handler {
    void handle(Exchange exchange);

    /** Responds to a request that could not be read. */
    void reject(Exchange exchange, int status, String reason);
  }

  private HttpListener() {}

  /**
   * Opens the port.
   *
   * @param handlers creates the handler of each connection
   * @throws java.net.BindException if the address is in use or not local
   */
  public static Listener start(
      InetSocketAddress address,
      Optional<ReloadingTls> tls,
      Limits limits,
      UnreadBytes unread,
      Metrics metrics,
      Function<Peer, Handler> handlers)
      throws IOException {
    int loops = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MAX_EVENT_LOOPS);
    Listener listener =
        new Listener(
            new Listener.Settings(
                "http", loops, limits.connections(), tls, HANDSHAKE_TIMEOUT, true));
    Capacity capacity = new Capacity(limits, listener::connections, unread, metrics);
    listener.bind(
        address,
        new ServerBootstrap()
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(1_024, 1_024, MAX_READ_BYTES)),
        channel -> accept(channel, capacity, handlers),
        () -> capacity.dropped(Capacity.Drop.CONNECTION_LIMIT));
    return listener;
  }

  private static void accept(
      SocketChannel channel, Capacity capacity, Function<Peer, Handler> handlers) {
    SslHandler encryption = channel.pipeline().get(SslHandler.class);
    if (encryption != null) {
      channel.pipeline().addFirst(new PlainRequestGuard());
    }
    Connection connection = new Connection(channel, encryption, capacity, handlers);
    channel.pipeline().addLast(connection.decoder(), connection);
  }
}

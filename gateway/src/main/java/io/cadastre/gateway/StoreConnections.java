package io.cadastre.gateway;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.IoErrors;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Opens and reuses connections to the store. A connection belongs to the event loop of the exchange
 * that opened it, so that bytes never change threads. Thread-safe.
 */
final class StoreConnections {
  /** Shorter than the idle timeouts of stores, because a write on a closed connection is lost. */
  private static final int MAX_IDLE_SECONDS = 4;

  private static final int CONNECT_MILLIS = 5_000;
  private static final int MAX_HEADER_BYTES = 64 << 10;

  private record Route(EventLoop loop, String authority) {}

  private record Idle(Peer peer, Future<?> expiry) {}

  private final Map<Route, Deque<Idle>> pools = new ConcurrentHashMap<>();
  private final SslContext tls;
  private final Duration timeout;
  private final Integer socketBuffer;
  private final Executor blocking;

  StoreConnections(Configuration configuration, Executor blocking) {
    this.tls = Tls.forStore(configuration);
    this.timeout = configuration.get(ConfigKeys.GATEWAY_IDLE_TIMEOUT);
    this.socketBuffer = Peer.socketBuffer(configuration);
    this.blocking = blocking;
  }

  /** Returns an idle connection. Call it on the loop. */
  Optional<Peer> reuse(EventLoop loop, URI url) {
    Deque<Idle> pool = pool(loop, url);
    for (Idle idle = pool.pollLast(); idle != null; idle = pool.pollLast()) {
      idle.expiry().cancel(false);
      if (idle.peer().isQuiet()) {
        return Optional.of(idle.peer());
      }
      idle.peer().close();
    }
    return Optional.empty();
  }

  void release(Peer peer, URI url) {
    EventLoop loop = peer.channel().eventLoop();
    Deque<Idle> pool = pool(loop, url);
    peer.releaseCurrent();
    // Connections expire in the order of their release.
    pool.addLast(
        new Idle(
            peer,
            loop.schedule(
                () -> pool.removeFirst().peer().close(), MAX_IDLE_SECONDS, TimeUnit.SECONDS)));
  }

  private Deque<Idle> pool(EventLoop loop, URI url) {
    return pools.computeIfAbsent(new Route(loop, url.getAuthority()), route -> new ArrayDeque<>());
  }

  /** Completes on the loop. */
  CompletableFuture<Peer> open(EventLoop loop, URI url) {
    boolean secure = url.getScheme().equals("https");
    int port = url.getPort() >= 0 ? url.getPort() : secure ? 443 : 80;
    return CompletableFuture.supplyAsync(() -> new InetSocketAddress(url.getHost(), port), blocking)
        .thenComposeAsync(address -> connect(loop, address, secure), loop);
  }

  private CompletableFuture<Peer> connect(
      EventLoop loop, InetSocketAddress address, boolean secure) {
    if (address.isUnresolved()) {
      throw S3Error.unavailable(
          "The gateway cannot resolve the store's host " + address.getHostString());
    }
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setMaxChunkSize(Peer.PIECE_BYTES);
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.SO_RCVBUF, socketBuffer)
            .option(ChannelOption.SO_SNDBUF, socketBuffer)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            // After a failed write, the store's response may still be readable.
            .option(ChannelOption.AUTO_CLOSE, false)
            .handler(new HttpClientCodec(limits, false, false))
            .connect(address);
    CompletableFuture<Peer> connected = new CompletableFuture<>();
    connecting.addListener(result -> {
      if (!result.isSuccess()) {
        connected.completeExceptionally(error(result.cause()));
        return;
      }
      Channel channel = connecting.channel();
      Peer peer = new Peer(channel, timeout, StoreConnections::error);
      if (secure) {
        channel
            .pipeline()
            .addFirst(
                tls.newHandler(
                    channel.alloc(), address.getHostString(), address.getPort(), blocking));
      }
      connected.complete(peer);
    });
    return connected;
  }

  private static S3Error error(Throwable cause) {
    return S3Error.unavailable(
        "The gateway's request to the store failed: " + IoErrors.innermost(cause));
  }
}

package io.cadastre.server.api.http.transport;

import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.tls.ReloadingTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** Accepts connections on one port, and serves them on a few event loops. Thread-safe. */
public final class HttpListener implements AutoCloseable {
  /** Connections that may wait to be accepted. The kernel may allow fewer (somaxconn). */
  private static final int BACKLOG = 4_096;

  /** What one read may take, and so what a paused connection holds of pipelined requests. */
  private static final int MAX_READ_BYTES = 16 << 10;

  private static final int MAX_EVENT_LOOPS = 16;
  private static final long HANDSHAKE_SECONDS = 30;
  private static final long STOP_SECONDS = 10;

  static {
    // By default, Netty records a stack trace for one buffer in 128.
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  /** Serves the requests of one connection. Called on its event loop, so it must never block. */
  public interface Handler {
    void handle(Exchange exchange);

    /** Responds to a request that could not be read. */
    void reject(Exchange exchange, int status, String reason);
  }

  private final Capacity capacity;
  private final Function<Peer, Handler> handlers;
  private final SSLContext tls;

  /** A handshake reads certificate files and computes signatures. */
  private final ExecutorService handshakes;

  /** On a loop of its own, so that busy connections do not delay new ones. */
  private final EventLoopGroup acceptor = eventLoops("http-accept", 1);

  private final EventLoopGroup loops;

  /**
   * The port and the connections. An event loop that is shut down while it runs tasks can exit
   * without closing its channels, so they are closed first.
   */
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  private InetSocketAddress address;

  private HttpListener(SSLContext tls, Capacity capacity, Function<Peer, Handler> handlers) {
    this.tls = tls;
    this.capacity = capacity;
    this.handlers = handlers;
    int threads =
        Math.max(1, Math.min(MAX_EVENT_LOOPS, Runtime.getRuntime().availableProcessors() / 2));
    loops = eventLoops("http-io", threads);
    handshakes =
        new ThreadPoolExecutor(
            threads,
            threads,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(capacity.limits().connections()),
            new DefaultThreadFactory("http-tls", true));
  }

  private static EventLoopGroup eventLoops(String name, int threads) {
    return new MultiThreadIoEventLoopGroup(
        threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
  }

  /**
   * Opens the port.
   *
   * @param handlers creates the handler of each connection
   * @throws java.net.BindException if the address is in use or not local
   */
  public static HttpListener start(
      InetSocketAddress address,
      Optional<ReloadingTls> tls,
      Limits limits,
      UnreadBytes unread,
      Metrics metrics,
      Function<Peer, Handler> handlers)
      throws IOException {
    HttpListener listener =
        new HttpListener(
            tls.isPresent() ? context(tls.get()) : null,
            new Capacity(limits, unread, metrics),
            handlers);
    ChannelFuture bound = listener.bootstrap().bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      listener.close();
      throw bound.cause() instanceof IOException known ? known : new IOException(bound.cause());
    }
    listener.channels.add(bound.channel());
    listener.address = (InetSocketAddress) bound.channel().localAddress();
    return listener;
  }

  private static SSLContext context(ReloadingTls tls) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {tls.keyManager()}, new TrustManager[] {tls.trustManager()}, null);
      // A resumed session skips the check of the client's certificate.
      context.getServerSessionContext().setSessionTimeout(1);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be used: " + e.getMessage(), e);
    }
  }

  private ServerBootstrap bootstrap() {
    return new ServerBootstrap()
        .group(acceptor, loops)
        .channel(NioServerSocketChannel.class)
        .option(ChannelOption.SO_BACKLOG, BACKLOG)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(
            ChannelOption.RECVBUF_ALLOCATOR,
            new AdaptiveRecvByteBufAllocator(1_024, 1_024, MAX_READ_BYTES))
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                accept(channel);
              }
            });
  }

  private void accept(SocketChannel channel) {
    if (!capacity.tryConnect()) {
      capacity.dropped(Capacity.Drop.CONNECTION_LIMIT);
      channel.close();
      return;
    }
    channels.add(channel);
    channel.closeFuture().addListener(unused -> capacity.disconnected());
    SslHandler encryption = null;
    if (tls != null) {
      SSLEngine engine = tls.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setWantClientAuth(true);
      encryption = new SslHandler(engine, handshakes);
      encryption.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
      channel.pipeline().addLast(new PlainRequestGuard(), encryption);
    }
    Connection connection = new Connection(channel, encryption, capacity, handlers);
    channel.pipeline().addLast(connection.decoder(), connection);
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return address;
  }

  /** Closes the port and all connections, including those with a request in progress. */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
    stop(acceptor);
    stop(loops);
    handshakes.shutdownNow();
  }

  private static void stop(EventLoopGroup group) {
    group
        .shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
  }
}

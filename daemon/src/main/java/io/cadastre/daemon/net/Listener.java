package io.cadastre.daemon.net;

import io.cadastre.core.tls.ReloadingTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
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
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** Accepts a limited number of connections on one port, with or without TLS. Thread-safe. */
public final class Listener implements AutoCloseable {
  /** Connections that may wait to be accepted. The kernel may allow fewer (somaxconn). */
  private static final int BACKLOG = 4_096;

  private static final long STOP_SECONDS = 10;

  static {
    // By default, Netty records a stack trace for one buffer in 128.
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  /**
   * @param name the prefix of the names of its threads
   * @param tls changed files apply to new connections
   * @param wantsClientCertificates whether a client may authenticate with a certificate
   */
  public record Settings(
      String name,
      int eventLoops,
      int maxConnections,
      Optional<ReloadingTls> tls,
      Duration handshakeTimeout,
      boolean wantsClientCertificates) {}

  private final Settings settings;

  /** A handshake reads certificate files and computes signatures. */
  private final ExecutorService handshakes;

  /** On a loop of its own, so that busy connections do not delay new ones. */
  private final EventLoopGroup acceptor;

  private final EventLoopGroup loops;

  /**
   * An event loop that is shut down while it runs tasks can exit without closing its channels, so
   * they are closed first.
   */
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  private final AtomicInteger connections = new AtomicInteger();
  private volatile Channel port;

  /** The caller must {@link #bind} it, or close it. */
  public Listener(Settings settings) {
    this.settings = settings;
    int threads = settings.eventLoops();
    acceptor = eventLoops(settings.name() + "-accept", 1);
    loops = eventLoops(settings.name() + "-io", threads);
    handshakes =
        new ThreadPoolExecutor(
            threads,
            threads,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(settings.maxConnections()),
            new DefaultThreadFactory(settings.name() + "-tls", true));
  }

  private static EventLoopGroup eventLoops(String name, int threads) {
    return new MultiThreadIoEventLoopGroup(
        threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
  }

  /**
   * Opens the port. A failure closes the listener.
   *
   * @param options the caller's own socket options
   * @param accepted adds the handlers of a connection, after its {@link SslHandler} if it has one
   * @param refused runs for each connection beyond the limit, before it is closed
   * @throws java.net.BindException if the address is in use or not local
   */
  public void bind(
      InetSocketAddress address,
      ServerBootstrap options,
      Consumer<SocketChannel> accepted,
      Runnable refused)
      throws IOException {
    try {
      SSLContext tls = settings.tls().isPresent() ? context(settings.tls().get()) : null;
      ChannelFuture bound =
          options
              .group(acceptor, loops)
              .channel(NioServerSocketChannel.class)
              .option(ChannelOption.SO_BACKLOG, BACKLOG)
              .childOption(ChannelOption.TCP_NODELAY, true)
              .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
              .childHandler(
                  new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                      if (tryAdmit(channel, tls)) {
                        accepted.accept(channel);
                      } else {
                        refused.run();
                        channel.close();
                      }
                    }
                  })
              .bind(address)
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw bound.cause() instanceof IOException known ? known : new IOException(bound.cause());
      }
      port = bound.channel();
    } finally {
      if (port == null) {
        close();
      }
    }
  }

  private SSLContext context(ReloadingTls tls) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {tls.keyManager()}, new TrustManager[] {tls.trustManager()}, null);
      if (settings.wantsClientCertificates()) {
        // A resumed session skips the check of the client's certificate.
        context.getServerSessionContext().setSessionTimeout(1);
      }
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be used: " + e.getMessage(), e);
    }
  }

  private boolean tryAdmit(SocketChannel channel, SSLContext tls) {
    int max = settings.maxConnections();
    if (connections.getAndUpdate(open -> Math.min(open + 1, max)) == max) {
      return false;
    }
    channels.add(channel);
    channel.closeFuture().addListener(_ -> connections.decrementAndGet());
    if (tls != null) {
      SSLEngine engine = tls.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setWantClientAuth(settings.wantsClientCertificates());
      SslHandler encryption = new SslHandler(engine, handshakes);
      encryption.setHandshakeTimeoutMillis(settings.handshakeTimeout().toMillis());
      channel.pipeline().addLast(encryption);
    }
    return true;
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) port.localAddress();
  }

  /** The number of open connections. */
  public int connections() {
    return connections.get();
  }

  /** Accepts no further connections, and keeps the open ones. */
  public void closePort() {
    if (port != null) {
      port.close().awaitUninterruptibly(STOP_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Closes the port and all connections, including those with a request in progress. */
  @Override
  public void close() {
    closePort();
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

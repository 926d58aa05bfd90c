package io.cadastre.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.net.Listener;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the requests of each client connection, one after another. Thread-safe. */
final class ClientConnections implements AutoCloseable {
  /** For the request line, and again for the headers. A listing can name three encoded keys. */
  private static final int MAX_HEAD_BYTES = 16 << 10;

  /** How long a refused client may keep sending. Closing earlier would discard its response. */
  private static final int LINGER_SECONDS = 10;

  private static final int DRAIN_SECONDS = 20;
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private final Router router;
  private final AccessLog accessLog;
  private final boolean encrypted;
  private final Duration timeout;
  private final ClientMemory memory;

  /** Each running request holds one permit. */
  private final Semaphore requests = new Semaphore(Integer.MAX_VALUE);

  private final Listener listener;
  private volatile boolean stopping;

  ClientConnections(Configuration configuration, Router router, Metrics metrics) {
    this.router = router;
    accessLog = new AccessLog(metrics);
    Optional<ReloadingTls> tls = Tls.forClients(configuration);
    encrypted = tls.isPresent();
    timeout = configuration.get(ConfigKeys.GATEWAY_IDLE_TIMEOUT);
    int maxConnections = configuration.get(ConfigKeys.GATEWAY_CONNECTIONS_MAX);
    memory = ClientMemory.create(maxConnections, metrics);
    InetSocketAddress address = address(configuration, encrypted);
    int loops = Runtime.getRuntime().availableProcessors();
    listener =
        new Listener(
            new Listener.Settings("gateway", loops, maxConnections, tls, HANDSHAKE_TIMEOUT, false));
    metrics.gauge(MetricNames.GATEWAY_CONNECTIONS, listener::connections);
    bind(address, Peer.socketBuffer(configuration));
  }

  private static InetSocketAddress address(Configuration configuration, boolean encrypted) {
    String host = configuration.get(ConfigKeys.GATEWAY_BIND_ADDRESS);
    InetSocketAddress address =
        new InetSocketAddress(host, configuration.get(ConfigKeys.GATEWAY_PORT));
    if (address.isUnresolved()) {
      throw MetadataException.invalid(
          ConfigKeys.GATEWAY_BIND_ADDRESS.name(),
          "'" + host + "' cannot be resolved on this machine");
    }
    if (!encrypted && !address.getAddress().isLoopbackAddress()) {
      throw MetadataException.invalid(
          ConfigKeys.GATEWAY_BIND_ADDRESS.name(),
          "'%s' is not a loopback address, so TLS is required; set %s and %s"
              .formatted(host, ConfigKeys.GATEWAY_TLS_CERTIFICATE, ConfigKeys.GATEWAY_TLS_KEY));
    }
    return address;
  }

  private void bind(InetSocketAddress address, Integer socketBuffer) {
    ServerBootstrap options =
        new ServerBootstrap()
            .option(ChannelOption.SO_RCVBUF, socketBuffer)
            .childOption(ChannelOption.SO_SNDBUF, socketBuffer);
    try {
      listener.bind(address, options, this::accept, () -> {});
    } catch (IOException e) {
      throw MetadataException.invalid(
          ConfigKeys.GATEWAY_PORT.name(),
          "cannot listen on "
              + new HostPort(address.getHostString(), address.getPort())
              + ": "
              + e.getMessage());
    }
  }

  URI url() {
    InetSocketAddress address = listener.address();
    return URI.create(
        (encrypted ? "https://" : "http://")
            + new HostPort(address.getHostString(), address.getPort()));
  }

  /** The URL that tells gateways apart, with the host's name in place of a wildcard address. */
  String announcedUrl() {
    InetSocketAddress address = listener.address();
    if (!address.getAddress().isAnyLocalAddress()) {
      return url().toString();
    }
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = System.getenv().getOrDefault("HOSTNAME", address.getHostString());
    }
    return url().getScheme() + "://" + host + ":" + address.getPort();
  }

  private void accept(Channel channel) {
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_HEAD_BYTES)
            .setMaxHeaderSize(MAX_HEAD_BYTES)
            .setMaxChunkSize(Peer.PIECE_BYTES);
    channel.pipeline().addLast(new HttpRequestDecoder(limits), new HttpResponseEncoder());
    Peer client = new Peer(channel, timeout, ClientConnections::error);
    Async.repeat(() ->
            client
                .read()
                .thenCompose(message ->
                    message instanceof HttpRequest head
                        ? serve(client, head)
                        : completedFuture(true)))
        .whenComplete((ended, failure) -> client.close());
  }

  /** Yields whether the connection can take another request. */
  private CompletableFuture<Boolean> serve(Peer client, HttpRequest head) {
    if (!requests.tryAcquire()) {
      return completedFuture(false);
    }
    Throwable malformed = head.decoderResult().cause();
    Exchange exchange = new Exchange(client, head, memory, () -> stopping || malformed != null);
    return Async.attempt(() ->
            malformed == null ? router.handle(exchange) : exchange.fail(invalidHead(malformed)))
        .exceptionallyCompose(exchange::fail)
        .whenComplete((responded, failure) -> {
          exchange.end();
          accessLog.record(exchange.log());
          requests.release();
        })
        .thenCompose(responded ->
            exchange.hasUnreadBody() || malformed != null ? linger(client) : Async.done())
        .thenApply(drained -> exchange.keepsAlive());
  }

  private static CompletableFuture<Void> linger(Peer client) {
    Future<?> limit =
        client.channel().eventLoop().schedule(client::close, LINGER_SECONDS, TimeUnit.SECONDS);
    return Async.repeat(
            () -> client.read().thenApply(message -> !(message instanceof LastHttpContent)))
        .whenComplete((drained, failure) -> limit.cancel(false));
  }

  private static S3Error invalidHead(Throwable cause) {
    return cause instanceof TooLongFrameException
        ? new S3Error(
            400,
            "RequestHeaderSectionTooLarge",
            "The request line or the headers exceed " + MAX_HEAD_BYTES + " bytes")
        : new S3Error(400, "BadRequest", "The request is not valid HTTP/1.1");
  }

  private static S3Error error(Throwable cause) {
    String message = "The client's connection failed: " + IoErrors.innermost(cause);
    return cause instanceof TimeoutException
        ? new S3Error(400, "RequestTimeout", message)
        : S3Error.incomplete(message);
  }

  /** Closes the port, gives running requests time to finish, and closes all connections. */
  @Override
  public void close() {
    stopping = true;
    listener.closePort();
    try {
      requests.tryAcquire(Integer.MAX_VALUE, DRAIN_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    listener.close();
  }
}

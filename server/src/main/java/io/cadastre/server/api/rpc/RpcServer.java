package io.cadastre.server.api.rpc;

import io.cadastre.core.api.TlsCredentials;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.core.time.TimeSource;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.Authenticator;
import io.cadastre.server.api.call.CallHandler;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.namespace.NamespaceService;
import io.cadastre.server.namespace.SyncCommands;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Limit;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The master's client port. Handlers run on the event loop (direct executor), and immediately
 * dispatch their work to other threads.
 */
public final class RpcServer implements AutoCloseable {
  private static final int MAX_MESSAGE_BYTES = 16 << 20;

  /** The largest token file (64 KiB) plus gRPC's default for all other headers (8 KiB). */
  private static final int MAX_HEADER_BYTES = 72 << 10;

  /**
   * @param calls the limit of calls in progress; one client's stream is held back at half of it
   * @param defaultTimeoutMillis for calls that set no timeout
   * @param tls empty for plaintext
   * @param unread limits the responses that clients have not read
   */
  public record Settings(
      String bindAddress,
      int port,
      String node,
      String clusterId,
      Admission.Settings calls,
      long defaultTimeoutMillis,
      Optional<ReloadingTls> tls,
      UnreadBytes unread) {}

  /** The services: the namespace and its syncs, administration, and requests of other masters. */
  public record Services(
      NamespaceService namespace,
      SyncCommands commands,
      AdminGrpcService admin,
      ReplicaGrpcService replica,
      List<BindableService> more,
      List<ServerInterceptor> guards) {
    /** Without guards, which see each call after it is authenticated. */
    public Services(
        NamespaceService namespace,
        SyncCommands commands,
        AdminGrpcService admin,
        ReplicaGrpcService replica,
        List<BindableService> more) {
      this(namespace, commands, admin, replica, more, List.of());
    }
  }

  private final Server server;
  private final AuditLog audit;
  private final Settings settings;
  private final Calls calls;
  private final AuthInterceptor interceptor;
  private final OpenStreams streams = new OpenStreams();

  /**
   * @param audit closed last, when this server is closed
   */
  public RpcServer(
      Settings settings,
      Services services,
      Authenticator authenticator,
      CallerResolver callers,
      MetadataGrpcService.Executors executors,
      AuditLog audit,
      Metrics metrics) {
    this.settings = settings;
    this.audit = audit;
    CallHandler handler =
        new CallHandler(
            services.namespace(),
            callers,
            settings.clusterId(),
            settings.defaultTimeoutMillis(),
            metrics,
            audit);
    calls =
        new Calls(
            services.namespace(),
            authenticator,
            callers,
            handler,
            new Admission(Limit.CALLS, settings.calls(), TimeSource.system(), metrics),
            executors.planner(),
            executors.scans(),
            audit,
            new Calls.Settings(
                settings.node(), settings.clusterId(), settings.defaultTimeoutMillis()));
    MetadataGrpcService metadata =
        new MetadataGrpcService(calls, services.commands(), executors, settings.calls().slots());
    this.interceptor = new AuthInterceptor(callers, authenticator, audit);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(settings.bindAddress(), settings.port()),
                TlsCredentials.server(settings.tls()))
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .maxInboundMetadataSize(MAX_HEADER_BYTES)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .flowControlWindow(4 << 20)
            .addTransportFilter(interceptor)
            .addService(UnreadableRequests.answered(metadata.definition()))
            .addService(UnreadableRequests.answered(services.admin().bindService()))
            .addService(services.replica());
    for (BindableService service : services.more()) {
      builder.addService(UnreadableRequests.answered(service.bindService()));
    }
    builder.intercept(streams);
    services.guards().forEach(builder::intercept);
    // The interceptor that is added last runs first.
    builder.intercept(interceptor);
    UnreadResponses.limit(builder, settings.unread());
    this.server = builder.build();
    Rights.requireAll(server);
  }

  /** The entry point for other protocols, which share this server's limits. */
  public Calls calls() {
    return calls;
  }

  /**
   * Opens the port.
   *
   * @throws MetadataException UNAVAILABLE if it cannot be bound
   */
  public void start() {
    try {
      server.start();
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE, "Cannot open the client port; is another process using it?", e)
          .with("address", settings.bindAddress() + ":" + settings.port())
          .with("cause", e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
    }
  }

  /**
   * Ends the calls whose token is no longer valid, and those that have been queued for too long.
   * Moves the window of recent calls. Must be called periodically.
   */
  public void sweep() {
    calls.admission().sweep();
    interceptor.checkOpenCalls();
    audit.activity().sweep();
  }

  /** Breaks all connections; does not wait for calls. */
  public void closeAtOnce() {
    server.shutdownNow();
    audit.close();
  }

  /** Accepts no more calls, and gives those in progress two seconds. */
  @Override
  public void close() {
    server.shutdown();
    streams.halfCloseAll();
    try {
      if (!server.awaitTermination(2, TimeUnit.SECONDS)) {
        server.shutdownNow();
        server.awaitTermination(2, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    audit.close();
  }
}

package io.cadastre.server.api.http;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.ErrorJson;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.net.Listener;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Workers;
import io.cadastre.server.api.http.routes.ApiSources;
import io.cadastre.server.api.http.routes.RecentRates;
import io.cadastre.server.api.http.routes.Routes;
import io.cadastre.server.api.http.transport.Exchange;
import io.cadastre.server.api.http.transport.FixedHeaders;
import io.cadastre.server.api.http.transport.HttpListener;
import io.cadastre.server.api.http.transport.Limits;
import io.cadastre.server.api.http.transport.Peer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The HTTP port of a master. It passes each request to the {@link Api} or, for probes, metrics and
 * the web page, to {@link Pages}.
 */
public final class HttpEndpoint implements AutoCloseable {
  private static final FixedHeaders PROTECTION =
      new FixedHeaders()
          .with("Cache-Control", "no-store")
          .with("Content-Security-Policy", WebPage.POLICY)
          .with("X-Content-Type-Options", "nosniff");

  private final Workers workers;
  private final Pages pages;
  private final Api api;
  private Listener listener;

  /**
   * What the endpoint serves.
   *
   * @param api empty if the API is disabled
   */
  public record Sources(Metrics metrics, HealthSource health, Optional<ApiSources> api) {}

  private HttpEndpoint(int threads, Sources sources) {
    workers = new Workers(threads - Pages.THREADS);
    pages = new Pages(sources);
    RecentRates recent = new RecentRates(sources.metrics());
    api =
        sources
            .api()
            .map(served -> new Api(served, Routes.of(served, recent), workers))
            .orElse(null);
    workers.every(Duration.ofSeconds(RecentRates.PERIOD_SECONDS), recent::sample);
    workers.every(Duration.ofMillis(500), pages::dropOverdue);
  }

  /** Opens the port with the default limits on connections and unread responses. */
  public static HttpEndpoint start(
      InetSocketAddress address, Optional<ReloadingTls> tls, int threads, Sources sources) {
    UnreadBytes unread =
        new UnreadBytes(MemoryBudget.ofProcess().bytes(MemoryBound.UNREAD_RESPONSES));
    return start(
        address, tls, threads, ConfigKeys.HTTP_CONNECTIONS_MAX.defaultValue(), unread, sources);
  }

  /**
   * Opens the port and serves.
   *
   * @param address where to listen; port 0 chooses a free one
   * @param tls serves HTTPS; empty: HTTP
   * @param threads for the requests that may block; at least 8
   * @param connections how many may be open
   * @param unread limits the responses that clients have not read
   * @throws MetadataException INVALID_ARGUMENT if the address cannot be bound
   */
  public static HttpEndpoint start(
      InetSocketAddress address,
      Optional<ReloadingTls> tls,
      int threads,
      int connections,
      UnreadBytes unread,
      Sources sources) {
    HttpEndpoint endpoint = new HttpEndpoint(threads, sources);
    try {
      endpoint.listener =
          HttpListener.start(
              address,
              tls,
              Limits.of(connections),
              unread,
              sources.metrics(),
              peer -> endpoint.new Dispatcher(peer));
      return endpoint;
    } catch (IOException e) {
      endpoint.stopThreads();
      String why =
          e instanceof BindException
              ? e.getMessage() + "; stop the process that uses it, or choose another HTTP port"
              : e.toString();
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT, "Cannot listen for HTTP on " + address + ": " + why, e)
          .with("field", "cadastre.cluster.members");
    }
  }

  /** Where it listens. */
  public InetSocketAddress address() {
    return listener.address();
  }

  /** Closes the port, and aborts the requests that are in progress. */
  @Override
  public void close() {
    listener.close();
    stopThreads();
  }

  private void stopThreads() {
    pages.close();
    workers.close();
  }

  /** The handler of one connection. */
  private final class Dispatcher implements HttpListener.Handler {
    private final Sender sender;

    Dispatcher(Peer peer) {
      sender = api == null ? null : api.sender(peer);
    }

    @Override
    public void handle(Exchange exchange) {
      exchange.setFixedHeaders(PROTECTION);
      if (api != null && Api.serves(exchange.request().path())) {
        api.handle(exchange, sender);
      } else {
        pages.handle(exchange, () -> api != null && api.isAuthenticated(exchange, sender));
      }
    }

    @Override
    public void reject(Exchange exchange, int status, String reason) {
      exchange.setFixedHeaders(PROTECTION);
      ApiExchange response = new ApiExchange(exchange, workers, "");
      if (status == HttpStatus.of(ErrorCode.BUSY)) {
        response.fail(new MetadataException(ErrorCode.BUSY, reason));
      } else {
        response.answer(status, ErrorJson.of(new MetadataException(ErrorCode.UNSUPPORTED, reason)));
      }
    }
  }
}

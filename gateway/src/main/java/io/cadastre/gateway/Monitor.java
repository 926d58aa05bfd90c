package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Counting;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.metrics.PrometheusText;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes the cluster, and serves health and metrics, which need no signature. Thread-safe. */
final class Monitor {
  private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);

  private enum State {
    STARTING,
    READY,
    NO_CLUSTER
  }

  private final Mounts mounts;
  private final Metrics metrics;
  private final Executor blocking;
  private volatile State state = State.STARTING;

  Monitor(Mounts mounts, Metrics metrics, Executor blocking) {
    this.mounts = mounts;
    this.metrics = metrics;
    this.blocking = blocking;
    metrics.gauge(MetricNames.GATEWAY_READY, () -> state == State.READY ? 1 : 0);
  }

  /**
   * Announces the gateway with its current counts, reloads the mount table, and waits for the
   * result.
   */
  void probe(GatewayInfo self) {
    List<Metrics.Series> series = metrics.series();
    GatewayInfo counted =
        self.toBuilder()
            .setRequests(sum(series, MetricNames.GATEWAY_RESPONSES))
            .setPagesServed(sum(series, MetricNames.GATEWAY_PAGES_SERVED))
            .setPagesForwarded(sum(series, MetricNames.GATEWAY_PAGES_FORWARDED))
            .build();
    try {
      int count = mounts.announce(counted).join().size();
      if (state != State.READY) {
        // `cadastre local start --gateway` waits for this text.
        LOG.info("Connected to the cluster, s3Mounts={}", count);
      }
      state = State.READY;
    } catch (CompletionException e) {
      if (state != State.NO_CLUSTER) {
        LOG.warn("Cannot use the cluster: {}", e.getCause().getMessage());
      }
      state = State.NO_CLUSTER;
    }
  }

  private static long sum(List<Metrics.Series> series, MetricName name) {
    return series.stream()
        .filter(one -> one.name() == name)
        .mapToLong(one -> ((Counting) one.metric()).getCount())
        .sum();
  }

  CompletableFuture<Void> respond(Exchange exchange, String path) {
    exchange.log().probe = true;
    State now = state;
    return switch (path) {
      case "/_health/live" -> text(exchange, 200, "LIVE");
      case "/_health", "/_health/ready" ->
          text(exchange, now == State.READY ? 200 : 503, now.name());
      case "/_metrics" ->
          exchange
              .onLoop(CompletableFuture.supplyAsync(() -> PrometheusText.of(metrics), blocking))
              .thenCompose(
                  page -> exchange.respond(200, PrometheusText.CONTENT_TYPE, page.getBytes(UTF_8)));
      default -> text(exchange, 404, "Use /_health/live, /_health/ready or /_metrics");
    };
  }

  private static CompletableFuture<Void> text(Exchange exchange, int status, String line) {
    return exchange.respond(status, "text/plain", (line + "\n").getBytes(UTF_8));
  }
}

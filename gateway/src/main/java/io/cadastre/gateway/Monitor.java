package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.metrics.PrometheusText;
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

  /** Reloads the mount table, and waits for the result. */
  void probe() {
    try {
      int count = mounts.reload().join().size();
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

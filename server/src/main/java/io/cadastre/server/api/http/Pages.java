package io.cadastre.server.api.http;

import io.cadastre.daemon.metrics.PrometheusText;
import io.cadastre.server.api.http.request.Workers;
import io.cadastre.server.api.http.transport.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything outside the API: {@code /health} and the probes below it, {@code /metrics}, and the
 * files of the {@link WebPage}. They need no authentication and no admission, and run on their own
 * threads, so a busy API does not delay them. Only an authenticated caller gets the texts of
 * warnings and the paths in metrics. Thread-safe.
 */
final class Pages implements AutoCloseable {
  static final int THREADS = 4;

  private static final Logger LOG = LoggerFactory.getLogger(Pages.class);

  /** This many requests wait for a thread as long as it takes; the others only for a burst. */
  private static final int ALWAYS_QUEUED = 64;

  private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Map<String, Supplier<HttpAnswer>> routes = new TreeMap<>();

  /** The routes that give an authenticated caller more. */
  private final Map<String, Supplier<HttpAnswer>> detailedRoutes = new TreeMap<>();

  /** Without it, a caller could confirm a guessed path by computing its alias. */
  private final String aliasKey = UUID.randomUUID().toString();

  // Separate, so that a flood of requests for large pages does not fail a probe.
  private final ThreadPoolExecutor probes = Workers.pool("http-probe", THREADS / 2);
  private final ThreadPoolExecutor others = Workers.pool("http-page", THREADS / 2);

  Pages(HttpEndpoint.Sources sources) {
    HealthSource source = sources.health();
    if (sources.api().isPresent()) {
      routes.putAll(WebPage.routes());
      routes.put("/openapi.json", () -> new HttpAnswer(200, "application/json", OpenApi.TEXT));
    }
    routes.put("/metrics", () -> metrics(PrometheusText.of(sources.metrics(), this::alias)));
    detailedRoutes.put("/metrics", () -> metrics(PrometheusText.of(sources.metrics())));
    routes.put("/health", () -> health(source.health(), Health::warningCodes));
    detailedRoutes.put("/health", () -> health(source.health(), Health::warnings));
    routes.put("/health/live", () -> probe(source.health().live(), "live"));
    routes.put("/health/ready", () -> probe(source.health().ready(), "ready"));
    routes.put("/health/leader", () -> probe(source.health().leader(), "leader"));
  }

  /** Keeps the series of a mount apart, so alerts work for a scraper without credentials. */
  private String alias(String path) {
    return "hidden-" + UUID.nameUUIDFromBytes((aliasKey + path).getBytes(StandardCharsets.UTF_8));
  }

  private static HttpAnswer metrics(String text) {
    return new HttpAnswer(200, PrometheusText.CONTENT_TYPE, text);
  }

  private static HttpAnswer health(Health health, Function<Health, List<String>> shownWarnings) {
    return new HttpAnswer(200, "application/json", health.toJson(shownWarnings.apply(health)));
  }

  private static HttpAnswer probe(boolean claim, String name) {
    return claim ? HttpAnswer.plain(200, name) : HttpAnswer.plain(503, "not " + name);
  }

  /** Never blocks. */
  void handle(Exchange exchange, BooleanSupplier authenticated) {
    String path = exchange.request().path();
    Supplier<HttpAnswer> route =
        (detailedRoutes.containsKey(path) && authenticated.getAsBoolean() ? detailedRoutes : routes)
            .get(path);
    int api = path.indexOf(Api.PREFIX);
    if (api > 0) {
      send(
          exchange,
          HttpAnswer.plain(
              404,
              "A master serves nothing below "
                  + path.substring(0, api)
                  + "; remove it from the master's address, or let the reverse proxy remove it"));
    } else if (!exchange.request().method().equals("GET") && !exchange.request().isHead()) {
      exchange.setHeader("Allow", "GET, HEAD");
      send(exchange, HttpAnswer.plain(405, "This path accepts only GET and HEAD"));
    } else if (route == null) {
      String known = String.join(", ", routes.keySet());
      send(exchange, HttpAnswer.plain(404, "Not found; try one of " + known));
    } else {
      try {
        (path.startsWith("/health") ? probes : others)
            .execute(new Job(exchange, route, System.nanoTime()));
      } catch (RejectedExecutionException stopping) {
        exchange.abort();
      }
    }
  }

  private record Job(Exchange exchange, Supplier<HttpAnswer> route, long arrivalNanos)
      implements Runnable {
    @Override
    public void run() {
      if (exchange.isOpen()) {
        send(exchange, answer());
      } else {
        exchange.abort();
      }
    }

    private HttpAnswer answer() {
      try {
        return route.get();
      } catch (RuntimeException e) {
        LOG.error("An HTTP request failed, path={}", exchange.request().path(), e);
        return HttpAnswer.plain(500, "Internal error; the master's log has the cause");
      }
    }
  }

  private static void send(Exchange exchange, HttpAnswer answer) {
    exchange.setHeader("Content-Type", answer.contentType());
    exchange.respond(answer.status(), answer.body());
  }

  /** Bounds the queues, by disconnecting the requests of a flood. Must be called periodically. */
  void dropOverdue() {
    dropOverdue(probes);
    dropOverdue(others);
  }

  private static void dropOverdue(ThreadPoolExecutor pool) {
    long now = System.nanoTime();
    int position = 0;
    for (Runnable task : pool.getQueue()) {
      Job job = (Job) task;
      if (++position > ALWAYS_QUEUED
          && now - job.arrivalNanos() > BURST_NANOS
          && pool.remove(job)) {
        job.exchange().abort();
      }
    }
  }

  @Override
  public void close() {
    probes.shutdownNow();
    others.shutdownNow();
  }
}

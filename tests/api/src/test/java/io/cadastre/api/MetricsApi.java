package io.cadastre.api;

import com.codahale.metrics.Gauge;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.http.HttpEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;

/**
 * Describes metrics as Dropwizard's registry and {@code /metrics} show them, with one series of
 * each. {@code MetricsPresentTest} checks that a master publishes all of them.
 */
final class MetricsApi {
  private static final int HTTP_THREADS = 8;

  private MetricsApi() {}

  static Description of(Collection<MetricName> names) throws IOException {
    Metrics metrics = new Metrics();
    names.forEach(name -> register(metrics, name));
    Description description = new Description();
    metrics
        .registry()
        .getMetrics()
        .forEach((name, metric) -> description.offer("dropwizard " + name, kind(metric)));
    for (String line : scrape(metrics).lines().toList()) {
      String[] words = line.split(" ", -1);
      if (line.startsWith("# TYPE ")) {
        description.offer("prometheus " + words[2], words[3]);
      } else if (!line.startsWith("#")) {
        description.offer("prometheus " + words[0], "series");
      }
    }
    return description;
  }

  private static void register(Metrics metrics, MetricName name) {
    String[] values = Collections.nCopies(name.labels().size(), "*").toArray(String[]::new);
    switch (name.kind()) {
      case COUNTER -> metrics.counter(name, values);
      case METER -> metrics.meter(name, values);
      case TIMER -> metrics.timer(name, values).update(Duration.ZERO);
      case HISTOGRAM -> metrics.histogram(name, values);
      case GAUGE -> metrics.gauge(name, () -> 0, values);
    }
  }

  private static String kind(Object metric) {
    return metric instanceof Gauge ? "Gauge" : metric.getClass().getSimpleName();
  }

  private static String scrape(Metrics metrics) throws IOException {
    try (HttpEndpoint endpoint =
            HttpEndpoint.start(
                new InetSocketAddress("127.0.0.1", 0),
                Optional.empty(),
                HTTP_THREADS,
                new HttpEndpoint.Sources(metrics, () -> null, Optional.empty()));
        InputStream page =
            URI.create("http://127.0.0.1:" + endpoint.address().getPort() + "/metrics")
                .toURL()
                .openStream()) {
      // This endpoint authenticates nobody, so it shows aliases in place of paths.
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .replaceAll("\"hidden-[0-9a-f-]+\"", "\"*\"");
    }
  }
}

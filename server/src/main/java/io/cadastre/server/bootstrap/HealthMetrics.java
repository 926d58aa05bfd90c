package io.cadastre.server.bootstrap;

import io.cadastre.core.version.Build;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.api.http.HealthSource;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.util.Collections;
import java.util.concurrent.TimeUnit;

/** Publishes what {@code /health} reports as metrics, so that alerts can use it. Thread-safe. */
final class HealthMetrics {
  /** The gauges of one scrape share one evaluation of the warnings. */
  private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final HealthSource source;
  private Health health;
  private long readNanos;

  private HealthMetrics(HealthSource source) {
    this.source = source;
  }

  static void register(Metrics metrics, String member, HealthSource source) {
    HealthMetrics cached = new HealthMetrics(source);
    metrics.gauge(MetricNames.MASTER_INFO, () -> 1, member, Build.VERSION);
    metrics.gauge(MetricNames.HEALTH_READY, () -> cached.health().ready() ? 1 : 0);
    for (WarningCode code : WarningCode.values()) {
      metrics.gauge(
          MetricNames.HEALTH_WARNINGS,
          () -> Collections.frequency(cached.health().warningCodes(), code.name()),
          code.name());
    }
  }

  private synchronized Health health() {
    if (health == null || System.nanoTime() - readNanos > MAX_AGE_NANOS) {
      health = source.health();
      readNanos = System.nanoTime();
    }
    return health;
  }
}

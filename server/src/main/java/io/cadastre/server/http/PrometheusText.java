package io.cadastre.server.http;

import io.cadastre.core.metrics.Metrics;

/** The name of {@link io.cadastre.core.metrics.PrometheusText} in version 0.1.0. */
public final class PrometheusText {
  private PrometheusText() {}

  public static String of(Metrics metrics) {
    return io.cadastre.core.metrics.PrometheusText.of(metrics);
  }
}

package io.cadastre.server.http;

import io.cadastre.core.metrics.Metrics;

/** The name of {@link io.cadastre.core.metrics.ProcessMetrics} in version 0.1.0. */
public final class ProcessMetrics {
  private ProcessMetrics() {}

  public static void register(Metrics metrics) {
    io.cadastre.core.metrics.ProcessMetrics.register(metrics);
  }

  public static long residentBytes() {
    return io.cadastre.core.metrics.ProcessMetrics.residentBytes();
  }
}

/**
 * Metrics. Open {@link io.cadastre.daemon.metrics.MetricNames} first: it lists every metric with
 * its help text. {@link io.cadastre.daemon.metrics.Metrics} holds the live metrics under those
 * names. {@code docs/reference/metrics.md} is generated from the list, and {@code server.api.http}
 * publishes the values.
 *
 * <p>A component receives its Metrics through its constructor. Invariant: the number of series is
 * bounded, whatever the label values are.
 */
package io.cadastre.daemon.metrics;

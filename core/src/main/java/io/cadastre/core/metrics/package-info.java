/**
 * Metrics. Open {@link io.cadastre.core.metrics.MetricNames} first: it lists every metric with its
 * help text. {@link io.cadastre.core.metrics.Metrics} holds the live metrics under those names.
 * {@code docs/reference/metrics.md} is generated from the list, and {@code server.api.http}
 * publishes the values.
 *
 * <p>Imports the JDK and Dropwizard Metrics. Any package may import it, and receives its Metrics
 * through a constructor. Invariant: the number of series is bounded, whatever the label values are.
 */
package io.cadastre.core.metrics;

package io.cadastre.daemon.metrics;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes metrics in Prometheus' text format 0.0.4. The page {@code decisions.md} says why
 * Prometheus' Java client does not.
 *
 * <p>A counter or meter {@code cadastre.calls.errors} becomes {@code cadastre_calls_errors_total};
 * a timer or histogram becomes a summary with quantiles of the last one to two minutes, timers in
 * microseconds. A timer also becomes a histogram in seconds.
 */
public final class PrometheusText {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final Logger LOG = LoggerFactory.getLogger(PrometheusText.class);
  private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};
  private static final double NANOS_PER_MICRO = 1_000;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final List<String> BUCKET_LABELS =
      Stream.concat(
              LatencyBuckets.BOUNDS_NANOS.stream()
                  .map(nanos -> BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString()),
              Stream.of("+Inf"))
          .map(bound -> "le=\"" + bound + '"')
          .toList();

  /** The labels whose values are paths of the namespace or locations of stores. */
  private static final Set<String> PATH_LABELS = Set.of("mount", "source");

  private final StringBuilder text = new StringBuilder(16_384);
  private final UnaryOperator<String> shownPath;

  private PrometheusText(UnaryOperator<String> shownPath) {
    this.shownPath = shownPath;
  }

  public static String of(Metrics metrics) {
    return of(metrics, path -> path);
  }

  /**
   * @param shownPath gives the label value for a path, a distinct one for each
   */
  public static String of(Metrics metrics, UnaryOperator<String> shownPath) {
    PrometheusText page = new PrometheusText(shownPath);
    metrics.series().stream()
        .collect(
            Collectors.groupingBy(Metrics.Series::name, LinkedHashMap::new, Collectors.toList()))
        .forEach(page::family);
    return page.text.toString();
  }

  private void family(MetricName name, List<Metrics.Series> all) {
    String type =
        switch (name.kind()) {
          case COUNTER, METER -> "counter";
          case TIMER, HISTOGRAM -> "summary";
          case GAUGE -> "gauge";
        };
    head(name.prometheusName(), name.help(), type);
    all.forEach(this::series);
    if (name.kind() == MetricName.Kind.TIMER) {
      String histogramName = name.prometheusHistogramName();
      head(histogramName, name.help(), "histogram");
      all.forEach(series -> histogram(histogramName, series));
    }
  }

  private void head(String name, String help, String type) {
    text.append("# HELP ").append(name).append(' ').append(escaped(help, false));
    text.append("\n# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  /** Omits an unused timer: most operations never occur on a given master. */
  private void histogram(String name, Metrics.Series series) {
    long count = series.buckets().get(BUCKET_LABELS.size() - 1);
    if (count == 0) {
      return;
    }
    for (int i = 0; i < BUCKET_LABELS.size(); i++) {
      line(name + "_bucket", series, BUCKET_LABELS.get(i), series.buckets().get(i).toString());
    }
    line(name + "_sum", series, "", number(series.sum() / NANOS_PER_SECOND));
    line(name + "_count", series, "", String.valueOf(count));
  }

  private void series(Metrics.Series series) {
    switch (series.name().kind()) {
      case COUNTER, METER ->
          sample(series, "", null, String.valueOf(((Counting) series.metric()).getCount()));
      case TIMER -> summary(series, NANOS_PER_MICRO);
      case HISTOGRAM -> summary(series, 1);
      case GAUGE -> gauge(series);
    }
  }

  private void summary(Metrics.Series series, double divisor) {
    Snapshot snapshot = ((Sampling) series.metric()).getSnapshot();
    for (double quantile : QUANTILES) {
      // Without values there is no quantile; 0 would look like a very fast call.
      double value = snapshot.size() == 0 ? Double.NaN : snapshot.getValue(quantile) / divisor;
      sample(series, "", String.valueOf(quantile), number(value));
    }
    sample(series, "_sum", null, number(series.sum() / divisor));
    sample(series, "_count", null, String.valueOf(((Counting) series.metric()).getCount()));
  }

  private void gauge(Metrics.Series series) {
    Object value;
    try {
      value = ((Gauge<?>) series.metric()).getValue();
    } catch (RuntimeException e) {
      LOG.warn("A gauge could not be read, metric={}", series.name(), e);
      return;
    }
    if (value instanceof Long || value instanceof Integer) {
      sample(series, "", null, value.toString());
    } else if (value instanceof Number number) {
      sample(series, "", null, number(number.doubleValue()));
    }
  }

  private void sample(Metrics.Series series, String suffix, String quantile, String value) {
    String extraLabel = quantile == null ? "" : "quantile=\"" + quantile + '"';
    line(series.name().prometheusName() + suffix, series, extraLabel, value);
  }

  private void line(String name, Metrics.Series series, String extraLabel, String value) {
    text.append(name);
    List<String> names = series.name().labels();
    char separator = '{';
    for (int i = 0; i < names.size(); i++) {
      label(separator, names.get(i), series.labelValues().get(i));
      separator = ',';
    }
    if (!extraLabel.isEmpty()) {
      text.append(separator).append(extraLabel);
      separator = ',';
    }
    text.append(separator == ',' ? "} " : " ").append(value).append('\n');
  }

  private void label(char separator, String name, String value) {
    String shown = PATH_LABELS.contains(name) ? shownPath.apply(value) : value;
    text.append(separator).append(name).append("=\"").append(escaped(shown, true)).append('"');
  }

  private static String number(double value) {
    if (Double.isInfinite(value)) {
      return value > 0 ? "+Inf" : "-Inf";
    }
    return String.valueOf(value);
  }

  private static String escaped(String value, boolean quotes) {
    String escaped = value.replace("\\", "\\\\").replace("\n", "\\n");
    return quotes ? escaped.replace("\"", "\\\"") : escaped;
  }
}

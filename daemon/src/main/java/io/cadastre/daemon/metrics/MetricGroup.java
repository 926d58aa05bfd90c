package io.cadastre.daemon.metrics;

import io.cadastre.daemon.metrics.MetricName.Kind;
import java.util.ArrayList;
import java.util.List;

/** Declares the metrics of one section of the reference page. */
final class MetricGroup {
  /**
   * A metric and its documentation.
   *
   * @param advice what an operator should watch for, in Markdown; may be empty
   */
  record Entry(MetricName name, String unit, String advice) {}

  private final String title;
  private final List<Entry> entries = new ArrayList<>();

  MetricGroup(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }

  Builder counter(String name, String... labels) {
    return new Builder(name, Kind.COUNTER, labels);
  }

  Builder meter(String name, String... labels) {
    return new Builder(name, Kind.METER, labels);
  }

  Builder timer(String name, String... labels) {
    return new Builder(name, Kind.TIMER, labels).unit("microseconds");
  }

  Builder histogram(String name, String... labels) {
    return new Builder(name, Kind.HISTOGRAM, labels);
  }

  Builder gauge(String name, String... labels) {
    return new Builder(name, Kind.GAUGE, labels);
  }

  /** One declaration, which {@link #help} completes. */
  final class Builder {
    private final String name;
    private final Kind kind;
    private final List<String> labels;
    private String unit = "";
    private String advice = "";

    private Builder(String name, Kind kind, String... labels) {
      this.name = name;
      this.kind = kind;
      this.labels = List.of(labels);
    }

    Builder unit(String text) {
      unit = text;
      return this;
    }

    Builder advice(String markdown) {
      advice = markdown;
      return this;
    }

    MetricName help(String text) {
      MetricName metric = new MetricName(name, kind, text, labels);
      entries.add(new Entry(metric, unit, advice));
      return metric;
    }
  }
}

package io.cadastre.server.api.http.routes;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Timer;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.json.Json;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.namespace.CallSpec;
import io.cadastre.server.namespace.CallSpecs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What this master did in the last hour: a few figures, as they were every {@value #PERIOD_SECONDS}
 * seconds, so that there are charts without another system. Takes less than 100 KB. Thread-safe.
 */
public final class RecentRates {
  public static final int PERIOD_SECONDS = 5;

  private static final int MAX_SAMPLES = 3_600 / PERIOD_SECONDS;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double NANOS_PER_MICRO = 1e3;
  private static final double P99 = 0.99;

  private static final Set<String> MUTATIONS =
      Stream.of(CallRequest.OpCase.values())
          .map(CallSpecs::of)
          .filter(spec -> spec.has(CallSpec.Trait.MUTATION))
          .map(CallSpec::name)
          .collect(Collectors.toUnmodifiableSet());

  private static final Set<MetricName> COMPARED =
      Set.of(
          MetricNames.SYNC_CREATED,
          MetricNames.SYNC_UPDATED,
          MetricNames.SYNC_REPLACED,
          MetricNames.SYNC_DELETED,
          MetricNames.SYNC_UNCHANGED);

  /** What is remembered, by the name that it has in JSON. */
  private enum Figure {
    READS("readsPerSecond"),
    CHANGES("changesPerSecond"),
    LISTED("listedEntriesPerSecond"),
    COMPARED("comparedEntriesPerSecond"),
    ERRORS("errorsPerSecond"),
    /** Of the slowest kind of operation that there was. */
    READ_MICROS("readMicrosP99"),
    CHANGE_MICROS("changeMicrosP99"),
    IN_PROGRESS("callsInProgress"),
    HEAP("heapBytes");

    private final String json;

    Figure(String json) {
      this.json = json;
    }

    boolean isRate() {
      return json.endsWith("PerSecond");
    }
  }

  private final Metrics metrics;
  // Guarded by this.
  private final double[][] values = new double[MAX_SAMPLES][];
  private final Map<String, Long> counts = new HashMap<>();
  private long samples;
  private long lastNanos = System.nanoTime();
  private long lastMillis = System.currentTimeMillis();

  public RecentRates(Metrics metrics) {
    this.metrics = metrics;
  }

  /** Called once a period. */
  public synchronized void sample() {
    long now = System.nanoTime();
    double seconds = Math.max(1, now - lastNanos) / NANOS_PER_SECOND;
    double[] sample = new double[Figure.values().length];
    metrics.series().forEach(one -> add(sample, one));
    for (Figure figure : Figure.values()) {
      if (figure.isRate()) {
        sample[figure.ordinal()] /= seconds;
      }
    }
    values[(int) (samples++ % MAX_SAMPLES)] = sample;
    lastNanos = now;
    lastMillis = System.currentTimeMillis();
  }

  private void add(double[] sample, Metrics.Series one) {
    MetricName name = one.name();
    if (name == MetricNames.CALL_MICROS) {
      boolean read = !MUTATIONS.contains(one.labelValues().get(0));
      long more = more(one);
      sample[(read ? Figure.READS : Figure.CHANGES).ordinal()] += more;
      // The read of a feed waits for changes, so its duration is not a latency.
      if (more > 0 && !one.labelValues().get(0).equals("read_feed")) {
        int micros = (read ? Figure.READ_MICROS : Figure.CHANGE_MICROS).ordinal();
        double p99 = ((Timer) one.metric()).getSnapshot().getValue(P99) / NANOS_PER_MICRO;
        sample[micros] = Math.max(sample[micros], p99);
      }
    } else if (name == MetricNames.LIST_ENTRIES) {
      sample[Figure.LISTED.ordinal()] += more(one);
    } else if (name == MetricNames.CALL_ERRORS) {
      sample[Figure.ERRORS.ordinal()] += more(one);
    } else if (COMPARED.contains(name)) {
      sample[Figure.COMPARED.ordinal()] += more(one);
    } else if (name == MetricNames.CALLS_IN_PROGRESS) {
      sample[Figure.IN_PROGRESS.ordinal()] = gauge(one);
    } else if (name == MetricNames.JVM_HEAP_USED_BYTES) {
      sample[Figure.HEAP.ordinal()] = gauge(one);
    }
  }

  private static double gauge(Metrics.Series one) {
    return ((Number) ((Gauge<?>) one.metric()).getValue()).doubleValue();
  }

  /** By how much a count has grown since the last sample. */
  private long more(Metrics.Series one) {
    long count = ((Counting) one.metric()).getCount();
    Long last = counts.put(one.name().name() + one.labelValues(), count);
    return Math.max(0, count - (last == null ? 0 : last));
  }

  /** Each figure as a list, the newest value last. */
  synchronized Json toJson() {
    Json json =
        Json.object().time("newest", lastMillis).put("periodMillis", PERIOD_SECONDS * 1_000);
    for (Figure figure : Figure.values()) {
      List<Double> list = new ArrayList<>();
      for (long i = Math.max(0, samples - MAX_SAMPLES); i < samples; i++) {
        double value = values[(int) (i % MAX_SAMPLES)][figure.ordinal()];
        list.add(Math.round(value * 100) / 100.0);
      }
      json.put(figure.json, list);
    }
    return json;
  }
}

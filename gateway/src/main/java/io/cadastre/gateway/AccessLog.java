package io.cadastre.gateway;

import io.cadastre.core.json.Json;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records each finished request, as a line of JSON and in the metrics. Thread-safe. */
record AccessLog(Metrics metrics) {
  static final String NAME = "io.cadastre.access";

  private static final Logger LOG = LoggerFactory.getLogger(NAME);

  /** What is known about one request. It never holds the query, which may be a credential. */
  static final class Entry {
    private final long startNanos = System.nanoTime();
    private final InetSocketAddress client;

    String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    String operation = "Unknown";
    String accessKey = "";
    String user = "";
    String bucket = "";
    String key = "";
    List<String> keys = List.of();
    String source = "";
    String page = "";
    String error = "";
    int status;
    long receivedBytes;
    long sentBytes;

    /** Requests for health and metrics are not recorded. */
    boolean probe;

    Entry(InetSocketAddress client) {
      this.client = client;
    }
  }

  void record(Entry entry) {
    if (entry.probe) {
      return;
    }
    long nanos = System.nanoTime() - entry.startNanos;
    metrics
        .timer(MetricNames.GATEWAY_REQUEST_MICROS, entry.operation)
        .update(nanos, TimeUnit.NANOSECONDS);
    metrics.counter(MetricNames.GATEWAY_RESPONSES, Integer.toString(entry.status)).inc();
    metrics.counter(MetricNames.GATEWAY_RECEIVED_BYTES).inc(entry.receivedBytes);
    metrics.counter(MetricNames.GATEWAY_SENT_BYTES).inc(entry.sentBytes);
    Json line =
        Json.object()
            .put("time", Json.utc(System.currentTimeMillis()))
            .put("id", entry.id)
            .putIfPresent("client", entry.client == null ? "" : entry.client.getHostString())
            .putIfPresent("accessKey", entry.accessKey)
            .putIfPresent("user", entry.user)
            .put("op", entry.operation)
            .putIfPresent("bucket", entry.bucket)
            .putIfPresent("key", entry.key)
            .putIfPresent("source", entry.source)
            .putIfPresent("page", entry.page)
            .put("status", entry.status)
            .putIfPresent("error", entry.error)
            .put("received", entry.receivedBytes)
            .put("sent", entry.sentBytes)
            .put("micros", nanos / 1_000);
    LOG.info("{}", entry.keys.isEmpty() ? line : line.put("keys", entry.keys));
  }
}

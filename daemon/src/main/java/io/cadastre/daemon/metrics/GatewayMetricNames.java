package io.cadastre.daemon.metrics;

/** The metrics that only an S3 gateway publishes. */
public interface GatewayMetricNames {
  MetricGroup GATEWAY = new MetricGroup("S3 gateway");

  MetricName GATEWAY_READY =
      GATEWAY
          .gauge("cadastre.gateway.ready")
          .unit("0 or 1")
          .help("1 if the gateway's last probe of the cluster succeeded.");

  MetricName GATEWAY_CONNECTIONS =
      GATEWAY
          .gauge("cadastre.gateway.connections")
          .unit("connections")
          .help("Open connections of S3 clients.");

  MetricName GATEWAY_REQUEST_MICROS =
      GATEWAY
          .timer("cadastre.gateway.request.micros", "op")
          .help("Time from the head of a request to the end of its response.");

  MetricName GATEWAY_RESPONSES =
      GATEWAY
          .counter("cadastre.gateway.responses", "status")
          .unit("responses")
          .help("Responses by HTTP status.");

  MetricName GATEWAY_RECEIVED_BYTES =
      GATEWAY
          .counter("cadastre.gateway.received.bytes")
          .unit("bytes")
          .help("Bodies of finished requests.");

  MetricName GATEWAY_SENT_BYTES =
      GATEWAY
          .counter("cadastre.gateway.sent.bytes")
          .unit("bytes")
          .help("Bodies of finished responses.");

  MetricName GATEWAY_PAGES_SERVED =
      GATEWAY
          .counter("cadastre.gateway.pages.served")
          .unit("pages")
          .help("Pages of listings that came from the cluster.");

  MetricName GATEWAY_PAGES_FORWARDED =
      GATEWAY
          .counter("cadastre.gateway.pages.forwarded", "reason")
          .unit("pages")
          .advice("See the [reasons](../clients/gateway.md#listings).")
          .help("Pages of listings that came from the store.");

  MetricName GATEWAY_STALE_ENTRIES =
      GATEWAY
          .counter("cadastre.gateway.stale.entries")
          .unit("reads")
          .advice("If it grows, set up store events or a shorter sync interval.")
          .help("Reads that found an object that differs from its entry.");

  MetricName GATEWAY_KEY_FILE_PROBLEMS =
      GATEWAY
          .gauge("cadastre.gateway.key.file.problems")
          .unit("problems")
          .advice("Above 0, read the gateway's log.")
          .help("Wrong lines and other problems in the key file.");
}

package io.cadastre.daemon.metrics;

/** The metrics of calls, fair shares and HTTP connections. */
public interface CallMetricNames {
  MetricGroup CALLS = new MetricGroup("Calls");
  MetricName CALL_ERRORS =
      CALLS
          .counter("cadastre.calls.errors", "op", "code")
          .unit("calls")
          .advice("Investigate the codes BUSY, LOCK_TIMEOUT, STORE_*, INTERNAL and CORRUPT.")
          .help("Calls that failed.");
  MetricName CALL_MICROS =
      CALLS
          .timer("cadastre.calls.micros", "op")
          .help("Latency of calls, from arrival to response. The count is the number of calls.");
  MetricName READ_ONLY =
      CALLS
          .gauge("cadastre.cluster.readonly")
          .unit("0 or 1")
          .advice("While it is 1, changes fail with READ_ONLY. Run `cadastre read-only status`.")
          .help("Whether the read-only switch of the cluster is on.");
  MetricName CALLS_IN_PROGRESS =
      CALLS
          .gauge("cadastre.calls.in.progress")
          .unit("calls")
          .advice("Near `cadastre.master.calls.max`, further calls are queued.")
          .help("Calls in progress.");
  MetricName CALLS_REPEATED =
      CALLS
          .counter("cadastre.calls.repeated")
          .unit("calls")
          .help("Retries that received the stored response of an earlier attempt.");
  MetricName OPERATIONS_STORED =
      CALLS
          .gauge("cadastre.operations.stored")
          .unit("responses")
          .advice(
              "Above `cadastre.master.operations.max`, the users with the most responses keep"
                  + " them for only 2 minutes. HTTP clients should [acknowledge them](../clients/http.md#retries).")
          .help("Responses that are retained for retries.");

  MetricGroup ADMISSION = new MetricGroup("Fair shares");
  MetricName ADMISSION_USED =
      ADMISSION
          .gauge("cadastre.admission.used", "limit")
          .unit("slots")
          .help(
              "Slots in use. The limit is `calls` (`cadastre.master.calls.max`) or `views`"
                  + " (`cadastre.master.list.views.max`).");
  MetricName ADMISSION_USERS =
      ADMISSION
          .gauge("cadastre.admission.users", "limit")
          .unit("users")
          .help("Users who share the slots in use.");
  MetricName ADMISSION_QUEUED =
      ADMISSION
          .gauge("cadastre.admission.queued", "limit")
          .unit("calls")
          .advice("If it stays above 0, a user sends more than its share allows.")
          .help("Calls and listings that wait for room in their user's share.");
  MetricName ADMISSION_WAIT_MICROS =
      ADMISSION
          .timer("cadastre.admission.wait.micros", "limit")
          .help("Time in the queue, of the requests that were queued and then admitted.");
  MetricName ADMISSION_REFUSED =
      ADMISSION
          .counter("cadastre.admission.refused", "limit", "reason")
          .unit("calls")
          .advice("If it rises, see [Fair shares](../operating/monitoring.md#fair-shares).")
          .help(
              "Calls and listings that failed with BUSY. The reason is `queue_full` or `timeout`.");

  MetricGroup HTTP = new MetricGroup("HTTP");
  MetricName HTTP_CONNECTIONS =
      HTTP.gauge("cadastre.http.connections")
          .unit("connections")
          .help("Open connections. The limit is `cadastre.master.http.connections.max`.");
  MetricName HTTP_BUFFERED_BYTES =
      HTTP.gauge("cadastre.http.buffered.bytes")
          .unit("bytes")
          .help(
              "Memory for large requests and for responses that clients have not read. The"
                  + " [memory budget](../operating/sizing.md#memory-budget) limits both.");
  MetricName HTTP_CONNECTIONS_DROPPED =
      HTTP.counter("cadastre.http.connections.dropped", "reason")
          .unit("connections")
          .advice("If it rises, see [Limits](../clients/http.md#limits).")
          .help(
              "Connections that the master closed while a client used them. The reason is"
                  + " `connection_limit`, `memory_limit`, `slow_request` or `slow_reader`.");
}

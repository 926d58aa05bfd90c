package io.cadastre.server.api.call;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.namespace.CallSpec;
import io.cadastre.server.namespace.CallSpecs;
import io.cadastre.server.namespace.NamespaceService;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one call from its request to its response. It resolves the caller, checks the cluster id
 * and sets the deadline, and afterwards writes the audit line and the metrics. Serves both unary
 * and pipelined calls. Thread-safe; runs on planner threads.
 */
public final class CallHandler {
  private static final Logger LOG = LoggerFactory.getLogger(CallHandler.class);

  private final NamespaceService namespace;
  private final CallerResolver callers;
  private final String clusterId;
  private final long defaultTimeoutNanos;
  private final AuditLog audit;
  private final LongAdder inProgress = new LongAdder();
  private final Counter repeated;
  private final Map<CallRequest.OpCase, Timer> timers = new EnumMap<>(CallRequest.OpCase.class);

  public CallHandler(
      NamespaceService namespace,
      CallerResolver callers,
      String clusterId,
      long defaultTimeoutMillis,
      Metrics metrics,
      AuditLog audit) {
    this.namespace = namespace;
    this.callers = callers;
    this.clusterId = clusterId;
    this.defaultTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(defaultTimeoutMillis);
    this.audit = audit;
    for (CallRequest.OpCase op : CallRequest.OpCase.values()) {
      timers.put(op, metrics.timer(MetricNames.CALL_MICROS, CallSpecs.of(op).name()));
    }
    metrics.gauge(MetricNames.CALLS_IN_PROGRESS, inProgress::sum);
    repeated = metrics.counter(MetricNames.CALLS_REPEATED);
  }

  /**
   * Waits, once for a whole frame, until this master knows whether it can serve the reads among
   * these calls.
   *
   * @param arrivalNanos when the calls arrived
   * @return completes on a thread that dependent work must leave immediately
   */
  public CompletableFuture<Void> prepare(List<CallRequest> requests, long arrivalNanos) {
    return namespace.prepare(requests, arrivalNanos);
  }

  /**
   * Runs a call.
   *
   * @param arrivalNanos when the call arrived, by System.nanoTime
   * @param frameCaller the caller, unless the request names its own
   * @param answer called once, on any thread
   */
  public void handle(
      CallRequest request,
      io.cadastre.core.api.proto.Caller frameCaller,
      String frameClusterId,
      Principal principal,
      long arrivalNanos,
      Consumer<CallResponse> answer) {
    long start = System.nanoTime();
    inProgress.increment();
    Caller caller = null;
    try {
      String wanted = request.getClusterId().isEmpty() ? frameClusterId : request.getClusterId();
      checkCluster(wanted, clusterId);
      caller = callers.resolve(request.hasCaller() ? request.getCaller() : frameCaller, principal);
      long timeout =
          request.getTimeoutMillis() == 0
              ? defaultTimeoutNanos
              : TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getTimeoutMillis()));
      Caller known = caller;
      namespace
          .call(request, caller, arrivalNanos, arrivalNanos + timeout)
          .whenComplete(
              (response, failure) -> finish(request, known, start, response, failure, answer));
    } catch (RuntimeException e) {
      Caller known = caller == null ? AuditLog.somebody(principal) : caller;
      finish(request, known, start, null, e, answer);
    }
  }

  /**
   * Refuses a request that is meant for another cluster.
   *
   * @throws MetadataException EPOCH_CHANGED
   */
  public static void checkCluster(String wanted, String own) {
    if (!wanted.isEmpty() && !wanted.equals(own)) {
      throw new MetadataException(ErrorCode.EPOCH_CHANGED, "The request is for a different cluster")
          .with("wanted", wanted)
          .with("cluster", own);
    }
  }

  private void finish(
      CallRequest request,
      Caller caller,
      long start,
      CallResponse.Builder response,
      Throwable failure,
      Consumer<CallResponse> answer) {
    if (failure == null && response.hasPage() && response.getPage().isEmpty()) {
      // The client lists with a stream instead, which is audited.
      inProgress.decrement();
      answer.accept(response.setCallId(request.getCallId()).build());
      return;
    }
    CallSpec spec = CallSpecs.of(request);
    CallResponse.Builder built = response;
    String result = "OK";
    if (failure != null) {
      MetadataException error = MetadataExceptions.unwrap(failure);
      if (error.code().fault() == ErrorCode.Fault.BUG) {
        LOG.error("A call failed with an internal error: {}", request.getOpCase(), failure);
      }
      if ((request.getProgressMillis() != 0 || request.hasCount())
          && error.context().containsKey(ErrorInfos.PROGRESS)) {
        result = "RUNNING";
      } else {
        result = error.code().name();
      }
      built = CallResponse.newBuilder().setError(ErrorInfos.toProto(error));
    }
    if (built.hasDone() && built.getDone().getRepeated()) {
      repeated.inc();
    }
    inProgress.decrement();
    long nanos = System.nanoTime() - start;
    timers.get(request.getOpCase()).update(nanos, TimeUnit.NANOSECONDS);
    // Any other response has the index of the state that it read, which is another call's.
    long index = built.getDone().getChanged() ? built.getServed().getStateIndex() : 0;
    List<String> paths = failure == null ? spec.paths(request) : List.of();
    for (String path : paths.isEmpty() ? List.of(spec.subject(request)) : paths) {
      audit.write(caller, spec.name(), path, spec.destination(request), result, nanos, index);
    }
    answer.accept(built.setCallId(request.getCallId()).build());
  }
}

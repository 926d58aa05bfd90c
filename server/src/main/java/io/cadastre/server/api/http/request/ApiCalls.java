package io.cadastre.server.api.http.request;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.call.CallBatch;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.call.LeaderCalls;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes the calls of API requests. A call that only the leader can serve is forwarded to it, and
 * retried as {@link Attempts} decides. No thread waits. Each method is called on an event loop,
 * passes a successful response to its consumer on the same loop, and responds to a failure itself.
 */
public final class ApiCalls {
  /** After how long to report the progress of a change that runs in steps, or of a sync. */
  static final String PROGRESS = "Cadastre-Progress";

  private final Calls calls;
  private final LeaderCalls leader;
  private final OperationIds ids = new OperationIds();

  /** The calls that each event loop has received in its current round. */
  private final ThreadLocal<CallBatch> batches;

  public ApiCalls(Calls calls, LeaderCalls leader) {
    this.calls = calls;
    this.leader = leader;
    this.batches = ThreadLocal.withInitial(() -> calls.newBatch());
  }

  /**
   * A read, which any master answers.
   *
   * @param operation with its operation only
   */
  public void read(
      ApiExchange exchange, CallRequest.Builder operation, Consumer<CallResponse> then) {
    read(exchange, operation, then, exchange::fail);
  }

  /** The same, but a failure goes to a consumer too, instead of becoming the response. */
  public void read(
      ApiExchange exchange,
      CallRequest.Builder operation,
      Consumer<CallResponse> then,
      Consumer<MetadataException> otherwise) {
    ReadFields.Level level = ReadFields.level(exchange.arguments());
    look(
        exchange,
        operation
            .setReadLevel(level.level())
            .setBoundMillis(level.boundMillis())
            .setTimeoutMillis(ReadFields.timeoutMillis(exchange.arguments())),
        then,
        otherwise);
  }

  /** A read without a read level. It is forwarded if only the leader has the answer. */
  public void look(
      ApiExchange exchange, CallRequest.Builder operation, Consumer<CallResponse> then) {
    look(exchange, operation, then, exchange::fail);
  }

  /** The same, but a failure goes to a consumer too, instead of becoming the response. */
  public void look(
      ApiExchange exchange,
      CallRequest.Builder operation,
      Consumer<CallResponse> then,
      Consumer<MetadataException> otherwise) {
    new Call(exchange, operation.setAnyMaster(true), then, otherwise, null).attempt();
  }

  /** A change: takes effect once under its id, however often and to whichever master it is sent. */
  public void change(
      ApiExchange exchange, CallRequest.Builder operation, Consumer<CallResponse> then) {
    operation.setChangeSync(SyncHeaders.of(exchange));
    Optional<OperationId> given = exchange.header(OperationIds.HEADER).map(OperationIds::parse);
    Optional<String> answeredBelow = exchange.header(OperationIds.ANSWERED_BELOW);
    Optional<String> progress = exchange.header(PROGRESS);
    if (given.isPresent()) {
      progress.ifPresent(text -> operation.setProgressMillis(progressMillis(text)));
      exchange.setHeader(OperationIds.HEADER, OperationIds.text(given.get()));
      answeredBelow.ifPresent(
          text -> operation.setAckedBelow(OperationIds.parseAnsweredBelow(text, given.get())));
      // Never the only attempt: a proxy or an HTTP library may have sent the request twice.
      new Call(exchange, operation.setOperationId(given.get()), then, exchange::fail, null)
          .attempt();
      return;
    }
    if (answeredBelow.isPresent() || progress.isPresent()) {
      throw MetadataException.invalid(
          progress.isPresent() ? PROGRESS : OperationIds.ANSWERED_BELOW,
          "needs the header " + OperationIds.HEADER);
    }
    OperationId id = ids.next();
    exchange.setHeader(OperationIds.HEADER, OperationIds.text(id));
    operation.setOperationId(id).setAckedBelow(ids.ackedBelow()).setOnlyAttempt(true);
    new Call(exchange, operation, then, exchange::fail, id).attempt();
  }

  static int progressMillis(String text) {
    return (int) Math.min(DurationType.readOrMillis(text, PROGRESS).toMillis(), Integer.MAX_VALUE);
  }

  /** One call, from its first attempt to its response. Its state is confined to the event loop. */
  private final class Call {
    private final ApiExchange exchange;
    private final Consumer<CallResponse> then;
    private final Consumer<MetadataException> otherwise;
    private final Attempts attempts;

    /** The id that this master has created for the call; null if there is none. */
    private final OperationId ownId;

    Call(
        ApiExchange exchange,
        CallRequest.Builder operation,
        Consumer<CallResponse> then,
        Consumer<MetadataException> otherwise,
        OperationId ownId) {
      this.exchange = exchange;
      this.then = then;
      this.otherwise = otherwise;
      this.ownId = ownId;
      if (operation.getTimeoutMillis() == 0) {
        operation.setTimeoutMillis((int) calls.defaultTimeoutMillis());
      }
      long millis = Integer.toUnsignedLong(operation.getTimeoutMillis());
      attempts =
          new Attempts(
              operation.setCaller(exchange.caller()).build(),
              System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    void attempt() {
      CallRequest request = attempts.next();
      CallBatch batch = batches.get();
      if (batch.isEmpty()) {
        exchange.http().execute(batch::flush);
      }
      Permit permit =
          batch.add(
              request,
              exchange.principal(),
              response -> exchange.onEventLoop(() -> answeredHere(request, response)));
      exchange.http().onLeave(() -> withdraw(permit));
    }

    /** A call that has started runs to its end, because it may hold locks or be in the journal. */
    private void withdraw(Permit permit) {
      if (permit.cancel()) {
        failed(
            new MetadataException(
                ErrorCode.BUSY,
                "The client closed the connection while the call was queued. Nothing was done"));
      }
    }

    private void answeredHere(CallRequest request, CallResponse response) {
      if (!response.getError().getCode().equals(ErrorCode.NOT_LEADER.name())) {
        answered(response);
        return;
      }
      calls
          .admitted(
              calls.user(request.getCaller(), exchange.principal()),
              request.getTimeoutMillis(),
              () -> forward(request))
          .whenComplete((forwarded, failure) ->
              exchange.onEventLoop(
                  failure == null
                      ? () -> answered(forwarded)
                      : () -> failed(MetadataExceptions.unwrap(failure))));
    }

    /** On another thread, because the first call to a leader sets up the connection to it. */
    private CompletableFuture<CallResponse> forward(CallRequest request) {
      return CompletableFuture.completedFuture(calls.forwarded(request, exchange.principal()))
          .thenComposeAsync(leader::call, exchange.workers()::background);
    }

    private void answered(CallResponse response) {
      if (response.hasError()) {
        failed(ErrorInfos.toException(response.getError()));
      } else {
        finish();
        then.accept(response);
      }
    }

    private void failed(MetadataException failure) {
      if (attempts.failed(failure) && !exchange.http().hasClientLeft()) {
        exchange.workers().after(Attempts.PAUSE, () -> exchange.onEventLoop(this::attempt));
      } else {
        finish();
        exchange.markCounted();
        otherwise.accept(attempts.failure());
      }
    }

    private void finish() {
      if (ownId != null) {
        ids.answered(ownId);
      }
    }
  }

  /** Adds where and when it was read, or took effect. */
  public static Json served(Json json, ServedAt served) {
    if (served.getSkippedEntries() > 0) {
      json.put("skippedEntries", served.getSkippedEntries());
    }
    if (served.getExact()) {
      json.put("exact", true);
    }
    if (served.getCompared()) {
      json.put("compared", true);
    }
    if (served.getUnverified()) {
      json.put("unverified", true);
    }
    return json.put("stateIndex", served.getStateIndex())
        .put("node", served.getNode())
        .put("epoch", served.getEpoch())
        .put("ageMillis", served.getAgeMillis() < 0 ? null : served.getAgeMillis())
        .putIfPresent("staleReason", served.getStaleReason());
  }
}

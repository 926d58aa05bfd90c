package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.server.api.http.request.Field.optional;
import static io.cadastre.server.api.http.request.Field.required;

import io.cadastre.core.api.CancelTarget;
import io.cadastre.core.api.TopQuery;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.CancelTask;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.Schema;
import io.cadastre.core.json.TopJson;
import io.cadastre.server.api.call.Right;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.api.top.ClusterTop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The routes that show who causes load, and cancel running work. */
record TopRoutes(ClusterTop top, ApiCalls calls) {
  private static final Schema CANCELLED =
      Schema.object("Cancelled", "The result of a cancellation.")
          .has("id", STRING, "The id from the request.")
          .has("cancelled", BOOLEAN, "False if the task or change had ended or been cancelled.")
          .optional("notice", STRING, "Why a rename may run to its end nevertheless.");

  List<Route> routes() {
    return List.of(topRoute(), cancelRoute());
  }

  private Route topRoute() {
    return Route.get(
            "/v1/top",
            "Returns the heaviest callers, operations and paths, and the running work, like `top`."
                + " It covers all masters. If callers are authenticated, only operators and"
                + " superusers may request it.",
            List.of(
                optional("sort", Field.Type.TEXT, "`rate` (the default), `time` or `latency`."),
                optional(
                    "limit", Field.Type.NUMBER, "Rows in each list, at most 100. Default: 10."),
                optional(
                    "depth",
                    Field.Type.NUMBER,
                    "Groups paths by their first 1 to 5 components; 0 for whole paths. Default: 3."),
                optional("master", Field.Type.TEXT, "Covers only the master of this name.")),
            this::report)
        .by(Right.OPERATOR)
        .returns(TopJson.SCHEMA)
        .example(
            "limit=1",
            """
            {"masters":[{"name":"m1","windowMillis":11200,"callsPerSecond":2.5,"sampled":false}],
             "total":{"callsPerSecond":2.5,"errorsPerSecond":0.0,"refusedPerSecond":0.0,
             "secondsPerSecond":0.001,"meanMicros":400,"maxMicros":950},
             "users":[{"user":"etl","callsPerSecond":2.5,"errorsPerSecond":0.0,
             "refusedPerSecond":0.0,"secondsPerSecond":0.001,"meanMicros":400,"maxMicros":950,
             "lastOperation":"list_mounts","lastAddress":"10.0.0.7:51234"}],
             "clients":[{"user":"etl","host":"10.0.0.7","callsPerSecond":2.5,
             "errorsPerSecond":0.0,"refusedPerSecond":0.0,"secondsPerSecond":0.001,
             "meanMicros":400,"maxMicros":950,"lastOperation":"list_mounts",
             "lastAddress":"10.0.0.7:51234"}],
             "operations":[{"operation":"list_mounts","callsPerSecond":2.5,
             "errorsPerSecond":0.0,"refusedPerSecond":0.0,"secondsPerSecond":0.001,
             "meanMicros":400,"maxMicros":950}],"paths":[],
             "running":[{"id":"mjx3k2a1@m1","operation":"list","state":"RUNNING","master":"m1",
             "user":"etl","address":"10.0.0.7:51234","path":"/data","elapsedMillis":41200,
             "entries":1250000}],"runningTotal":1}
            """);
  }

  private Route cancelRoute() {
    return Route.post(
            "/v1/cancel",
            "Cancels a listing, diff, load, rename or recursive delete, like `fs cancel`.",
            List.of(
                required(
                    "id",
                    Field.Type.TEXT,
                    "A call id, a task id, or the path of a rename or delete, as in `/v1/top`.")),
            this::cancel)
        .returns(CANCELLED)
        .example(
            """
            {"id":"mjx3k2a1@m1"}
            """,
            """
            {"id":"mjx3k2a1@m1","cancelled":true}
            """);
  }

  private void report(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    TopRequest.Builder request = TopRequest.newBuilder().setMaster(arguments.text("master"));
    if (arguments.has("sort")) {
      request.setOrder(TopQuery.order(arguments.text("sort"), "sort"));
    }
    arguments.number("limit").ifPresent(rows -> request.setLimit(TopQuery.limit(rows, "limit")));
    arguments.number("depth").ifPresent(depth -> request.setDepth(TopQuery.depth(depth, "depth")));
    respond(exchange, top.report(request.build()), TopJson::of);
  }

  private void cancel(ApiExchange exchange) {
    String id = exchange.arguments().text("id");
    CancelTarget target = CancelTarget.parse(id, "id");
    if (target instanceof CancelTarget.Change change) {
      cancelTask(exchange, id, CancelTask.newBuilder().setPath(change.path().toString()));
    } else if (target instanceof CancelTarget.Task task) {
      cancelTask(exchange, id, CancelTask.newBuilder().setTaskId(task.id()));
    } else {
      CancelCallRequest request =
          CancelCallRequest.newBuilder().setId(id).setCaller(exchange.caller()).build();
      exchange.markCounted();
      respond(
          exchange,
          top.cancel(request, exchange.principal()),
          unused -> cancelled(id, Done.newBuilder().setChanged(true).build()));
    }
  }

  private void cancelTask(ApiExchange exchange, String id, CancelTask.Builder task) {
    calls.change(
        exchange,
        CallRequest.newBuilder().setCancelTask(task),
        response -> exchange.answer(HttpStatus.OK, cancelled(id, response.getDone())));
  }

  private static Json cancelled(String id, Done done) {
    return Json.object()
        .put("id", id)
        .put("cancelled", done.getChanged())
        .putIfPresent("notice", done.getNotice());
  }

  private static <T> void respond(
      ApiExchange exchange, CompletableFuture<T> result, Function<T, Json> toJson) {
    exchange.answerLater(result.thenApply(value -> toJson.apply(value).toLine()));
  }
}

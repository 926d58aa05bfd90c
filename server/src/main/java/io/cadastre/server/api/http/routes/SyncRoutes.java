package io.cadastre.server.api.http.routes;

import static io.cadastre.server.api.http.request.Field.optional;
import static io.cadastre.server.api.http.request.Field.required;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Invalidate;
import io.cadastre.core.json.DifferenceJson;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.Schema;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The routes that compare the namespace with stores. */
final class SyncRoutes {

  private SyncRoutes() {}

  static List<Route> of(ApiSources sources, ApiCalls calls) {
    return List.of(
        diff(sources), loads(calls), startLoad(calls), cancelLoad(calls), invalidate(calls));
  }

  private static Route invalidate(ApiCalls calls) {
    return Route.post(
            "/v1/invalidate",
            "Reports paths that have changed in their stores, like `fs invalidate`. It takes all of them or none.",
            List.of(
                Field.required(
                    "paths", Field.Type.LIST, "Up to 1000 absolute paths, which need not exist."),
                Field.RECURSIVE),
            new ChangeResource(
                calls,
                SyncRoutes::invalidation,
                (arguments, done) ->
                    Json.object().put("invalidated", arguments.list("paths").size())))
        .returns(
            Schema.object("Invalidated", "The next access syncs the paths.")
                .including(CommonSchemas.CHANGE_INFO)
                .has("invalidated", Schema.Type.INTEGER, "The number of paths."))
        .example(
            "{\"paths\":[\"/data/a.csv\",\"/data/day=2\"]}",
            "{\"invalidated\":2,\"repeated\":false,\"stateIndex\":1043}\n");
  }

  private static CallRequest.Builder invalidation(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    return CallRequest.newBuilder()
        .setInvalidate(
            Invalidate.newBuilder()
                .addAllPaths(arguments.list("paths"))
                .setRecursive(arguments.flag("recursive")));
  }

  private static Route diff(ApiSources sources) {
    return Route.stream(
            "/v1/diff",
            "Compares the namespace with the store and changes nothing, like `fs diff`.",
            List.of(Field.PATH, Field.RECURSIVE),
            new DiffResource(sources))
        .returns(DifferenceJson.SCHEMA, SyncSchemas.DIFF_END)
        .example(
            "path=/data",
            """
            {"difference":"ONLY_IN_STORE","path":"/data/d.csv","inNamespace":null,
             "inStore":"file","fields":[]}
            """,
            """
            {"path":"/data","differences":1,"directories":1,"files":2,"failed":0,
             "elapsedMillis":31,"failures":[],"end":true}
            """);
  }

  private static Route loads(ApiCalls calls) {
    return Route.get(
            "/v1/loads",
            "Returns loads, sync schedules and mounts with blocked deletes, like `fs"
                + " sync-status`.",
            List.of(
                optional("id", Field.Type.NUMBER, "Returns only this load, with its failures."),
                optional("ended", Field.Type.NUMBER, "The maximum number of finished loads.")),
            new LoadsResource(calls))
        .returns(SyncSchemas.LOADS)
        .example(
            "id=7",
            """
            {"loads":[{"type":"load","taskId":7,"origin":"task","state":"DONE","path":"/data",
             "operation":"load",
             "recursive":true,"force":true,"user":"alice",
             "askedMillis":1767268800000,"asked":"2026-01-01T12:00:00.000Z",
             "endedMillis":1767268801000,"ended":"2026-01-01T12:00:01.000Z",
             "queuedDirectories":0,"expectedDirectories":null,"expectedFiles":null,
             "percent":null,"remainingMillis":null,"directories":3,"files":120,
             "created":2,"updated":0,"replaced":0,"deleted":0,"unchanged":121,"notCompared":0,
             "skipped":0,"failed":0,"storeListings":3,"storeLookups":1,"elapsedMillis":1000,
             "requests":[],"priceDollars":null,"failures":[]}],"suspects":[],"schedules":[],
             "changes":[]}
            """);
  }

  private static Route startLoad(ApiCalls calls) {
    return Route.post(
            "/v1/loads",
            "Starts a background load, like `fs load-metadata --async`.",
            List.of(
                Field.PATH,
                Field.RECURSIVE,
                optional(
                    "force",
                    Field.Type.FLAG,
                    "Has no effect: every load also updates and deletes entries.")),
            new ChangeResource(calls, LoadsResource::start, LoadsResource::started))
        .returns(SyncSchemas.LOAD_STARTED)
        .example(
            """
            {"path":"/data","recursive":true}
            """,
            """
            {"path":"/data","taskId":7,"repeated":false,"stateIndex":1043}
            """);
  }

  private static Route cancelLoad(ApiCalls calls) {
    return Route.post(
            "/v1/loads/cancel",
            "Cancels a load, like `fs sync-cancel`. The changes that it has made remain.",
            List.of(required("id", Field.Type.NUMBER, "The `taskId` of the load.")),
            new ChangeResource(calls, LoadsResource::cancel, LoadsResource::cancelled))
        .returns(SyncSchemas.LOAD_CANCELLED)
        .example(
            """
            {"id":7}
            """,
            """
            {"taskId":7,"cancelled":true,"repeated":false,"stateIndex":1043}
            """);
  }
}

package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.core.json.Schema.Type.STRING_MAP;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.Schema;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import java.util.List;
import java.util.function.Function;

/** The routes that take many paths. */
final class BatchRoutes {
  private static final Field PATHS =
      Field.required(
          "paths",
          Field.Type.LIST,
          "From 1 to " + FrameLimits.MAX_BATCH_PATHS + " absolute paths.");
  private static final String EXAMPLE = "{\"paths\":[\"/data/a.csv\",\"/data/b.csv\"]}";
  private static final String DONE_EXAMPLE = "{\"repeated\":false,\"stateIndex\":1043}\n";

  private static final Schema STATUSES =
      Schema.object(
              "Statuses",
              "The results for many paths. Those with other errors than NOT_FOUND are left out.")
          .has(
              "entries",
              Schema.Type.of(FileSchemas.STATUS).array(),
              "The entries that exist, in any order.")
          .has("missing", STRING.array(), "The paths that do not exist.")
          .optional(
              "unloaded",
              STRING_MAP,
              "Only with `verifies=any`: the store URI of each path that the namespace lacks"
                  + " and the store may have.");
  private static final Schema DONE =
      Schema.object("BatchDone", "The result of a change of many files.")
          .including(CommonSchemas.CHANGE_INFO)
          .optional(
              "storeUri",
              STRING,
              "Only after `/v1/batch/create`: the URI of the path that sorts first. The other"
                  + " paths have the same mount, so their URIs differ from it as their names do.");

  private BatchRoutes() {}

  static List<Route> of(ApiCalls calls) {
    return List.of(
        Route.post(
                "/v1/batch/status",
                "Looks up each path as `/v1/status` does. It changes nothing, and needs no operation id.",
                ReadFields.after(PATHS, StatusResource.VERIFIES, StatusResource.CONFIRM_ABSENCE),
                exchange -> new StatusBatch(calls, exchange).start())
            .returns(STATUSES)
            .example(EXAMPLE, "{\"entries\":[],\"missing\":[\"/data/a.csv\",\"/data/b.csv\"]}\n"),
        Route.post(
                "/v1/batch/open",
                "Asks the stores which of these files a writer has open. Only HDFS can tell. It changes nothing, and needs no operation id.",
                List.of(PATHS),
                exchange ->
                    calls.look(
                        exchange,
                        CallRequest.newBuilder()
                            .setOpenFiles(
                                FilePaths.newBuilder()
                                    .addAllPaths(exchange.arguments().list(PATHS.name()))),
                        response ->
                            exchange.answer(
                                HttpStatus.OK,
                                Json.object().put("open", response.getOpenFiles().getPathsList()))))
            .returns(
                Schema.object("OpenFiles", "The files that are being written.")
                    .has(
                        "open",
                        STRING.array(),
                        "Their paths. A path that you cannot look up is left out."))
            .example(EXAMPLE, "{\"open\":[\"/data/b.csv\"]}\n"),
        change(
            calls,
            "create",
            "Begins uploads to one bucket, as `/v1/create` with `overwrite` and `parents` does: for all paths, or for none."
                + " It responds with ALREADY_EXISTS if an object must first be loaded for its permissions; use `/v1/create` then.",
            paths -> CallRequest.newBuilder().setBeginUploads(paths)),
        change(
            calls,
            "complete",
            "Records uploaded objects of one bucket, as `/v1/complete` with `overwrite` does: all, or none.",
            paths -> CallRequest.newBuilder().setCommitUploads(paths)),
        change(
            calls,
            "delete",
            "Deletes complete files of one bucket. If `/v1/delete` would refuse one of them, none is deleted.",
            paths -> CallRequest.newBuilder().setDeleteFiles(paths)));
  }

  private static Route change(
      ApiCalls calls,
      String name,
      String summary,
      Function<FilePaths.Builder, CallRequest.Builder> request) {
    return Route.post(
            "/v1/batch/" + name,
            summary,
            List.of(PATHS),
            new ChangeResource(
                calls,
                exchange ->
                    request.apply(
                        FilePaths.newBuilder()
                            .addAllPaths(exchange.arguments().list(PATHS.name()))),
                (arguments, done) -> Json.object().putIfPresent("storeUri", done.getStoreUri())))
        .returns(DONE)
        .example(EXAMPLE, DONE_EXAMPLE);
  }
}

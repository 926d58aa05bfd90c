package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Count;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.namespace.LargestEntries;

/** The totals of a subtree, and its largest entries. */
record CountResource(ApiCalls calls) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    Arguments arguments = exchange.arguments();
    NamespacePath path = arguments.path("path");
    Count count =
        Count.newBuilder()
            .setPath(path.toString())
            .setSync(ReadFields.longSync(exchange))
            .setLargest(LargestEntries.checkLimit(arguments.number("largest").orElse(0L)))
            .setSkipUnreadable(arguments.flag("skipUnreadable"))
            .setSkipSync(arguments.flag("skipSync"))
            .build();
    calls.read(
        exchange,
        CallRequest.newBuilder().setCount(count),
        response -> exchange.answer(HttpStatus.OK, json(path, count, response)));
  }

  private static Json json(NamespacePath path, Count request, CallResponse response) {
    CountResult result = response.getCount();
    Json json = totals(path.toString(), request, result);
    if (result.getSyncedMillis() > 0) {
      json.time("synced", result.getSyncedMillis());
    }
    if (request.getLargest() > 0) {
      json.put("entries", result.getEntries())
          .put(
              "largest",
              result.getLargestList().stream().map(entry -> json(path, request, entry)).toList());
    }
    return ApiCalls.served(json, response.getServed());
  }

  private static Json json(NamespacePath directory, Count request, CountResult.Entry entry) {
    // Not NamespacePath.child, which refuses a path that a rename above has made too long.
    String path = (directory.isRoot() ? "/" : directory + "/") + entry.getName();
    CountResult count =
        CountResult.newBuilder()
            .setFiles(entry.getFiles())
            .setDirectories(entry.getDirectories())
            .setBytes(entry.getBytes())
            .setUnreadable(entry.getUnreadable())
            .setPartial(entry.getPartial())
            .build();
    return totals(path, request, count)
        .put("type", StatusJson.type(FileStatus.newBuilder().setKind(entry.getKind()).build()));
  }

  private static Json totals(String path, Count request, CountResult count) {
    Json json =
        Json.object()
            .put("path", path)
            .put("directories", count.getDirectories())
            .put("files", count.getFiles())
            .put("bytes", count.getBytes());
    if (request.getSkipSync() || count.getPartial()) {
      json.put("partial", count.getPartial());
    }
    return request.getSkipUnreadable() ? json.put("unreadable", count.getUnreadable()) : json;
  }
}

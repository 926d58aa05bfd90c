package io.cadastre.server.http;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Count;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.json.Json;

/** What is known below a path. */
record CountResource(ApiCalls calls) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    String path = exchange.arguments().path("path").toString();
    Count.Builder count = Count.newBuilder().setPath(path).setSync(ReadFields.sync(exchange));
    calls.read(
        exchange,
        CallRequest.newBuilder().setCount(count),
        response -> send(exchange, path, response));
  }

  private static void send(ApiExchange exchange, String path, CallResponse response) {
    CountResult result = response.getCount();
    exchange.answer(
        HttpStatus.OK,
        ApiCalls.served(
            Json.object()
                .put("path", path)
                .put("directories", result.getDirectories())
                .put("files", result.getFiles())
                .put("bytes", result.getBytes()),
            response.getServed()));
  }
}

package io.cadastre.server.http;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusLines;

/** All that is known of a path. */
final class StatusResource implements Route.Resource {
  /** One for each event loop. */
  private static final ThreadLocal<StatusLines> LINES =
      ThreadLocal.withInitial(() -> new StatusLines("/"));

  private final ApiCalls calls;

  StatusResource(ApiCalls calls) {
    this.calls = calls;
  }

  @Override
  public void answer(ApiExchange exchange) {
    String path = exchange.arguments().path("path").toString();
    GetStatus.Builder status =
        GetStatus.newBuilder().setPath(path).setSync(ReadFields.sync(exchange));
    calls.read(
        exchange,
        CallRequest.newBuilder().setGetStatus(status),
        response -> send(exchange, path, response));
  }

  private static void send(ApiExchange exchange, String path, CallResponse response) {
    String etag = Etags.of(response.getStatus(), exchange.groupId());
    exchange.setHeader(Etags.ETAG, etag);
    if (exchange
        .header(Etags.IF_NONE_MATCH)
        .filter(tags -> Etags.isAmong(tags, etag))
        .isPresent()) {
      exchange.answerUnchanged();
      return;
    }
    Json served = ApiCalls.served(Json.object(), response.getServed());
    exchange.answer(HttpStatus.OK, LINES.get().line(response.getStatus(), path, served));
  }
}

package io.cadastre.server.api.http.routes;

import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Route;

/** The warnings of all masters. */
record WarningsResource(ApiSources sources) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    exchange.onBlockingThread(
        sources.calls().user(exchange.caller(), exchange.principal()), () -> send(exchange));
  }

  /** Releases the thread while a member is slow to respond. */
  private void send(ApiExchange exchange) {
    exchange.answerLater(sources.warnings().json());
  }
}

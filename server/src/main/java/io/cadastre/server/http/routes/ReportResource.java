package io.cadastre.server.http.routes;

import io.cadastre.core.json.Json;
import io.cadastre.core.json.ReportJson;
import io.cadastre.server.admission.User;
import io.cadastre.server.http.request.ApiExchange;
import io.cadastre.server.http.request.HttpStatus;
import io.cadastre.server.http.request.Route;
import io.cadastre.server.quorum.NodeStatus;

/** What this master does, holds, and waits for. */
record ReportResource(NodeStatus status) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    exchange.onBlockingThread(User.ADMINISTRATION, () -> send(exchange));
  }

  private void send(ApiExchange exchange) {
    exchange.answer(
        HttpStatus.OK,
        Json.object().putAll("lines", status.report().getLinesList(), ReportJson::line));
  }
}

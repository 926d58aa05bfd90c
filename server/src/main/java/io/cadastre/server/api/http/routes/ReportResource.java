package io.cadastre.server.api.http.routes;

import io.cadastre.core.json.Json;
import io.cadastre.core.json.ReportJson;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.cluster.quorum.NodeStatus;
import io.cadastre.server.state.admission.User;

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

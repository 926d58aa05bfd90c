package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.json.QuorumJson;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;

/** The members, as the leader sees them; without one as this master does. */
record QuorumResource(ApiSources sources) implements Route.Resource {
  private static final String LEADER = "LEADER";

  @Override
  public void answer(ApiExchange exchange) {
    exchange.onBlockingThread(
        sources.calls().user(exchange.caller(), exchange.principal()), () -> send(exchange));
  }

  private void send(ApiExchange exchange) {
    boolean leads = sources.status().info().getRole().equals(LEADER);
    QuorumInfo quorum =
        (leads
                ? sources.status().askedQuorum()
                : sources
                    .leader()
                    .quorum()
                    .exceptionallyCompose(failure -> sources.status().askedQuorum()))
            .join();
    exchange.answer(
        HttpStatus.OK,
        QuorumJson.of(quorum)
            .put("answeredBy", sources.status().info().getNode())
            .put("pages", sources.ports().get()));
  }
}

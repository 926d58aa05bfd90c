package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.WhoAmI;
import io.cadastre.core.json.IdentityJson;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;
import java.util.List;

/** The identity with which this master runs the caller's requests. */
record WhoAmIResource(ApiCalls calls) implements Route.Resource {
  static Route route(ApiCalls calls) {
    return Route.get(
            "/v1/whoami",
            "Returns the caller's user and groups, like `security whoami`.",
            List.of(),
            new WhoAmIResource(calls))
        .returns(IdentityJson.SCHEMA)
        .example(
            "",
            """
            {"user":"alice","groups":["analysts"],"superuser":false,
             "authentication":"token:k3v9x2ma","impersonator":"trino","node":"m1"}
            """);
  }

  @Override
  public void answer(ApiExchange exchange) {
    calls.look(
        exchange,
        CallRequest.newBuilder().setWhoAmI(WhoAmI.getDefaultInstance()),
        response ->
            exchange.answer(
                HttpStatus.OK,
                IdentityJson.of(response.getIdentity(), response.getServed().getNode())));
  }
}

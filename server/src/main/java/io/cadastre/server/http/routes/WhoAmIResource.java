package io.cadastre.server.http.routes;

import static io.cadastre.server.http.request.Schema.Type.BOOLEAN;
import static io.cadastre.server.http.request.Schema.Type.STRING;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.WhoAmI;
import io.cadastre.core.json.IdentityJson;
import io.cadastre.server.http.request.ApiCalls;
import io.cadastre.server.http.request.ApiExchange;
import io.cadastre.server.http.request.HttpStatus;
import io.cadastre.server.http.request.Route;
import io.cadastre.server.http.request.Schema;
import java.util.List;

/** The identity with which this master runs the caller's requests. */
record WhoAmIResource(ApiCalls calls) implements Route.Resource {
  private static final Schema IDENTITY =
      Schema.object("Identity", "The identity with which a master runs a caller's requests.")
          .has("user", STRING, "The user whose permissions apply.")
          .has("groups", STRING.array(), "The user's groups.")
          .has("superuser", BOOLEAN, "Whether the user bypasses all permission checks.")
          .has("authentication", STRING, "`simple`, `certificate`, `token:ID` or `oidc:ID`.")
          .nullable("impersonator", STRING, "The authenticated user who calls on behalf of `user`.")
          .has("node", STRING, "The master that responded.");

  static Route route(ApiCalls calls) {
    return Route.get(
            "/v1/whoami",
            "Returns the caller's user and groups, like `security whoami`.",
            List.of(),
            new WhoAmIResource(calls))
        .returns(IDENTITY)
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

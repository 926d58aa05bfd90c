package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Answers a request that changes the namespace.
 *
 * @param request builds the call, with only its operation set
 * @param body builds the response from the result
 */
record ChangeResource(
    ApiCalls calls,
    Function<ApiExchange, CallRequest.Builder> request,
    BiFunction<Arguments, Done, Json> body)
    implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    calls.change(exchange, request.apply(exchange), response -> send(exchange, response));
  }

  private void send(ApiExchange exchange, CallResponse response) {
    Done done = response.getDone();
    exchange.answer(
        HttpStatus.OK,
        body.apply(exchange.arguments(), done)
            .put("repeated", done.getRepeated())
            .put("stateIndex", response.getServed().getStateIndex()));
  }
}

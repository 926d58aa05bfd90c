package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.EffectivePolicy;
import io.cadastre.core.api.proto.ListPolicies;
import io.cadastre.core.api.proto.Property;
import io.cadastre.core.api.proto.SetPolicy;
import io.cadastre.core.api.proto.UnsetPolicy;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.PolicyJson;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;

/** Settings of paths, and their changes. */
record PoliciesResource(ApiCalls calls) implements Route.Resource {
  @Override
  public void answer(ApiExchange exchange) {
    String path = exchange.arguments().path("path").toString();
    if (exchange.arguments().flag("effective")) {
      calls.look(
          exchange,
          CallRequest.newBuilder().setEffectivePolicy(EffectivePolicy.newBuilder().setPath(path)),
          response -> exchange.answer(HttpStatus.OK, effective(path, response)));
    } else {
      calls.look(
          exchange,
          CallRequest.newBuilder().setListPolicies(ListPolicies.newBuilder().setPath(path)),
          response -> exchange.answer(HttpStatus.OK, policies(response)));
    }
  }

  private static Json effective(String path, CallResponse response) {
    return Json.object()
        .put("path", path)
        .putAll("properties", response.getEffective().getPropertiesList(), PolicyJson::of);
  }

  private static Json policies(CallResponse response) {
    return Json.object()
        .putAll("policies", response.getPolicies().getPoliciesList(), PolicyJson::of);
  }

  static CallRequest.Builder set(ApiExchange exchange) {
    SetPolicy.Builder set =
        SetPolicy.newBuilder().setPath(exchange.arguments().path("path").toString());
    exchange
        .arguments()
        .map("properties")
        .forEach(
            (key, value) -> set.addProperties(Property.newBuilder().setKey(key).setValue(value)));
    ConfigKeys.warnings(exchange.arguments().map("properties")).forEach(exchange.arguments()::warn);
    return CallRequest.newBuilder().setSetPolicy(set);
  }

  static CallRequest.Builder unset(ApiExchange exchange) {
    return CallRequest.newBuilder()
        .setUnsetPolicy(
            UnsetPolicy.newBuilder()
                .setPath(exchange.arguments().path("path").toString())
                .addAllKeys(exchange.arguments().list("keys")));
  }

  static Json changed(Arguments arguments, Done done) {
    return Json.object().put("path", arguments.path("path")).put("changed", done.getChanged());
  }
}

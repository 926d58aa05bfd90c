package io.cadastre.server.api.http;

import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Origin;
import io.cadastre.core.api.proto.PushEvents;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Refusal;
import io.cadastre.server.api.http.transport.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Receives a store's notifications at {@code /events/MOUNT-POINT}. The store is not a user: this
 * master makes the call for it, and the leader checks the mount's secret. Runs on the event loops.
 *
 * <p>Before Event Grid delivers events, it validates the URL: with an event whose code the response
 * must repeat or, for CloudEvents, with OPTIONS. Both succeed only with the secret. A master never
 * calls the URLs that these requests offer as an alternative.
 */
record WebhookResource(ApiCalls calls) {
  static final String PREFIX = "/events/";

  /** All webhooks have this user's share of calls. It has no privileges. */
  private static final String USER = "(webhook)";

  /** Covers an election. The sender retries after it. */
  private static final int TIMEOUT_MILLIS = 5_000;

  /** Such a body is parsed on the event loop, before its secret is checked. */
  private static final int MAX_VALIDATION_BYTES = 8 << 10;

  /** An empty batch of CloudEvents, with which the leader checks only the secret. */
  private static final byte[] NO_EVENTS = "[]".getBytes(StandardCharsets.UTF_8);

  private static final String REQUEST_ORIGIN = "WebHook-Request-Origin";
  private static final String BEARER = "Bearer ";
  private static final String QUERY = "secret=";

  void answer(ApiExchange exchange, Sender sender) {
    Request request = exchange.http().request();
    exchange.actAs(
        Caller.newBuilder()
            .setUser(USER)
            .setOrigin(Origin.newBuilder().setAddress(sender.address()))
            .build(),
        new Principal(
            sender.address(), new Principal.Proof(USER, List.of(), Principal.Kind.MASTER, null)));
    String origin = request.header(REQUEST_ORIGIN);
    if (request.method().equals("OPTIONS") && origin != null) {
      push(exchange, NO_EVENTS, () -> allow(exchange, origin));
    } else if (!request.method().equals("POST")) {
      exchange.setHeader("Allow", "POST");
      throw new Refusal(HttpStatus.METHOD_NOT_ALLOWED, "A webhook takes POST");
    } else {
      byte[] body = Api.body(request);
      boolean validates =
          "SubscriptionValidation".equalsIgnoreCase(request.header("aeg-event-type"));
      Json response =
          validates ? Json.object().put("validationResponse", validationCode(body)) : Json.object();
      push(exchange, body, () -> exchange.answer(HttpStatus.OK, response));
    }
  }

  private void push(ApiExchange exchange, byte[] body, Runnable accepted) {
    Request request = exchange.http().request();
    PushEvents.Builder push =
        PushEvents.newBuilder()
            .setPath(NamespacePath.of(request.path().substring(PREFIX.length() - 1)).toString())
            .setSecret(secret(request))
            .setBody(UnsafeByteOperations.unsafeWrap(body));
    calls.look(
        exchange,
        CallRequest.newBuilder().setPushEvents(push).setTimeoutMillis(TIMEOUT_MILLIS),
        response -> accepted.run());
  }

  private static void allow(ApiExchange exchange, String origin) {
    exchange.setHeader("WebHook-Allowed-Origin", origin);
    exchange.setHeader("WebHook-Allowed-Rate", "*");
    exchange.setHeader("Allow", "POST");
    exchange.answer(HttpStatus.OK, Json.object());
  }

  private static String validationCode(byte[] body) {
    try {
      if (body.length <= MAX_VALIDATION_BYTES
          && JsonReader.read(new String(body, StandardCharsets.UTF_8)) instanceof List<?> events
          && events.size() == 1
          && events.get(0) instanceof Map<?, ?> event
          && event.get("data") instanceof Map<?, ?> data
          && data.get("validationCode") instanceof String code) {
        return code;
      }
    } catch (IllegalArgumentException notJson) {
      // Refused below, like any other body without a code.
    }
    throw MetadataException.invalid("body", "expected one event with data.validationCode");
  }

  /**
   * MinIO sends a bearer token. Ceph and Event Grid have the secret in their URL, and a bearer
   * token from Event Grid is one of Entra ID.
   */
  private static String secret(Request request) {
    if (request.query().startsWith(QUERY)) {
      return Arguments.decoded(
          request.query().substring(QUERY.length()).replace("+", "%2B"), "secret");
    }
    String header = request.header("Authorization");
    if (header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return header.substring(BEARER.length()).strip();
    }
    throw new MetadataException(
        ErrorCode.UNAUTHENTICATED,
        "Send the mount's secret as Authorization: Bearer SECRET, or append ?secret=SECRET to the URL");
  }
}

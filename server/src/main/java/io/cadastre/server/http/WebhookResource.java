package io.cadastre.server.http;

import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Origin;
import io.cadastre.core.api.proto.PushEvents;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.call.Principal;
import io.cadastre.server.http.request.ApiCalls;
import io.cadastre.server.http.request.ApiExchange;
import io.cadastre.server.http.request.Arguments;
import io.cadastre.server.http.request.HttpStatus;
import io.cadastre.server.http.request.Refusal;
import io.cadastre.server.http.transport.Request;
import java.util.List;

/**
 * Receives a store's notifications at {@code /events/MOUNT-POINT}. The store is not a user: this
 * master makes the call for it, and the leader checks the mount's secret. Runs on the event loops.
 */
record WebhookResource(ApiCalls calls) {
  static final String PREFIX = "/events/";

  /** All webhooks have this user's share of calls. It has no privileges. */
  private static final String USER = "(webhook)";

  /** Covers an election. The sender retries after it. */
  private static final int TIMEOUT_MILLIS = 5_000;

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
    if (!request.method().equals("POST")) {
      exchange.setHeader("Allow", "POST");
      throw new Refusal(HttpStatus.METHOD_NOT_ALLOWED, "A webhook takes POST");
    }
    PushEvents.Builder push =
        PushEvents.newBuilder()
            .setPath(NamespacePath.of(request.path().substring(PREFIX.length() - 1)).toString())
            .setSecret(secret(request))
            .setBody(UnsafeByteOperations.unsafeWrap(Api.body(request)));
    calls.look(
        exchange,
        CallRequest.newBuilder().setPushEvents(push).setTimeoutMillis(TIMEOUT_MILLIS),
        response -> exchange.answer(HttpStatus.OK, Json.object()));
  }

  /** MinIO sends a bearer token. Ceph sends no header, so its URL has the secret. */
  private static String secret(Request request) {
    String header = request.header("Authorization");
    if (header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return header.substring(BEARER.length()).strip();
    }
    if (request.query().startsWith(QUERY)) {
      return Arguments.decoded(
          request.query().substring(QUERY.length()).replace("+", "%2B"), "secret");
    }
    throw new MetadataException(
        ErrorCode.UNAUTHENTICATED,
        "Send the mount's secret as Authorization: Bearer SECRET, or append ?secret=SECRET to the URL");
  }
}

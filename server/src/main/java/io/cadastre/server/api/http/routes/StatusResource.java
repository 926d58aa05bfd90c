package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusLines;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Field;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.ReadFields;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;

/** All that is known of a path. */
final class StatusResource implements Route.Resource {
  static final Field VERIFIES =
      Field.optional(
          "verifies",
          Field.Type.TEXT,
          "The objects that the caller verifies with its own request to the store: `known` or"
              + " `any`. An exact path in an object store is not synced if it is one of them. The"
              + " status then has `unverified`, or NOT_FOUND has the store URI as its context"
              + " `unloaded`.");
  static final Field CONFIRM_ABSENCE =
      Field.optional(
          "confirmAbsence",
          Field.Type.FLAG,
          "Looks a path that the namespace lacks up in the store, whatever the sync interval,"
              + " unless the caller verifies it.");

  /** One for each event loop. */
  private static final ThreadLocal<StatusLines> LINES =
      ThreadLocal.withInitial(() -> new StatusLines(EntryFields.ALL));

  private final Calls callers;
  private final ApiCalls calls;

  StatusResource(Calls callers, ApiCalls calls) {
    this.callers = callers;
    this.calls = calls;
  }

  @Override
  public void answer(ApiExchange exchange) {
    String path = exchange.arguments().path("path").toString();
    GetStatus.Builder status = options(exchange).setPath(path);
    status.getSyncBuilder().setReadsSplit(exchange.arguments().flag("readsSplit"));
    CallRequest.Builder request = CallRequest.newBuilder().setGetStatus(status);
    if (!exchange.arguments().has("access")) {
      calls.read(exchange, request, response -> send(exchange, path, response));
      return;
    }
    int wanted = rights(exchange.arguments().text("access"));
    Caller caller = exchange.resolveCaller(callers, "get_status", path);
    calls.read(
        exchange,
        request,
        response -> {
          FileStatus entry = response.getStatus();
          InodeAccess access =
              new InodeAccess(
                  entry.getOwner(),
                  entry.getGroup(),
                  entry.getMode(),
                  InodeAcls.of(entry.getAcl()));
          Permissions.check(caller, NamespacePath.of(path), access, wanted);
          send(exchange, path, response);
        });
  }

  /** A request without its path. */
  static GetStatus.Builder options(ApiExchange exchange) {
    return GetStatus.newBuilder()
        .setSync(ReadFields.sync(exchange))
        .setVerifies(verifies(exchange))
        .setConfirmAbsence(exchange.arguments().flag(CONFIRM_ABSENCE.name()));
  }

  private static GetStatus.Verifies verifies(ApiExchange exchange) {
    if (!exchange.arguments().has(VERIFIES.name())) {
      return GetStatus.Verifies.NOTHING;
    }
    return switch (exchange.arguments().text(VERIFIES.name())) {
      case "known" -> GetStatus.Verifies.KNOWN_OBJECT;
      case "any" -> GetStatus.Verifies.ANY_OBJECT;
      default -> throw MetadataException.invalid(VERIFIES.name(), "expected known or any");
    };
  }

  private static int rights(String letters) {
    if (!letters.matches("[rwx-]{1,3}")) {
      throw MetadataException.invalid("access", "expected letters of rwx, such as rw or r-x");
    }
    return (letters.contains("r") ? Permissions.READ : 0)
        | (letters.contains("w") ? Permissions.WRITE : 0)
        | (letters.contains("x") ? Permissions.EXECUTE : 0);
  }

  private static void send(ApiExchange exchange, String path, CallResponse response) {
    String etag = Etags.of(response.getStatus(), exchange.groupId());
    exchange.setHeader(Etags.ETAG, etag);
    if (exchange
        .header(Etags.IF_NONE_MATCH)
        .filter(tags -> Etags.isAmong(tags, etag))
        .isPresent()) {
      exchange.answerUnchanged();
      return;
    }
    Json served = ApiCalls.served(Json.object(), response.getServed());
    exchange.answer(HttpStatus.OK, LINES.get().line(response.getStatus(), path, served));
  }
}

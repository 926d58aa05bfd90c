package io.cadastre.server.api.http;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.config.NearestName;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.EpochCheck;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Arguments;
import io.cadastre.server.api.http.request.BalanceHeader;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Refusal;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.api.http.request.Workers;
import io.cadastre.server.api.http.routes.ApiSources;
import io.cadastre.server.api.http.transport.Exchange;
import io.cadastre.server.api.http.transport.Limits;
import io.cadastre.server.api.http.transport.Peer;
import io.cadastre.server.api.http.transport.Request;
import io.cadastre.server.state.admission.User;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The HTTP API: finds the route of a request, reads its fields, and authenticates its sender.
 * Thread-safe; runs on the event loops, and never blocks.
 */
final class Api {
  static final String PREFIX = "/v1/";

  private static final String REJECTED = "rejected_request";
  private static final String JSON = "application/json";

  private final Map<String, List<Route>> routes;
  private final ApiSources sources;
  private final Workers workers;
  private final WebhookResource webhook;

  Api(ApiSources sources, List<Route> routes, Workers workers) {
    this.sources = sources;
    this.routes = routes.stream().collect(Collectors.groupingBy(Route::path));
    this.workers = workers;
    this.webhook = new WebhookResource(new ApiCalls(sources.calls(), sources.leader()));
  }

  static boolean serves(String path) {
    return path.startsWith(PREFIX) || path.startsWith(WebhookResource.PREFIX);
  }

  /** Must be called when the connection opens. */
  Sender sender(Peer peer) {
    return new Sender(peer, sources.calls().authenticator());
  }

  /** Whether the API would serve this request's sender. Invalid credentials count as none. */
  boolean isAuthenticated(Exchange exchange, Sender sender) {
    try {
      Origins.check(exchange.request(), sender.usesLoopback(), sources.hosts());
      Principal principal = sender.principal(exchange.request().header("Authorization"));
      return sources.calls().callers().isAuthenticated(principal);
    } catch (MetadataException | Refusal refused) {
      return false;
    }
  }

  void handle(Exchange exchange, Sender sender) {
    ApiExchange call = new ApiExchange(exchange, workers, sources.groupId());
    call.countWith((operation, code) -> count(call, sender, operation, code));
    try {
      HostPort leader = sources.ports().get().get(sources.leaderName().get());
      if (leader != null) {
        call.setHeader("Cadastre-Leader", leader.toString());
      }
      Origins.check(exchange.request(), sender.usesLoopback(), sources.hosts());
      if (!exchange.request().path().startsWith(PREFIX)) {
        webhook.answer(call, sender);
        return;
      }
      Route route = route(exchange);
      Arguments arguments = arguments(route, exchange.request());
      Principal principal;
      try {
        principal = principal(call, sender);
      } catch (MetadataException e) {
        if (!e.context().containsKey(ErrorInfos.UNKNOWN_TOKEN)) {
          throw e;
        }
        // A token is refused as unknown only by a master that would know it.
        afterCatchingUp(call, () -> serveAgain(route, call, arguments, sender));
        return;
      }
      serve(route, call, arguments, principal);
    } catch (RuntimeException e) {
      reject(call, e);
    }
  }

  private void serveAgain(Route route, ApiExchange call, Arguments arguments, Sender sender) {
    try {
      serve(route, call, arguments, principal(call, sender));
    } catch (RuntimeException e) {
      reject(call, e);
    }
  }

  /** Fails a request that has not become a call. */
  private static void reject(ApiExchange call, RuntimeException failure) {
    call.countFailure(REJECTED, failure);
    call.fail(failure);
  }

  private void count(ApiExchange call, Sender sender, String operation, ErrorCode code) {
    Principal principal =
        call.principal() == null ? identify(call, sender, code) : call.principal();
    sources
        .calls()
        .admission()
        .countRefusal(call.caller(principal), principal, operation, "", code);
  }

  /** The sender of a request that failed early. Invalid credentials are not verified twice. */
  private Principal identify(ApiExchange call, Sender sender, ErrorCode code) {
    if (code == ErrorCode.UNAUTHENTICATED) {
      return sender.unproven();
    }
    try {
      return principal(call, sender);
    } catch (MetadataException e) {
      return sender.unproven();
    }
  }

  private Principal principal(ApiExchange call, Sender sender) {
    return sender.principal(call.http().request().header("Authorization"));
  }

  private void afterCatchingUp(ApiExchange call, Runnable next) {
    sources
        .calls()
        .admitted(User.UNIDENTIFIED, 0, sources.catchUp())
        .whenComplete((unused, failure) ->
            call.onEventLoop(failure == null ? next : () -> call.fail(failure)));
  }

  private void serve(Route route, ApiExchange call, Arguments arguments, Principal principal) {
    call.read(arguments, principal);
    call.http().chargeTo(() -> sources.calls().user(call.caller(), principal).name());
    CallerResolver callers = sources.calls().callers();
    Optional<CompletableFuture<?>> lookup =
        callers.looksUpGroups() ? callers.groupLookup(call.caller(), principal) : Optional.empty();
    if (lookup.isPresent()) {
      // Many HTTP clients do not retry, so a user's first request waits instead of getting BUSY.
      lookup.get().whenComplete((unused, failure) -> call.onEventLoop(() -> answer(route, call)));
    } else {
      answer(route, call);
    }
  }

  private void answer(Route route, ApiExchange call) {
    call.require(() -> sources.calls().check(route.right(), call.principal()));
    checkEpoch(call);
    call.header(BalanceHeader.NAME)
        .ifPresent(value -> BalanceHeader.read(value, sources.reports()::add));
    route.resource().answer(call);
  }

  private void checkEpoch(ApiExchange call) {
    ClusterEpoch own = sources.status().epoch();
    call.setHeader(ClusterEpoch.HEADER, own.header());
    call.header(ClusterEpoch.HEADER).ifPresent(seen -> EpochCheck.check(seen, own));
  }

  private Route route(Exchange exchange) {
    String method = exchange.request().method();
    String path = exchange.request().path();
    List<Route> there = routes.get(path);
    if (there == null) {
      TreeSet<String> known = new TreeSet<>(routes.keySet());
      throw new Refusal(
          HttpStatus.NOT_FOUND,
          "There is no route "
              + path
              + "; "
              + NearestName.of(path.toLowerCase(Locale.ROOT), known)
                  .map(nearest -> "did you mean " + nearest + "?")
                  .orElse("the routes are " + String.join(", ", known)));
    }
    for (Route route : there) {
      if (route.methods().contains(method)) {
        return route;
      }
    }
    String allowed =
        there.stream().flatMap(route -> route.methods().stream()).collect(Collectors.joining(", "));
    exchange.setHeader("Allow", allowed);
    throw new Refusal(
        HttpStatus.METHOD_NOT_ALLOWED, path + " takes " + allowed + ", not " + method);
  }

  private static Arguments arguments(Route route, Request request) {
    String query = request.query();
    if (!route.changes()) {
      return Arguments.ofQuery(route, query);
    }
    if (!query.isEmpty()) {
      // A delete that overlooked ?cadastreOnly would reach the store.
      throw MetadataException.invalid(
          "query", "a POST takes all fields in its JSON body; move '" + query + "' there");
    }
    String type = request.header("Content-Type");
    if (type == null || !type.toLowerCase(Locale.ROOT).startsWith(JSON)) {
      // A page of another site could send any other type without asking first.
      throw new Refusal(
          HttpStatus.UNSUPPORTED_MEDIA_TYPE,
          route.path() + " takes a JSON object, with the header Content-Type: " + JSON);
    }
    return Arguments.ofBody(route, body(request));
  }

  static byte[] body(Request request) {
    return request
        .body()
        .orElseThrow(() ->
            new MetadataException(
                ErrorCode.TOO_LARGE,
                "The request body exceeds " + Limits.MAX_BODY_BYTES + " bytes"));
  }
}

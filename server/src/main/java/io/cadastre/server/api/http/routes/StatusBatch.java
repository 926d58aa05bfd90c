package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusJson;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.HttpStatus;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * One request for the statuses of many paths. Each path is an ordinary call, with its own
 * admission, sync and audit line. Confined to the request's event loop.
 */
final class StatusBatch {
  /** Well below one user's share of the calls in progress. */
  private static final int MAX_OPEN_CALLS = 32;

  private final ApiCalls calls;
  private final ApiExchange exchange;
  private final GetStatus options;
  private final Iterator<String> paths;
  private final List<Json> entries = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final Json unloaded = Json.object();
  private int open;
  private boolean failed;

  StatusBatch(ApiCalls calls, ApiExchange exchange) {
    List<String> all = exchange.arguments().list("paths");
    if (all.isEmpty() || all.size() > FrameLimits.MAX_BATCH_PATHS) {
      throw MetadataException.invalid(
          "paths", "expected 1 to " + FrameLimits.MAX_BATCH_PATHS + " paths, got " + all.size());
    }
    this.calls = calls;
    this.exchange = exchange;
    this.options = StatusResource.options(exchange).build();
    this.paths = all.iterator();
  }

  /** Starts as many calls as may be open, or responds after the last one. */
  void start() {
    while (open < MAX_OPEN_CALLS && paths.hasNext() && !exchange.http().hasClientLeft()) {
      String path = paths.next();
      open++;
      calls.read(
          exchange,
          CallRequest.newBuilder().setGetStatus(options.toBuilder().setPath(path)),
          response -> {
            entries.add(
                ApiCalls.served(StatusJson.of(response.getStatus(), path), response.getServed()));
            ended();
          },
          failure -> refused(path, failure));
    }
    if (open == 0) {
      Json result = Json.object().put("entries", entries).put("missing", missing);
      exchange.answer(
          HttpStatus.OK,
          options.getVerifies() == GetStatus.Verifies.ANY_OBJECT
              ? result.put("unloaded", unloaded)
              : result);
    }
  }

  /** A failure of the cluster or a store would repeat for each path, so it ends the request. */
  private void refused(String path, MetadataException failure) {
    if (failure.context().containsKey(ErrorInfos.UNLOADED)) {
      unloaded.put(path, failure.context().get(ErrorInfos.UNLOADED));
    } else if (failure.code() == ErrorCode.NOT_FOUND) {
      missing.add(path);
    } else if (failure.code().fault() != ErrorCode.Fault.CALLER && !failed) {
      failed = true;
      exchange.fail(failure);
    }
    ended();
  }

  private void ended() {
    open--;
    if (!failed) {
      start();
    }
  }
}

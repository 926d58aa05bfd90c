package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.DiffPage;
import io.cadastre.core.api.proto.DiffRequest;
import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.DifferenceJson;
import io.cadastre.core.json.ErrorJson;
import io.cadastre.server.api.call.LeaderCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.api.http.transport.Exchange;
import io.cadastre.server.transaction.access.Caller;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;

/** What differs between the namespace and the store, a line each, as the leader finds it. */
final class DiffResource implements Route.Resource {
  private final ApiSources sources;

  DiffResource(ApiSources sources) {
    this.sources = sources;
  }

  @Override
  public void answer(ApiExchange exchange) {
    String path = exchange.arguments().path("path").toString();
    Caller caller = exchange.resolveCaller(sources.calls(), "diff", path);
    DiffRequest request =
        DiffRequest.newBuilder()
            .setPath(path)
            .setCaller(caller.forwarded())
            .setRecursive(exchange.arguments().flag("recursive"))
            .build();
    exchange.onBlockingThread(caller.share(), () -> compare(exchange, request, caller));
  }

  private void compare(ApiExchange exchange, DiffRequest request, Caller caller) {
    Exchange http = exchange.http();
    http.setHeader("Vary", "Accept-Encoding");
    try (LineStream out = new LineStream(http)) {
      try {
        sources.leader().diff(request, new Lines(exchange, request.getPath(), caller, out));
        out.end(true);
      } catch (MetadataException e) {
        if (!http.hasBegun()) {
          throw e;
        }
        exchange.countFailure("diff", e);
        out.add(ErrorJson.of(e));
        out.end(true);
      } catch (IOException unwanted) {
        if (http.request().isHead() && http.isOpen()) {
          out.end(false);
        } else {
          http.abort();
        }
      }
    }
  }

  /** Sends each page, and waits until the client has room for it. */
  private static final class Lines implements LeaderCalls.Pages {
    private final ApiExchange exchange;
    private final String path;
    private final Caller caller;
    private final LineStream out;
    private long count;

    Lines(ApiExchange exchange, String path, Caller caller, LineStream out) {
      this.caller = caller;
      this.exchange = exchange;
      this.path = path;
      this.out = out;
    }

    @Override
    public void take(DiffPage page) throws IOException {
      caller.checkAgain();
      if (page.hasError()) {
        // The leader has counted it.
        exchange.markCounted();
        throw ErrorInfos.toException(page.getError());
      }
      if (exchange.http().request().isHead()) {
        throw new IOException("The client wants only the headers");
      }
      for (Difference difference : page.getDifferencesList()) {
        count++;
        out.add(DifferenceJson.of(difference));
      }
      if (page.getLast()) {
        out.add(DifferenceJson.summary(path, count, page.getSummary()).put("end", true));
      }
      try {
        out.flush().get();
      } catch (ExecutionException e) {
        throw new IOException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException();
      }
    }
  }
}

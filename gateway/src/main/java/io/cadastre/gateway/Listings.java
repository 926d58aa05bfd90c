package io.cadastre.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves a page of keys from the cluster if that is exact, and otherwise from the store. */
record Listings(Mounts mounts, Store store, Metrics metrics) {
  /** The store requests for one page. A range of delete markers yields pages without keys. */
  private static final int MAX_STORE_PAGES = 200;

  Listings {
    metrics.counter(MetricNames.GATEWAY_PAGES_SERVED);
  }

  CompletableFuture<Void> objects(S3Call call) {
    ListRequest list = ListRequest.parse(call.request());
    return mounts
        .resolve(call, call.request().bucket(), list.prefix(), Mounts.Access.LIST)
        .thenCompose(target -> page(call, list, target));
  }

  private CompletableFuture<Void> page(S3Call call, ListRequest list, Target target) {
    Exchange exchange = call.exchange();
    return exchange
        .onLoop(target.cluster().list(list.toQuery(target.mount())))
        .thenCompose(
            page -> {
              exchange.log().page = page.getOutcome().name().toLowerCase(Locale.ROOT);
              if (page.getOutcome() != KeyPage.Outcome.SERVED) {
                metrics.counter(MetricNames.GATEWAY_PAGES_FORWARDED, exchange.log().page).inc();
                return Async.repeat(
                    new Forwarding(store, call, list, target, page.getCheckRange())::next);
              }
              metrics.counter(MetricNames.GATEWAY_PAGES_SERVED).inc();
              ListResult result = new ListResult(list);
              result.addServed(target.mount(), page);
              return exchange.respond(result.toXml(page.hasNextAfter()));
            });
  }

  /** ListMultipartUploads reveals keys, so it needs the permission to list all below the prefix. */
  CompletableFuture<Void> uploads(S3Call call) {
    return mounts
        .resolve(
            call, call.request().bucket(), call.request().parameter("prefix"), Mounts.Access.LIST)
        .thenCompose(
            target -> {
              StoreRequest request = store.forward(call, target.mount());
              return call.exchange()
                  .onLoop(target.checkListAll())
                  .thenCompose(allowed -> request.fetch())
                  .thenCompose(response -> request.relay());
            });
  }

  /** Fills one page from the store. Clients never see the store's own continuation tokens. */
  private static final class Forwarding {
    private final Store store;
    private final S3Call call;
    private final ListRequest list;
    private final Target target;

    /** Whether the page may reach a directory that the caller may not list. */
    private final boolean checkRange;

    private final ListResult result;
    private String token = "";
    private int pages;

    Forwarding(Store store, S3Call call, ListRequest list, Target target, boolean checkRange) {
      this.store = store;
      this.call = call;
      this.list = list;
      this.target = target;
      this.checkRange = checkRange;
      this.result = new ListResult(list);
    }

    /** Sends one request to the store. Yields false when the client has its response. */
    CompletableFuture<Boolean> next() {
      Map<String, String> query = new HashMap<>(Map.of("list-type", "2", "encoding-type", "url"));
      query.put("prefix", list.prefix());
      query.put("delimiter", list.delimiter());
      query.put("max-keys", Integer.toString(list.limit() - result.size()));
      query.put("fetch-owner", list.fetchesOwner() ? "true" : "");
      query.put("start-after", token.isEmpty() ? list.after() : "");
      query.put("continuation-token", token);
      query.values().removeIf(String::isEmpty);
      StoreRequest request = new StoreRequest(store, call, target.mount(), query);
      return request
          .fetch()
          .thenCompose(
              response ->
                  response.status().code() == 200
                      ? request.readAll().thenCompose(this::accept)
                      : request.relay().thenApply(relayed -> false));
    }

    private CompletableFuture<Boolean> accept(byte[] body) {
      Xml page;
      try {
        page = Xml.parse(body, "ListBucketResult");
        result.addForwarded(page);
      } catch (S3Error | IllegalArgumentException e) {
        throw S3Error.unavailable("The store sent an invalid listing: " + e.getMessage());
      }
      boolean truncated = !page.text("IsTruncated").strip().equals("false") && list.limit() > 0;
      token = page.text("NextContinuationToken");
      if (truncated
          && result.size() < list.limit()
          && !token.isEmpty()
          && ++pages < MAX_STORE_PAGES) {
        return completedFuture(true);
      }
      if (truncated && result.size() == 0) {
        throw S3Error.unavailable("The store's listing returns no keys, and does not end");
      }
      Optional<String> last =
          truncated ? Optional.of(target.mount().relative(result.last())) : Optional.empty();
      CompletableFuture<Void> checked =
          checkRange
              ? target.cluster().checkListed(list.toQuery(target.mount()), last)
              : Async.done();
      return call.exchange()
          .onLoop(checked)
          .thenCompose(allowed -> call.exchange().respond(result.toXml(truncated)))
          .thenApply(sent -> false);
    }
  }
}

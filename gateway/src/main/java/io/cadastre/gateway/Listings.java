package io.cadastre.gateway;

import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Serves a page of keys from the cluster if that is exact, and otherwise from the store. */
final class Listings {
  private final Mounts mounts;
  private final Store store;
  private final Metrics metrics;

  /** By the mount's URI and trust. Mounts are few, so entries are never removed. */
  private final Map<String, KeyOrder> orders = new ConcurrentHashMap<>();

  Listings(Mounts mounts, Store store, Metrics metrics) {
    this.mounts = mounts;
    this.store = store;
    this.metrics = metrics;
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
        .thenCompose(page -> {
          exchange.log().page = page.getOutcome().name().toLowerCase(Locale.ROOT);
          if (page.getOutcome() != KeyPage.Outcome.SERVED) {
            metrics.counter(MetricNames.GATEWAY_PAGES_FORWARDED, exchange.log().page).inc();
            return Async.repeat(
                new ForwardedPage(
                        store, call, list, target, order(target.mount()), page.getCheckRange())
                    ::next);
          }
          metrics.counter(MetricNames.GATEWAY_PAGES_SERVED).inc();
          ListResult result = new ListResult(list);
          result.addServed(target.mount(), page);
          return exchange.respond(result.toXml(page.hasNextAfter()));
        });
  }

  private KeyOrder order(Mount mount) {
    KeyOrder.Trust trust =
        KeyOrder.Trust.of(mount.option(KeyOrder.OPTION).orElse("auto"), store.endpoint().isAws())
            .orElse(KeyOrder.Trust.NONE);
    return orders.computeIfAbsent(mount + " " + trust, name -> new KeyOrder(mount.prefix(), trust));
  }

  /** Lists uploads or versions. The caller must be allowed to list all that a page can reach. */
  CompletableFuture<Void> forward(S3Call call) {
    if (call.operation() == S3Operation.ListObjectVersions) {
      Mounts.checkVersions(call.key(), call.request().bucket(), call.request().parameter("prefix"));
    }
    boolean oneDirectory = call.request().parameter("delimiter").equals("/");
    return mounts
        .resolve(
            call, call.request().bucket(), call.request().parameter("prefix"), Mounts.Access.LIST)
        .thenCompose(target ->
            call.exchange()
                .onLoop(oneDirectory ? target.checkList() : target.checkListAll())
                .thenCompose(allowed -> store.forward(call, target.mount()).fetchAndRelay()));
  }
}

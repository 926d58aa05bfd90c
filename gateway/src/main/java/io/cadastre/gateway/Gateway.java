package io.cadastre.gateway;

import io.cadastre.client.KeyLease;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.core.version.Build;
import io.cadastre.daemon.logging.Logs;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.metrics.ProcessMetrics;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A running gateway, and the wiring of its components. */
public final class Gateway implements AutoCloseable {
  /** Outlasts a failover, and reports a failed renewal well before the write lease expires. */
  private static final Duration CALL_TIMEOUT = KeyLease.TTL.dividedBy(4);

  private static final int RELOAD_SECONDS = 5;

  /**
   * For name lookups, credentials and metrics. A connection has one such task at a time, which
   * bounds the queue.
   */
  private final ExecutorService blocking =
      Executors.newFixedThreadPool(8, Threads.numbered("gateway-blocking"));

  private final ScheduledExecutorService upkeep =
      Threads.scheduler(2, Threads.numbered("gateway-upkeep"));
  private final Endpoint endpoint;
  private final ClientConnections clients;

  /**
   * Opens the port. The cluster and the store need not be reachable yet.
   *
   * @param client must be allowed to act for the users of the keys; the caller closes it
   * @param reads when listings sync
   * @throws MetadataException INVALID_ARGUMENT, naming the wrong setting
   */
  public Gateway(Configuration configuration, MetadataClient client, ReadOptions reads) {
    KeyFile keys =
        new KeyFile(
            configuration
                .get(ConfigKeys.GATEWAY_KEYS_FILE)
                .orElseThrow(() ->
                    MetadataException.invalid(
                        ConfigKeys.GATEWAY_KEYS_FILE.name(),
                        "is not set; create a key file with `cadastre gateway key --file FILE`")));
    Metrics metrics = new Metrics();
    ProcessMetrics.register(metrics);
    metrics.count(MetricNames.LOG_LINES_DROPPED, Logs::dropped);
    metrics.gauge(MetricNames.GATEWAY_KEY_FILE_PROBLEMS, keys::problems);
    endpoint = Endpoint.of(configuration, System.getenv());
    Store store =
        new Store(
            endpoint,
            new StoreCredentials(configuration, blocking),
            new StoreConnections(configuration, blocking));
    Mounts mounts =
        new Mounts(
            client.withTimeout(CALL_TIMEOUT).withReadOptions(reads.withFreshTables(true)),
            endpoint);
    Monitor monitor = new Monitor(mounts, metrics, blocking);
    Router router =
        new Router(
            configuration.get(ConfigKeys.GATEWAY_DOMAIN), keys, mounts, store, monitor, metrics);
    clients = new ClientConnections(configuration, router, metrics);
    GatewayInfo self =
        GatewayInfo.newBuilder()
            .setUrl(clients.announcedUrl())
            .setVersion(Build.VERSION)
            .setStore(endpoint.name())
            .setStartedMillis(System.currentTimeMillis())
            .build();
    upkeep.scheduleWithFixedDelay(() -> monitor.probe(self), 0, RELOAD_SECONDS, TimeUnit.SECONDS);
    upkeep.scheduleWithFixedDelay(keys::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
  }

  /** The endpoint for S3 clients. */
  public URI url() {
    return clients.url();
  }

  @Override
  public String toString() {
    return "S3 gateway at " + url() + " for the store " + endpoint.name();
  }

  @Override
  public void close() {
    clients.close();
    upkeep.shutdownNow();
    blocking.shutdownNow();
  }
}

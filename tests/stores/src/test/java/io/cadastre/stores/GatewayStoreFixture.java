package io.cadastre.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;

/**
 * The MinIO of the gateway's engine tests, behind a proxy that records and delays requests. It also
 * has a versioned bucket, and one whose events reach the masters' webhook through {@link
 * #controlUrl}, as through a load balancer.
 */
final class GatewayStoreFixture extends RealStoreFixture {
  private static final String EVENTS_BUCKET = "events-bucket";
  private static final String VERSIONED_BUCKET = "versioned-bucket";

  private final HttpServer control;
  private final HttpFaultProxy proxy = new HttpFaultProxy(server().address());
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private volatile List<String> webhooks = List.of();

  private GatewayStoreFixture(Path directory, HttpServer control) {
    super(
        directory,
        RealS3.MINIO.start(
            directory,
            Map.of(
                "MINIO_NOTIFY_WEBHOOK_ENABLE_RELAY", "on",
                "MINIO_NOTIFY_WEBHOOK_ENDPOINT_RELAY", url(control) + "/event",
                "MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_RELAY", directory.resolve("events").toString(),
                // The proxy does not notice that the server has closed an idle connection.
                "MINIO_IDLE_TIMEOUT", "10h",
                "MINIO_READ_HEADER_TIMEOUT", "10h")),
        "gateway-bucket");
    this.control = control;
  }

  static GatewayStoreFixture start(Path directory) {
    try {
      HttpServer control = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
      GatewayStoreFixture store = new GatewayStoreFixture(directory, control);
      store.startControl();
      store.makeEventsBucket();
      store.client().createBucket(request -> request.bucket(VERSIONED_BUCKET));
      store
          .client()
          .putBucketVersioning(
              request ->
                  request
                      .bucket(VERSIONED_BUCKET)
                      .versioningConfiguration(versions -> versions.status("Enabled")));
      return store;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void makeEventsBucket() {
    QueueConfiguration relay =
        QueueConfiguration.builder()
            .queueArn("arn:minio:sqs::RELAY:webhook")
            .events(Event.S3_OBJECT_CREATED, Event.S3_OBJECT_REMOVED)
            .build();
    client().createBucket(request -> request.bucket(EVENTS_BUCKET));
    client()
        .putBucketNotificationConfiguration(
            request ->
                request
                    .bucket(EVENTS_BUCKET)
                    .notificationConfiguration(events -> events.queueConfigurations(relay)));
  }

  private void startControl() {
    proxy
        .on(request -> requests.add(request.method() + " " + request.target()))
        .delay(Duration.ZERO);
    route(
        "/webhooks",
        urls -> {
          webhooks = List.of(urls.strip().split("\\s+"));
          return "";
        });
    route("/event", this::relay);
    route(
        "/latency",
        millis -> {
          proxy.latency(Duration.ofMillis(Long.parseLong(millis)));
          return "";
        });
    route(
        "/requests",
        unused -> {
          List<String> taken = new ArrayList<>();
          requests.drainTo(taken);
          return String.join("\n", taken);
        });
    control.start();
  }

  /** Fails if no master accepts the event, so that MinIO sends it again. */
  private String relay(String event) {
    for (String url : webhooks) {
      HttpRequest post =
          HttpRequest.newBuilder(URI.create(url))
              .POST(HttpRequest.BodyPublishers.ofString(event))
              .build();
      if (http.sendAsync(post, HttpResponse.BodyHandlers.discarding())
          .handle((response, failure) -> failure == null && response.statusCode() == 200)
          .join()) {
        return "";
      }
    }
    throw new IllegalStateException("No master has accepted the event");
  }

  private void route(String path, UnaryOperator<String> handler) {
    control.createContext(
        path,
        exchange -> {
          try (exchange) {
            String reply =
                handler.apply(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(reply.getBytes(UTF_8));
          }
        });
  }

  private static String url(HttpServer server) {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /**
   * A POST to {@code /latency} sets the delay in milliseconds. One to {@code /requests} returns the
   * requests since the last such call, one on each line. One to {@code /webhooks} sets the masters'
   * URLs.
   */
  String controlUrl() {
    return url(control);
  }

  @Override
  public Map<String, String> options() {
    return options(proxy.endpoint());
  }

  @Override
  public void close() {
    super.close();
    proxy.close();
    control.stop(0);
  }
}

package io.cadastre.stores;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.ufs.s3.QueueServer;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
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
 * The MinIO of the gateway's engine tests, behind a proxy that records and delays requests. It has
 * a second bucket, whose events MinIO posts to {@link #controlUrl}, which relays them unchanged to
 * an SQS queue.
 */
final class GatewayStoreFixture extends RealStoreFixture {
  private static final String EVENTS_BUCKET = "events-bucket";

  private final HttpServer control;
  private final HttpFaultProxy proxy = new HttpFaultProxy(server().address());
  private final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
  private final QueueServer queues = new QueueServer();
  private final String queue = queues.make("events");

  private GatewayStoreFixture(Path directory, HttpServer control) {
    super(
        directory,
        RealS3.MINIO.start(
            directory,
            Map.of(
                "MINIO_NOTIFY_WEBHOOK_ENABLE_RELAY", "on",
                "MINIO_NOTIFY_WEBHOOK_ENDPOINT_RELAY", url(control) + "/event",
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
        "/event",
        event -> {
          queues.send(queue, event);
          return "";
        });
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
   * requests since the last such call, one on each line.
   */
  String controlUrl() {
    return url(control);
  }

  String queue() {
    return queue;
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
    queues.close();
  }
}

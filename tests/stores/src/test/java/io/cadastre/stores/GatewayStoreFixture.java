package io.cadastre.stores;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.ufs.s3.RealS3;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;

/**
 * The MinIO of the gateway's engine tests. It also has a versioned bucket, and one whose events
 * reach the masters' webhook through the control URL, as through a load balancer. A POST to {@code
 * /webhooks} there sets the masters' URLs.
 */
final class GatewayStoreFixture extends RecordedStoreFixture {
  private static final String EVENTS_BUCKET = "events-bucket";
  private static final String VERSIONED_BUCKET = "versioned-bucket";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private volatile List<String> webhooks = List.of();

  private GatewayStoreFixture(Path directory, HttpServer control) {
    super(
        directory,
        RealS3.MINIO.start(
            directory,
            Map.of(
                "MINIO_NOTIFY_WEBHOOK_ENABLE_RELAY",
                "on",
                "MINIO_NOTIFY_WEBHOOK_ENDPOINT_RELAY",
                RecordingProxy.url(control) + "/event",
                "MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_RELAY",
                directory.resolve("events").toString())),
        "gateway-bucket",
        control);
  }

  static GatewayStoreFixture start(Path directory) {
    GatewayStoreFixture store = new GatewayStoreFixture(directory, RecordingProxy.newControl());
    store.relayEvents();
    store.makeEventsBucket();
    store.client().createBucket(request -> request.bucket(VERSIONED_BUCKET));
    store
        .client()
        .putBucketVersioning(request ->
            request
                .bucket(VERSIONED_BUCKET)
                .versioningConfiguration(versions -> versions.status("Enabled")));
    return store;
  }

  private void makeEventsBucket() {
    QueueConfiguration relay =
        QueueConfiguration.builder()
            .queueArn("arn:minio:sqs::RELAY:webhook")
            .events(Event.S3_OBJECT_CREATED, Event.S3_OBJECT_REMOVED)
            .build();
    client().createBucket(request -> request.bucket(EVENTS_BUCKET));
    client()
        .putBucketNotificationConfiguration(request ->
            request
                .bucket(EVENTS_BUCKET)
                .notificationConfiguration(events -> events.queueConfigurations(relay)));
  }

  private void relayEvents() {
    proxy.route(
        "/webhooks",
        urls -> {
          webhooks = List.of(urls.strip().split("\\s+"));
          return "";
        });
    proxy.route("/event", this::relay);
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
}

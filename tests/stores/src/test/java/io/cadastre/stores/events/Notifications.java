package io.cadastre.stores.events;

import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3Server;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.services.s3.model.Event;
import software.amazon.awssdk.services.s3.model.NotificationConfiguration;
import software.amazon.awssdk.services.s3.model.QueueConfiguration;
import software.amazon.awssdk.services.s3.model.TopicConfiguration;

/** Configures MinIO or Ceph as the commands do that `fs mount` prints for a webhook. */
record Notifications(RealS3 kind, String url, String secret) {
  private static final Pattern TOPIC = Pattern.compile("<TopicArn>(.*)</TopicArn>");

  /** The server's environment. */
  Map<String, String> variables(Path directory) {
    return Map.of(
        "MINIO_NOTIFY_WEBHOOK_ENABLE_LAKE",
        "on",
        "MINIO_NOTIFY_WEBHOOK_ENDPOINT_LAKE",
        url,
        "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_LAKE",
        secret,
        "MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_LAKE",
        directory.resolve("events").toString());
  }

  void enable(RealS3Server server, String bucket) throws IOException, InterruptedException {
    List<Event> events = List.of(Event.S3_OBJECT_CREATED, Event.S3_OBJECT_REMOVED);
    NotificationConfiguration.Builder configuration = NotificationConfiguration.builder();
    if (kind == RealS3.MINIO) {
      configuration.queueConfigurations(
          QueueConfiguration.builder()
              .queueArn("arn:minio:sqs::LAKE:webhook")
              .events(events)
              .build());
    } else {
      configuration.topicConfigurations(
          TopicConfiguration.builder()
              .id("lake")
              .topicArn(createTopic(server))
              .events(events)
              .build());
    }
    server
        .client()
        .putBucketNotificationConfiguration(
            request -> request.bucket(bucket).notificationConfiguration(configuration.build()));
  }

  private String createTopic(RealS3Server server) throws IOException, InterruptedException {
    String form =
        "Action=CreateTopic&Version=2010-03-31&Name=lake&Attributes.entry.1.key=persistent&Attributes.entry.1.value=true"
            + "&Attributes.entry.2.key=push-endpoint&Attributes.entry.2.value="
            + URLEncoder.encode(url + "?secret=" + secret, StandardCharsets.UTF_8);
    SdkHttpRequest unsigned =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.POST)
            .uri(server.endpoint().resolve("/"))
            .putHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
            .build();
    SdkHttpRequest signed =
        AwsV4HttpSigner.create()
            .sign(sign ->
                sign.identity(AwsBasicCredentials.create(S3Server.KEY_ID, S3Server.SECRET))
                    .request(unsigned)
                    .payload(ContentStreamProvider.fromUtf8String(form))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sns")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
            .request();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(signed.getUri()).POST(HttpRequest.BodyPublishers.ofString(form));
    signed.forEachHeader((name, values) -> {
      if (!name.equalsIgnoreCase("Host")) {
        request.header(name, values.get(0));
      }
    });
    String response =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .build()
            .send(request.build(), HttpResponse.BodyHandlers.ofString())
            .body();
    Matcher topic = TOPIC.matcher(response);
    if (!topic.find()) {
      throw new IOException("Ceph has refused the topic: " + response);
    }
    return topic.group(1);
  }
}

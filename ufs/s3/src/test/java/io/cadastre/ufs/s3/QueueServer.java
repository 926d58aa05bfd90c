package io.cadastre.ufs.s3;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.scaladsl.Http;
import org.elasticmq.rest.sqs.SQSRestServer;
import org.elasticmq.rest.sqs.SQSRestServerBuilder;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** An SQS server on this host, and what S3 would send to its queues. Thread-safe. */
public final class QueueServer implements AutoCloseable {
  private final SQSRestServer server =
      SQSRestServerBuilder.withInterface("127.0.0.1").withDynamicPort().start();
  private final int port =
      ((Http.ServerBinding) server.waitUntilStarted()).localAddress().getPort();
  private final SqsClient client =
      SqsClient.builder()
          .endpointOverride(endpoint())
          .region(Region.US_EAST_1)
          .httpClientBuilder(Apache5HttpClient.builder())
          .credentialsProvider(
              StaticCredentialsProvider.create(AwsBasicCredentials.create("id", "secret")))
          .build();

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /** Makes a queue and returns its URL. */
  public String make(String name) {
    client.createQueue(create -> create.queueName(name));
    return endpoint() + "/000000000000/" + name;
  }

  public void send(String queue, String message) {
    client.sendMessage(send -> send.queueUrl(queue).messageBody(message));
  }

  /** Receives the messages that are visible now. */
  public List<Message> receive(String queue) {
    return client.receiveMessage(receive -> receive.queueUrl(queue)).messages();
  }

  /** Messages that were received, and are neither deleted nor visible again. */
  public int hiddenMessages(String queue) {
    QueueAttributeName hidden = QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE;
    return Integer.parseInt(
        client
            .getQueueAttributes(get -> get.queueUrl(queue).attributeNames(hidden))
            .attributes()
            .get(hidden));
  }

  /** Messages that are in a queue, hidden ones included. */
  public int messages(String queue) {
    Map<QueueAttributeName, String> attributes =
        client
            .getQueueAttributes(get -> get.queueUrl(queue).attributeNames(QueueAttributeName.ALL))
            .attributes();
    return Integer.parseInt(attributes.get(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES))
        + Integer.parseInt(
            attributes.get(QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE));
  }

  /**
   * What S3 sends of an object.
   *
   * @param event such as `ObjectCreated:Put`
   * @param encodedKey a space as a plus sign
   */
  public static String notification(String event, String bucket, String encodedKey) {
    return """
    {"Records":[{"eventVersion":"2.1","eventSource":"aws:s3","eventName":"%s",
     "s3":{"bucket":{"name":"%s"},"object":{"key":"%s","size":1}}}]}\
    """
        .formatted(event, bucket, encodedKey);
  }

  @Override
  public void close() {
    client.close();
    server.stopAndWait();
  }
}

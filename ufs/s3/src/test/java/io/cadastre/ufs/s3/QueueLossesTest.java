package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreEvents.Batch;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.utils.BinaryUtils;
import software.amazon.awssdk.utils.Md5Utils;

/** The ways in which SQS keeps or drops messages without failing a request. */
class QueueLossesTest {
  private ScriptedAws aws;
  private StoreEvents events;

  @BeforeEach
  void start() throws IOException {
    aws = new ScriptedAws();
    aws.answer(
        "GetQueueAttributes", 200, "{\"Attributes\":{\"MessageRetentionPeriod\":\"86400\"}}");
    Map<String, String> options =
        Map.of(
            S3Options.ENDPOINT,
            aws.url(),
            S3Options.ANONYMOUS,
            "true",
            QueueOptions.QUEUE,
            aws.url() + "/0/queue");
    events = new UnderFileSystems().openEvents("s3://lake/", UfsSettings.of(options)).orElseThrow();
  }

  @AfterEach
  void stop() {
    events.close();
    aws.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private Batch receiveOneOfAge(Duration age) {
    String body = QueueServer.notification("ObjectCreated:Put", "lake", "a").replace("\n", "");
    long now = System.currentTimeMillis();
    aws.answer(
        "ReceiveMessage",
        200,
        """
        {"Messages":[{"ReceiptHandle":"r","Body":"%s","MD5OfBody":"%s",
         "Attributes":{"SentTimestamp":"%d"}}]}
        """
            .formatted(
                body.replace("\"", "\\\""),
                BinaryUtils.toHex(Md5Utils.computeMD5Hash(body.getBytes(StandardCharsets.UTF_8))),
                now - age.toMillis()));
    return events.next(Long.toString(now), 1, soon());
  }

  @Test
  void aMessageEarlyInItsRetentionIsNoGap() {
    assertThat(receiveOneOfAge(Duration.ofHours(1)).gap()).isEmpty();
  }

  @Test
  void aMessageNearTheEndOfItsRetentionIsAGap() {
    assertThat(receiveOneOfAge(Duration.ofHours(23)).gap().orElseThrow())
        .contains("others may have expired");
    assertThat(aws.requests("ReceiveMessage").get(0).body()).contains("SentTimestamp");
  }

  @Test
  void aDeleteThatFailsInsideASuccessfulBatchIsAFailure() {
    Batch batch = receiveOneOfAge(Duration.ZERO);
    aws.answer(
        "DeleteMessageBatch",
        200,
        "{\"Failed\":[{\"Id\":\"0\",\"SenderFault\":true,\"Code\":\"ReceiptHandleIsInvalid\"}]}");

    assertThatThrownBy(() -> events.taken(batch, soon()))
        .isInstanceOf(UfsException.class)
        .hasMessageContainingAll("Cannot delete", "ReceiptHandleIsInvalid");
  }

  @Test
  void aRedrivePolicyIsAWarning() {
    events.check(soon());
    assertThat(events.warning()).isEmpty();
    aws.answer("GetQueueAttributes", 200, "{\"Attributes\":{\"RedrivePolicy\":\"{}\"}}");

    events.check(soon());

    assertThat(events.warning().orElseThrow()).contains("remove the redrive policy");
    assertThat(aws.requests("GetQueueAttributes").get(0).body()).contains("RedrivePolicy");
  }

  @Test
  void aQueueThatDoesNotReportItsRetentionIsTrustedOnlyBriefly() {
    aws.answer("GetQueueAttributes", 200, "{}");

    assertThat(receiveOneOfAge(Duration.ofMinutes(20)).gap().orElseThrow())
        .contains("keeps messages for 600 s");
  }
}

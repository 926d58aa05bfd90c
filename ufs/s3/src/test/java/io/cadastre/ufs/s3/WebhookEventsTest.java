package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WebhookEventsTest {
  private static final String EVENT =
      """
      {"Records":[{"eventName":"s3:ObjectCreated:Put",
      "s3":{"bucket":{"name":"lake"},"object":{"key":"a"}}}]}
      """;

  @Test
  void itAcknowledgesNothingThatIsNotJournaled() {
    UfsSettings settings =
        UfsSettings.of(
            Map.of(
                S3Options.ENDPOINT,
                "http://127.0.0.1:1",
                S3Options.ANONYMOUS,
                "true",
                MountOption.WEBHOOK_SECRET,
                "secret-0123456789"));
    List<CompletableFuture<Void>> waiting;
    try (StoreEvents events =
        new UnderFileSystems().openEvents("s3://lake/", settings).orElseThrow()) {
      waiting = Stream.generate(() -> events.push(EVENT)).limit(10).toList();
      assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }
    assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
  }
}

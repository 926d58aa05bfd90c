package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FullWebhookTest {
  @Test
  void itRefusesAChangeUntilEarlierOnesAreJournaled() {
    S3Options options =
        S3Options.of(
            UfsSettings.of(Map.of("s3.endpoint", "http://127.0.0.1:1", "s3.anonymous", "true")),
            "s3",
            "bucket");
    String event = QueueServer.notification("ObjectCreated:Put", "bucket", "f");
    try (StoreEvents events = new WebhookEvents(UfsLocation.parse("s3://bucket/"), options)) {
      List<CompletableFuture<Void>> accepted =
          IntStream.range(0, 10_000).mapToObj(i -> events.push(event)).toList();

      assertThatThrownBy(() -> events.push(event).cancel(false))
          .isInstanceOfSatisfying(
              MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
      assertThat(accepted).noneMatch(CompletableFuture::isDone);

      StoreEvents.Batch batch = events.next("receiving", 1_000, StoreDeadline.afterMillis(60_000));
      events.taken(batch, StoreDeadline.afterMillis(60_000));
      assertThat(accepted).filteredOn(CompletableFuture::isDone).hasSameSizeAs(batch.changes());
      assertThat(events.push(event)).isNotDone();
    }
  }
}

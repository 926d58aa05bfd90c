package io.cadastre.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FullQueueTest {
  private final AtomicInteger attempts = new AtomicInteger();

  private CompletableFuture<Long> appendWithRefusals(ErrorCode code, int refusals) {
    return FullQueue.retry(
        () ->
            attempts.incrementAndGet() <= refusals
                ? CompletableFuture.failedFuture(new MetadataException(code, "refused"))
                : CompletableFuture.completedFuture(7L));
  }

  @Test
  void anAppendWaitsForRoom() {
    assertThat(appendWithRefusals(ErrorCode.BUSY, 3)).isCompletedWithValue(7L);
  }

  @Test
  void anEntryThatMayHaveBeenAppliedIsNotSentAgain() {
    assertThat(appendWithRefusals(ErrorCode.OUTCOME_UNKNOWN, 1)).isCompletedExceptionally();
    assertThat(attempts).hasValue(1);
  }
}

package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.time.Backoff;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Many concurrent syncs can fill the journal's queue. That must slow the leader's own work down,
 * and not fail it.
 */
final class FullQueue {
  private static final Backoff PAUSES = Backoff.ofMillis(2, 100);

  /** About ten seconds in total, because the caller may hold locks. */
  private static final int MAX_RETRIES = 100;

  private FullQueue() {}

  /** Repeats an append while the queue refuses it. An interrupt ends the wait, and stays set. */
  static CompletableFuture<Long> retry(Supplier<CompletableFuture<Long>> append) {
    CompletableFuture<Long> applied = append.get();
    for (int attempt = 0; attempt < MAX_RETRIES && isBusy(applied); attempt++) {
      try {
        Thread.sleep(PAUSES.millis(attempt));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
      applied = append.get();
    }
    return applied;
  }

  private static boolean isBusy(CompletableFuture<Long> applied) {
    return applied.isCompletedExceptionally()
        && applied
            .handle((index, failure) -> MetadataExceptions.unwrap(failure).code() == ErrorCode.BUSY)
            .join();
  }
}

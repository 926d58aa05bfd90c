package io.cadastre.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockSettings;
import io.cadastre.server.transaction.lock.LockTable;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LockedOutcomeTest {
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final LockTable table =
      new LockTable(
          1,
          new LockSettings(Duration.ofMillis(50), 10),
          new ManualTimeSource(),
          timer,
          Runnable::run);
  private final LockedPaths held =
      table.tryAcquire(LockRequest.forWrite(NamespacePath.of("/a"))).orElseThrow();
  private final CompletableFuture<Applied> answer = new CompletableFuture<>();
  private final LockedOutcome outcome = new LockedOutcome(held, answer);

  /** What whoever is answered finds. */
  private final AtomicReference<Boolean> lockedAtAnswer = new AtomicReference<>();

  LockedOutcomeTest() {
    answer.whenComplete((applied, failure) -> lockedAtAnswer.set(held.isHeld()));
  }

  @AfterEach
  void stop() {
    table.close();
    timer.shutdownNow();
  }

  @Test
  void whoeverIsAnsweredFindsThePathsFree() {
    Applied applied = new Applied(Done.getDefaultInstance(), 7, 1, List.of());
    outcome.done(applied);
    assertThat(answer).isCompletedWithValue(applied);
    assertThat(lockedAtAnswer).hasValue(false);
  }

  @Test
  void soDoesWhoeverIsRefused() {
    outcome.failed(new MetadataException(ErrorCode.BUSY, "later"));
    assertThat(Errors.of(answer)).isEqualTo(ErrorCode.BUSY);
    assertThat(lockedAtAnswer).hasValue(false);
  }

  @Test
  void whatMayStillTakeEffectStaysLockedUntilTheTermEnds() {
    outcome.unknown(InFlightOperations.unknown("lost"));
    assertThat(Errors.of(answer)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(held.isHeld()).isTrue();
    table.close();
    assertThat(held.isHeld()).isFalse();
  }
}

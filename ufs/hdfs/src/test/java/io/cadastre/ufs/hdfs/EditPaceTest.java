package io.cadastre.ufs.hdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.StoreDeadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EditPaceTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final EditPace pace = new EditPace(HOUR);

  @BeforeEach
  void readTheNewestEdits() {
    pace.afterNewestEdits(0);
    pace.taken(10);
  }

  private boolean isTurn() throws InterruptedException {
    return pace.awaitTurn(StoreDeadline.afterMillis(1));
  }

  @Test
  void aWaitingReadEndsThePauseAndPassesOnceItsEditsAreTaken() throws InterruptedException {
    assertThat(pace.reach(10, HOUR)).isCompletedWithValue(true);
    assertThat(isTurn()).isFalse();

    CompletableFuture<Boolean> read = pace.reach(12, HOUR);
    assertThat(isTurn()).isTrue();
    pace.taken(11);
    assertThat(read).isNotDone();
    pace.taken(12);
    assertThat(read).isCompletedWithValue(true);
  }

  @Test
  void aReadThatHasGivenUpCausesNoFurtherRequest() throws InterruptedException {
    assertThat(pace.reach(12, Duration.ofMillis(5)).join()).isFalse();

    assertThat(isTurn()).isFalse();
  }

  @Test
  void aReadDoesNotWaitForEditsThatTheNameNodeIsSlowToRead() throws InterruptedException {
    pace.afterNewestEdits(Duration.ofMinutes(1).toNanos());

    assertThat(pace.reach(12, Duration.ofMinutes(5))).isCompletedWithValue(false);
    assertThat(pace.reach(12, HOUR)).isNotDone();
    assertThat(isTurn()).isFalse();
  }

  @Test
  void aFailureEndsEveryWait() {
    CompletableFuture<Boolean> read = pace.reach(12, HOUR);

    pace.taken(-1);

    assertThat(read).isCompletedWithValue(false);
    assertThat(pace.reach(10, HOUR)).isCompletedWithValue(false);
  }
}

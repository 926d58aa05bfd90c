package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A CopyObject that outlasts its step, and perhaps its leader. The bucket's clock stands still. */
class LateCopiesTest {
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
  private final MemoryBucket bucket = new MemoryBucket(true, 404, now::get);
  private final MemoryS3 s3 = new MemoryS3(bucket);
  private UnderFileSystem store = s3.open("", Map.of());
  private String position = "";

  @AfterEach
  void stop() {
    store.close();
    s3.close();
  }

  private boolean step(Action action) {
    UfsStep.Result result =
        store.step(
            new UfsStep(action, "from", "to", position, false, () -> true),
            StoreDeadline.afterMillis(4_000));
    position = result.position();
    return result.finished();
  }

  private void startCopy() {
    bucket.writeLarge("from/f", "data", 120L << 20, Map.of());
    bucket.faults().copyRate(1_000_000);
    while (bucket.runningCopies() == 0) {
      assertThat(step(Action.COPY)).isFalse();
    }
  }

  private void changeLeader() {
    store.close();
    store = s3.open("", Map.of());
  }

  private void finish(Action action) {
    now.set(now.get().plus(Duration.ofHours(1)));
    for (int steps = 0; !step(action); steps++) {
      assertThat(steps).isLessThan(20);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUndoWaitsForTheCopyAndDeletesIt(boolean byNewLeader) {
    startCopy();
    if (byNewLeader) {
      changeLeader();
    }

    assertThat(step(Action.DELETE_COPIES)).isFalse();
    finish(Action.DELETE_COPIES);

    assertThat(bucket.objects("")).containsOnlyKeys("from/f");
  }

  @Test
  void aNewLeaderAdoptsTheCopyInsteadOfSendingAnother() {
    startCopy();
    changeLeader();

    assertThat(step(Action.COPY)).isFalse();
    assertThat(bucket.runningCopies()).isOne();
    finish(Action.COPY);
    finish(Action.DELETE_ORIGINALS);

    assertThat(bucket.objects("")).containsOnlyKeys("to/f");
  }
}

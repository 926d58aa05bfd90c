package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.StateHashResult;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How long the leader waits for hashes, with a stall limit of 60 s. */
class HashCollectorTest {
  private final HashCollector hashes = new HashCollector(0, 60_000);

  /** Whether the wait continues after this answer. */
  private boolean answer(long second, String node, String state, long progress) {
    long now = TimeUnit.SECONDS.toNanos(second);
    hashes.add(
        StateHashResult.newBuilder().setNode(node).setState(state).setProgress(progress).build(),
        now);
    return hashes.shouldWait(now);
  }

  @Test
  void aHashThatTakesHoursIsAwaitedWhileItProgresses() {
    for (long second = 0; second < 7_200; second += 30) {
      assertThat(answer(second, "m1", "PENDING", second)).isTrue();
    }
    assertThat(answer(7_200, "m1", "READY", 0)).isFalse();
  }

  @Test
  void aMemberThatStandsStillIsGivenUp() {
    answer(0, "m1", "PENDING", 7);
    assertThat(answer(59, "m1", "PENDING", 7)).isTrue();
    assertThat(answer(60, "m1", "PENDING", 7)).isFalse();
  }

  @Test
  void oneMissedAnswerDoesNotEndALongCheck() {
    answer(100, "m1", "PENDING", 7);
    assertThat(answer(102, "m1", "UNREACHABLE", 0)).isTrue();
    assertThat(answer(160, "m1", "UNREACHABLE", 0)).isFalse();
  }

  @Test
  void aMemberThatIsRemovedDuringTheCheckIsNotAwaited() {
    answer(0, "m1", "READY", 0);
    assertThat(answer(1, "m2", "UNKNOWN_INDEX", 0)).isTrue();

    hashes.retain(List.of("m1"));

    assertThat(answer(2, "m1", "READY", 0)).isFalse();
    assertThat(hashes.results()).extracting(StateHashResult::getNode).containsExactly("m1");
  }

  @Test
  void aMemberThatWasDownFromTheStartIsNotAwaited() {
    answer(0, "m1", "READY", 0);
    assertThat(answer(1, "m2", "UNREACHABLE", 0)).isTrue();
    assertThat(answer(5, "m2", "UNREACHABLE", 0)).isFalse();
  }
}

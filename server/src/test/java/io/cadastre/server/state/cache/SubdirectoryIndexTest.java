package io.cadastre.server.state.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.apply.AppliedChanges.Edge;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SubdirectoryIndexTest {
  private final SubdirectoryIndex index = new SubdirectoryIndex(3);

  private void report(long stateIndex, long parentId, String name) {
    index.add(List.of(new Edge(parentId, name.getBytes(UTF_8))), stateIndex - 1, stateIndex);
  }

  @Test
  void itKnowsNothingFromBeforeItsFirstBatch() {
    assertThat(index.since(1, 100)).isEmpty();
    report(10, 1, "a");
    assertThat(index.since(1, 8)).isEmpty();
    assertThat(index.since(1, 9)).contains(List.of("a"));
    assertThat(index.since(1, 10)).contains(List.of());
  }

  @Test
  void aNameThatIsReportedAgainTakesNoRoom() {
    report(1, 2, "other");
    LongStream.rangeClosed(2, 10).forEach(stateIndex -> report(stateIndex, 1, "a"));
    assertThat(index.since(1, 0)).contains(List.of("a"));
    assertThat(index.since(2, 0)).contains(List.of("other"));
  }

  @Test
  void itGivesNoResultThatWouldLackAForgottenName() {
    LongStream.rangeClosed(1, 4).forEach(stateIndex -> report(stateIndex, 1, "d" + stateIndex));
    assertThat(index.since(1, 0)).isEmpty();
    assertThat(index.since(1, 1)).contains(List.of("d2", "d3", "d4"));
  }
}

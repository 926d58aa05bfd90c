package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PreferredLeaderTest {
  private final List<String> successors = new ArrayList<>(List.of("m2", "m3"));
  private final Map<String, Integer> preferences = new HashMap<>(Map.of("m2", 5, "m3", 50));
  private final List<String> handedTo = new ArrayList<>();
  private long nanos = 7;
  private PreferredLeader task;

  @BeforeEach
  void create() {
    task =
        new PreferredLeader(
            10,
            () -> preferences,
            new PreferredLeader.Quorum() {
              @Override
              public List<String> successors() {
                return successors;
              }

              @Override
              public void handOver(String node) {
                handedTo.add(node);
              }
            },
            () -> nanos);
  }

  private void lookFor(Duration time) {
    for (long left = time.toSeconds(); left > 0; left -= 10) {
      task.look();
      nanos += Duration.ofSeconds(10).toNanos();
    }
  }

  @Test
  void whoIsPreferredLeadsOnceItHasBeenWellForAWhile() {
    lookFor(PreferredLeader.WELL_FOR);
    assertThat(handedTo).isEmpty();
    task.look();
    assertThat(handedTo).containsExactly("m3");
  }

  @Test
  void whoComesAndGoesDoesNotLead() {
    for (int i = 0; i < 20; i++) {
      lookFor(Duration.ofSeconds(50));
      successors.remove("m3");
      task.look();
      successors.add("m3");
    }
    assertThat(handedTo).isEmpty();
  }

  @Test
  void itIsNotTriedAgainAtOnce() {
    lookFor(PreferredLeader.WELL_FOR.plus(PreferredLeader.PAUSE));
    assertThat(handedTo).hasSize(1);
    lookFor(Duration.ofSeconds(20));
    assertThat(handedTo).hasSize(2);
  }

  @Test
  void aMasterThatIsNotPreferredIsLeftAlone() {
    preferences.put("m3", 10);
    lookFor(Duration.ofHours(1));
    preferences.clear();
    lookFor(Duration.ofHours(1));
    assertThat(handedTo).isEmpty();
  }
}

package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DirectoryHistoryTest {
  private static final Map<String, Long> OLD = Map.of("a", 1L, "b", 1L);
  private static final Map<String, Long> NEW = Map.of("c", 2L, "d", 2L);

  private final DirectoryHistory history = new DirectoryHistory();

  @Test
  void aMixOfTwoStatesIsRejected() {
    history.changed(OLD);
    history.changed(NEW);

    assertThat(history.explains(OLD)).isTrue();
    assertThat(history.explains(NEW)).isTrue();
    assertThat(history.explains(Map.of("a", 1L, "c", 2L, "d", 2L))).isFalse();
    assertThat(history.explains(Map.of("c", 2L))).isFalse();
  }

  @Test
  void aLookupExplainsOnlyItsNameAndOnlyBesideEarlierStates() {
    history.changed(OLD);
    history.touched(List.of("a"));
    history.changed(NEW);
    history.touched(List.of("c"));

    assertThat(history.explains(Map.of("a", 1L, "b", 1L, "c", 2L))).isTrue();
    assertThat(history.explains(Map.of("a", 1L, "b", 1L, "d", 2L))).isFalse();
    assertThat(history.explains(Map.of("a", 1L, "c", 2L, "d", 2L))).isFalse();
  }
}

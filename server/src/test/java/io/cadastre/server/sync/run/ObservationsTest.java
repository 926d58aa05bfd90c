package io.cadastre.server.sync.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a slow sync learns about the responses of others, within and past the memory bounds. */
class ObservationsTest {
  private static final NamespacePath TABLE = NamespacePath.of("/m/t");

  private final Observations observations = new Observations(2, 2);
  private final Object slow = new Object();
  private final Object fast = new Object();

  @BeforeEach
  void begin() {
    observations.begin(slow, 1, TABLE, true);
    observations.begin(fast, 1, TABLE, true);
  }

  private static Observation firstPage(String... names) {
    List<UfsStatus> entries = Stream.of(names).map(UfsStatus::impliedDirectory).toList();
    return Observation.ofPage(
        TABLE,
        false,
        "",
        entries.isEmpty() ? "" : entries.get(entries.size() - 1).name(),
        entries.stream().map(one -> new UfsFlatListing.Entry(one.name(), one)).toList());
  }

  private boolean isConfirmedAbsent(String path) {
    NamespacePath entry = NamespacePath.of(TABLE + "/" + path);
    return observations.since(slow, entry.parent(), 5).orElseThrow().stream()
        .anyMatch(other -> other.confirms(entry, null, status -> false));
  }

  @Test
  void aPageConfirmsAbsencesOnlyInItsRangeAndOutlivesItsRun() {
    observations.add(fast, firstPage("b", "d"), 5);
    observations.end(fast);

    assertThat(List.of("a", "c", "c/below")).allMatch(this::isConfirmedAbsent);
    assertThat(List.of("b", "b/below", "d", "e")).noneMatch(this::isConfirmedAbsent);
  }

  @Test
  void ownAndEarlierResponsesConfirmNothing() {
    observations.add(fast, firstPage("b"), 4);
    observations.add(slow, firstPage("b"), 5);

    assertThat(isConfirmedAbsent("a")).isFalse();
  }

  @Test
  void pastTheBoundOnEntriesAPageConfirmsItsWholeRange() {
    observations.add(fast, firstPage("a", "b", "c"), 5);

    assertThat(isConfirmedAbsent("b")).isTrue();
    assertThat(isConfirmedAbsent("d")).isFalse();
  }

  @Test
  void pastTheBoundOnResponsesOnlyLaterRequestsGetAnAnswer() {
    for (int index = 5; index <= 7; index++) {
      observations.add(fast, firstPage(), index);
    }

    assertThat(observations.since(slow, TABLE, 5)).isEmpty();
    assertThat(observations.since(slow, TABLE, 6).orElseThrow()).hasSize(2);
  }
}

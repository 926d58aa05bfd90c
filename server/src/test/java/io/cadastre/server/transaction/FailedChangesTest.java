package io.cadastre.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.OpenIntent;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedChangesTest {
  private final FailedChanges failed = new FailedChanges();

  @Test
  void onlyNewerFailuresAroundTheDirectoryAreFound() {
    add(5, "/t/older");
    add(7, "/source", "/t/new/destination");
    add(8, "/t-other");

    assertThat(since("/t", 5)).containsExactly("/t/new/destination");
    assertThat(since("/source/below", 6)).containsExactly("/source");
    assertThat(since("/t", 7)).isEmpty();
  }

  @Test
  void aFailureThatIsAddedOutOfOrderHidesNoOther() {
    add(9, "/t/a");
    add(7, "/t/b");

    assertThat(since("/t", 8)).contains("/t/a");
  }

  @Test
  void theWholeDirectoryIsInDoubtOnceANewerFailureIsForgotten() {
    add(1, "/t/a");
    for (int i = 0; i < FailedChanges.MAX_PATHS; i++) {
      add(2 + i, "/other");
    }

    assertThat(since("/t", 0)).containsExactly("/t");
    assertThat(since("/t", 1)).isEmpty();
  }

  private void add(long index, String... paths) {
    failed.add(OpenIntent.newBuilder().addAllPaths(List.of(paths)).build(), index);
  }

  private List<String> since(String directory, long index) {
    return failed.since(NamespacePath.of(directory), index).stream()
        .map(NamespacePath::toString)
        .toList();
  }
}

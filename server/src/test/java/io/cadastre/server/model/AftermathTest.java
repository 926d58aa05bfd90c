package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The invalidations that the model accepts although no change was given up. */
class AftermathTest {
  @Test
  void onlyAnIncompleteFileInTheSyncedSubtreeExplainsAnInvalidation() {
    Namespace namespace = new Namespace();
    namespace.apply(new Change.MakeFile("/a/open", true, false));
    namespace.apply(new Change.MakeFile("/a/done", true, true));
    namespace.apply(new Change.MakeFile("/b/open", true, false));
    List<Change> changes =
        List.of(
            new Change.Move("/a/open", "/a/moved", false),
            new Change.Move("/a/done", "/a/other", false),
            new Change.Move("/b/open", "/b/moved", false),
            new Change.MakeDirectory("/a/directory", false, 0755));

    assertThat(Aftermath.incompleteFiles(namespace, "/a", changes)).containsExactly("/a/open");
  }

  @Test
  void onlyForgettingAnIncompleteFileExplainsAnInvalidation() {
    Namespace namespace = new Namespace();
    namespace.apply(new Change.MakeFile("/open", false, false));
    namespace.apply(new Change.MakeFile("/done", false, true));
    Change forgotten = new Change.Remove("/open", false, true, Change.Condition.NONE);
    List<Change> changes =
        List.of(
            forgotten,
            new Change.Remove("/done", false, true, Change.Condition.NONE),
            new Change.Remove("/open", false, false, Change.Condition.NONE));

    assertThat(changes)
        .filteredOn(change -> Aftermath.forgetsIncompleteFile(namespace, change))
        .containsExactly(forgotten);
  }
}

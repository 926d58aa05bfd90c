package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The invalidations that the model accepts after a change beside a sync. */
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
}

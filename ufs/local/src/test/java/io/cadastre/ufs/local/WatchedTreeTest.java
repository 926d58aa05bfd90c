package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreEvents.Batch;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the kernel tells of a directory and all below it. */
class WatchedTreeTest {
  private static final UfsSettings SETTINGS = UfsSettings.of(Map.of(WatchedTree.EVENTS, "true"));

  @TempDir Path root;
  private StoreEvents events;
  private StorePlace place;

  @BeforeEach
  void start() throws IOException {
    Files.createDirectories(root.resolve("a/b"));
    String uri = root.toUri().toString();
    try (UnderFileSystem store = new UnderFileSystems().open(uri, SETTINGS)) {
      place = store.place(soon());
    }
    events = new UnderFileSystems().openEvents(uri, SETTINGS).orElseThrow();
    events.check(soon());
    Batch first = events.next("", 100, soon());
    assertThat(first.gap()).hasValue("inotify watches have just been set up");
    events.taken(first, soon());
  }

  @AfterEach
  void stop() {
    events.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(10_000);
  }

  /** Reads until all of these were told. */
  private void awaitTold(String... expected) {
    TreeSet<String> told = new TreeSet<>();
    StoreDeadline deadline = soon();
    while (!told.containsAll(List.of(expected))) {
      assertThat(deadline.expired()).as("told: %s", told).isFalse();
      Batch batch = events.next("x", 100, deadline);
      assertThat(batch.gap()).isEmpty();
      batch
          .changes()
          .forEach(change -> {
            String path = change.place().path().substring(place.path().length());
            told.add(change.scope() + " " + path);
          });
      events.taken(batch, deadline);
    }
  }

  @Test
  void whatHappensAnywhereBelowIsTold() throws IOException {
    Files.writeString(root.resolve("a/b/file"), "1");
    awaitTold("ENTRY /a/b/file");
    Files.createDirectories(root.resolve("a/new/deep"));
    awaitTold("SUBTREE /a/new");
    Files.writeString(root.resolve("a/new/deep/file"), "1");
    awaitTold("ENTRY /a/new/deep/file");
    Files.move(root.resolve("a/new"), root.resolve("moved"));
    awaitTold("SUBTREE /a/new", "SUBTREE /moved");
    Files.delete(root.resolve("moved/deep/file"));
    awaitTold("ENTRY /moved/deep/file");
  }

  @Test
  void eventsThatTheHostHasDroppedAreAGap() throws IOException {
    // A key keeps 512 events.
    for (int i = 0; i < 2_000; i++) {
      Files.createFile(root.resolve("f" + i));
    }
    StoreDeadline deadline = soon();
    Batch batch = events.next("x", 10_000, deadline);
    while (batch.gap().isEmpty()) {
      assertThat(deadline.expired()).isFalse();
      events.taken(batch, deadline);
      batch = events.next("x", 10_000, deadline);
    }
    assertThat(batch.gap()).hasValue("the inotify queue overflowed, and events were dropped");
    // Until it is taken it comes again.
    assertThat(events.next("x", 100, soon()).gap()).isPresent();
  }

  /** Reads up to the next gap; returns its reason. */
  private String awaitGap() {
    StoreDeadline deadline = StoreDeadline.afterMillis(60_000);
    while (true) {
      assertThat(deadline.expired()).isFalse();
      Batch batch = events.next("x", 100, StoreDeadline.afterMillis(1_000));
      events.taken(batch, deadline);
      if (batch.gap().isPresent()) {
        return batch.gap().get();
      }
    }
  }

  @Test
  void aRootThatIsDeletedAndCreatedAgainIsWatchedAfterAGap() throws IOException {
    for (String path : List.of("a/b", "a", "")) {
      Files.delete(root.resolve(path));
    }
    Files.createDirectory(root);

    assertThat(awaitGap()).isEqualTo("the root was replaced by another directory");
    Files.createFile(root.resolve("new"));
    awaitTold("ENTRY /new");
  }

  @Test
  void aRootThatIsRenamedAwayFailsUntilAnotherTakesItsPlace(@TempDir Path elsewhere)
      throws IOException {
    Files.move(root, elsewhere.resolve("old"));
    assertThatThrownBy(this::awaitGap).isInstanceOf(UfsException.class);
    Files.createDirectory(root);

    assertThat(awaitGap()).isEqualTo("the root was replaced by another directory");
    Files.createFile(root.resolve("new"));
    awaitTold("ENTRY /new");
  }

  /**
   * Covers {@code file.events=true} for a directory on NFS. The error says "inotify reports only
   * this host's changes". Remove the option and set a sync interval. The exit code is 4.
   */
  @Test
  @Tag("bad-input:events.network")
  void aFileSystemOfNoDiskOfThisHostIsRefused() {
    try (StoreEvents proc = new UnderFileSystems().openEvents("file:///proc", SETTINGS).get()) {
      assertThatThrownBy(() -> proc.check(soon()))
          .isInstanceOf(UfsException.class)
          .hasMessageContaining(
              "where inotify reports only this host's changes; remove the option file.events");
    }
  }
}

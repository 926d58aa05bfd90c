package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code cross-cluster resync} and {@code leave} as commands. London and Paris mount one store at
 * {@code /lake}. A test that writes to the store directly makes a change that nobody reports.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterCommandsTest {
  private static final long ABSENT = -1;

  private final String storeName = "shared-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(storeName);

  /** Paris mounts all of it at {@code /lossy}, London one directory. */
  private final MemoryStore lossy = MemoryStore.named(storeName + "-lossy");

  /** Like {@link #lossy}, at {@code /early}; it loses its files before the clusters first meet. */
  private final MemoryStore early = MemoryStore.named(storeName + "-early");

  private TestMaster london;
  private TestMaster paris;

  @BeforeAll
  void start(@TempDir Path directory) {
    store.write("stays", 1);
    london = start(directory, "london");
    paris = start(directory, "paris");
    IntStream.rangeClosed(0, 10).forEach(i -> lossy.write("dir/" + i, 1));
    london.client().mount("/lossy", lossy.uri() + "dir", MountOptions.DEFAULT);
    paris.client().mount("/lossy", lossy.uri(), MountOptions.DEFAULT);
    IntStream.rangeClosed(0, 10).forEach(i -> early.write("dir/" + i, 1));
    london.client().mount("/early", early.uri() + "dir", MountOptions.DEFAULT);
    paris.client().mount("/early", early.uri(), MountOptions.DEFAULT);
    shell(paris).run("fs", "find", "/early/dir").succeeds();
    IntStream.range(0, 10).forEach(i -> early.remove("dir/" + i));
  }

  private TestMaster start(Path directory, String name) {
    TestMaster master = TestMaster.in(directory.resolve(name)).caching().withHttp().start();
    master.client().mount("/lake", store.uri(), MountOptions.DEFAULT.withWritable(true));
    return master;
  }

  @BeforeEach
  void join() {
    run(london, "join", "--as", "london").succeeds();
    run(paris, "join", "--as", "paris", london.address()).succeeds();
    for (TestMaster master : List.of(london, paris)) {
      await().until(() -> run(master, "list").out().contains("CONNECTED"));
    }
  }

  @AfterAll
  void stop() {
    london.close();
    paris.close();
    MemoryStore.forget(storeName);
    MemoryStore.forget(storeName + "-lossy");
    MemoryStore.forget(storeName + "-early");
  }

  private static Shell shell(TestMaster master) {
    return new Shell(master.directory(), master.address());
  }

  private static Said run(TestMaster master, String... words) {
    return shell(master)
        .run(Stream.concat(Stream.of("cross-cluster"), Stream.of(words)).toArray(String[]::new));
  }

  private static long size(TestMaster master, String path) {
    try {
      return master.client().getStatus("/lake/" + path).value().getSize();
    } catch (MetadataException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND);
      return ABSENT;
    }
  }

  private List<Long> sizesInParis(String... paths) {
    return Stream.of(paths).map(path -> size(paris, path)).toList();
  }

  private void writeThrough(TestMaster master, String path) {
    master.client().createFile("/lake/" + path, FileOptions.DEFAULT);
    store.write(path, 1);
    master.client().completeFile("/lake/" + path, CompleteOptions.DEFAULT);
  }

  /** Loads a directory that was written to the store directly. */
  private void loadInParis(String directory) {
    shell(paris).run("fs", "load-metadata", "-R", "-F", "/lake/" + directory).succeeds();
  }

  @Test
  void resyncOfAClusterShowsUnreportedChanges() {
    String[] paths = {"all/changed", "all/removed", "all/added"};
    store.write("all/changed", 1);
    store.write("all/removed", 1);
    loadInParis("all");
    assertThat(sizesInParis(paths)).containsExactly(1L, 1L, ABSENT);
    store.write("all/changed", 2);
    store.remove("all/removed");
    store.write("all/added", 3);
    assertThat(sizesInParis(paths)).containsExactly(1L, 1L, ABSENT);

    Said said = run(paris, "resync", "london").succeeds();

    assertThat(said.out()).isEqualTo("Invalidated; the next access syncs: /early, /lake, /lossy\n");
    assertThat(sizesInParis(paths)).containsExactly(2L, ABSENT, 3L);
  }

  @Test
  void resyncOfAPathShowsUnreportedChangesOnlyThere() {
    String[] paths = {"some/dir/deep/file", "some/file", "some/other", "some/added"};
    Stream.of(paths).limit(3).forEach(path -> store.write(path, 1));
    loadInParis("some");
    assertThat(sizesInParis(paths)).containsExactly(1L, 1L, 1L, ABSENT);
    Stream.of(paths).forEach(path -> store.write(path, 2));

    assertThat(run(paris, "resync", "/lake/some/dir").succeeds().out()).contains("/lake/some/dir");
    assertThat(sizesInParis(paths)).containsExactly(2L, 1L, 1L, ABSENT);
    run(paris, "resync", "/lake/some/file").succeeds();
    assertThat(sizesInParis(paths)).containsExactly(2L, 2L, 1L, ABSENT);
    run(paris, "resync", "/lake/some/added").succeeds();
    assertThat(sizesInParis(paths)).containsExactly(2L, 2L, 1L, 2L);

    store.remove("some/dir");
    run(paris, "resync", "/lake/some/dir").succeeds();
    assertThat(sizesInParis("some/dir", "some/dir/deep/file")).containsExactly(ABSENT, ABSENT);
  }

  @Test
  void aFirstContactShowsEarlierDeletions() {
    assertThat(shell(paris).run("fs", "find", "/early/dir").succeeds().out()).hasLineCount(1);
  }

  @Test
  void resyncShowsUnreportedDeletions() {
    Shell shell = shell(paris);
    assertThat(shell.run("fs", "find", "/lossy/dir").succeeds().out()).hasLineCount(11);
    IntStream.range(0, 10).forEach(i -> lossy.remove("dir/" + i));

    run(paris, "resync", "/lossy/dir").succeeds();

    assertThat(shell.run("fs", "find", "/lossy/dir").succeeds().out()).hasLineCount(1);
  }

  @Test
  void afterLeaveNothingIsExchangedUntilTheClusterJoinsAgain() {
    assertThat(run(london, "leave").succeeds().out())
        .contains("has left its peer clusters")
        .doesNotContain("could not be reached");

    assertThat(run(london, "list").succeeds().out()).contains("has not joined any peer clusters");
    assertThat(run(paris, "list").succeeds().out()).contains("paris").doesNotContain("london");
    run(paris, "resync", "london").refuses(2, "'london' is not a known cluster");
    for (TestMaster master : List.of(london, paris)) {
      // These metrics exist while a master follows another cluster.
      await().until(() -> !master.http("/metrics").contains("{cluster="));
    }
    assertThat(size(paris, "from-london")).isEqualTo(ABSENT);
    assertThat(size(london, "from-paris")).isEqualTo(ABSENT);
    writeThrough(london, "from-london");
    writeThrough(paris, "from-paris");
    assertThat(size(paris, "from-london")).isEqualTo(ABSENT);
    assertThat(size(london, "from-paris")).isEqualTo(ABSENT);
    assertThat(paris.client().getStatus("/lake/stays").served().staleReason())
        .as("a cluster that has left is not out of contact")
        .isEmpty();

    join();
    await().until(() -> size(paris, "from-london") == 1 && size(london, "from-paris") == 1);
  }

  /**
   * Covers {@code cross-cluster resync} of an unknown cluster, the cluster itself, or a path
   * outside mounts. The error rejects the cluster (2), or says "The path is not on an active mount"
   * (4).
   */
  @Test
  @Tag("bad-input:cluster.resync")
  void resyncOfSomethingThatIsNeitherAClusterNorOnAMount() {
    run(paris, "resync", "londn")
        .refuses(2, "'londn' is not a known cluster; did you mean london?");
    run(paris, "resync", "paris").refuses(2, "paris is this cluster");
    run(paris, "resync", "/elsewhere").refuses(4, "not on an active mount", "/elsewhere");
    run(paris, "resync", "/lake/../x").refuses(2, "..");
    run(paris, "resync").refuses(2, "NAME|PATH");
  }

  /**
   * Covers {@code cross-cluster leave} with a name, or on a cluster that has not joined. The error
   * rejects the argument, or says that the cluster "cannot leave". The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.leave")
  void leaveWithANameOrASecondTime() {
    run(london, "leave", "paris").refuses(2, "paris");
    assertThat(run(paris, "list").succeeds().out()).contains("london");
    run(london, "leave").succeeds();
    run(london, "leave").refuses(2, "cannot leave");
  }
}

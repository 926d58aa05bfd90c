package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever reads or loads all below a path gets what the mounts there have, too. */
class MountsBelowTest {
  private final List<String> names = new ArrayList<>();
  private TestMaster master;
  private MetadataClient client;
  private Shell shell;

  @BeforeEach
  void start(@TempDir Path directory) {
    master =
        TestMaster.in(directory)
            .caching()
            .withInMemoryJournal()
            .with("cadastre.master.ufs.deadline", "500ms")
            .start();
    client = master.client();
    shell = new Shell(directory, master.address());
  }

  @AfterEach
  void stop() {
    names.forEach(name -> MemoryStore.named(name).faults().clear());
    master.close();
    names.forEach(MemoryStore::forget);
  }

  /** A store with one file, mounted there. */
  private MemoryStore mount(String path) {
    String name = "below-" + UUID.randomUUID();
    names.add(name);
    MemoryStore store = MemoryStore.named(name);
    store.write("dir/first", 1);
    client.mount(path, store.uri(), MountOptions.DEFAULT);
    return store;
  }

  private Said run(String... arguments) {
    return shell.run(arguments);
  }

  private List<String> paths(String top, ReadOptions options) {
    List<String> paths = new ArrayList<>();
    try (ListStream pages =
        client.list(top, ListOptions.DEFAULT.withRecursive(true).withRead(options))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(entry.getPath())));
    }
    return paths;
  }

  @Test
  void everyRecursiveCommandShowsWhatAMountBelowHasThatWasNeverLoaded() {
    client.createDirectory("/top");
    for (String command : List.of("ls -R", "find", "du", "count")) {
      String top = "/top/" + command.charAt(0);
      client.createDirectory(top);
      mount(top + "/m");
      List<String> words = new ArrayList<>(List.of("fs"));
      words.addAll(List.of(command.split(" ")));
      words.add(top);
      Said said = run(words.toArray(String[]::new)).succeeds();
      if (command.equals("count")) {
        assertThat(said.out()).containsPattern("\\b3\\b.*\\b1\\b");
      } else if (command.equals("du")) {
        assertThat(said.out()).matches("1 +/top/d/m\n");
      } else {
        assertThat(said.out()).as(command).contains("m/dir/first");
      }
    }
  }

  @Test
  void anIntervalAndAPolicyAboveAMountHoldForIt() {
    client.createDirectory("/top");
    MemoryStore store = mount("/top/m");
    run("fs", "ls", "-R", "/top").succeeds();
    store.write("second", 1);
    assertThat(run("fs", "ls", "-R", "/top").succeeds().out()).doesNotContain("second");
    assertThat(run("fs", "ls", "-R", "--sync-interval", "0", "/top").succeeds().out())
        .contains("second");
    store.write("third", 1);
    run("path-conf", "set", "/top", "cadastre.user.file.metadata.sync.interval=0").succeeds();
    assertThat(run("fs", "ls", "-R", "/top").succeeds().out()).contains("third");
    // What is said of the mount itself goes before what is said above it.
    run("path-conf", "set", "/top/m", "cadastre.user.file.metadata.sync.interval=-1").succeeds();
    run("fs", "ls", "-R", "/top").succeeds();
    store.write("fourth", 1);
    assertThat(run("fs", "ls", "-R", "/top").succeeds().out()).doesNotContain("fourth");
  }

  @Test
  void loadsAndDifferencesFromAboveAreOfAllMountsBelow() {
    client.createDirectory("/top");
    MemoryStore one = mount("/top/one");
    mount("/top/two");
    assertThat(run("fs", "load-metadata", "/top").refuses(4, "-R").out()).isEmpty();
    assertThat(run("fs", "diff", "-R", "/top").out()).contains("/top/one/dir", "/top/two/dir");
    LoadMetadataProgress loaded =
        client.loadMetadata("/top", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
    assertThat(loaded.getCreated()).isEqualTo(4);
    assertThat(loaded.getDirectories()).isEqualTo(4);
    assertThat(run("fs", "diff", "-R", "/top").succeeds().out()).isEmpty();
    one.remove("dir/first");
    assertThat(run("fs", "load-metadata", "-R", "-F", "/").succeeds().out()).contains("deleted 1");
  }

  @Test
  void mountsWithinMountsAndThoseRightBelowTheRootAreAllRead() {
    MemoryStore outer = mount("/outer");
    outer.mkdirs("a/b");
    run("fs", "ls", "-R", "/").succeeds();
    mount("/outer/a/b/inner");
    MemoryStore deep = mount("/outer/a/b/inner/deep");
    assertThat(paths("/", ReadOptions.DEFAULT))
        .contains(
            "/outer/dir/first", "/outer/a/b/inner/dir/first", "/outer/a/b/inner/deep/dir/first");
    outer.write("late", 1);
    deep.write("late", 1);
    assertThat(paths("/outer", ReadOptions.DEFAULT.withSyncIntervalMillis(0)))
        .contains("/outer/late", "/outer/a/b/inner/deep/late");
  }

  @Test
  void aMountThatFailsIsNamedAndStopsNoOther() {
    client.createDirectory("/top");
    MemoryStore bad = mount("/top/a");
    mount("/top/b");
    bad.faults().on(StoreOperation.LIST).fail(Kind.DENIED);
    Said load = run("fs", "load-metadata", "-R", "/top");
    load.refuses(7, "/top/a");
    assertThat(load.out()).contains("created 2");
    run("fs", "ls", "-R", "/top").refuses(3, "/top/a");
    Said known = run("fs", "ls", "-R", "--allow-stale", "/top").succeeds();
    assertThat(known.out()).contains("b/dir");
    assertThat(known.err()).contains("/top/a");
  }

  @Test
  void storesThatHangLetOthersBeReadWithinTheTimeOfTheCall() {
    client.createDirectory("/top");
    List<Gate> gates = new ArrayList<>();
    // More than are asked at a time.
    for (int i = 0; i < 12; i++) {
      gates.add(mount("/top/hangs" + i).faults().on(StoreOperation.LIST).pause());
    }
    mount("/top/well");
    client.loadMetadata("/top/well", ALL, progress -> {});
    ReadOptions known = ReadOptions.DEFAULT.withAllowStale(true).withSyncIntervalMillis(0);
    try (MetadataClient hasty =
        MetadataClient.builder()
            .masters(master.address())
            .user("admin")
            .callTimeout(Duration.ofSeconds(2))
            .build()) {
      assertThat(hasty.count("/top", known).value().getFiles()).isEqualTo(1);
      assertThat(hasty.count("/top", known).served().staleReason())
          .contains("/top/hangs0", "more mounts");
    } finally {
      gates.forEach(Gate::release);
    }
  }

  @Test
  void manyMountsAreLoadedThoughFewHaveRoomAtATime() {
    client.createDirectory("/top");
    for (int i = 0; i < 60; i++) {
      mount("/top/m" + i);
    }
    assertThat(client.count("/top").value().getFiles()).isEqualTo(60);
    assertThat(client.loadMetadata("/", ALL_AGAIN, progress -> {}).getFailed()).isZero();
  }
}

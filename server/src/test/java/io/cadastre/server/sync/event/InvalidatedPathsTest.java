package io.cadastre.server.sync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.codahale.metrics.Counter;
import io.cadastre.client.CountOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader compares what events have invalidated, before the next read needs it. */
class InvalidatedPathsTest {
  private static final String RATE = "cadastre.master.metadata.sync.invalidated.rate";
  private static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true).withForce(true);

  private final String name = "invalidated-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void fill(@TempDir Path directory) {
    for (String path : List.of("a/b/file", "a/other", "y/file", "z/file")) {
      store.write(path, 1);
    }
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .with(RATE, "1000")
            .with("cadastre.master.ufs.events.gap.pause", "0");
  }

  private void start() {
    master.start();
    client = master.client();
    Map<String, String> events = Map.of(MemoryUnderFileSystemFactory.EVENTS, "true");
    client.mount("/m", store.uri(), MountOptions.DEFAULT.withProperties(events));
    await().until(this::isFirstGapJournaled);
  }

  private boolean isFirstGapJournaled() throws Exception {
    try (AppliedView view = master.view()) {
      byte[] row = view.get(Family.EVENTS, KeyLayout.eventSource("memory:" + name));
      PutEventSource source = PutEventSource.parseFrom(row == null ? new byte[0] : row);
      return source.getGaps() == 1 && !source.getGapPending();
    }
  }

  private void startLoaded() {
    start();
    client.loadMetadata("/m", ALL, progress -> {});
    readTotals("/m");
    watch();
  }

  /** Syncs nothing itself. */
  private void readTotals(String path) {
    master.client().count(path, CountOptions.DEFAULT.withSkipSync(true));
  }

  private void watch() {
    for (StoreOperation operation : List.of(StoreOperation.STATUS, StoreOperation.LIST)) {
      store
          .faults()
          .on(operation)
          .matching(path -> asked.add(operation + " " + path))
          .run(() -> {});
    }
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  private void announce(String path) {
    int before = store.events().taken();
    store.events().changed(path, Scope.ENTRY);
    await().until(() -> store.events().taken() > before);
  }

  private void write(String path) {
    store.write(path, 1);
    announce(path);
  }

  /** Reads the rows directly, because any call would sync the path. */
  private boolean isKnown(String path) {
    try (AppliedView view = master.view()) {
      long id = InodeRow.ROOT_ID;
      for (String component : ("m/" + path).split("/", -1)) {
        byte[] row = view.get(Family.CHILDREN, KeyLayout.child(id, component));
        if (row == null) {
          return false;
        }
        id = InodeRow.id(row);
      }
      return true;
    }
  }

  private MountPoint mount() {
    try (AppliedView view = master.view()) {
      return view.mounts().at(NamespacePath.of("/m")).orElseThrow();
    }
  }

  private List<String> list(String path, boolean recursive) {
    List<String> paths = new ArrayList<>();
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRecursive(recursive))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(entry.getPath())));
    }
    return paths;
  }

  /** A pass visits a directory once, so the second file is found after the first pass has ended. */
  private void awaitAPass() {
    for (int pass = 0; pass < 2; pass++) {
      String last = "z/" + UUID.randomUUID();
      write(last);
      await().until(() -> isKnown(last));
    }
  }

  @Test
  void aNewDirectoryIsLoadedBelowADirectoryThatWasRenamed() {
    startLoaded();
    client.updateMount("/m", MountChanges.NONE.withWritable(true));
    client.rename("/m/a", "/m/moved", false);
    write("moved/b/new/file");
    awaitAPass();
    awaitAPass();
    assertThat(isKnown("moved/b/new/file")).isTrue();
  }

  @Test
  void directoriesAreSyncedConcurrently() {
    startLoaded();
    CountDownLatch arrived = new CountDownLatch(3);
    store
        .faults()
        .on(StoreOperation.STATUS)
        .matching(path -> path.endsWith("/new"))
        .run(() -> {
          arrived.countDown();
          await().until(() -> arrived.getCount() == 0);
        });
    List<String> paths = List.of("a/b/new", "y/new", "z/new");
    paths.forEach(path -> store.write(path, 1));
    synchronized (store.events()) {
      paths.forEach(path -> store.events().changed(path, Scope.ENTRY));
    }
    await().until(() -> paths.stream().allMatch(this::isKnown));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFlushDoesNotInvalidateAnEntryInAnOlderView(boolean listed) {
    master.with(RATE, "0");
    startLoaded();
    long id = client.getStatus("/m/y").value().getId();
    write("y/new");
    MarkBuffer buffer = new MarkBuffer(master.leadership(), new Counter());
    try (AppliedView view = master.view()) {
      StaleEntries invalid = new StaleEntries(view, buffer, id, DirectoryState.read(view, id));
      assertThat(invalid.names()).containsExactly("new");
      if (listed) {
        buffer.directory(
            id, PutSyncMark.Depth.CHILDREN, view.clusterMillis(), view.stateIndex(), 0);
      } else {
        buffer.entry(id, "new", view.stateIndex());
      }
      buffer.flush();
      await().until(() -> buffer.waiting() == 0);
      assertThat(invalid.names()).isEmpty();
    }
  }

  @Test
  void aFullBufferJournalsItsMarksWithoutAFlush() {
    startLoaded();
    long id = client.getStatus("/m/y").value().getId();
    int limit = MemoryBudget.ofProcess().items(MemoryBound.SYNC_MARKS);
    Counter journaled = new Counter();
    MarkBuffer buffer = new MarkBuffer(master.leadership(), journaled);

    for (int i = 0; i <= limit; i++) {
      buffer.entry(id, "name-" + i, 1);
    }

    await().until(() -> buffer.waiting() == 1);
    assertThat(journaled.getCount()).isEqualTo(limit);
  }

  @Test
  void anEntryWhoseMarkIsNoLongerRetainedIsInvalidOnlyInOlderViews() {
    master.with(RATE, "0");
    startLoaded();
    long id = client.getStatus("/m/y").value().getId();
    write("y/new");
    MarkBuffer buffer = new MarkBuffer(master.leadership(), new Counter());
    try (AppliedView older = master.view()) {
      buffer.entry(id, "new", older.stateIndex());
      buffer.flush();
      await().until(() -> buffer.waiting() == 0);
      for (int i = 0; i < 50_000; i++) {
        buffer.entry(id, "other-" + i, older.stateIndex());
      }
      buffer.flush();
      await().until(() -> buffer.waiting() == 0);
      assertThat(new StaleEntries(older, buffer, id, DirectoryState.read(older, id)).names())
          .containsExactly("new");
    }
    try (AppliedView view = master.view()) {
      assertThat(new StaleEntries(view, buffer, id, DirectoryState.read(view, id)).names())
          .isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEntryThatAnotherRunHasComparedIsNotLookedUpAgain(boolean recursive) {
    master.with(RATE, "0");
    startLoaded();
    write("y/first");
    write("y/second/file");
    duringLookup("y/first", () -> client.getStatus("/m/y/second"));
    assertThat(list("/m/y", recursive)).hasSize(recursive ? 4 : 3);
    assertThat(asked).containsOnlyOnce("STATUS y/second");
  }

  @Test
  void anEntryIsStillLookedUpIfItsDirectoryIsInvalidatedMeanwhile() {
    master.with(RATE, "0");
    startLoaded();
    write("y/first");
    write("y/second");
    duringLookup(
        "y/first",
        () -> {
          int before = store.events().taken();
          store.events().changed("y", Scope.SUBTREE);
          await().until(() -> store.events().taken() > before);
        });
    assertThat(list("/m/y", false)).hasSize(3);
  }

  private void duringLookup(String path, Runnable action) {
    store.faults().on(StoreOperation.STATUS).matching(path::equals).run(action);
  }

  @Test
  void changedEntriesAndNewDirectoriesAreSyncedBeforeTheFirstReader() {
    startLoaded();
    write("a/b/new");
    write("a/partition/hour/new");
    store.remove("a/other");
    announce("a/other");
    awaitAPass();

    assertThat(List.of("a/b/new", "a/partition/hour/new")).allMatch(this::isKnown);
    assertThat(isKnown("a/other")).isFalse();
    assertThat(asked).contains("STATUS a/b/new").doesNotContain("LIST a", "LIST a/b", "LIST y");
    asked.clear();
    assertThat(list("/m/a", true)).hasSize(6);
    assertThat(asked).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirstLoadWithoutForceIsNotRepeated(boolean inBackground) {
    start();
    readTotals("/m");
    watch();
    LoadOptions plain = LoadOptions.DEFAULT.withRecursive(true);
    if (inBackground) {
      long id = client.startLoad("/m", plain).value().getTaskId();
      await().until(() -> client.listTasks(id, 1).value().getTasks(0).getEndedMillis() > 0);
    } else {
      client.loadMetadata("/m", plain, progress -> {});
    }
    awaitAPass();
    assertThat(list("/m/a", true)).hasSize(3);
    assertThat(asked).containsOnlyOnce("LIST a/b");
  }

  @Test
  void directoriesThatWereNeverListedStayUnloaded() {
    start();
    list("/m/z", false);
    client.getStatus("/m/a");
    watch();
    write("a/new");
    write("y/new");
    awaitAPass();
    assertThat(asked).allMatch(request -> request.contains(" z"));
  }

  @Test
  void onlyAFeedATotalOrARecentReaderMakesAChangeWorthALookup() {
    start();
    client.loadMetadata("/m", ALL, progress -> {});
    client.feeds().create("/m/y", FeedOptions.DEFAULT);
    client.getStatus("/m/z/file");
    watch();

    List.of("a/b/unread", "a/unread", "y/new", "z/new").forEach(this::write);
    await().until(() -> isKnown("y/new") && isKnown("z/new"));
    write("z/later");
    await().until(() -> isKnown("z/later"));
    assertThat(asked).noneMatch(request -> request.contains(" a"));

    assertThat(client.exists("/m/a/unread").value()).isTrue();
    readTotals("/m/a/b");
    await().until(() -> isKnown("a/b/unread"));
  }

  @Test
  void totalsCatchUpWithAGapAboveThem() {
    start();
    client.loadMetadata("/m", ALL, progress -> {});
    readTotals("/m/a/b");
    store.write("a/b/new", 1);

    store.events().changed("", Scope.SUBTREE);

    await().until(() -> isKnown("a/b/new"));
  }

  @Test
  void aGapIsComparedAsAWhole() {
    startLoaded();
    store.write("y/unannounced", 1);
    store.events().lose("test");
    await().until(() -> isKnown("y/unannounced"));

    List.of("a/b/file", "a/other", "y/file", "y/unannounced", "z/file").forEach(store::remove);
    store.events().lose("test");
    await()
        .until(() -> Stream.of("a/b/file", "a/other", "y/file", "z/file").noneMatch(this::isKnown));
  }

  @Test
  void aFailingDirectoryIsRetriedAndDoesNotBlockTheOthers() {
    startLoaded();
    store.faults().clear();
    store.faults().on(StoreOperation.STATUS).under("a").fail(Kind.UNKNOWN);
    write("a/b/new");
    awaitAPass();
    assertThat(isKnown("a/b/new")).isFalse();
    assertThat(isKnown("a/b/file")).isTrue();

    store.faults().clear();
    await().until(() -> isKnown("a/b/new"));
  }

  @Test
  void aNewLeaderSyncsWhatIsLeftWithinTheRate() {
    master.with(RATE, "0");
    startLoaded();
    List<String> paths = List.of("a/1", "a/2", "a/3", "a/4", "a/b/1", "y/1");
    paths.forEach(this::write);
    assertThat(asked).isEmpty();

    master.stop();
    long begin = System.nanoTime();
    master.with(RATE, "2").start();
    readTotals("/m");
    await().until(() -> paths.stream().allMatch(this::isKnown));
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(2_500));
  }

  @Test
  void anInactiveMountIsComparedOnlyAfterItsActivation() {
    master.with(RATE, "0");
    startLoaded();
    write("a/new");
    setInactive(true);
    master.with(RATE, "1000").restart();
    readTotals("/m");
    await().until(() -> master.leadership() != null);
    await().during(Duration.ofMillis(1_200)).until(asked::isEmpty);
    setInactive(false);
    await().until(() -> isKnown("a/new"));
  }

  private void setInactive(boolean inactive) {
    try (AppliedView view = master.view()) {
      var row = view.storedMount(mount().mountId()).toBuilder().setInactive(inactive);
      master.journal(List.of(Records.of(row.build())));
    }
  }
}

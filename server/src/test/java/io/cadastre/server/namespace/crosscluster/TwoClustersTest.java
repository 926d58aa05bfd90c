package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedIterator;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.FeedJson;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters with one store: what one of them changes is soon right at the other. */
class TwoClustersTest {

  private final String name = "shared-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private TestMaster london;
  private TestMaster paris;

  @BeforeEach
  void start(@TempDir Path directory) {
    london =
        TestMaster.in(directory.resolve("london"))
            .caching()
            .with("cadastre.master.ufs.events.gap.pause", "100ms")
            .start();
    paris = TestMaster.in(directory.resolve("paris")).caching().withHttp().start();
    london.client().mount("/data", store.uri(), MountOptions.DEFAULT.withWritable(true));
    paris.client().mount("/lake", store.uri(), MountOptions.DEFAULT.withWritable(true));
  }

  @AfterEach
  void stop() {
    london.close();
    paris.close();
    MemoryStore.forget(name);
  }

  private static ClusterReport join(TestMaster master, String name, String... addresses) {
    return master
        .client()
        .admin()
        .clusters(
            ManageRequest.newBuilder()
                .setJoin(
                    JoinClusters.newBuilder().setName(name).addAllAddresses(List.of(addresses)))
                .build());
  }

  private static String state(TestMaster master) {
    ClusterReport report = master.client().admin().clusters(ManageRequest.getDefaultInstance());
    return report.getClustersCount() == 0 ? "" : report.getClusters(0).getState();
  }

  private void joinBoth() {
    join(london, "london");
    join(paris, "paris", london.address());
    await().until(() -> state(paris).equals("CONNECTED"));
    await().until(() -> state(london).equals("CONNECTED"));
    await().until(() -> !isLondonMissed());
  }

  /** Only for tests that wait for a silence, because a stall of this machine then is one too. */
  private void shortenSilence() {
    paris.with("cadastre.master.cross.cluster.silence", "1s").restart();
  }

  private boolean isLondonMissed() {
    ReadOptions known = ReadOptions.DEFAULT.withSyncIntervalMillis(-1);
    return !paris.client().exists("/lake", known).served().staleReason().isEmpty();
  }

  /** A join invalidates the mount, and its background sync could otherwise run at any time. */
  private void syncAfterJoin() {
    awaitLondon();
    paris.client().loadMetadata("/lake", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
    await().until(() -> paris.marksWaiting() == 0);
  }

  private void write(String path, long size) {
    london.client().createFile("/data/" + path, FileOptions.DEFAULT.withParents(true));
    store.write(path, size);
    london.client().completeFile("/data/" + path, CompleteOptions.DEFAULT);
  }

  /** One call, because the file can go between two. */
  private long size(String path) {
    try {
      return paris.client().getStatus("/lake/" + path).value().getSize();
    } catch (MetadataException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND);
      return -1;
    }
  }

  @Test
  void whatOneChangesTheOtherShowsAndNothingElseIsAskedFor() {
    write("a/file", 1);
    joinBoth();
    syncAfterJoin();
    assertThat(size("a/file")).isEqualTo(1);
    assertThat(size("a/new")).isEqualTo(-1);
    for (StoreOperation operation : List.of(StoreOperation.STATUS, StoreOperation.LIST)) {
      store.faults().on(operation).matching(path -> asked.add(path)).run(() -> {});
    }
    assertThat(size("a/file")).isEqualTo(1);
    assertThat(asked).isEmpty();
    write("a/new", 7);
    paris.client().admin().awaitCluster("london", london.stateIndex());
    assertThat(size("a/new")).isEqualTo(7);
    london.client().createDirectory("/data/b", DirectoryOptions.DEFAULT);
    london.client().rename("/data/a", "/data/b/a", false);
    await().until(() -> size("b/a/new") == 7);
    assertThat(size("a/file")).isEqualTo(-1);
    london.client().delete("/data/b", DeleteOptions.DEFAULT.withRecursive(true));
    await().until(() -> size("b/a/new") == -1);
  }

  @Test
  void anInvalidatedDirectoryIsDueAtThePeerWithTheStatusesOfItsFiles() {
    write("a/rewritten", 1);
    write("a/deleted", 1);
    joinBoth();
    assertThat(Stream.of("a/rewritten", "a/deleted", "a/new").map(this::size))
        .containsExactly(1L, 1L, -1L);
    store.write("a/rewritten", 2);
    store.remove("a/deleted");
    store.write("a/new", 3);

    london.client().invalidate(List.of("/data/a"), false);
    paris.client().admin().awaitCluster("london", london.stateIndex());

    assertThat(Stream.of("a/rewritten", "a/deleted", "a/new").map(this::size))
        .containsExactly(2L, -1L, 3L);
  }

  @Test
  void aChangeThatIsReportedAfterARenameAppearsAtTheDestination() throws Exception {
    joinBoth();
    paris.client().count("/lake");
    write("staging/old", 1);
    awaitLondon();
    assertThat(paris.client().count("/lake").value().getFiles()).isEqualTo(1);
    Gate slow = store.faults().on(StoreOperation.DELETE).times(1).pauseAfter();
    CompletableFuture<?> deleted =
        CompletableFuture.runAsync(
            () -> london.client().delete("/data/staging/old", DeleteOptions.DEFAULT));
    slow.awaitArrival();

    paris.client().rename("/lake/staging", "/lake/final", false);
    slow.release();
    deleted.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    awaitLondon();

    assertThat(size("final/old")).isEqualTo(-1);
  }

  @Test
  void aWatcherReceivesThePeersChanges() throws Exception {
    write("a/file", 1);
    joinBoth();
    paris.client().count("/lake");
    paris.client().feeds().create("/lake", FeedOptions.DEFAULT);
    FeedIterator watch = paris.client().feeds().watch("/lake", FeedStart.NOW);
    CompletableFuture<List<String>> received =
        CompletableFuture.supplyAsync(() ->
            Stream.generate(watch::next)
                .limit(3)
                .map(change -> FeedJson.kind(change) + " " + change.getPath())
                .toList());

    london.client().rename("/data/a", "/data/b", false);

    assertThat(received.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .containsExactlyInAnyOrder("deleted /lake/a", "created /lake/b", "created /lake/b/file");
  }

  @Test
  void theLastFileThatOneDeletesIsGoneAtTheOther() {
    joinBoth();
    write("only", 1);
    awaitLondon();
    assertThat(size("only")).isEqualTo(1);

    london.client().delete("/data/only", DeleteOptions.DEFAULT);
    awaitLondon();

    assertThat(size("only")).isEqualTo(-1);
  }

  @Test
  void eventsAndGapsThatOneReadsReachTheOther() {
    store.write("a/file", 1);
    london
        .client()
        .mount(
            "/watched",
            store.uri(),
            MountOptions.DEFAULT
                .withShared(true)
                .withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    await().until(() -> londonsGaps() == 1);
    joinBoth();
    syncAfterJoin();
    assertThat(size("a/file")).isEqualTo(1);

    store.write("a/file", 2);
    assertThat(size("a/file")).as("before the event").isEqualTo(1);
    store.events().changed("a/file", Scope.ENTRY);
    await().until(() -> size("a/file") == 2);

    store.write("a/file", 3);
    store.events().lose("the queue was purged");
    await().until(() -> size("a/file") == 3);

    store.remove("a");
    store.events().changed("a/file", Scope.REMOVED);
    await().until(() -> size("a/file") == -1 && size("a") == -1);
  }

  private long londonsGaps() {
    return london.client().listMounts().value().getMountsList().stream()
        .mapToLong(mount -> mount.getEvents().getGaps())
        .max()
        .orElseThrow();
  }

  private void awaitLondon() {
    paris.client().admin().awaitCluster("london", london.stateIndex());
  }

  @Test
  void whatIsChangedWhileTheOtherIsAwayIsMadeUpForWithoutAReset() {
    joinBoth();
    write("a/file", 1);
    await().until(() -> size("a/file") == 1);
    paris.kill();
    london.client().delete("/data/a/file", DeleteOptions.DEFAULT);
    write("a/file", 2);
    write("a/new", 3);
    paris.start();
    await().until(() -> size("a/file") == 2 && size("a/new") == 3);
    assertThat(
            paris
                .client()
                .admin()
                .clusters(ManageRequest.getDefaultInstance())
                .getClusters(0)
                .getResets())
        .isZero();
  }

  @Test
  void aRecoveredClusterKeepsItsNeighbours() {
    joinBoth();
    write("before", 1);
    await().until(() -> size("before") == 1);
    assertThat(size("lost")).isEqualTo(-1);
    london.kill();
    // As if the entries that tell of it were lost.
    store.write("lost", 2);
    new Shell(london.directory(), london.address())
        .run("quorum", "recover", "--yes", "--dir", london.directory().resolve("data").toString())
        .succeeds();
    london.start();
    await().until(() -> size("lost") == 2);
    assertThat(size("after")).isEqualTo(-1);
    write("after", 3);
    await().until(() -> size("after") == 3 && state(london).equals("CONNECTED"));
    // So the old masters cannot make the neighbour use their addresses again.
    await()
        .until(() ->
            paris
                    .client()
                    .admin()
                    .clusters(ManageRequest.getDefaultInstance())
                    .getClusters(0)
                    .getEntry()
                    .getVersion()
                >= ClusterRegistry.firstVersion(2));
  }

  /** Waits for so long a series of fresh answers. A stall of this machine begins it again. */
  private void awaitContactFor(Duration span) {
    AtomicLong since = new AtomicLong(System.nanoTime());
    AtomicLong last = new AtomicLong(since.get());
    await()
        .until(() -> {
          boolean fresh = paris.client().getStatus("/lake/file").served().staleReason().isEmpty();
          long now = System.nanoTime();
          if (now - last.getAndSet(now) > span.toNanos() / 3 || !fresh) {
            since.set(now);
          }
          return now - since.get() >= span.toNanos();
        });
  }

  @Test
  void answersSayThatTheOtherIsOutOfContact() {
    shortenSilence();
    paris.client().setPolicy("/lake", Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
    joinBoth();
    write("file", 1);
    await().until(() -> size("file") == 1);
    // A cluster that has nothing to tell stays in contact, however short the silence is set.
    awaitContactFor(Duration.ofMillis(1_500));

    london.kill();
    await()
        .until(() ->
            paris
                .client()
                .getStatus("/lake/file")
                .served()
                .staleReason()
                .contains("london, which shares the store, is unreachable"));
    london.start();
    await().until(() -> paris.client().getStatus("/lake/file").served().staleReason().isEmpty());
  }

  @Test
  void aMountThatNeverExpiresIsExactWhileTheOtherIsOutOfContact() {
    shortenSilence();
    store.write("file", 1);
    assertThat(size("file")).isEqualTo(1);
    store.write("file", 2);
    assertThat(size("file")).as("nobody is missed").isEqualTo(1);
    joinBoth();
    await().until(() -> size("file") == 2);

    london.kill();
    // After a stall, a last message of London can end the first silence.
    await().during(Duration.ofMillis(1_500)).until(this::isLondonMissed);
    store.write("file", 3);

    assertThat(size("file")).isEqualTo(3);
  }

  @Test
  void aPeerAloneLeavesAMountExact() {
    paris.exact().restart();
    joinBoth();
    write("file", 1);
    awaitLondon();
    assertThat(size("file")).isEqualTo(1);

    store.write("file", 2);

    assertThat(size("file")).isEqualTo(2);
  }

  /**
   * Covers {@code cross-cluster forget} of a connected cluster. The error says to run {@code
   * cadastre cross-cluster leave} on that cluster instead. The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.connected")
  void aClusterThatIsConnectedIsNotForgotten() {
    joinBoth();
    assertThatThrownBy(() ->
            paris.client().admin().clusters(ManageRequest.newBuilder().setForget("london").build()))
        .hasMessageContaining("london is connected; run `cadastre cross-cluster leave` there");
    assertThat(state(paris)).isEqualTo("CONNECTED");
    assertThat(paris.http("/metrics"))
        .contains(
            "cadastre_clusters_behind_millis{cluster=\"london\"}",
            "cadastre_clusters_silent_millis{cluster=\"london\"}",
            "cadastre_clusters_changes_received{cluster=\"london\"}");
  }
}

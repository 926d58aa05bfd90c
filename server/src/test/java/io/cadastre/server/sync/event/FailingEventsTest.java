package io.cadastre.server.sync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases of failing events that the simulation's {@code EventsRun} does not have. */
class FailingEventsTest {
  private static final String PREFIX = "cadastre.master.ufs.events.";

  @TempDir private Path directory;
  private final String name = "failing-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private TestMaster master;
  private MetadataClient client;

  private String sampleRequests = "1";
  private String maxDelay = "200ms";

  /** Only samples correct the namespace, because a failing source leaves this interval in force. */
  private void startCaching(String sampleInterval) {
    start(sampleInterval);
    client.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
  }

  private void start(String sampleInterval) {
    store.write("a/file", 1);
    store.write("b/file", 1);
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .with(PREFIX + "max.delay", maxDelay)
            .with(PREFIX + "sample.requests", sampleRequests)
            .with(PREFIX + "sample.interval", sampleInterval)
            .start();
    client = master.client();
    client.mount(
        "/m",
        store.uri(),
        MountOptions.DEFAULT.withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    await().until(() -> mount().getEvents().getGapMillis() > 0);
    store.events().changed("a/file", Scope.ENTRY);
    awaitState("working");
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  private MountEntry mount() {
    return client.listMounts().value().getMountsList().stream()
        .filter(mount -> mount.getPath().equals("/m"))
        .findFirst()
        .orElseThrow();
  }

  private void awaitState(String state) {
    await().until(() -> mount().getEvents().getState().equals(state));
  }

  private boolean isListed(String path) {
    NamespacePath entry = NamespacePath.of(path);
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list(entry.parent().toString(), ListOptions.DEFAULT)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries.stream().anyMatch(status -> status.getName().equals(entry.name()));
  }

  private void missAChange(String path) {
    store.write(path, 1);
    client.getStatus("/m/" + path, ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    awaitState("failing");
  }

  @Test
  void anySyncFindsTheFailureWhichOutlastsARestart() {
    start("0");
    missAChange("a/silent");
    assertThat(mount().getCondition())
        .startsWith("EVENTS: ")
        .contains("no event reported within 200ms", "check-mount")
        .doesNotContain("silent");
    assertThat(mount().getEvents().getMissed()).isEqualTo(1);

    master.restart();
    client = master.client();
    store.write("b/silent", 1);
    assertThat(isListed("/m/b/silent")).isTrue();
  }

  @Test
  void aNewDirectoryIsEvidenceUnlessAllItsFilesMayBeUndeleted() {
    store
        .setFlat(true)
        .setDirectories(false)
        .setTraits(
            new StoreTraits(
                StoreKind.OBJECT_STORE,
                1_000,
                Set.of(),
                Set.of(StoreTraits.SilentChange.UNDELETE)));
    maxDelay = "2s";
    startCaching("0");
    store.clock(() -> 1_000).write("a/undeleted/file", 1);
    store.clock(() -> System.currentTimeMillis() + 60_000).write("b/new/file", 1);
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    awaitState("failing");
    assertThat(mount().getEvents().getMissed()).isEqualTo(1);
  }

  @Test
  void samplesWorkTheirWayThroughALargeDirectoryOfASubtree() {
    store.write("t/data/tmp/old", 1);
    IntStream.range(0, 4_000).forEach(i -> store.write("t/data/f" + i, 1));
    store.setPageEntries(1_000);
    sampleRequests = "10";
    startCaching("10ms");
    store.write("t/data/f1a", 1);
    await().until(() -> client.count("/m/t").value().getFiles() == 4_002);
  }

  @Test
  void aBacklogExcusesASourceOnlyForItsDelay() {
    start("0");
    store.events().stayBehind();
    missAChange("a/late");
    assertThat(mount().getEvents().getMissed()).isEqualTo(1);
  }

  @Test
  void aMountWithinAnotherIsVerifiedAndFallsBackToo() {
    start("0");
    client.mount("/second", store.uri(), MountOptions.DEFAULT.withShared(true));
    await()
        .until(() ->
            client.listMounts().value().getMountsList().stream().allMatch(MountEntry::hasEvents));
    assertThat(isListed("/second/a/file")).isTrue();
    assertThat(isListed("/second/b/file")).isTrue();

    store.write("a/silent", 1);
    client.getStatus("/second/a/silent", ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    awaitState("failing");

    store.write("b/silent", 1);
    assertThat(isListed("/second/b/silent")).isTrue();
  }

  @Test
  void aChangeThatWaitsForItsEventOutlastsTheLeader() {
    maxDelay = "2s";
    start("0");
    store.write("a/silent", 1);
    client.getStatus("/m/a/silent", ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    await()
        .until(() -> {
          try (AppliedView view = master.view()) {
            PutEventSource row = EventRows.all(view).get(0);
            return row.getSuspectPath().equals("/m/a/silent") || row.getMissed() > 0;
          }
        });

    master.restart();
    client = master.client();

    awaitState("failing");
  }

  @Test
  void samplesReachEveryDirectoryThatIsRead() {
    IntStream.range(0, 40).forEach(i -> store.write("t/" + i + "/file", 1));
    startCaching("10ms");
    store.write("t/17/silent", 1);

    await()
        .until(() ->
            IntStream.range(0, 40).filter(i -> isListed("/m/t/" + i + "/silent")).count() == 1);
  }

  @Test
  void aPositiveIntervalStaysWhileTheSourceIsFailing() {
    startCaching("0");
    missAChange("a/silent");
    store.write("b/silent", 1);
    assertThat(isListed("/m/b/silent")).isFalse();
  }

  @Test
  void aSourceThatCannotBeReadFailsUntilItCan() {
    start("0");
    store.events().fail(new UfsException(UfsException.Kind.DENIED, "no access"));
    awaitState("failing");
    store.write("b/silent", 1);
    assertThat(isListed("/m/b/silent")).isTrue();

    store.events().changed("b/silent", Scope.ENTRY);
    store.events().fail(null);
    awaitState("working");
  }

  @Test
  void aSampleFindsANewFileAtTheEndOfALargeDirectory() {
    IntStream.range(0, 2_000).forEach(i -> store.write("landing/f" + i, 1));
    startCaching("50ms");
    store.write("landing/g", 1);

    await().until(() -> isListed("/m/landing/g"));
    awaitState("failing");
  }

  @Test
  void samplesWorkTheirWayThroughALargeDirectory() {
    IntStream.range(0, 4_000).forEach(i -> store.write("landing/f" + i, 1));
    store.setPageEntries(1_000);
    sampleRequests = "3";
    startCaching("10ms");
    store.write("landing/f7a", 1);

    await().until(() -> isListed("/m/landing/f7a"));
  }

  @Test
  void aWatcherGetsAChangeWithoutAnEvent() {
    start("50ms");
    client.feeds().create("/m", FeedOptions.DEFAULT);
    String position =
        client.feeds().read("/m", FeedStart.NOW, 1, Duration.ZERO).value().getPosition();
    store.write("a/silent", 1);

    await()
        .until(() ->
            client
                .feeds()
                .read("/m", position, 10, Duration.ofSeconds(1))
                .value()
                .getChangesList()
                .stream()
                .anyMatch(change -> change.getPath().equals("/m/a/silent")));
  }
}

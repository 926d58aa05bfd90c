package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static java.util.concurrent.CompletableFuture.runAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.EffectiveProperty;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mount shows what its store has, unless its owner has chosen a cache. */
class ExactMountsTest {
  private static final String KEYS = "cadastre.user.file.metadata.";
  private static final String INTERVAL = KEYS + "sync.interval";
  private static final ReadOptions CACHED = ReadOptions.DEFAULT.withSyncIntervalMillis(-1);
  private static final ListOptions RECURSIVE = ListOptions.DEFAULT.withRecursive(true);
  private static final MountOptions WITH_EVENTS =
      MountOptions.DEFAULT.withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true"));

  private final String innerName = "inner-" + UUID.randomUUID();
  private final MemoryStore inner = MemoryStore.named(innerName);
  private final AtomicInteger written = new AtomicInteger();
  private SyncFixture sync;

  @BeforeEach
  void create(@TempDir Path directory) {
    sync = new SyncFixture(directory);
    sync.master.exact();
    sync.store.write("t/a/keep", 1);
    sync.store.write("t/b/keep", 1);
    inner.write("keep", 1);
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    inner.faults().clear();
    sync.close();
    MemoryStore.forget(innerName);
  }

  /** Whether a listing shows a file that another program writes after the previous listing. */
  private boolean isExact(String directory, MemoryStore store, String prefix) {
    sync.names(directory);
    String name = "new-" + written.incrementAndGet();
    store.write(prefix + name, 1);
    return sync.names(directory).contains(name);
  }

  private boolean isExact() {
    return isExact("/m/t", sync.store, "t/");
  }

  private EffectiveProperty interval(String path) {
    return sync.client.effectivePolicy(path).value().getPropertiesList().stream()
        .filter(property -> property.getKey().equals(INTERVAL))
        .findFirst()
        .orElseThrow();
  }

  private static List<FileStatus> list(MetadataClient client, String path, ListOptions options) {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list(path, options)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries;
  }

  private FileStatus listed(String directory, String name, ListOptions options) {
    return list(sync.client, directory, options).stream()
        .filter(entry -> entry.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void awaitEvents(String state) {
    await()
        .until(() ->
            sync.client.listMounts().value().getMounts(0).getEvents().getState().equals(state));
  }

  @Test
  void aMountWithoutSettingsIsExact() {
    sync.start();
    assertThat(isExact()).isTrue();
    assertThat(sync.exists("/m/t/_SUCCESS")).isFalse();
    sync.store.write("t/_SUCCESS", 0);
    sync.store.remove("t/a/keep");
    assertThat(sync.exists("/m/t/_SUCCESS")).isTrue();
    assertThat(sync.exists("/m/t/a/keep")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "sync.interval, -1, -1",
    "sync.interval, 1h, 1h",
    "load.type, NEVER, -1",
    "sync.schedule, 12h, 1d"
  })
  void aChoiceAppliesToItsMountAlone(String key, String value, String interval) {
    sync.start();
    sync.client.mount("/m/inner", inner.uri(), MountOptions.DEFAULT);
    sync.load("/m", ALL);
    sync.client.setPolicy("/m", Map.of(KEYS + key, value));

    assertThat(interval("/m/t").getValue()).isEqualTo(interval);
    assertThat(isExact()).isFalse();
    assertThat(isExact("/m/inner", inner, "")).as("a mount below").isTrue();

    sync.client.unmount("/m/inner");
    sync.client.unmount("/m");
    sync.client.mount("/m", inner.uri(), MountOptions.DEFAULT);
    assertThat(isExact("/m", inner, "")).as("a later mount").isTrue();
  }

  @Test
  void aPolicyOutsideMountsAppliesToAllBelow() {
    sync.start();
    sync.client.mount("/m/inner", inner.uri(), MountOptions.DEFAULT);
    sync.client.setPolicy("/", Map.of(INTERVAL, "1h"));
    sync.client.setPolicy("/m", Map.of(INTERVAL, "0"));

    assertThat(isExact()).isTrue();
    assertThat(isExact("/m/inner", inner, "")).isFalse();
    assertThat(interval("/m/inner").getOrigin()).isEqualTo("policy /");
  }

  @Test
  void theLoadTypeNeverInACallSendsNoRequest() {
    sync.start();
    long before = sync.store.requests(StoreOperation.STATUS);
    assertThat(sync.isKnown("/m/t")).isFalse();
    assertThat(sync.store.requests(StoreOperation.STATUS)).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "-1, true", "1h, false"})
  void eventsAreACacheOnlyWhileTheyWork(String interval, boolean exactOtherwise) {
    sync.with("cadastre.master.ufs.events.max.delay", "1h").start(WITH_EVENTS);
    if (!interval.isEmpty()) {
      sync.client.setPolicy("/m", Map.of(INTERVAL, interval));
    }
    await()
        .until(() -> sync.client.listMounts().value().getMounts(0).getEvents().getGapMillis() > 0);
    assertThat(isExact()).as("unproven").isEqualTo(exactOtherwise);

    sync.store.events().changed("t/a/keep", Scope.ENTRY);
    awaitEvents("working");
    assertThat(isExact()).as("working").isFalse();

    sync.store.events().fail(new UfsException(UfsException.Kind.DENIED, "no access"));
    sync.with("cadastre.master.ufs.events.max.delay", "200ms").master.restart();
    awaitEvents("failing");
    assertThat(isExact()).as("failing").isEqualTo(exactOtherwise);
  }

  @ParameterizedTest
  @CsvSource({"/m/t/a, false", "/m/t/a/keep, false", "/m/t, true"})
  void aCallersOwnCacheDoesNotKeepARevokedPermission(String path, boolean recursive) {
    sync.start();
    MetadataClient bob = sync.client.withCaller(new CallerIdentity("bob", List.of()));
    for (ReadOptions lax : List.of(CACHED, ReadOptions.DEFAULT.withLoadType(LoadType.NEVER))) {
      sync.store.attributes("t/a", null, null, 0755);
      ListOptions options = ListOptions.DEFAULT.withRecursive(recursive);
      assertThat(list(bob, path, options)).isNotEmpty();
      sync.store.attributes("t/a", null, null, 0700);

      assertThatThrownBy(() -> list(bob, path, options.withRead(lax)))
          .isInstanceOfSatisfying(
              MetadataException.class,
              error -> assertThat(error.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
    }
  }

  @Test
  void aChildCountIsShownOnlyIfTheReadHasComparedIt() {
    sync.start();
    sync.client.createDirectory("/plain/one", DirectoryOptions.DEFAULT.withParents(true));
    sync.load("/m", ALL);
    sync.store.write("t/a/more", 1);

    assertThat(listed("/m/t", "a", ListOptions.DEFAULT).getChildCount()).isEqualTo(-1);
    assertThat(sync.stat("/m/t/a").getChildCount()).isEqualTo(-1);
    assertThat(listed("/", "m", ListOptions.DEFAULT).getChildCount()).isEqualTo(-1);
    assertThat(listed("/", "plain", ListOptions.DEFAULT).getChildCount()).isEqualTo(1);
    assertThat(listed("/m/t", "a", RECURSIVE).getChildCount()).isEqualTo(2);
    assertThat(listed("/m/t", "a", ListOptions.DEFAULT.withRead(CACHED)).getChildCount())
        .isEqualTo(2);
    assertThat(listed("/m/t/a", "keep", ListOptions.DEFAULT).getChildCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aListingShowsTheModesOfMountPointsAndOfTheDirectoriesAbove(boolean recursive) {
    sync.start();
    sync.names("/m/t");
    sync.client.mount("/m/t/inner", inner.uri(), MountOptions.DEFAULT);
    ListOptions options = ListOptions.DEFAULT.withRecursive(recursive);
    inner.attributes("", null, null, 0710);
    sync.store.attributes("t", null, null, 0711);

    assertThat(listed("/m/t", "inner", options).getMode()).isEqualTo(0710);
    assertThat(listed("/m", "t", options).getMode()).isEqualTo(0711);
  }

  @Test
  void aMountPointWhoseStoreHangsDoesNotFailTheListingOfItsParent() {
    sync.with("cadastre.master.ufs.deadline", "10m").start();
    sync.client.mount("/inner", inner.uri(), MountOptions.DEFAULT);
    Gate hung = inner.faults().on(StoreOperation.STATUS).pause();

    try (ListStream pages = sync.client.list("/", ListOptions.DEFAULT)) {
      var page = pages.next();
      assertThat(page.entries()).extracting(FileStatus::getName).containsExactly("inner", "m");
      assertThat(page.served().staleReason()).contains("/inner");
    } finally {
      hung.release();
    }
  }

  @Test
  void anIdleWatchPausesForEachPageOfItsComparison() {
    sync.store.setFlat(true).setDirectories(false).setOwnership(false);
    sync.store.setPageEntries(1_000);
    sync.store.setTraits(new StoreTraits(StoreKind.OBJECT_STORE, 1_000, Set.of(), Set.of()));
    IntStream.range(0, 8_000).forEach(i -> sync.store.write("t/a/f" + i, 1));
    sync.start().load("/m", ALL);
    sync.client.feeds().create("/m", FeedOptions.DEFAULT);
    long before = pages();
    String position =
        sync.client.feeds().read("/m", FeedStart.NOW, 1, Duration.ZERO).value().getPosition();
    long comparison = pages() - before;

    before = pages();
    sync.client.feeds().read("/m", position, 1, Duration.ofSeconds(4));

    assertThat(pages() - before).isPositive().isLessThanOrEqualTo(comparison);
  }

  private long pages() {
    return sync.store.requests(StoreOperation.FLAT_PAGE) + sync.store.requests(StoreOperation.PAGE);
  }

  private List<String> files(String path) {
    return list(sync.client, path, RECURSIVE).stream()
        .filter(entry -> entry.getKind() == InodeKind.FILE)
        .map(FileStatus::getPath)
        .toList();
  }

  @Test
  void aLoadAppliesTheWholeOfEachListing() {
    sync.start().client.setPolicy("/m", Map.of(INTERVAL, "-1"));
    sync.load("/m", ALL);
    sync.store.move("t/a/keep", "t/a/compacted");

    sync.load("/m", ALL);

    assertThat(sync.names("/m/t/a")).containsExactly("compacted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "load", "schedule"})
  void aSyncThatAFailoverCutsShortLeavesItsSubtreeDue(String origin) {
    sync.with("cadastre.master.metadata.sync.mark.delay", "0")
        .with("cadastre.master.metadata.sync.batch.records", "1")
        .with("cadastre.master.ufs.deadline", "10m");
    sync.store.write("t/z/deep/keep", 1);
    sync.start().client.setPolicy("/m", Map.of(INTERVAL, "-1"));
    sync.load("/m", ALL);
    await().until(() -> sync.master.marksWaiting() == 0);
    sync.store.move("t/z/deep/keep", "t/b/moved");
    Gate last = sync.store.faults().on(StoreOperation.LIST).at("t/z/deep").pause();
    MetadataClient once = sync.client.withRetries(false);
    var unused =
        runAsync(
            switch (origin) {
              case "read" -> () -> list(once, "/m", RECURSIVE.withRead(AT_ONCE));
              case "load" -> () -> once.startLoad("/m", ALL);
              default -> () -> once.setPolicy("/m", Map.of(KEYS + "sync.schedule", "1s"));
            });
    last.awaitArrival();
    await().until(() -> sync.isKnown("/m/t/b/moved"));

    sync.master.kill();
    sync.store.faults().clear();
    last.release();
    // The next leader's own run does not get to see that the file has gone.
    Gate resumed = sync.store.faults().on(StoreOperation.LIST).at("t/z/deep").times(1).pause();
    if (origin.equals("read")) {
      resumed.release();
    }
    sync.master.start();

    await().until(() -> origin.equals("read") || resumed.hasArrival());
    await().untilAsserted(() -> assertThat(files("/m/t/z")).isEmpty());
    resumed.release();
  }
}

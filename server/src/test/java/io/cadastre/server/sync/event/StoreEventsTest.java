package io.cadastre.server.sync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.tools.QuorumRecovery;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryEvents;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store tells of is compared at the next access, and nothing else is. */
class StoreEventsTest {
  private static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true).withForce(true);

  private final String name = "events-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private final MemoryEvents events = store.events();
  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start(@TempDir Path directory) {
    store.write("a/b/file", 1);
    store.write("a/other", 1);
    store.write("z/file", 1);
    master = TestMaster.in(directory).with("cadastre.master.ufs.events.gap.pause", "100ms");
    master.withHttp().start();
    client = master.client();
    client.mount(
        "/m",
        store.uri(),
        MountOptions.DEFAULT
            .withWritable(true)
            .withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    client.createDirectory("/deep", DirectoryOptions.DEFAULT);
    client.mount("/deep/a", store.uri() + "a", MountOptions.DEFAULT.withShared(true));
    await().until(() -> source().getGaps() == 1 && !source().getGapPending());
    load();
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  /** Only the audit corrects the namespace, because the mounts keep a positive interval. */
  private TestMaster auditing(String interval) {
    return master
        .with("cadastre.master.ufs.events.compare.interval", interval)
        .with("cadastre.master.ufs.events.max.delay", "1s")
        .with("cadastre.user.file.metadata.sync.interval", "1h");
  }

  @Test
  void anAuditGivesAnEventItsWholeDelay() throws Exception {
    store.write("z/late", 1);
    auditing("100ms").with("cadastre.master.ufs.events.max.delay", "1h").restart();
    await().until(() -> source().getSuspectPath().equals("/m/z/late"));
    assertThat(source().getFailure()).isEmpty();
    assertThat(source().getMissed()).isZero();
  }

  private void load() {
    client.loadMetadata("/m", ALL, progress -> {});
    client.loadMetadata("/deep/a", ALL, progress -> {});
    for (StoreOperation operation : List.of(StoreOperation.STATUS, StoreOperation.LIST)) {
      store
          .faults()
          .on(operation)
          .matching(path -> asked.add(operation + " " + path))
          .run(() -> {});
    }
  }

  private PutEventSource source() throws InvalidProtocolBufferException {
    try (AppliedView view = master.view()) {
      byte[] row = view.get(Family.EVENTS, KeyLayout.eventSource("memory:" + name));
      return row == null ? PutEventSource.getDefaultInstance() : PutEventSource.parseFrom(row);
    }
  }

  private MountEntry mounted() {
    return client.listMounts().value().getMountsList().stream()
        .filter(mount -> mount.getPath().equals("/m"))
        .findFirst()
        .orElseThrow();
  }

  /** Tells of a change and waits until it is journaled. */
  private void tell(String path, Scope scope) {
    int before = events.taken();
    events.changed(path, scope);
    await().until(() -> events.taken() > before);
    asked.clear();
  }

  private List<String> listAll(String path) {
    List<String> paths = new ArrayList<>();
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(entry.getPath())));
    }
    return paths;
  }

  private List<String> keptChanges() throws InvalidProtocolBufferException {
    List<String> kept = new ArrayList<>();
    try (AppliedView view = master.view();
        RowCursor rows = view.scan(Family.CHANGES, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        StoreChanged change = StoreChanged.parseFrom(rows.value());
        kept.add(change.getPath() + (change.getBelow() ? "/*" : ""));
      }
    }
    return kept;
  }

  @Test
  void aRecoveredClusterShowsWhatLostEventsReportedAndReadsNewOnes() throws Exception {
    master.stop();
    // As if the event was consumed, and the entry with its invalidation was lost.
    store.write("a/lost", 1);
    QuorumRecovery recovery = new QuorumRecovery(master.directory().resolve("data"));
    recovery.recover(recovery.preview());
    master.start();
    await().until(() -> source().getGaps() > 0 && !source().getGapPending());
    assertThat(listAll("/m")).contains("/m/a/lost");

    store.write("z/new", 1);
    tell("z/new", Scope.ENTRY);
    assertThat(listAll("/m")).contains("/m/z/new");
  }

  @Test
  void oneChangeCostsOneLookupOnEachMountThatHasIt() throws Exception {
    store.write("a/new", 7);
    tell("a/new", Scope.ENTRY);
    assertThat(listAll("/m")).contains("/m/a/new");
    assertThat(listAll("/deep")).contains("/deep/a/new");
    assertThat(asked).containsExactly("STATUS a/new", "STATUS a/new");
    asked.clear();
    tell("elsewhere/x", Scope.ENTRY);
    listAll("/deep");
    assertThat(asked).isEmpty();
    assertThat(keptChanges()).endsWith("a/new", "elsewhere/x");
    assertThat(source().getMountIdsCount()).isEqualTo(1);
  }

  @Test
  void aNewLeaderGoesOnWhereTheLastOneWas() throws Exception {
    tell("z/file", Scope.ENTRY);
    master.stop();
    store.write("z/file", 2);
    events.changed("z/file", Scope.ENTRY);
    master.start();
    await().until(() -> events.taken() == 2);
    assertThat(client.getStatus("/m/z/file").value().getSize()).isEqualTo(2);
    assertThat(source().getGaps()).isEqualTo(1);
    assertThat(source().getChanges()).isEqualTo(2);
  }

  @Test
  void whereEventsAreMissingAllIsComparedOnce() throws Exception {
    tell("z/file", Scope.ENTRY);
    master.stop();
    store.write("a/b/missed", 1);
    events.changed("a/b/missed", Scope.ENTRY);
    events.trim();
    master.start();
    await().until(() -> source().getGaps() == 2 && !source().getGapPending());
    assertThat(source().getGapReason()).isEqualTo("trimmed");
    assertThat(keptChanges()).endsWith("/*");
    assertThat(listAll("/m")).contains("/m/a/b/missed");
    asked.clear();
    listAll("/m");
    assertThat(asked).isEmpty();
  }

  @Test
  void whatNoEventHasToldOfIsFoundAndCounted() throws Exception {
    master.stop();
    auditing("2s").start();
    store.write("a/b/untold", 1);
    store.write("z/told", 1);
    events.changed("z/told", Scope.ENTRY);
    await().until(() -> source().getMissed() == 1);
    assertThat(mounted().getEvents().getMissed()).isEqualTo(1);
    await().untilAsserted(() -> assertThat(listAll("/m")).contains("/m/a/b/untold", "/m/z/told"));
    long compared = source().getComparedMillis();
    await().until(() -> source().getComparedMillis() > compared);
    assertThat(source().getMissed()).isEqualTo(1);
  }

  /** Changes the store without events while the master is down, and waits for the next audit. */
  private void auditAfter(Runnable change) throws Exception {
    long compared = source().getComparedMillis();
    master.stop();
    change.run();
    asked.clear();
    auditing("400ms").start();
    await().until(() -> source().getComparedMillis() > compared);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_001})
  void anAuditCollectsNothingBelowADirectoryThatIsNotLoaded(int moreKnown) throws Exception {
    store.setFlat(true);
    IntStream.range(0, moreKnown).forEach(i -> store.mkdirs("z/" + i));
    load();

    auditAfter(() -> IntStream.range(0, 50).forEach(i -> store.write("new/deep/" + i, 1)));

    assertThat(source().getMissed()).isEqualTo(1);
    assertThat(keptChanges()).endsWith("new/*");
    assertThat(asked).noneMatch(request -> request.startsWith("LIST new"));
    assertThat(listAll("/m/new")).contains("/m/new/deep/49");
  }

  @Test
  void anAuditKeepsABoundedNumberOfDifferences() throws Exception {
    int files = 3 * AuditFindings.MAX_CHANGES;

    auditAfter(() -> IntStream.range(0, files).forEach(i -> store.write("z/" + i, 1)));

    assertThat(source().getMissed()).isBetween(1_000L, 2L * AuditFindings.MAX_CHANGES);
    assertThat(keptChanges()).endsWith("/*");
    assertThat(client.exists("/m/z/9999").value()).isTrue();
  }

  @Test
  void anAuditFindsAFileThatIsRememberedAsAbsent() throws Exception {
    auditing("400ms").restart();
    events.lose("a test");
    await().until(() -> source().getGaps() == 2 && !source().getGapPending());
    assertThat(client.exists("/m/z/untold").value()).isFalse();

    store.write("z/untold", 1);

    await().until(() -> client.exists("/m/z/untold").value());
  }

  @Test
  void anAuditFindsADeletedSubtree() throws Exception {
    IntStream.range(0, 20).forEach(i -> store.write("z/" + i, 1));
    load();

    auditAfter(() -> store.remove("z"));

    assertThat(listAll("/m")).noneMatch(path -> path.startsWith("/m/z"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEmptiedRootIsEmptyAfterAGap(boolean flat) {
    store.setFlat(flat);
    store.remove("a");
    store.remove("z");
    tell("", Scope.SUBTREE);

    assertThat(listAll("/m")).isEmpty();
  }

  @Test
  void theWarningAndTheBacklogOfASourceAreShown() {
    events.warn("z is not watched");
    tell("a/other", Scope.ENTRY);
    assertThat(mounted().getCondition()).endsWith("may be incomplete: z is not watched");
    assertThat(master.http("/metrics")).contains("cadastre_events_backlog{source=\"memory:");
    events.warn(null);
    tell("a/other", Scope.ENTRY);
    assertThat(mounted().getCondition()).isEmpty();
  }

  /**
   * Covers one event source more than {@code cadastre.master.ufs.events.sources.max}. The error
   * says "a cluster reads at most N event sources", with the remedies. Nothing is mounted or
   * changed. The exit code is 2.
   */
  @Test
  @Tag("bad-input:events.limit")
  void aSourceOverTheLimitIsRefusedOrReportedAndReadOnceThereIsRoom() {
    List<String> names = List.of(name + "-second", name + "-third");
    Map<String, String> events = Map.of(MemoryUnderFileSystemFactory.EVENTS, "true");
    MountOptions watched = MountOptions.DEFAULT.withProperties(events);
    String third = MemoryStore.named(names.get(1)).uri();
    try {
      client.mount("/second", MemoryStore.named(names.get(0)).uri(), watched);
      master.with("cadastre.master.ufs.events.sources.max", "1").restart();
      client = master.client();
      String unread = names.get(0) + " cannot be read: a cluster reads at most 1 event sources";
      await().until(() -> master.http("/health").contains(unread));

      assertThatThrownBy(() -> client.mount("/third", third, watched))
          .hasMessageContainingAll(names.get(1), "cadastre.master.ufs.events.sources.max");
      client.mount("/third", third, MountOptions.DEFAULT);
      assertThatThrownBy(() -> client.updateMount("/third", MountChanges.NONE.withSet(events)))
          .hasMessageContaining("cadastre.master.ufs.events.sources.max");

      client.unmount("/m");
      await().until(() -> !master.http("/health").contains(unread));
    } finally {
      names.forEach(MemoryStore::forget);
    }
  }

  /**
   * Covers a queue whose events never concern a mounted path. {@code fs mounts} and {@code /health}
   * warn that it may be the wrong event source.
   */
  @Test
  @Tag("bad-input:events.elsewhere")
  void aSourceThatNeverNamesAMountIsDoubted() {
    PutEventSource.Builder row = PutEventSource.newBuilder().setName("queue").setChanges(10);
    assertThat(new EventStanding(row.build()).problem())
        .isEqualTo(
            "none of the 10 changes that queue reported is under a mount; check that it is the right event source");
    assertThat(new EventStanding(row.setMountedChanges(1).build()).problem()).isEmpty();
  }

  /**
   * Covers a queue that denies access or is deleted while it is in use. {@code fs mounts} and
   * {@code /health} show EVENTS and the cause. Reading resumes when the queue is available again.
   */
  @Test
  @Tag("bad-input:events.refused")
  void aSourceThatFailsSaysWhyAndGoesOn() throws Exception {
    events.fail(new UfsException(UfsException.Kind.DENIED, "no access to the queue"));
    await().until(() -> source().getProblem().equals("no access to the queue"));
    assertThat(mounted().getCondition())
        .startsWith("EVENTS: ")
        .endsWith("cannot be read: no access to the queue");
    assertThat(mounted().getEvents().getGaps()).isEqualTo(1);
    assertThat(master.http("/health")).contains("cannot be read: no access to the queue");
    store.write("z/late", 1);
    events.changed("z/late", Scope.ENTRY);
    events.fail(null);
    await().until(() -> source().getProblem().isEmpty());
    assertThat(listAll("/m")).contains("/m/z/late");
    client.unmount("/m");
    await().until(() -> source().getName().isEmpty());
  }

  @Test
  void whatIsToldOfADirectoryThatIsBeingMadeIsFoundInIt() throws Exception {
    store
        .faults()
        .on(StoreOperation.CREATE_DIRECTORY)
        .at("z/dir")
        .run(() -> events.changed("z/dir/inside", Scope.ENTRY));
    client.createDirectory("/m/z/dir", DirectoryOptions.DEFAULT);
    store.write("z/dir/inside", 1);
    await().until(() -> events.taken() == 1);
    assertThat(client.exists("/m/z/dir/inside").value()).isTrue();
    assertThat(listAll("/m/z")).contains("/m/z/dir/inside");
  }
}

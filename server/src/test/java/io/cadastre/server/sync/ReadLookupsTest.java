package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.Records;
import io.cadastre.server.namespace.replica.ReadNeed;
import io.cadastre.server.namespace.replica.ReadPass;
import io.cadastre.server.namespace.replica.Recency;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.cache.CheckedBlocks;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.testing.Lookups;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A read of a fresh path on a mount looks up at most the path's own row, and nothing of its
 * ancestors. Counting the lookups makes a regression fail without any timing.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReadLookupsTest {
  private static final String NEVER_AGAIN = "/m/never";
  private static final String HOURLY = "/m/hourly";
  private static final String DIRECTORY = "/db/table/day=1";
  private static final String FILE = DIRECTORY + "/part-0.parquet";

  private static final int COLD_FILES = 20;

  private SyncFixture sync;
  private Lookups lookups;

  @BeforeAll
  void start(@TempDir Path directory) {
    sync = new SyncFixture(directory);
    for (String top : List.of("never", "hourly", "events", "closed", "delta", "iceberg")) {
      sync.store.write(top + FILE, 1);
    }
    sync.store.write("events/db/table/day=2/part-0.parquet", 1);
    for (int i = 0; i < COLD_FILES; i++) {
      sync.store.write("never" + DIRECTORY + "/cold-" + i, 1);
    }
    sync.store.write("iceberg/db/table/metadata/README", 1);
    sync.start(MountOptions.DEFAULT.withWritable(true));
    lookups = new Lookups(sync.master.raft().store()::viewReads);
    sync.client.setPolicy(HOURLY, Map.of("cadastre.user.file.metadata.sync.interval", "1h"));
    sync.load("/m", ALL_AGAIN);
    // A short listing relies on journaled marks, and the leader journals them with a delay.
    await()
        .until(() ->
            !sync.master
                .reads()
                .mayNeedSync(
                    need(
                        NEVER_AGAIN + DIRECTORY,
                        SyncDepth.CHILDREN,
                        SyncOptions.getDefaultInstance())));
  }

  @AfterAll
  void stop() {
    sync.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {NEVER_AGAIN, HOURLY})
  void statAndExistsLookUpOnlyTheRowOfADirectory(String top) {
    lookups.assertAtMost(0, () -> sync.stat(top + FILE));
    lookups.assertAtMost(0, () -> sync.exists(top + FILE));
    lookups.assertAtMost(1, () -> sync.stat(top + DIRECTORY));
  }

  @Test
  void theFirstStatOfAFileTakesOneLookup() {
    AtomicInteger next = new AtomicInteger();
    String cold = NEVER_AGAIN + DIRECTORY + "/cold-";
    sync.stat(NEVER_AGAIN + FILE);
    assertThat(lookups.of(() -> sync.stat(cold + 0))).isPositive();
    lookups.assertAtMost(1, () -> sync.stat(cold + next.incrementAndGet() % COLD_FILES));
  }

  @ParameterizedTest
  @ValueSource(strings = {NEVER_AGAIN, HOURLY})
  void anAbsentPathTakesALookupOnlyIfItsParentIsAbsentToo(String top) {
    String absent = top + DIRECTORY + "/_SUCCESS";
    lookups.assertAtMost(0, () -> sync.exists(absent));
    lookups.assertAtMost(0, () -> assertRefused(() -> sync.stat(absent), ErrorCode.NOT_FOUND));
    lookups.assertAtMost(1, () -> sync.exists(absent + "/below/it"));
  }

  @ParameterizedTest
  @ValueSource(strings = {NEVER_AGAIN, HOURLY})
  void aListingTakesTwoLookupsAndItsScan(String top) {
    lookups.assertAtMost(3 + CheckedBlocks.OWN_SCANS, () -> sync.names(top + DIRECTORY));
  }

  /** The change is refused when it is planned, so that no write adds to the count. */
  @ParameterizedTest
  @ValueSource(strings = {NEVER_AGAIN, HOURLY})
  void aMutationChecksItsPathAndItsParentWithOneLookupEach(String top) {
    String existing = "/existing-" + NamespacePath.of(top).name();
    sync.client.createDirectory(existing);
    long outside = lookups.of(() -> createExisting(existing));
    lookups.assertAtMost(outside + 2, () -> createExisting(top + DIRECTORY));
  }

  private void createExisting(String path) {
    assertRefused(() -> sync.client.createDirectory(path), ErrorCode.ALREADY_EXISTS);
  }

  @ParameterizedTest
  @ValueSource(strings = {NEVER_AGAIN + DIRECTORY, "/m/iceberg/db/table"})
  void theTableRuleAddsNoLookup(String directory) {
    lookups.assertAtMost(1, () -> assertThat(syncsForEngine(directory)).isFalse());
  }

  @Test
  void aDirectoryIsATableExactlyWhileItHasALog() {
    String path = "/m/delta" + DIRECTORY;
    assertThat(syncsForEngine(path)).isFalse();
    sync.client.createDirectory("/m/delta/db/table/_delta_log");
    assertThat(syncsForEngine(path)).isTrue();
    sync.client.rename("/m/delta/db/table/_delta_log", "/m/delta/db/table/old", false);
    assertThat(syncsForEngine(path)).isFalse();
  }

  /** The view could otherwise have the creates of the load, and not yet its deletes. */
  @Test
  void aListingThatWasFoundFreshIsNotAnsweredAfterALoadHasBegunToChangeIt() {
    sync.store.write("changing/old", 1);
    sync.load("/m/changing", SyncFixture.ALL_AGAIN);
    ReplicaReads reads = sync.master.reads();
    Map<ReadNeed, ReadPass> checked = new HashMap<>();
    for (SyncDepth depth : List.of(SyncDepth.CHILDREN, SyncDepth.ALL)) {
      ReadNeed need =
          need("/m/changing", depth, SyncOptions.newBuilder().setIntervalMillis(-1).build());
      checked.put(need, reads.ready(need, () -> null).join());
    }
    sync.store.write("changing/new", 1);

    sync.load("/m/changing", SyncFixture.ALL_AGAIN);

    checked.forEach((need, pass) -> assertThat(reads.coveredView(need, pass)).isEmpty());
  }

  /** Whether a read that asks for fresh tables, as Hadoop's and Python's do, goes to the store. */
  private boolean syncsForEngine(String path) {
    ReadNeed need =
        need(path, SyncDepth.SELF, SyncOptions.newBuilder().setFreshTables(true).build());
    return sync.master.reads().ready(need, () -> null).join().state() == null;
  }

  private static ReadNeed need(String path, SyncDepth depth, SyncOptions options) {
    long now = System.nanoTime();
    return new ReadNeed(
        Recency.of(CallRequest.getDefaultInstance()),
        User.ADMINISTRATION,
        new Query(NamespacePath.of(path), depth, options),
        now,
        now + TimeUnit.MINUTES.toNanos(1));
  }

  @Test
  void invalidationsCostNoLookupInOtherDirectoriesOrForOtherNames() {
    long busy = sync.stat("/m/events/db/table/day=2").getId();
    Runnable event =
        () ->
            sync.master.journal(
                List.of(
                    Records.invalidEntry(
                        busy, "new.parquet".getBytes(UTF_8), sync.master.stateIndex() + 1)));
    lookups.assertAtMost(0, event, () -> sync.stat("/m/events" + FILE));
    lookups.assertAtMost(0, () -> sync.stat("/m/events/db/table/day=2/part-0.parquet"));
  }

  /** The freshness check resolves a path without permission checks, and the read reuses that. */
  @Test
  void aReusedResolutionDoesNotBypassPermissions() {
    sync.client.setAttributes("/m/closed/db", AttributeChanges.NONE.mode(0700));
    MetadataClient stranger = sync.client.withCaller(new CallerIdentity("stranger", List.of()));
    for (String path : List.of("/m/closed" + FILE, "/m/closed/db/absent")) {
      sync.exists(path);
      assertRefused(() -> stranger.getStatus(path), ErrorCode.PERMISSION_DENIED);
      assertRefused(() -> stranger.exists(path), ErrorCode.PERMISSION_DENIED);
    }
    assertThat(stranger.exists("/m/closed/db").value()).isTrue();
  }

  private static void assertRefused(Runnable call, ErrorCode code) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}

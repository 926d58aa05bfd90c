package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.apply.KeyRows;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.journal.apply.SkippedRows;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.journal.raft.storage.LogSegments;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.FeedChangeRow;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.PutToken;
import io.cadastre.journal.record.proto.SkippedRow;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.record.proto.UpdateIntent;
import io.cadastre.journal.record.proto.WriteLease;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.testing.TotalsWalk;
import io.cadastre.journal.tools.JournalStat;
import io.cadastre.journal.tools.JournalVerify;
import io.cadastre.journal.tools.VerifyReport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data of each format level, written once and kept: every later version must open it and reach the
 * recorded state hash. {@code format-N/storage} is the storage directory of a single master (with a
 * checkpoint in place of its live store), {@code format-N/state-hash} what it held.
 *
 * <p>Never regenerate it to make a test pass: data like this is on users' disks. A new format level
 * gets a folder of its own; running this class once with {@code
 * -Dcadastre.golden.regenerate=<folder>} writes it.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class GoldenFormatTest {
  private static final StoreSettings SETTINGS = new StoreSettings(8 << 20, 4 << 20, 16 << 20);

  /** Directories of the root, from format level 8 on. */
  private static final Map<String, Acl> ACLS =
      Map.of(
          "acl-access", Acl.parse("user:carol:---,group::r-x,group:audit:r-x"),
          "acl-default", Acl.parse("default:user::rwx,default:group::r-x,default:other::---"),
          "acl-unreadable", Acl.unreadable("permission denied"));

  private static final RetainedRows.Name RETAINED = RetainedRows.Name.of(92_000, "t/gone", false);

  @TempDir Path directory;
  private Path storage;
  private StateHash recorded;

  private void copy(String format) throws Exception {
    Path golden = Path.of("src/test/resources/format-" + format);
    storage = directory.resolve("storage");
    TestFiles.copy(golden.resolve("storage"), storage);
    String[] words = Files.readString(golden.resolve("state-hash")).strip().split(" ");
    recorded = new StateHash(words[0], Long.parseLong(words[1]));
  }

  /** All that were landed: each level, and what came to it later. */
  static Stream<String> formats() {
    return Stream.of(
        "1",
        "2",
        "3",
        "4",
        "4-entries",
        "4-changes",
        "4-peers",
        "4-events",
        "4-tokens",
        "5",
        "6",
        "7",
        "8",
        "9",
        "10",
        "11",
        "12",
        "12-kept",
        "13",
        "13-hidden",
        "14",
        "14-retained",
        "15");
  }

  private static int level(String format) {
    return Integer.parseInt(format.split("-")[0]);
  }

  @Test
  void everyLevelHasData() {
    assertThat(formats().mapToInt(GoldenFormatTest::level).max()).hasValue(FormatVersion.LEVEL);
  }

  @ParameterizedTest
  @MethodSource("formats")
  void theStoredStateIsReadAsItWas(String format) throws Exception {
    copy(format);
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      assertThat(StateHash.of(store)).isEqualTo(recorded);
    }
  }

  @ParameterizedTest
  @MethodSource("formats")
  void theToolsFindItWhole(String format) throws Exception {
    copy(format);
    VerifyReport report = JournalVerify.verify(storage);
    assertThat(report.findings()).isEmpty();
    assertThat(report.checked())
        .containsEntry("state hash", recorded.hash())
        .containsEntry("rows", Long.toString(recorded.rows()));
    JournalStat stat = JournalStat.of(storage);
    assertThat(stat.formatLevel()).isEqualTo(level(format));
    assertThat(stat.appliedIndex()).isPositive().isLessThanOrEqualTo(stat.logEnd());
  }

  @ParameterizedTest
  @MethodSource("formats")
  void theLogGivesTheSameStateInAnEmptyStore(String format) throws Exception {
    copy(format);
    CompletableFuture<Throwable> fatal = new CompletableFuture<>();
    UUID group = NodeIdentity.read(storage).clusterId();
    try (RocksInodeStore store = RocksInodeStore.open(directory.resolve("empty"), SETTINGS)) {
      ApplyEngine engine = new ApplyEngine(store, "golden", ApplyMetrics.NONE, fatal::complete);
      CompletableFuture<Void> done = new CompletableFuture<>();
      for (LogSegments.Segment segment :
          LogSegments.of(storage.resolve("raft"), group).segments()) {
        LogSegments.read(segment, entry -> apply(engine, entry));
      }
      engine.afterAll(() -> done.complete(null));
      done.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS);
      engine.close();
      assertThat(fatal).isNotDone();
      assertThat(StateHash.of(store)).isEqualTo(recorded);
    }
  }

  private static void apply(ApplyEngine engine, LogSegments.Entry entry) {
    if (entry.kind() != LogSegments.Kind.RECORDS) {
      engine.advance(entry.term(), entry.index());
      return;
    }
    try {
      engine.apply(entry.term(), entry.index(), EntryCodec.decode(entry.data()), null);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @MethodSource("formats")
  void aMasterStartsOnItAndGoesOn(String format) throws Exception {
    copy(format);
    UUID group = NodeIdentity.read(storage).clusterId();
    try (TestCluster cluster =
        new TestCluster(directory, 1).with(s -> at(s, group, storage.resolve("raft")))) {
      TestNode node = cluster.start("m1");
      await().until(node::leads);
      assertThat(node.hash()).isEqualTo(recorded);
      cluster.nextId(1_000_000);
      cluster.writeMany("new", 3);
      int feedRows = level(format) >= OldLevels.FEEDS ? 3 : 0;
      assertThat(node.hash().rows()).isEqualTo(recorded.rows() + 6 + feedRows);
      cluster.assertHealthy();
    }
  }

  /** Large enough for an entry that is packed, in a cluster whose members can read that. */
  private static PlannedOperation many(int count) {
    List<byte[]> names = new ArrayList<>();
    List<byte[]> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      names.add("packed-%04d".formatted(i).getBytes(StandardCharsets.UTF_8));
      rows.add(RandomJournal.row(100_000 + i, false, 1_760_000_000_000L + i, "o"));
    }
    return PlannedOperation.newBuilder()
        .addRecords(Records.create(InodeRow.ROOT_ID, names, rows, 0))
        .build();
  }

  @ParameterizedTest
  @MethodSource("formats")
  void largeEntriesArePackedFromItsLevelOn(String format) throws Exception {
    copy(format);
    AtomicInteger packed = new AtomicInteger();
    for (LogSegments.Segment segment :
        LogSegments.of(storage.resolve("raft"), NodeIdentity.read(storage).clusterId())
            .segments()) {
      LogSegments.read(
          segment,
          entry -> {
            if (entry.kind() == LogSegments.Kind.RECORDS && isPacked(entry.data())) {
              packed.incrementAndGet();
            }
          });
    }
    assertThat(packed.get() > 0).isEqualTo(level(format) >= OldLevels.PACKED_ENTRIES);
  }

  private static boolean isPacked(byte[] data) {
    try {
      return JournalEntry.parseFrom(data).hasPacked();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private static RaftSettings at(RaftSettings s, UUID group, Path raft) {
    return new RaftSettings(
        group.toString(),
        s.nodeName(),
        raft,
        s.members(),
        s.bindAddress(),
        s.electionTimeoutMin(),
        s.electionTimeoutMax(),
        16 << 10,
        0,
        s.holdBytes(),
        s.snapshotEntries(),
        s.snapshotBytes(),
        Duration.ofHours(1),
        s.fsync(),
        s.lease(),
        s.commitCap());
  }

  @Test
  @EnabledIfSystemProperty(named = "cadastre.golden.regenerate", matches = ".+")
  void regenerate() throws Exception {
    Path target = Path.of(System.getProperty("cadastre.golden.regenerate"));
    Path made = directory.resolve("made/m1");
    UUID group = UUID.fromString("00000000-0000-4000-8000-00000000f001");
    NodeIdentity.format(made, "m1", group, false).markJoined(made);
    StateHash hash;
    try (TestCluster cluster =
        new TestCluster(directory.resolve("made"), 1)
            .with(s -> at(s, group, made.resolve("raft")))) {
      TestNode node = cluster.start("m1");
      await().until(node::leads);
      for (PlannedOperation operation : upgradedHistory(group)) {
        assertThat(cluster.write(operation).get()).isEqualTo("applied");
      }
      assertThat(cluster.write(timeRepair()).get()).isEqualTo("applied");
      cluster.stop("m1");
      node = cluster.start("m1");
      await().until(node::leads);
      cluster.nextId(100_000);
      assertThat(cluster.write(many(300)).get()).isEqualTo("applied");
      node.store.checkpoint(directory.resolve("checkpoint"));
      hash = node.hash();
    }
    TestFiles.delete(made.resolve("store"));
    TestFiles.copy(directory.resolve("checkpoint"), made.resolve("store"));
    for (String unneeded : List.of("store", "raft/" + group)) {
      try (var files = Files.list(made.resolve(unneeded))) {
        for (Path file : files.toList()) {
          String name = file.getFileName().toString();
          if (name.startsWith("OPTIONS") || name.startsWith("LOG") || name.equals("in_use.lock")) {
            Files.delete(file);
          }
        }
      }
    }
    TestFiles.copy(made, target.resolve("storage"));
    Files.writeString(target.resolve("state-hash"), hash.hash() + " " + hash.rows() + "\n");
  }

  /** A history that starts at level 4, and counts its totals after the upgrade. */
  private static List<PlannedOperation> upgradedHistory(UUID group) {
    int before = OldLevels.TOTALS - 1;
    RandomJournal journal = new RandomJournal(1, before);
    List<PlannedOperation> history = new ArrayList<>();
    history.add(RandomJournal.initOperation(group.toString(), before));
    Stream.generate(journal::nextOperation).limit(170).forEach(history::add);
    history.add(journal.upgrade());
    Stream.generate(journal::nextOperation).limit(30).forEach(history::add);
    FlatPosition.Builder position =
        FlatPosition.newBuilder()
            .setMountId(1)
            .setTopId(2)
            .setBeginIndex(3)
            .addRemaining(FlatPosition.Range.newBuilder().setAfter("a/b").setEnd("c"))
            .addDirectories(FlatPosition.Directory.newBuilder().setKey("a/").setFoundId(4));
    PutTask.Builder load =
        PutTask.newBuilder().setTaskId(1_000).setPath("/").setState(PutTask.State.RUNNING);
    history.add(
        PlannedOperation.newBuilder()
            .addRecords(Records.of(load.addPositions(position).build()))
            .build());
    OpenIntent.Builder rename =
        OpenIntent.newBuilder()
            .setClient(1_000)
            .setSequence(1)
            .setKind("RENAME")
            .setUser("alice")
            .addPaths("/from")
            .addPaths("/to")
            .setProgress(IntentProgress.getDefaultInstance());
    UpdateIntent.Builder update =
        UpdateIntent.newBuilder()
            .setClient(1_000)
            .setSequence(1)
            .setCancelledBy("alice")
            .setProgress(
                IntentProgress.newBuilder().setPhase(IntentProgress.Phase.COPYING).setEntries(7));
    history.add(
        PlannedOperation.newBuilder()
            .addRecords(Records.of(rename.build()))
            .addRecords(Records.of(update.build()))
            // Of an intent that is not open: without effect.
            .addRecords(Records.of(update.setSequence(2).build()))
            .build());
    history.add(nameInvalidations());
    history.add(evidenceAndLeases());
    history.add(acls());
    history.add(keys());
    history.add(feed());
    history.add(skipped());
    history.add(contents());
    history.add(keptDirectory());
    history.add(deleteOfFiles());
    history.add(hidden());
    history.add(retained());
    history.add(repeatedChange());
    return history;
  }

  private static PlannedOperation repeatedChange() {
    OpenIntent.Builder mkdir =
        OpenIntent.newBuilder()
            .setClient(1_000)
            .setSequence(15)
            .setKind("MKDIR")
            .addPaths("/made")
            .addStorePaths("made")
            .setRepeatable(true)
            .setMarker(OpenIntent.Marker.LASTING_MARKER);
    OpenIntent.Builder guard =
        OpenIntent.newBuilder().setSequence(1).setKind("LATE_REQUESTS").addKeptPaths("/made");
    return PlannedOperation.newBuilder()
        .addRecords(Records.of(mkdir.build()))
        .addRecords(Records.of(guard.build()))
        .build();
  }

  private static PlannedOperation retained() {
    InodeBody.Builder body =
        InodeBody.newBuilder().setKind(InodeKind.FILE).setOwner("alice").setMode(0600);
    return PlannedOperation.newBuilder()
        .addRecords(RetainedRows.put(RETAINED, body.setCreatedMillis(7_000).build()))
        .build();
  }

  @Test
  void storedRetainedAttributesKeepTheirMeaning() throws Exception {
    copy("14-retained");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      ApplyEngine engine = new ApplyEngine(store, "golden", ApplyMetrics.NONE, failure -> {});
      try (AppliedView view = engine.view()) {
        assertThat(RetainedRows.find(view, RETAINED).map(InodeBody::getMode)).contains(0600);
      } finally {
        engine.close();
      }
    }
  }

  /** A token that a clock in the year 2100 has dated, and the repair. */
  private static PlannedOperation timeRepair() {
    long wrong = 4_102_444_800_000L;
    PutToken.Builder token = PutToken.newBuilder().setId("ahead").setDigest("ab").setUser("alice");
    return PlannedOperation.newBuilder()
        .addRecords(
            TokenRows.put(token.setCreatedMillis(wrong).setExpiresMillis(wrong + 7).build()))
        .addRecords(Records.setTimeBack(1_760_000_000_000L))
        .build();
  }

  @Test
  void aStoredTimeRepairKeepsItsMeaning() throws Exception {
    copy("14");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS);
        ApplyEngine engine = new ApplyEngine(store, "golden", ApplyMetrics.NONE, failure -> {})) {
      assertThat(engine.timeRepairs().millis()).isEqualTo(1_760_000_000_000L);
      assertThat(engine.image(TokenRows.TABLE).byId("ahead").orElseThrow().expiresMillis())
          .isEqualTo(1_760_000_000_007L);
    }
  }

  private static PlannedOperation hidden() {
    InodeBody.Builder body = InodeBody.newBuilder().setOwner("alice").setGroup("staff");
    return PlannedOperation.newBuilder()
        .addRecords(
            Records.hide(
                92_000,
                ".Trash",
                body.clone()
                    .setId(99_000)
                    .setKind(InodeKind.DIRECTORY)
                    .setMode(0700)
                    .setOwnershipSet(true)
                    .build()))
        .addRecords(
            Records.hide(99_000, "key.pem", body.setKind(InodeKind.FILE).setMode(0600).build()))
        .addRecords(
            Records.of(
                PutMount.newBuilder()
                    .setMountId(99_001)
                    .setPath("/placed")
                    .setStoreUri("s3://placed/")
                    .setPlaceRealm("placed")
                    .build()))
        .addRecords(
            Records.create(
                InodeRow.ROOT_ID,
                "placed",
                InodeRow.encode(
                    1, 1, body.setId(99_002).setKind(InodeKind.DIRECTORY).setMode(0755).build()),
                0))
        .addRecords(
            Records.of(StoreChanged.newBuilder().setRealm("placed").setEntries(true).build()))
        .build();
  }

  private static PlannedOperation deleteOfFiles() {
    OpenIntent.Builder intent =
        OpenIntent.newBuilder().setClient(1_000).setSequence(3).setKind("DELETE_FILES");
    for (String name : List.of("a", "b")) {
      intent
          .addPaths("/bucket/" + name)
          .addStorePaths(name)
          .addBefore("file 1-etag")
          .addAfter("absent");
    }
    return PlannedOperation.newBuilder()
        .addRecords(Records.of(intent.setMountId(92_000).build()))
        .build();
  }

  private static PlannedOperation skipped() {
    PutSkipped.Builder listing =
        PutSkipped.newBuilder().setDirectoryId(92_000).setStateIndex(206).setCount(2);
    return PlannedOperation.newBuilder()
        .addRecords(Records.of(listing.setName("a//b").setReason("an empty component").build()))
        .build();
  }

  @Test
  void storedSkippedEntriesKeepTheirMeaning() throws Exception {
    copy("11");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      SkippedRow row = SkippedRows.of(store, InodeRow.ROOT_ID, 92_000);
      assertThat(row.getTotal()).isEqualTo(2);
      assertThat(row.getOwn().getName()).isEqualTo("a//b");
    }
  }

  /** A file that is abandoned, copied with its content version, and then named by an event. */
  private static PlannedOperation contents() {
    byte[] file = RandomJournal.row(94_000, false, 1, "o");
    InodeBody.Builder body = InodeRow.body(file).toBuilder().setAbandoned(true);
    JournalRecord abandon =
        Records.update(92_000, "copy", 94_000, InodeRow.encode(1, 1, body.build()));
    body.setContentVersion(ByteString.copyFromUtf8("version"));
    JournalRecord.Builder copy =
        Records.update(92_000, "copy", 94_000, InodeRow.encode(1, 1, body.build())).toBuilder();
    copy.getUpdateInodeBuilder().setCopied(true);
    StoreChanged event =
        StoreChanged.newBuilder()
            .setRealm("s3://bucket")
            .setPath("root/copy")
            .setFile(StoreChanged.File.REMOVED)
            .build();
    return PlannedOperation.newBuilder()
        .addRecords(Records.create(92_000, "copy", file, 0))
        .addRecords(abandon)
        .addRecords(copy)
        .addRecords(Records.of(event))
        .build();
  }

  @Test
  void storedContentVersionsAndFileEventsKeepTheirMeaning() throws Exception {
    copy("12");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      byte[] key = KeyLayout.child(92_000, "copy");
      InodeBody body = InodeRow.body(store.get(Family.CHILDREN, key));
      assertThat(body.getAbandoned()).isTrue();
      assertThat(body.getContentVersion().toStringUtf8()).isEqualTo("version");
      assertThat(store.get(Family.STALE, key))
          .hasSize(Long.BYTES + 1)
          .endsWith(StoreChanged.File.REMOVED_VALUE);
    }
  }

  /** A directory of the bucket that has no keys, and stays for the mode that a user has chosen. */
  private static PlannedOperation keptDirectory() {
    InodeBody.Builder body =
        InodeRow.body(RandomJournal.row(95_000, true, 1, "alice")).toBuilder()
            .setMode(0700)
            .setOwnershipSet(true);
    KeyMark.Builder mark =
        KeyMark.newBuilder()
            .setMillis(6_000)
            .setStateIndex(208)
            .setAppliedIndex(209)
            .setInexact(true)
            .setKeepsDirectory(true);
    return PlannedOperation.newBuilder()
        .addRecords(Records.create(92_000, "private", InodeRow.encode(1, 1, body.build()), 0))
        .addRecords(Records.keyMark(92_000, mark.build()))
        .build();
  }

  @Test
  void aStoredKeptDirectoryKeepsItsMeaning() throws Exception {
    copy("12-kept");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      InodeBody body =
          InodeRow.body(store.get(Family.CHILDREN, KeyLayout.child(92_000, "private")));
      assertThat(body.getOwnershipSet()).isTrue();
      assertThat(body.getMode()).isEqualTo(0700);
      KeyMark mark = KeyRows.of(store, 92_000).getMark();
      assertThat(mark.getInexact()).isTrue();
      assertThat(mark.getKeepsDirectory()).isTrue();
    }
  }

  /** Each kind of change in the random journal's feed of the root. */
  private static PlannedOperation feed() {
    byte[] directory = RandomJournal.row(93_000, true, 1, "o");
    byte[] file = RandomJournal.row(93_001, false, 1, "o");
    byte[] incomplete =
        InodeRow.encode(1, 1, InodeRow.body(file).toBuilder().setIncomplete(true).build());
    byte[] closed =
        InodeRow.encode(1, 1, InodeRow.body(directory).toBuilder().setMode(0750).build());
    return PlannedOperation.newBuilder()
        .addRecords(Records.countRows(10_000, 500))
        .addRecords(Records.create(91_000, "staging", directory, 0))
        .addRecords(Records.create(93_000, "file", incomplete, 0))
        .addRecords(Records.update(93_000, "file", 93_001, file))
        .addRecords(Records.update(91_000, "staging", 93_000, closed))
        .addRecords(Records.of(Records.rename(91_000, "staging", 92_000, "table", 93_000, closed)))
        .addRecords(Records.detach(92_000, "table", 93_000, 0))
        .addRecords(FeedRows.trim(1, 1))
        .build();
  }

  @Test
  void verifyFindsAGapInAFeed() throws Exception {
    copy("10");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS);
        RowCursor rows = FeedRows.changesAfter(store, FeedRows.all(store).get(0), 99)) {
      StoreBatch batch = new StoreBatch(store);
      batch.delete(Family.FEED_CHANGES, rows.key());
      batch.commit();
    }
    assertThat(JournalVerify.verify(storage).findings().toString())
        .contains("lacks its change 100");
  }

  @Test
  void theStoredFeedHasEachKindOfChange() throws Exception {
    copy("10");
    List<String> changes = new ArrayList<>();
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS);
        RowCursor rows = FeedRows.changesAfter(store, FeedRows.all(store).get(0), 0)) {
      for (; rows.valid(); rows.next()) {
        FeedChangeRow row = FeedRows.change(rows.value());
        changes.add(row.getKind() + " " + (row.hasTo() ? row.getTo() : row.getFrom()).getPath());
      }
    }
    assertThat(changes)
        .containsSequence(
            "CREATED /acl-access/staging/file",
            "COMPLETED /acl-access/staging/file",
            "CHANGED /acl-access/staging",
            "RENAMED /bucket/table",
            "CARRIED /bucket/table/file",
            "DELETED /bucket/table");
  }

  private static PlannedOperation keys() {
    PutMount mount =
        PutMount.newBuilder()
            .setMountId(92_000)
            .setPath("/bucket")
            .setStoreUri("s3://bucket/root")
            .setPlaceRealm("s3://bucket")
            .setPlacePath("root")
            .build();
    KeyMark.Builder mark =
        KeyMark.newBuilder().setMillis(5_000).setStateIndex(204).setAppliedIndex(205).setEntries(1);
    mark.getMarkerBuilder().setFingerprint("0-etag").setMtimeMillis(4_000);
    PutKeyLease lease =
        PutKeyLease.newBuilder()
            .setId(92_000)
            .setUser("alice")
            .setMountId(92_000)
            .setMountPath("/bucket")
            .addPaths("new/key")
            .addNewDirectories(1)
            .setClaims(true)
            .build();
    PutKeyLease ended = lease.toBuilder().setId(92_001).build();
    return PlannedOperation.newBuilder()
        .addRecords(
            Records.create(InodeRow.ROOT_ID, "bucket", RandomJournal.row(92_000, true, 1, "o"), 0))
        .addRecords(Records.of(mount))
        .addRecords(Records.keyMark(92_000, mark.build()))
        .addRecords(
            Records.of(
                StoreChanged.newBuilder()
                    .setRealm("s3://bucket")
                    .setPath("root/file")
                    .setMountId(92_000)
                    .build()))
        .addRecords(Records.keyLease(lease))
        .addRecords(Records.keyLease(ended))
        .addRecords(Records.endOfKeyLease(ended))
        .build();
  }

  private static PlannedOperation acls() {
    PlannedOperation.Builder operation = PlannedOperation.newBuilder();
    long id = 91_000;
    for (Map.Entry<String, Acl> named : new TreeMap<>(ACLS).entrySet()) {
      InodeBody.Builder body = InodeRow.body(RandomJournal.row(id++, true, 1, "o")).toBuilder();
      byte[] row =
          InodeRow.encode(1, 1, InodeAcls.set(body, named.getValue()).setMode(0755).build());
      operation.addRecords(Records.create(InodeRow.ROOT_ID, named.getKey(), row, 0));
    }
    return operation.build();
  }

  @Test
  void storedAclsKeepTheirMeaning() throws Exception {
    copy("8");
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      ACLS.forEach((name, acl) -> {
        byte[] row = store.get(Family.CHILDREN, KeyLayout.child(InodeRow.ROOT_ID, name));
        assertThat(InodeAcls.of(InodeRow.body(row))).isEqualTo(acl);
      });
    }
  }

  private static PlannedOperation evidenceAndLeases() {
    long root = InodeRow.ROOT_ID;
    byte[] name = "invalid-after".getBytes(StandardCharsets.UTF_8);
    JournalRecord.Builder complete =
        Records.mark(PutSyncMark.Depth.ALL, 90_000, 5_000, 202).toBuilder();
    complete.getPutSyncMarkBuilder().setCompleteIndex(203);
    return PlannedOperation.newBuilder()
        .addRecords(complete)
        .addRecords(Records.arrived(root, name))
        .addRecords(Records.leaving(root, name, 1))
        .addRecords(Records.mark(PutSyncMark.Depth.OUTDATED_LISTING, 90_000, 0, 0))
        .addRecords(Records.mark(PutSyncMark.Depth.OUTDATED_SUBTREE, 90_001, 0, 0))
        .addRecords(Records.writeLease(WriteLease.Step.BEGIN, NamespacePath.of("/a/upload"), 0))
        .build();
  }

  private static PlannedOperation nameInvalidations() {
    long root = InodeRow.ROOT_ID;
    byte[] early = "invalid-before".getBytes(StandardCharsets.UTF_8);
    byte[] late = "invalid-after".getBytes(StandardCharsets.UTF_8);
    return PlannedOperation.newBuilder()
        .addRecords(Records.invalidPath(root, early, 200))
        .addRecords(
            Records.create(root, "invalid-before", RandomJournal.row(90_000, true, 1, "o"), 0))
        .addRecords(Records.inheritInvalidation(root, early))
        .addRecords(
            Records.create(root, "invalid-after", RandomJournal.row(90_001, true, 1, "o"), 0))
        .addRecords(Records.inheritInvalidation(root, late))
        .addRecords(Records.invalidPath(root, late, 201))
        .build();
  }

  @ParameterizedTest
  @MethodSource("formats")
  void itGetsCorrectTotals(String format) throws Exception {
    copy(format);
    try (RocksInodeStore store = RocksInodeStore.open(storage.resolve("store"), SETTINGS)) {
      assertThat(TotalsWalk.differencesAfterUpgrade(store)).isEmpty();
    }
  }

  /** Made of format-4-tokens by `quorum recover`; its log begins with the new life. */
  @Test
  void aRecoveredStorageOpensInItsOwnGroup() throws Exception {
    theToolsFindItWhole("4-recovered");
    NodeIdentity identity = NodeIdentity.read(storage);
    assertThat(identity.groupId()).isNotEqualTo(identity.clusterId());
    try (TestCluster cluster =
        new TestCluster(directory, 1)
            .with(s -> at(s, identity.groupId(), storage.resolve("raft")))) {
      TestNode node = cluster.start("m1");
      await().until(node::leads);
      assertThat(node.hash()).isEqualTo(recorded);
    }
  }
}

package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.namespace.replica.ReadNeed;
import io.cadastre.server.namespace.replica.Recency;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of order, completeness, answers and evidence, with another writer in the store. */
class SyncRulesTest {
  private static final ReadOptions AN_HOUR = ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000);
  private static final ReadOptions NEVER = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);

  private SyncFixture sync;

  @BeforeEach
  void create(@TempDir Path directory) {
    sync =
        new SyncFixture(directory)
            .with("cadastre.master.ufs.deadline", "60s")
            .with("cadastre.master.metadata.sync.invalidated.rate", "0");
    // Older than every sync, like the files of a lake.
    sync.store.clock(() -> 1_000_000);
    sync.store.write("t/keep", 1);
    sync.store.write("t/day/old", 1);
    sync.store.write("next/deep/new", 1);
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    sync.close();
  }

  private void start(boolean bucket) {
    sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
    sync.start(MountOptions.DEFAULT.withWritable(true));
  }

  private List<String> files(String path, ReadOptions options) {
    List<String> files = new ArrayList<>();
    try (ListStream pages =
        sync.client.list(path, ListOptions.DEFAULT.withRecursive(true).withRead(options))) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              .filter(entry -> entry.getKind() == InodeKind.FILE)
              .forEach(entry -> files.add(entry.getName())));
    }
    return files;
  }

  private List<String> files(String path) {
    return files(path, ReadOptions.DEFAULT);
  }

  private Gate holdResponse(StoreOperation operation, String path) {
    return sync.store.faults().on(operation).at(path).times(1).pauseAfter();
  }

  private long requests() {
    return Arrays.stream(StoreOperation.values()).mapToLong(sync.store::requests).sum();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowListingDoesNotBringBackAFileThatALaterSyncFoundAbsent(boolean bucket) throws Exception {
    start(bucket);
    sync.names("/m/t");
    sync.store.write("t/tmp", 1);
    Gate slow = holdResponse(StoreOperation.PAGE, "t");
    CompletableFuture<List<String>> older = supplyAsync(() -> sync.names("/m/t", AT_ONCE));
    slow.awaitArrival();
    sync.store.remove("t/tmp");
    sync.load("/m", ALL_AGAIN);
    slow.release();
    older.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names("/m/t", NEVER)).containsExactly("day", "keep");
  }

  @Test
  void aSlowLookupDoesNotDeleteAFileThatALaterLookupFoundPresent() throws Exception {
    start(false);
    long id = sync.stat("/m/t/keep").getId();
    sync.store.move("t/keep", "away");
    Gate slow = holdResponse(StoreOperation.STATUS, "t/keep");
    CompletableFuture<?> older = supplyAsync(() -> sync.client.exists("/m/t/keep", AT_ONCE));
    slow.awaitArrival();
    sync.store.move("away", "t/keep");
    assertThat(sync.names("/m/t", AT_ONCE)).contains("keep");
    sync.client.getStatus("/m/t/keep", AN_HOUR.withSyncIntervalMillis(1));
    slow.release();
    older.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.client.getStatus("/m/t/keep", NEVER).value().getId()).isEqualTo(id);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnloadedDirectoryThatIsRenamedIntoALoadedSubtreeShowsItsFiles(boolean bucket) {
    start(bucket);
    files("/m/t");
    sync.client.rename("/m/next", "/m/t/next", false);

    assertThat(sync.client.count("/m/t").value().getFiles()).isEqualTo(3);
    assertThat(files("/m/t")).containsExactlyInAnyOrder("keep", "old", "new");
    long before = requests();
    files("/m/t");
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void aKnownFileOfABucketNeedsOnlyTheCheapLookupUntilItIsGone() {
    start(true);
    sync.store.write("t/known", 1);
    sync.stat("/m/t/known");
    sync.store.write("t/known", 2);
    long before = sync.store.requests(StoreOperation.STATUS);

    assertThat(sync.client.getStatus("/m/t/known", SyncFixture.AT_ONCE).value().getSize())
        .isEqualTo(2);
    assertThat(sync.store.fileLookups())
        .isEqualTo(sync.store.requests(StoreOperation.STATUS) - before)
        .isOne();

    sync.store.remove("t/known");
    sync.store.write("t/known/file", 1);
    assertThat(sync.client.getStatus("/m/t/known", SyncFixture.AT_ONCE).value().getKind())
        .isEqualTo(InodeKind.DIRECTORY);
  }

  @Test
  void aReadWhoseTimeRunsOutBeforeItsRequestDoesNotBlameTheStore() {
    start(false);
    long now = System.nanoTime();
    ReadNeed late =
        new ReadNeed(
            Recency.of(CallRequest.getDefaultInstance()),
            Caller.system("admin").share(),
            new Query(
                NamespacePath.of("/m/t"), SyncDepth.CHILDREN, SyncOptions.getDefaultInstance()),
            now,
            now);

    assertThat(sync.master.reads().ready(late, sync.master::leadership))
        .failsWithin(Waits.TIMEOUT_SECONDS, SECONDS)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .isInstanceOfSatisfying(
            MetadataException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
  }

  @Test
  void aDirectoryThatAListingDiscoversShowsItsFilesInRecursiveReadsAbove() {
    start(false);
    files("/m");
    sync.store.write("t/later/sub/part", 1);
    sync.names("/m/t", AT_ONCE);

    assertThat(files("/m")).containsExactlyInAnyOrder("keep", "old", "new", "part");
  }

  @Test
  void aDirectoryThatIsRenamedBehindARunningSyncIsListed() throws Exception {
    start(false);
    Gate slow = holdResponse(StoreOperation.PAGE, "t/day");
    CompletableFuture<List<String>> read = supplyAsync(() -> files("/m/t", AT_ONCE));
    slow.awaitArrival();
    sync.client.rename("/m/next", "/m/t/next", false);
    slow.release();

    assertThat(read.get(Waits.TIMEOUT_SECONDS, SECONDS))
        .containsExactlyInAnyOrder("keep", "old", "new");
  }

  @Test
  void aDirectoryThatIsRewrittenDuringASyncLosesItsOldFiles() throws Exception {
    start(true);
    files("/m");
    sync.store.remove("t/day");
    // The run looks a directory up before it deletes it.
    Gate beforeDeletes = sync.store.faults().on(StoreOperation.STATUS).at("t/day").times(1).pause();
    CompletableFuture<List<String>> read = supplyAsync(() -> files("/m/t", AT_ONCE));
    beforeDeletes.awaitArrival();
    sync.store.write("t/day/rewritten", 1);
    beforeDeletes.release();

    assertThat(read.get(Waits.TIMEOUT_SECONDS, SECONDS))
        .containsExactlyInAnyOrder("keep", "rewritten");
    assertThat(files("/m/t", AN_HOUR)).containsExactlyInAnyOrder("keep", "rewritten");
  }

  @Test
  void aDirectoryAtTheEndOfAPageThatIsRewrittenDuringASyncLosesItsOldFiles() throws Exception {
    sync.store.setPageEntries(2);
    // These keys lie between the keys t/day and t/day/.
    List<String> between = List.of("day.a", "day.b", "day.c", "day.d");
    between.forEach(name -> sync.store.write("t/" + name, 1));
    start(true);
    files("/m");
    sync.store.remove("t/day");
    Gate lookup = sync.store.faults().on(StoreOperation.STATUS).at("t/day").times(1).pause();
    CompletableFuture<List<String>> read = supplyAsync(() -> files("/m/t", AT_ONCE));
    lookup.awaitArrival();
    sync.store.write("t/day/rewritten", 1);
    lookup.release();

    assertThat(read.get(Waits.TIMEOUT_SECONDS, SECONDS))
        .contains("rewritten")
        .doesNotContain("old");
    assertThat(files("/m/t", AN_HOUR)).contains("rewritten").doesNotContain("old");
  }

  @Test
  void whatARenameLeavesAtItsSourceDuringARecursiveSyncIsListed() throws Exception {
    sync.store.setStepEntries(100);
    sync.store.write("t/gone/part", 1);
    start(true);
    files("/m");
    sync.store.remove("t/gone");
    // The sync has compared everything else when it looks up the deleted directory.
    Gate lastLookup = holdResponse(StoreOperation.STATUS, "t/gone");
    CompletableFuture<List<String>> read = supplyAsync(() -> files("/m/t", AT_ONCE));
    lastLookup.awaitArrival();
    // The rename keeps a file that another program rewrites after its copy.
    sync.store
        .faults()
        .on(StoreOperation.DELETE)
        .at("t/day/old")
        .times(1)
        .run(() -> sync.store.write("t/day/old", 2));
    sync.client.rename("/m/t/day", "/m/moved", false);
    lastLookup.release();

    assertThat(read.get(Waits.TIMEOUT_SECONDS, SECONDS)).containsExactlyInAnyOrder("keep", "old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOlderLookupDoesNotDeleteAPrefixThatALaterReadHasListed(boolean deletedFirst)
      throws Exception {
    start(true);
    files("/m");
    sync.store.move("t/day", "away");
    Gate absent = holdResponse(StoreOperation.STATUS, "t/day");
    CompletableFuture<?> older = supplyAsync(() -> sync.names("/m/t", AT_ONCE));
    absent.awaitArrival();
    sync.store.move("away", "t/day");
    Gate listed = holdResponse(StoreOperation.FLAT_PAGE, "t/day");
    CompletableFuture<List<String>> later = supplyAsync(() -> files("/m/t/day", AT_ONCE));
    listed.awaitArrival();
    if (deletedFirst) {
      absent.release();
      older.get(Waits.TIMEOUT_SECONDS, SECONDS);
      listed.release();
    } else {
      listed.release();
      await()
          .until(
              () -> later.isDone() || sync.master.leadership().locks().snapshot(0).waiting() > 0);
      absent.release();
      older.get(Waits.TIMEOUT_SECONDS, SECONDS);
    }

    assertThat(later.get(Waits.TIMEOUT_SECONDS, SECONDS)).containsExactly("old");
    assertThat(sync.names("/m/t", NEVER)).contains("day");
  }

  @Test
  void anOlderLookupDoesNotDeleteTheParentOfAFileThatALaterLookupHasFound() throws Exception {
    start(false);
    files("/m");
    sync.store.move("t/day", "away");
    Gate first = holdResponse(StoreOperation.STATUS, "t/day");
    CompletableFuture<?> older = supplyAsync(() -> sync.client.exists("/m/t/day", AT_ONCE));
    first.awaitArrival();
    Gate underLock = holdResponse(StoreOperation.STATUS, "t/day");
    first.release();
    underLock.awaitArrival();
    sync.store.move("away", "t/day");
    Gate found = holdResponse(StoreOperation.STATUS, "t/day/old");
    CompletableFuture<Boolean> later =
        supplyAsync(() -> sync.client.exists("/m/t/day/old", AT_ONCE).value());
    found.awaitArrival();
    underLock.release();
    older.get(Waits.TIMEOUT_SECONDS, SECONDS);
    found.release();

    assertThat(later.get(Waits.TIMEOUT_SECONDS, SECONDS)).isTrue();
  }

  @Test
  void aListingOfADirectoryThatIsSwappedDuringItsSyncIsNotEmpty() throws Exception {
    start(false);
    Gate slow = holdResponse(StoreOperation.PAGE, "t");
    CompletableFuture<List<String>> read = supplyAsync(() -> sync.names("/m/t"));
    slow.awaitArrival();
    sync.client.rename("/m/t", "/m/previous", false);
    sync.client.rename("/m/next", "/m/t", false);
    slow.release();

    assertThat(read.get(Waits.TIMEOUT_SECONDS, SECONDS)).containsExactly("deep");
  }

  @Test
  void aDirectoryThatIsRenamedBeforeItsRecursiveSyncListsItIsNotMarked() throws Exception {
    start(false);
    Gate slow = sync.store.faults().on(StoreOperation.LIST).at("t").times(1).pause();
    CompletableFuture<?> read = supplyAsync(() -> files("/m/t")).handle((files, error) -> files);
    slow.awaitArrival();
    sync.client.rename("/m/t", "/m/moved", false);
    slow.release();
    read.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names("/m/moved")).containsExactly("day", "keep");
  }

  @Test
  void aFirstLoadDoesNotCoverTheInvalidEntriesOfADirectoryThatIsRenamedIntoIt() throws Exception {
    start(false);
    sync.client.mount(
        "/other", sync.store.uri(), MountOptions.DEFAULT.withShared(true).withWritable(true));
    files("/m/next");
    sync.client.delete("/other/next/deep/new", DeleteOptions.DEFAULT);
    Gate slow = holdResponse(StoreOperation.PAGE, "t/day");
    CompletableFuture<List<String>> read = supplyAsync(() -> files("/m/t"));
    slow.awaitArrival();

    sync.client.rename("/m/next", "/m/t/next", false);
    slow.release();

    assertThat(read.get(Waits.TIMEOUT_SECONDS, SECONDS)).containsExactlyInAnyOrder("keep", "old");
  }

  @Test
  void theSourceOfARunningRenameDoesNotShowWhatAnotherProgramWroteAtItsDestination()
      throws Exception {
    sync.store.setStepEntries(100);
    start(true);
    files("/m");
    Gate copied = sync.store.faults().on(StoreOperation.LIST_FLAT).at("moved").times(1).pause();
    CompletableFuture<?> rename = supplyAsync(() -> sync.client.rename("/m/t", "/m/moved", false));
    copied.awaitArrival();
    sync.store.write("moved/keep", 7);
    Gate deleting = sync.store.faults().on(StoreOperation.DELETE).times(1).pause();
    copied.release();
    deleting.awaitArrival();

    assertThat(sync.stat("/m/t/keep").getSize()).isEqualTo(1);

    deleting.release();
    rename.get(Waits.TIMEOUT_SECONDS, SECONDS);
    assertThat(sync.stat("/m/moved/keep").getSize()).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLookupAtTheOldPathOfARenamedDirectoryLeavesItsEntryInvalid(boolean applied)
      throws Exception {
    start(false);
    sync.client.mount(
        "/other", sync.store.uri(), MountOptions.DEFAULT.withShared(true).withWritable(true));
    files("/m");
    sync.client.rename("/other/t/keep", "/other/t/day/added", false);
    Gate lookup = sync.store.faults().on(StoreOperation.STATUS).at("t/day/added").times(1).pause();
    Gate renamed = sync.store.faults().on(StoreOperation.RENAME).times(1).pauseAfter();
    CompletableFuture<?> read = sync.client.async().exists("/m/t/day/added", ReadOptions.DEFAULT);
    lookup.awaitArrival();
    CompletableFuture<?> rename = supplyAsync(() -> sync.client.rename("/m/t", "/m/moved", false));
    renamed.awaitArrival();

    (applied ? renamed : lookup).release();
    (applied ? rename : read).get(Waits.TIMEOUT_SECONDS, SECONDS);
    (applied ? lookup : renamed).release();
    CompletableFuture.allOf(read, rename).get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names("/m/moved/day")).containsExactly("added", "old");
  }

  @Test
  void aListingOfAHalfRenamedDirectoryDoesNotMarkItAsEmpty() throws Exception {
    sync.store.setStepEntries(100);
    start(true);
    sync.stat("/m/t/day");
    Gate emptied = holdResponse(StoreOperation.DELETE, "t/day/old");
    CompletableFuture<?> rename = supplyAsync(() -> sync.client.rename("/m/t", "/m/moved", false));
    emptied.awaitArrival();

    assertThat(sync.names("/m/t/day")).isEmpty();
    emptied.release();
    rename.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names("/m/moved/day")).containsExactly("old");
  }

  @Test
  void aLookupWhoseAncestorBecomesAFileDoesNotBlameTheStore() throws Exception {
    start(false);
    files("/m");
    Gate slow = holdResponse(StoreOperation.STATUS, "t/day/old");
    // The client would retry an error, but it returns a stale result.
    CompletableFuture<String> staleReason =
        supplyAsync(() ->
            sync.client
                .exists("/m/t/day/old", AT_ONCE.withAllowStale(true))
                .served()
                .staleReason());
    slow.awaitArrival();
    sync.store.remove("t");
    sync.store.write("t", 1);
    sync.client.getStatus("/m/t", AT_ONCE);

    slow.release();

    assertThat(staleReason.get(Waits.TIMEOUT_SECONDS, SECONDS)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"t/keep", "t/keep/part"})
  void aFileAtASplitPointThatIsReplacedDuringAFlatSyncIsCompared(String replacement)
      throws Exception {
    sync.store.setPageEntries(1);
    sync.store.write("t/last", 1);
    start(true);
    files("/m");
    // Every range waits: one that ran ahead could list t/keep before its removal.
    Gate split = sync.store.faults().on(StoreOperation.LIST_FLAT).at("t").pause();
    Gate lookup = sync.store.faults().on(StoreOperation.STATUS).at("t/keep").times(1).pause();
    CompletableFuture<?> read = supplyAsync(() -> files("/m/t", AT_ONCE));
    split.awaitArrival();
    sync.store.remove("t/keep");
    sync.store.write("t/last", 2);
    split.release();
    lookup.awaitArrival();
    // The next range has then passed the keys below t/keep.
    await().until(() -> sync.client.getStatus("/m/t/last", NEVER).value().getSize() == 2);

    sync.store.write(replacement, 2);
    lookup.release();
    read.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.client.getStatus("/m/" + replacement, NEVER).value().getSize()).isEqualTo(2);
  }

  @Test
  void aDirectoryAfterASplitPointThatBecomesAFileDuringAFlatSyncIsReplaced() throws Exception {
    sync.store.setPageEntries(1);
    // The split point t/keep.x lies between the keys t/keep and t/keep/.
    sync.store.remove("t/keep");
    sync.store.write("t/keep.x", 1);
    sync.store.write("t/keep/part", 1);
    sync.store.write("t/last", 1);
    start(true);
    files("/m");
    sync.store.remove("t/keep");
    sync.store.write("t/keep.x", 2);
    Gate lookup = sync.store.faults().on(StoreOperation.STATUS).at("t/keep").times(1).pause();
    CompletableFuture<?> read = supplyAsync(() -> files("/m/t", AT_ONCE));
    lookup.awaitArrival();
    await().until(() -> sync.client.getStatus("/m/t/keep.x", NEVER).value().getSize() == 2);

    sync.store.write("t/keep", 2);
    lookup.release();
    read.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.client.getStatus("/m/t/keep", NEVER).value().getSize()).isEqualTo(2);
  }

  @Test
  void aDirectoryInPlaceOfAnIncompleteFileAppearsWhenThatFileExpires() {
    sync.with("cadastre.master.file.incomplete.ttl", "1s")
        .with("cadastre.master.file.incomplete.scan.interval", "1s");
    start(false);
    files("/m");
    // The directory appears just before the lookup that decides about the expired file.
    sync.store
        .faults()
        .on(StoreOperation.STATUS)
        .at("t/late")
        .run(() -> {
          if (sync.store.peek("t/late") == null && sync.isKnown("/m/t/late")) {
            sync.store.write("t/late/below", 1);
          }
        });

    sync.client.createFile("/m/t/late");

    await().untilAsserted(() -> assertThat(files("/m")).contains("below").doesNotContain("late"));
  }

  @Test
  void aChangeLooksUpAMissingParentOnce() {
    start(true);
    sync.names("/m/t");
    long before = sync.store.requests(StoreOperation.STATUS);

    sync.client.createDirectory("/m/t/new/day", DirectoryOptions.DEFAULT.withParents(true));

    assertThat(sync.store.requests(StoreOperation.STATUS) - before).isEqualTo(1);
  }

  @Test
  void aFileThatTheSecondLookupFindsDeletedIsNotAnswered() throws Exception {
    start(false);
    sync.names("/m/t");
    sync.store.write("t/keep", 2);
    Gate listing = holdResponse(StoreOperation.PAGE, "t");
    CompletableFuture<?> older = supplyAsync(() -> sync.names("/m/t", AT_ONCE));
    listing.awaitArrival();
    sync.store.write("t/keep", 3);
    Gate lookup = holdResponse(StoreOperation.STATUS, "t/keep");
    CompletableFuture<Boolean> exists =
        supplyAsync(() -> sync.client.exists("/m/t/keep", AT_ONCE).value());
    lookup.awaitArrival();
    listing.release();
    older.get(Waits.TIMEOUT_SECONDS, SECONDS);
    sync.store.remove("t/keep");
    lookup.release();

    assertThat(exists.get(Waits.TIMEOUT_SECONDS, SECONDS)).isFalse();
  }

  @Test
  void aLookupThatFindsANewFileOutdatesOnlyThatListing() {
    start(false);
    files("/m");
    sync.store.write("t/a", 1);
    sync.store.write("t/b", 1);
    sync.store.write("t/day/unseen", 1);
    sync.stat("/m/t/a");

    long before = requests();
    assertThat(files("/m", NEVER)).containsExactlyInAnyOrder("keep", "old", "new", "a");
    assertThat(sync.names("/m/t", NEVER)).containsExactly("a", "day", "keep");
    assertThat(requests()).isEqualTo(before);
    assertThat(files("/m")).containsExactlyInAnyOrder("keep", "old", "new", "a", "b");
    before = requests();
    sync.names("/m/t");
    assertThat(requests()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewOrRewrittenSuccessFileOutdatesTheSubtree(boolean byListing) {
    start(true);
    files("/m");
    String part = "old";
    for (int job = 1; job <= 2; job++) {
      sync.store.write("t/day/part-" + job, 1);
      sync.store.remove("t/day/" + part);
      part = "part-" + job;
      sync.store.write("t/_SUCCESS", job);
      if (byListing) {
        sync.names("/m/t", AT_ONCE);
      } else {
        sync.client.getStatus("/m/t/_SUCCESS", AT_ONCE);
      }

      assertThat(sync.names("/m/t/day")).containsExactly(part);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirstLoadIsNotRepeatedForItsSuccessFiles(boolean byRead) {
    sync.store.write("t/_SUCCESS", 0);
    sync.store.write("t/day/_SUCCESS", 0);
    start(true);
    if (byRead) {
      files("/m");
    } else {
      sync.load("/m", ALL);
    }
    long before = requests();

    assertThat(files("/m")).hasSize(5);
    assertThat(sync.names("/m/t/day")).hasSize(2);
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void aDirectoryThatAnotherProgramHasReplacedIsListedAgain() {
    start(false);
    files("/m");
    sync.store.move("next", "t/day");
    sync.names("/m/t", AT_ONCE);

    assertThat(files("/m/t")).containsExactlyInAnyOrder("keep", "new");
  }

  @Test
  void evidenceRemovesAllFilesOfAnOverwrittenDirectory() {
    for (int i = 0; i < 30; i++) {
      sync.store.write("t/day/" + i, 1);
    }
    start(false);
    files("/m");
    sync.store.remove("t/day");
    sync.store.write("t/day/_SUCCESS", 0);
    sync.stat("/m/t/day/_SUCCESS");

    assertThat(sync.names("/m/t/day")).containsExactly("_SUCCESS");
  }

  @Test
  void anUpgradeListsADirectoryAgainWhenItIsRead() {
    upgradeAfterAnOutsideWrite();
    long before = requests();

    assertThat(sync.names("/m/t/day", NEVER)).containsExactly("old");
    assertThat(requests()).isEqualTo(before);
    assertThat(files("/m/t")).containsExactlyInAnyOrder("keep", "old", "missed");
    before = requests();
    files("/m/t");
    sync.names("/m/t/day");
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void afterAnUpgradeACountOfALargeSubtreeListsOnlyWhatWasNeverListed() {
    for (int i = 0; i < 1_100; i++) {
      sync.store.write("t/p" + i + "/part", 1);
    }
    upgradeAfterAnOutsideWrite();
    long before = sync.store.requests(StoreOperation.PAGE);

    // With the file of the renamed directory, and without the one that was missed.
    assertThat(sync.client.count("/m/t").value().getFiles()).isEqualTo(1_103);
    assertThat(sync.store.requests(StoreOperation.PAGE) - before).isEqualTo(2);
    assertThat(files("/m/t/day")).containsExactlyInAnyOrder("old", "missed");
    await().until(() -> sync.master.marksWaiting() == 0);
    sync.store.write("t/late", 1);
    assertThat(sync.names("/m/t")).contains("late");
  }

  /** The large tree also has the wrong ALL mark that a rename leaves at format level 6. */
  private void upgradeAfterAnOutsideWrite() {
    start(false);
    if (files("/m/t").size() > 2) {
      renameWithoutArrival();
    }
    await().until(() -> sync.master.marksWaiting() == 0);
    sync.store.write("t/day/missed", 1);
    sync.master.migrateFrom(OldLevels.SYNC_EVIDENCE - 1);
  }

  private void renameWithoutArrival() {
    long from = sync.stat("/m").getId();
    long to = sync.stat("/m/t").getId();
    long id = sync.stat("/m/next").getId();
    sync.store.remove("next");
    sync.store.write("t/next/deep/new", 1);
    try (AppliedView view = sync.master.view()) {
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(from, "next"));
      sync.master.journal(List.of(Records.of(Records.rename(from, "next", to, "next", id, row))));
    }
  }
}

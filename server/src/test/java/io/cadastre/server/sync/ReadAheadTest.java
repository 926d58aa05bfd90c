package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockTable;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store requests and the results of callers that list the partitions of a table. */
class ReadAheadTest {
  private static final ReadOptions AN_HOUR = ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000);
  private static final ReadOptions NEVER = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);
  private static final List<String> FILES = List.of("a", "b", "c");
  private static final int DAYS = 200;

  private SyncFixture sync;

  @BeforeEach
  void create(@TempDir Path directory) {
    sync =
        new SyncFixture(directory)
            .with("cadastre.master.ufs.deadline", "60s")
            .with("cadastre.master.metadata.sync.invalidated.rate", "0");
    sync.store.clock(() -> 1_000_000);
    for (int day = 0; day < DAYS; day++) {
      for (String file : FILES) {
        sync.store.write(key(day) + "/" + file, 1);
      }
    }
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    sync.close();
  }

  private static String key(int day) {
    return "t/day=" + (1_000 + day);
  }

  private void start(boolean bucket) {
    sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
    sync.start(MountOptions.DEFAULT.withWritable(true));
    sync.names("/m/t", AN_HOUR);
  }

  private List<String> names(int day, ReadOptions options) {
    return sync.names("/m/" + key(day), options);
  }

  /** Lists these days, and returns the requests that the store has received meanwhile. */
  private long walk(IntStream days, ReadOptions options) {
    long before = requests();
    days.forEach(day -> assertThat(names(day, options)).as("day %d", day).isEqualTo(FILES));
    return requests() - before;
  }

  private long requests() {
    return sync.store.requests(StoreOperation.FLAT_PAGE)
        + sync.store.requests(StoreOperation.PAGE)
        + sync.store.requests(StoreOperation.STATUS);
  }

  /** Holds the response of the first batch, which the listing of the third day starts. */
  private Gate holdFirstBatch() {
    walk(IntStream.range(0, 2), AN_HOUR);
    return sync.store.faults().on(StoreOperation.FLAT_PAGE).at("t").times(1).pauseAfter();
  }

  @Test
  void aListingOfAKnownPrefixTakesOneRequest() {
    start(true);

    assertThat(walk(IntStream.range(0, 20), AT_ONCE)).isEqualTo(20);
  }

  @Test
  void withoutAnIntervalOnlyTheListedDirectoriesAreLoaded() {
    start(true);

    assertThat(walk(IntStream.range(0, 20), ReadOptions.DEFAULT)).isEqualTo(20);
    assertThat(names(20, NEVER)).isEmpty();
  }

  @Test
  void aWalkThroughABucketTakesAFewFlatListings() {
    start(true);

    assertThat(walk(IntStream.range(0, DAYS), AN_HOUR)).isLessThan(DAYS / 10);
  }

  @Test
  void scatteredListingsReadNothingAhead() {
    start(true);

    assertThat(walk(IntStream.range(0, 20).map(i -> 10 * i), AN_HOUR)).isEqualTo(20);
    assertThat(names(191, NEVER)).isEmpty();
  }

  @Test
  void aFileSystemIsListedAheadOfTheCaller() {
    start(false);
    Gate next = sync.store.faults().on(StoreOperation.PAGE).at(key(3)).times(1).pauseAfter();

    walk(IntStream.range(0, 3), AN_HOUR);

    next.awaitArrival();
    next.release();
    walk(IntStream.range(3, 20), AN_HOUR);
    assertThat(names(30, NEVER)).isEmpty();
  }

  @Test
  void directoriesBelowTheSiblingsAreLoadedToo() {
    sync.store.write(key(5) + "/hour=1/deep/x", 1);
    sync.store.write(key(5) + "/hour=1-b", 1);
    start(true);
    walk(IntStream.range(0, 5), AN_HOUR);
    sync.store.faults().on(StoreOperation.PAGE).fail(UfsException.Kind.DENIED);

    assertThat(names(5, AN_HOUR)).containsExactly("a", "b", "c", "hour=1", "hour=1-b");
    assertThat(sync.names("/m/" + key(5) + "/hour=1", AN_HOUR)).containsExactly("deep");
    assertThat(sync.names("/m/" + key(5) + "/hour=1/deep", AN_HOUR)).containsExactly("x");
  }

  @Test
  void aSiblingThatIsLargerThanEstimatedIsListedCompletely() {
    for (int i = 0; i < 2_500; i++) {
      sync.store.write(key(4) + "/part-" + i, 1);
    }
    start(true);
    walk(IntStream.range(0, 4), AN_HOUR);

    assertThat(names(4, NEVER)).as("the batch has stopped").hasSizeLessThan(2_000);
    assertThat(names(4, AN_HOUR)).hasSize(2_500 + FILES.size());
    walk(IntStream.range(5, 10), AN_HOUR);
  }

  @Test
  void aSiblingWithoutAnIntervalOfItsOwnGetsNoRequest() {
    start(false);
    String interval = "cadastre.user.file.metadata.sync.interval";
    sync.client.setPolicy("/m/t", Map.of(interval, "1h"));
    sync.client.setPolicy("/m/" + key(4), Map.of(interval, "-1"));

    walk(IntStream.of(0, 1, 2, 3, 5), ReadOptions.DEFAULT);

    assertThat(names(4, NEVER.withSyncIntervalMillis(-1))).isEmpty();
    assertThat(names(5, NEVER.withSyncIntervalMillis(-1))).isEqualTo(FILES);
  }

  @RepeatedTest(3)
  void aBatchThatOverlapsTheSyncOfACallerLooksNoFileUp() throws Exception {
    for (int i = 0; i < 800; i++) {
      sync.store.write(key(3) + "/part-" + i, 1);
    }
    start(true);
    Gate own = sync.store.faults().on(StoreOperation.PAGE).at(key(3)).times(1).pauseAfter();
    CompletableFuture<List<String>> fourth = supplyAsync(() -> names(3, AN_HOUR), this::inThread);
    own.awaitArrival();
    Gate batch = holdFirstBatch();
    CompletableFuture<List<String>> third = supplyAsync(() -> names(2, AN_HOUR), this::inThread);
    batch.awaitArrival();
    long lookups = sync.store.requests(StoreOperation.STATUS);

    batch.release();
    own.release();

    assertThat(fourth.get(Waits.TIMEOUT_SECONDS, SECONDS)).hasSize(800 + FILES.size());
    assertThat(third.get(Waits.TIMEOUT_SECONDS, SECONDS)).isEqualTo(FILES);
    assertThat(sync.store.requests(StoreOperation.STATUS)).isEqualTo(lookups);
  }

  /** The listing of the table holds such a lock while it writes the partition's own entry. */
  @Test
  void theFilesOfADirectoryThatWasLockedShareTheirLookups() throws Exception {
    for (int i = 0; i < 100; i++) {
      sync.store.write(key(3) + "/part-" + i, 1);
    }
    start(false);
    LockTable locks = sync.master.leadership().locks();
    Gate own = sync.store.faults().on(StoreOperation.PAGE).at(key(3)).times(1).pauseAfter();
    CompletableFuture<List<String>> listed = supplyAsync(() -> names(3, AN_HOUR), this::inThread);
    own.awaitArrival();
    long before = requests();

    LockedPaths directory =
        locks.tryAcquire(LockRequest.forWrite(NamespacePath.of("/m/" + key(3)))).orElseThrow();
    try (directory) {
      own.release();
      await().atMost(Waits.TIMEOUT).until(() -> locks.snapshot(0).waiting() > 0);
    }

    assertThat(listed.get(Waits.TIMEOUT_SECONDS, SECONDS)).hasSize(100 + FILES.size());
    assertThat(requests() - before).isLessThanOrEqualTo(2);
  }

  private void inThread(Runnable task) {
    new Thread(task).start();
  }

  @Test
  void aFailedBatchLeavesTheCallerToSyncByItself() {
    start(true);
    sync.store
        .faults()
        .on(StoreOperation.FLAT_PAGE)
        .at("t")
        .times(1)
        .fail(UfsException.Kind.UNKNOWN);

    walk(IntStream.range(0, 40), AN_HOUR);
  }

  @Test
  void aSlowBatchDoesNotBringBackAFileThatALaterSyncFoundAbsent() throws Exception {
    sync.store.write(key(5) + "/tmp", 1);
    start(true);
    Gate slow = holdFirstBatch();
    CompletableFuture<List<String>> third = supplyAsync(() -> names(2, AN_HOUR));
    slow.awaitArrival();

    sync.store.remove(key(5) + "/tmp");
    assertThat(names(5, AT_ONCE)).isEqualTo(FILES);
    slow.release();

    assertThat(third.get(Waits.TIMEOUT_SECONDS, SECONDS)).isEqualTo(FILES);
    assertThat(names(5, NEVER)).isEqualTo(FILES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowListingDoesNotFillADirectoryThatWasDeletedAndCreatedAgain(boolean readAhead)
      throws Exception {
    String directory = "/m/" + key(5) + "/sub";
    sync.store.write(key(5) + "/sub/old", 1);
    start(true);
    sync.names(directory, AT_ONCE);
    Gate slow = holdFirstBatch();
    CompletableFuture<?> older =
        supplyAsync(() -> readAhead ? names(2, AN_HOUR) : sync.load("/m/t", SyncFixture.ALL_AGAIN));
    slow.awaitArrival();

    sync.client.delete(directory, DeleteOptions.DEFAULT.withRecursive(true));
    // Without a lookup, whose response would dispute the listing.
    sync.client.setPolicy("/m", Map.of("cadastre.user.file.metadata.load.type", "NEVER"));
    sync.client.createDirectory(directory);
    slow.release();
    older.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names(directory, NEVER)).isEmpty();
  }
}

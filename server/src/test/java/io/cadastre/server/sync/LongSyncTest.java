package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.Feeds;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.RetrySettings;
import io.cadastre.client.Waiting;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.namespace.replica.ReadNeed;
import io.cadastre.server.namespace.replica.ReadPass;
import io.cadastre.server.namespace.replica.Recency;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sync that advances outlives its caller. The store returns one page for each permit. */
class LongSyncTest {
  private static final int PAGES = 6;
  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(Waits.TIMEOUT_SECONDS);

  private final Semaphore permits = new Semaphore(1);
  private final AtomicInteger listings = new AtomicInteger();
  private SyncFixture sync;

  @BeforeEach
  void start(@TempDir Path directory) {
    sync = new SyncFixture(directory).with("cadastre.master.ufs.deadline", "5m");
    IntStream.range(0, PAGES).forEach(i -> sync.store.write("d/f" + i, 1));
    sync.store.setPageEntries(1);
    sync.start(MountOptions.DEFAULT.withWritable(true));
    sync.stat("/m/d");
    sync.store.faults().on(StoreOperation.LIST).run(listings::incrementAndGet);
    sync.store.faults().on(StoreOperation.PAGE).run(permits::acquireUninterruptibly);
  }

  @AfterEach
  void stop() {
    permits.release(1_000);
    sync.close();
  }

  private CompletableFuture<ReadPass> read(SyncOptions.Builder options, long timeoutNanos) {
    long now = System.nanoTime();
    Query query = new Query(NamespacePath.of("/m/d"), SyncDepth.CHILDREN, options.build());
    return sync.master
        .reads()
        .ready(
            new ReadNeed(
                Recency.of(CallRequest.getDefaultInstance()),
                User.ADMINISTRATION,
                query,
                now,
                now + timeoutNanos),
            sync.master::leadership);
  }

  private static MetadataException failure(CompletableFuture<?> read) {
    return MetadataExceptions.unwrap(catchThrowable(read::join));
  }

  @Test
  void onlyACallWithTheProgressIdSharesASyncThatHasBegun() {
    SyncOptions.Builder options =
        SyncOptions.newBuilder().setIntervalMillis(0).setProgressMillis(1);
    MetadataException report = failure(read(options, LONG_NANOS));
    assertThat(report.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);

    CompletableFuture<ReadPass> other =
        read(SyncOptions.newBuilder().setIntervalMillis(0), LONG_NANOS);
    CompletableFuture<ReadPass> retry =
        read(
            options
                .setProgressId(report.context().get(ErrorInfos.PROGRESS_ID))
                .clearProgressMillis(),
            LONG_NANOS);
    permits.release(PAGES - 1);
    retry.join();

    assertThat(other).isNotDone();
    permits.release(PAGES);
    other.join();
    assertThat(listings).hasValue(2);
  }

  @Test
  void aPlainRetryUsesWhatTheFirstAttemptHasBegun() {
    CompletableFuture<ReadPass> patient =
        read(SyncOptions.newBuilder().setProgressMillis(1), LONG_NANOS);
    assertThat(failure(patient).context()).containsKey(ErrorInfos.PROGRESS);
    MetadataException timeout = failure(read(SyncOptions.newBuilder(), 1));
    assertThat(timeout.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(timeout.context()).doesNotContainKey(ErrorInfos.PROGRESS_ID);

    permits.release(PAGES);
    assertThat(sync.names("/m/d")).hasSize(PAGES);
    assertThat(listings).hasValue(1);
  }

  /** Each report comes after a quarter of the timeout, and frees the next page. */
  private MetadataClient impatientClient(Runnable onReport) {
    Waiting.Listener listener =
        new Waiting.Listener() {
          @Override
          public void noLeaderYet(boolean answered, boolean refused) {}

          @Override
          public void running(String progress) {
            onReport.run();
          }
        };
    return MetadataClient.builder()
        .masters(sync.master.address())
        .user("admin")
        .callTimeout(Duration.ofSeconds(4))
        .retry(RetrySettings.DEFAULT.withWaiting(new Waiting(Duration.ZERO, listener)))
        .build();
  }

  @Test
  void aDeleteWaitsBeyondItsTimeoutAndSyncsOnce() {
    sync.client.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "0"));
    AtomicInteger lookups = new AtomicInteger();
    sync.store.faults().on(StoreOperation.STATUS).run(lookups::incrementAndGet);
    List<Integer> requests = new CopyOnWriteArrayList<>();
    Runnable onReport =
        () -> {
          requests.add(lookups.get() + listings.get());
          // The delete's own check lists the directory again.
          permits.release(requests.size() < PAGES - 1 ? 1 : 100);
        };

    try (MetadataClient client = impatientClient(onReport)) {
      client.delete("/m/d", DeleteOptions.DEFAULT.withRecursive(true));
    }

    assertThat(sync.exists("/m/d")).isFalse();
    assertThat(requests.subList(0, PAGES - 1)).containsOnly(requests.get(0));
  }

  @Test
  void aWatchWaitsBeyondItsTimeout() {
    sync.client.feeds().create("/m/d", FeedOptions.DEFAULT);

    try (MetadataClient client = impatientClient(permits::release)) {
      client.withReadOptions(SyncFixture.AT_ONCE).feeds().watch("/m/d", FeedStart.NOW);
    }

    assertThat(sync.isKnown("/m/d/f" + (PAGES - 1))).isTrue();
    assertThat(listings).hasValue(1);
  }

  @Test
  void aLongSyncThatBeginsDuringAPollEndsThatPollWithoutChanges() {
    // For the load, the poll's first sync, and one page of its second sync.
    permits.release(2 * PAGES);
    sync.names("/m/d");
    sync.client.feeds().create("/m/d", FeedOptions.DEFAULT);
    String now =
        sync.client.feeds().read("/m/d", FeedStart.NOW, 0, Duration.ZERO).value().getPosition();

    try (MetadataClient client = impatientClient(() -> {})) {
      Feeds due = client.withReadOptions(SyncFixture.AT_ONCE).feeds();

      assertThat(due.read("/m/d", now, 0, Duration.ofSeconds(2)).value().getChangesList())
          .isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theClientWaitsBeyondItsTimeout(boolean counts) {
    try (MetadataClient client = impatientClient(permits::release)) {
      MetadataClient due = client.withReadOptions(SyncFixture.AT_ONCE);
      if (counts) {
        assertThat(due.count("/m/d").value().getFiles()).isEqualTo(PAGES);
      } else {
        try (ListStream pages =
            due.list("/m/d", ListOptions.DEFAULT.withRead(SyncFixture.AT_ONCE))) {
          assertThat(pages.next().entries()).hasSize(PAGES);
        }
      }
    }
    assertThat(listings).hasValue(1);
  }
}

package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MountOptions;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the requests that a reload has in flight, while the store holds them. Each range is one
 * page. The store is so slow that only the limits decide, and a busy machine makes it no faster.
 */
class RangesInFlightTest {
  private static final String SYNC = "cadastre.master.metadata.sync.";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
  private final CompletableFuture<Void> laterRounds = new CompletableFuture<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger peak = new AtomicInteger();

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # setting,                value, requests.concurrency, at first, then
          ufs.prefetch.pool.size,   80,    1000,                 24,       60
          ufs.prefetch.pool.size,   80,    70,                   24,       35
          status.cache.max.entries, 90000, 1000,                 24,       45
          concurrency.level,        6,     1000,                 24,       24
          concurrency.level,        2,     1000,                 8,        8
          """)
  void aSlowStoreGetsAsManyRequestsAsTheLimitsAllow(
      String setting,
      String value,
      String concurrency,
      int first,
      int then,
      @TempDir Path directory) {
    try (SyncFixture sync = new SyncFixture(directory)) {
      sync.with(SYNC + "ufs.prefetch.pool.size", "200")
          .with(SYNC + "status.cache.max.entries", "200000")
          .with(SYNC + "executor.pool.size", "4")
          .with("cadastre.master.ufs.deadline", "5m")
          .with(SYNC + setting, value);
      sync.store.setFlat(true).setDirectories(false).setOwnership(false).setPageEntries(10);
      for (int i = 0; i < 1_200; i++) {
        sync.store.write("f" + (10_000 + i), 1);
      }
      sync.start(MountOptions.DEFAULT.withProperties(Map.of("requests.concurrency", concurrency)));
      sync.load("/m", ALL);
      sync.store.faults().on(StoreOperation.FLAT_PAGE).run(() -> hold(first));
      sync.store.faults().on(StoreOperation.FLAT_PAGE).delay(Duration.ofMillis(5));

      var reload = CompletableFuture.supplyAsync(() -> sync.load("/m", ALL_AGAIN));
      try {
        await().atMost(TIMEOUT).until(requests::get, sent -> sent == first);
        firstRound.complete(null);
        await().atMost(TIMEOUT).until(inFlight::get, held -> held >= then);
      } finally {
        firstRound.complete(null);
        laterRounds.complete(null);
      }

      assertThat(reload.join().getFailed()).isZero();
      assertThat(peak).hasValue(then);
    }
  }

  private void hold(int first) {
    if (requests.incrementAndGet() <= first) {
      firstRound.join();
    } else {
      peak.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
      laterRounds.join();
      inFlight.decrementAndGet();
    }
  }
}

package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reads of a scope show the bucket as of its start, and share their requests. */
class S3ScopesTest extends AbstractMountedBucketTest {
  private static final String INTERVAL = "cadastre.user.file.metadata.sync.interval";
  private static final int PARTITIONS = 1_000;

  private final AtomicInteger requests = new AtomicInteger();
  private final ReadOptions scope = ReadOptions.DEFAULT.withNewScope();

  @BeforeEach
  void makeReadsExact() {
    master.with(INTERVAL, "0");
    options.put("s3.ranges", "on");
    s3.between((_, store) -> {
      requests.incrementAndGet();
      return store.get();
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1h", "-1"})
  void aScopeShowsEveryEarlierChangeWhateverTheMountsInterval(String interval) {
    master.with(INTERVAL, interval);
    start("t/p=1/a", "t/p=1/gone");
    for (int round = 0; round < 50; round++) {
      write("t/p=1/a", "x".repeat(round));
      write("t/p=1/new" + round, "");
      bucket.remove("t/p=1/" + (round == 0 ? "gone" : "new" + (round - 1)));
      ReadOptions job = ReadOptions.DEFAULT.withNewScope();

      assertThat(client.getStatus("/m/t/p=1/a", job).value().getSize()).isEqualTo(round);
      assertThat(list("/m/t/p=1", ListOptions.DEFAULT.withRead(job)))
          .containsExactly("a", "new" + round);
    }
  }

  @Test
  void whatAScopeHasListedCostsNoFurtherRequest() {
    start("t/p=1/a", "t/p=2/b");
    ListOptions all = ListOptions.DEFAULT.withRead(scope).withRecursive(true);
    assertThat(list("/m/t", all)).hasSize(4);
    requests.set(0);

    assertThat(list("/m/t", all)).hasSize(4);
    assertThat(list("/m/t/p=2", all.withRecursive(false))).containsExactly("b");
    assertThat(client.exists("/m/t/p=1/a", scope).value()).isTrue();
    assertThat(client.count("/m/t", scope).value().getFiles()).isEqualTo(2);
    assertThat(requests).hasValue(0);
  }

  /** The pattern's walk takes longer than the scope took to send its first request. */
  @Test
  void aLongPatternCostsNoRequestInAScopeThatHasListedIt() {
    start(IntStream.range(0, PARTITIONS).mapToObj("t/p=%04d/a"::formatted).toArray(String[]::new));
    for (int round = 0; round < 10; round++) {
      ListOptions job = ListOptions.DEFAULT.withRead(ReadOptions.DEFAULT.withNewScope());
      list("/m/t", job.withRecursive(true));
      requests.set(0);

      try (ListStream pages = client.listMatching("/m/t", "*/*", job)) {
        pages.forEachRemaining(_ -> {});
      }

      assertThat(requests).hasValue(0);
    }
  }

  /** Spark overwrites a path only if it exists, and would otherwise add to its files. */
  @ParameterizedTest
  @ValueSource(strings = {"0", "-1"})
  void everyAbsenceIsConfirmed(String interval) {
    master.with(INTERVAL, interval);
    start("t/a");
    list("/m", ListOptions.DEFAULT.withRead(scope).withRecursive(true));
    requests.set(0);
    assertThat(client.exists("/m/out", scope).value()).isFalse();
    assertThat(requests).hasValue(1);
    write("out/part", "theirs");
    write("t/b", "theirs");

    assertThat(client.exists("/m/out", scope).value()).isTrue();
    assertThat(client.getStatus("/m/t/b", scope).value().getSize()).isEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8, 64})
  void partitionsTakeATenthOfTheBareRequests(int callers) throws Exception {
    start(IntStream.range(0, PARTITIONS).mapToObj("t/p=%04d/a"::formatted).toArray(String[]::new));
    IntStream.range(0, PARTITIONS).forEach(i -> write("t/p=%04d/b".formatted(i), ""));
    ListOptions listing = ListOptions.DEFAULT.withRead(scope);
    requests.set(0);

    List<Future<List<String>>> partitions = new ArrayList<>();
    try (var pool = Executors.newFixedThreadPool(callers)) {
      for (String name : list("/m/t", listing)) {
        partitions.add(pool.submit(() -> list("/m/t/" + name, listing)));
      }
    }

    assertThat(partitions).hasSize(PARTITIONS);
    for (Future<List<String>> partition : partitions) {
      assertThat(partition.get()).containsExactly("a", "b");
    }
    // Callers that arrive together send their own requests before their order shows.
    assertThat(requests).hasValueLessThanOrEqualTo(PARTITIONS / 10 + 4 * callers);
  }

  @Test
  void changesTableLogsAndShorterIntervalsStayExact() {
    start("t/_delta_log/0.json", "d/a");
    list("/m", ListOptions.DEFAULT.withRead(scope).withRecursive(true));
    List.of("t/_delta_log/1.json", "d/b", "d/c").forEach(key -> write(key, "theirs"));
    MetadataClient inScope = client.withReadOptions(scope);

    ListOptions listing = ListOptions.DEFAULT;
    assertThat(list("/m/d", listing.withRead(scope))).containsExactly("a");
    assertThat(list("/m/t/_delta_log", listing.withRead(scope.withFreshTables(true))))
        .containsExactly("0.json", "1.json");
    assertThat(failure(() -> inScope.createFile("/m/d/b")).code())
        .isEqualTo(ErrorCode.ALREADY_EXISTS);
    assertThat(list("/m/d", listing.withRead(scope.withSyncIntervalMillis(0)))).contains("c");
  }

  @Test
  void aScopeIsExactAfterItsMaximumAge() {
    master.with("cadastre.master.metadata.sync.scope.max.age", "200ms");
    start("a");
    assertThat(list("/m", ListOptions.DEFAULT.withRead(scope))).containsExactly("a");
    write("b", "");
    await().until(() -> list("/m", ListOptions.DEFAULT.withRead(scope)).contains("b"));

    for (int size = 1; size < 20; size++) {
      write("b", "x".repeat(size));
      assertThat(client.getStatus("/m/b", scope).value().getSize()).isEqualTo(size);
    }
  }

  @Test
  void anOverlongIdIsRefused() {
    start("a");

    assertThatThrownBy(() -> client.exists("/m/a", scope.withScope("x".repeat(129))))
        .hasMessageContaining("scope")
        .hasMessageContaining("128");
  }

  private List<String> list(String path, ListOptions listing) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = client.list(path, listing)) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }
}

package io.cadastre.stores.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the calls of query engines, and an idle watch, cost on a partitioned table.
 *
 * <p>To count round trips, the bucket holds all requests until no thread of the process runs, and
 * then answers them together.
 *
 * <p>For 2,000 partitions of 50 files, which fill 100 pages, a recursive listing may take 130
 * requests and 6 round trips, or 5 requests if one partition is due. Listing each partition on 64
 * threads may take 200 requests, and an idle watch 130 for each interval.
 */
@Timeout(1800)
class TableCostTest {
  private static final int PARTITIONS = Integer.getInteger("cadastre.cost.partitions", 300);
  private static final String RANGES = System.getProperty("cadastre.cost.ranges", "on");
  private static final int FILES_EACH = 50;
  private static final int PAGES = PARTITIONS * FILES_EACH / Contents.PAGE_KEYS;

  /** 130 for 2,000 partitions. */
  private static final int MAX_REQUESTS = PAGES * 6 / 5 + 10;

  /** 200 for 2,000 partitions. Each thread can send a request before any read-ahead begins. */
  private static final int MAX_REQUESTS_BY_PARTITION = PAGES + 100;

  private static final int MAX_ROUND_TRIPS = 6;
  private static final int TRINO_THREADS = 64;
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final int POLLS_PER_INTERVAL = 20;
  private static final int WATCHED_INTERVALS = 3;
  private static final int GROWTH = 100;
  private static final int GROWTH_ROUNDS = 6;

  private static Testbed testbed;
  private static int mounts;

  private final String root = "/lake-" + ++mounts;
  private final String table = root + "/table";
  private Contents contents;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    testbed = new Testbed(directory);
    for (int i = 0; i < PARTITIONS * FILES_EACH; i++) {
      String key = String.format(Locale.ROOT, "lake/table/day=%05d/part-%d", i / FILES_EACH, i);
      testbed.bucket.write(key, new byte[1 + i % 7]);
    }
    testbed.time.advance(INTERVAL);
  }

  @AfterAll
  static void stop() throws Exception {
    testbed.close();
  }

  @BeforeEach
  void mount() {
    testbed.mount(root, "lake/", RANGES);
    contents = new Contents(testbed.bucket, Map.of(root, "lake/"));
  }

  @AfterEach
  void unmount() {
    testbed.awaitIdle();
    testbed.client.unmount(root);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnloadedTableIsListedInFullPages(boolean hasInterval) throws Exception {
    if (hasInterval) {
      setInterval();
    }
    String what = "recursive listing, unloaded, " + (hasInterval ? "with" : "no") + " interval";
    assertRequests(what, MAX_REQUESTS, () -> listFiles(table));
    assertRequests("recursive listing, fresh", 0, () -> listFiles(table));
  }

  @Test
  void aDueTableIsListedInFullPagesAndFewRoundTrips() throws Exception {
    makeDue();
    // The check of the mount's root follows the machine's clock, so only some runs would have it.
    Predicate<Request> belowRoot = request -> !"lake/".equals(request.query().get("prefix"));
    List<Integer> rounds = new ArrayList<>();
    try {
      assertRequests(
          "recursive listing, due",
          MAX_REQUESTS,
          () ->
              rounds.addAll(
                  testbed.rounds.of(() -> listFiles(table), belowRoot, 3 * MAX_ROUND_TRIPS)));
    } finally {
      System.out.println("FIGURE recursive listing, due: requests in each round trip: " + rounds);
    }
    assertThat(rounds).isNotEmpty().hasSizeLessThanOrEqualTo(MAX_ROUND_TRIPS);
  }

  @Test
  void oneDuePartitionDoesNotListTheTable() throws Exception {
    testbed.client.setPolicy(partitions().get(PARTITIONS / 2), Map.of(Testbed.INTERVAL_KEY, "10s"));
    testbed.sync(root);
    testbed.time.advance(INTERVAL);
    int sent = assertRequests("recursive listing, one partition due", 5, () -> listFiles(table));
    assertThat(sent).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partitionsThatAreListedAsTrinoDoesShareRequests(boolean loaded) throws Exception {
    if (loaded) {
      makeDue();
    } else {
      setInterval();
    }
    List<Callable<Void>> listings = new ArrayList<>();
    for (String partition : partitions()) {
      listings.add(() -> {
        listFiles(partition);
        return null;
      });
    }
    ExecutorService threads = Executors.newFixedThreadPool(TRINO_THREADS);
    try {
      assertRequests(
          "recursive listing of each partition, " + (loaded ? "due" : "unloaded"),
          MAX_REQUESTS_BY_PARTITION,
          () -> {
            for (Future<Void> listing : threads.invokeAll(listings)) {
              listing.get();
            }
          });
    } finally {
      threads.shutdownNow();
    }
  }

  /** With 4,500 older partitions, the first listing of the table is too short. */
  @ParameterizedTest
  @ValueSource(ints = {0, 4_500})
  void theNewPartitionsOfAGrowingTableKeepSharingRequests(int older) throws Exception {
    String prefix = "growing-" + older;
    String mount = "/" + prefix;
    addPartitions(prefix, 0, older);
    addPartitions(prefix, older, 1);
    testbed.mount(mount, prefix + "/", RANGES);
    testbed.client.setPolicy(mount, Map.of(Testbed.INTERVAL_KEY, INTERVAL.toSeconds() + "s"));
    try {
      for (int round = 0; round < GROWTH_ROUNDS; round++) {
        List<String> added = addPartitions(prefix, older + 1 + round * GROWTH, GROWTH);
        testbed.time.advance(INTERVAL.multipliedBy(2));
        int sent =
            testbed
                .requestsOf(() -> {
                  for (String partition : added) {
                    assertThat(Read.listFiles(testbed, partition)).hasSize(1);
                  }
                })
                .size();
        assertThat(sent).as("round %d", round).isLessThanOrEqualTo(GROWTH / 2);
      }
    } finally {
      testbed.awaitIdle();
      testbed.client.unmount(mount);
    }
  }

  /** Returns their paths under a mount that has the name of the prefix. */
  private static List<String> addPartitions(String prefix, int first, int count) {
    List<String> added = new ArrayList<>();
    for (int day = first; day < first + count; day++) {
      String partition = String.format(Locale.ROOT, "%s/table/day=%05d", prefix, day);
      testbed.bucket.write(partition + "/part-0", new byte[1]);
      added.add("/" + partition);
    }
    return added;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleWatchCostsOneListingForEachInterval(boolean staggered) throws Exception {
    setInterval();
    testbed.sync(root);
    testbed.client.feeds().create(table, FeedOptions.DEFAULT);
    try {
      String[] position = {poll(FeedStart.NOW)};
      if (staggered) {
        listPartitionsDuringOneInterval();
      } else {
        testbed.time.advance(INTERVAL);
      }
      int sent =
          assertRequests(
              "idle watch for %d intervals, marks of %s"
                  .formatted(WATCHED_INTERVALS, staggered ? "staggered ages" : "one age"),
              WATCHED_INTERVALS * MAX_REQUESTS,
              () -> {
                for (int i = 0; i < WATCHED_INTERVALS * POLLS_PER_INTERVAL; i++) {
                  testbed.time.advance(INTERVAL.dividedBy(POLLS_PER_INTERVAL));
                  position[0] = poll(position[0]);
                }
              });
      assertThat(sent).as("the watch keeps the table fresh").isGreaterThanOrEqualTo(2 * PAGES);
    } finally {
      testbed.client.feeds().remove(table);
    }
  }

  /** What a waiting watch does every second. */
  private String poll(String position) {
    FeedPage page = testbed.client.feeds().read(table, position, 100, Duration.ZERO).value();
    assertThat(page.getChangesList()).isEmpty();
    return page.getPosition();
  }

  private void listPartitionsDuringOneInterval() {
    List<String> partitions = new ArrayList<>(partitions());
    Collections.shuffle(partitions, new Random(1));
    ListOptions syncing =
        ListOptions.DEFAULT
            .withRecursive(true)
            .withRead(ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    for (String partition : partitions) {
      try (ListStream pages = testbed.client.list(partition, syncing)) {
        pages.forEachRemaining(page -> {});
      }
      testbed.time.advance(INTERVAL.dividedBy(PARTITIONS));
    }
  }

  private List<String> partitions() {
    return contents.subdirectories(table).toList();
  }

  private void setInterval() {
    testbed.client.setPolicy(root, Map.of(Testbed.INTERVAL_KEY, INTERVAL.toSeconds() + "s"));
  }

  private void makeDue() {
    setInterval();
    testbed.sync(root);
    testbed.time.advance(INTERVAL.multipliedBy(2));
  }

  private void listFiles(String directory) throws Exception {
    assertThat(
            Set.copyOf(Read.listFiles(testbed, directory))
                .equals(contents.files(directory).collect(Collectors.toSet())))
        .as("the listing of %s equals the bucket's", directory)
        .isTrue();
  }

  private static int assertRequests(String what, int limit, Testbed.Action action)
      throws Exception {
    int sent = testbed.requestsOf(action).size();
    System.out.printf(
        "FIGURE %d partitions of %d files, %s: %d requests (limit %d)%n",
        PARTITIONS, FILES_EACH, what, sent, limit);
    assertThat(sent).as(what).isLessThanOrEqualTo(limit);
    return sent;
  }
}

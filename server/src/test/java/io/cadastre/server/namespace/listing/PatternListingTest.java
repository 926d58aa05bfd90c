package io.cadastre.server.namespace.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Page;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings with a pattern, on an exact mount of a store that has directories and owners. */
class PatternListingTest {
  private final String name = "pattern-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name).setFlat(false);
  private final List<String> listed = new CopyOnWriteArrayList<>();
  @TempDir Path directory;
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start() {
    Stream.of("a/x/1.csv", "a/x/2.txt", "a/x/deep/3.csv", "a/y/4.csv", "b/x/5.csv", "c/x/6.csv")
        .forEach(path -> store.write("t/" + path, 1));
    store.faults().on(StoreOperation.LIST).matching(path -> !path.isEmpty()).runAfter(listed::add);
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start();
    client = master.client();
    client.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
    listed.clear();
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
    MemoryStore.forget(name + "-inner");
  }

  private static List<String> list(MetadataClient client, String pattern, ListOptions options) {
    List<String> paths = new ArrayList<>();
    try (ListStream pages = client.listMatching("/m/t", pattern, options)) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(relative(entry))));
    }
    return paths;
  }

  private List<String> list(String pattern) {
    return list(client, pattern, ListOptions.DEFAULT);
  }

  private static String relative(FileStatus entry) {
    return entry.getPath().substring("/m/t/".length());
  }

  private String http(String pattern, String more) {
    return master.http(
        "/v1/list?path=/m/t&pattern=" + URLEncoder.encode(pattern, StandardCharsets.UTF_8) + more);
  }

  @Test
  void onlyTheDirectoriesWithWildcardsAreListedAndEachOnce() {
    assertThat(list("[ab]/x/*.csv"))
        .containsExactly("a", "a/x", "a/x/1.csv", "b", "b/x", "b/x/5.csv");
    assertThat(listed).containsExactlyInAnyOrder("t", "t/a/x", "t/b/x");

    listed.clear();
    store.remove("t/b/x/5.csv");
    store.write("t/c/x/5.csv", 1);
    assertThat(list("*/x/5.csv"))
        .filteredOn(path -> path.endsWith("csv"))
        .containsExactly("c/x/5.csv");
    assertThat(listed).containsExactly("t");
  }

  @Test
  void subtreesAreSelectedByTwoStarsOrByRecursive() {
    List<String> expected =
        List.of("a", "a/x", "a/x/1.csv", "a/x/2.txt", "a/x/deep", "a/x/deep/3.csv");
    assertThat(list("{a,z}/x/**")).isEqualTo(expected);
    assertThat(listed).containsExactlyInAnyOrder("t", "t/a/x", "t/a/x/deep");
    assertThat(list(client, "a/[!y]", ListOptions.DEFAULT.withRecursive(true))).isEqualTo(expected);
  }

  @Test
  void aListingResumesAfterEachEntry() {
    List<String> all = list("*/x/*");
    for (int i = 0; i < all.size(); i++) {
      assertThat(list(client, "*/x/*", ListOptions.DEFAULT.withStartAfter(all.get(i))))
          .isEqualTo(all.subList(i + 1, all.size()));
    }
    assertThat(list(client, "*/x/*", ListOptions.DEFAULT.withStartAfter("a/y"))).startsWith("b");
    listed.clear();
    assertThat(http("*/x/*", "&after=/m/t/b/x/5.csv")).contains("6.csv", "\"entries\":3");
    assertThat(listed).isEmpty();
  }

  @Test
  void aNameNeedsOnlyThePermissionToPass() {
    store.attributes("t/a", "alice", "staff", 0711);
    MetadataClient bob = client.withCaller(new CallerIdentity("bob", List.of()));

    assertThat(list(bob, "*/y/*", ListOptions.DEFAULT.withPageEntries(1))).contains("a/y/4.csv");
    assertThatThrownBy(() -> list(bob, "*/*", ListOptions.DEFAULT))
        .hasMessageContaining("/m/t/a")
        .hasMessageContaining("ermission");
    assertThat(list(bob, "[bc]/*", ListOptions.DEFAULT)).containsExactly("b", "b/x", "c", "c/x");
    store.attributes("t/a", "alice", "staff", 0700);
    assertThatThrownBy(() -> list(bob, "*/y/*", ListOptions.DEFAULT))
        .hasMessageContaining("/m/t/a");
  }

  @Test
  void aDirectoryThatTheStoreRefusesFailsTheListingUnlessItIsSkipped() {
    store.faults().on(StoreOperation.LIST).at("t/b").fail(UfsException.Kind.DENIED);
    assertThatThrownBy(() -> list("*/*")).hasMessageContaining("refused");
    assertThat(http("*/*", "&skipRefused=true")).contains("/m/t/c/x", "staleReason");
  }

  @Test
  void theKnownEntriesOfARefusedDirectoryAreNeverShown() {
    list("*/*");
    store.faults().on(StoreOperation.LIST).at("t/b").fail(UfsException.Kind.DENIED);
    assertThatThrownBy(() -> http("*/*", "&skipRefused=true")).hasMessageContaining("403");
  }

  @Test
  void aNewExactDirectoryIsFoundInAMountThatCaches() {
    String interval = "cadastre.user.file.metadata.sync.interval";
    client.setPolicy("/m", Map.of(interval, "1h"));
    client.setPolicy("/m/t/incoming", Map.of(interval, "0"));
    assertThat(list("*/*.csv")).doesNotContain("incoming");

    store.write("t/incoming/new.csv", 1);

    assertThat(list("*/*.csv")).contains("incoming/new.csv");
  }

  @Test
  void aCacheThatNeverExpiresStartsWithWhatTheStoreHas() {
    list("*/*");
    store.write("t/a/earlier", 1);

    client.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "-1"));

    assertThat(list("*/*")).contains("a/earlier");
  }

  @Test
  void aNestedMountIsSyncedOnlyIfItMatches() {
    MemoryStore inner = MemoryStore.named(name + "-inner");
    inner.write("x/7.csv", 1);
    client.getStatus("/m/t");
    client.mount("/m/t/d", inner.uri(), MountOptions.DEFAULT);
    assertThat(list("*/x/*.csv")).contains("c/x/6.csv", "d/x/7.csv");

    inner.faults().on(StoreOperation.LIST, StoreOperation.STATUS).fail(UfsException.Kind.DENIED);
    assertThat(list("[a-c]/x/*.csv")).contains("c/x/6.csv");
  }

  @Test
  void onlyTheSkippedEntriesOfListedDirectoriesAreReported() {
    store.setUnreadable("t/a/x/2.txt", "odd");
    assertThat(http("*/x/*", "")).contains("staleReason");
    assertThat(http("*/y/*", "")).doesNotContain("staleReason");
  }

  @Test
  void aDirectoryThatArrivesBehindTheWalkIsSynced() {
    store.write("moved/x/old.csv", 1);
    client.count("/m/moved");
    store.remove("moved/x/old.csv");
    store.write("moved/x/new.csv", 1);
    Gate gate = store.faults().on(StoreOperation.LIST).at("t/c/x").times(1).pause();
    CompletableFuture<List<String>> listing =
        CompletableFuture.supplyAsync(() -> list("*/*/*.csv"));
    gate.awaitArrival();

    client.rename("/m/moved/x", "/m/t/a/moved", false);
    store.write("t/b/found/8.csv", 1);
    store.write("t/b/found/9.csv", 1);
    client.getStatus("/m/t/b/found/8.csv");
    gate.release();

    assertThat(listing.join())
        .contains("a/moved/new.csv", "b/found/8.csv", "b/found/9.csv")
        .doesNotContain("a/moved/old.csv");
  }

  @Test
  void aWalkThatAdvancesOutlastsTheTimeout() {
    IntStream.range(0, 40).forEach(number -> store.write("t/" + number + "/x/f", 1));
    store.faults().on(StoreOperation.LIST).delay(Duration.ofMillis(60));

    assertThat(list(client.withTimeout(Duration.ofSeconds(3)), "*/*/f", ListOptions.DEFAULT))
        .filteredOn(path -> path.endsWith("/f"))
        .hasSize(40);
    assertThat(listed).doesNotHaveDuplicates();
  }

  @Test
  void aMatchHasNoChildCountBecauseItWasNotListed() {
    assertThat(http("a/*", "&fields=childCount"))
        .contains("/m/t/a/x")
        .doesNotContainPattern("Count\":\\d");
  }

  @Test
  void invalidPatternsAreRefused() {
    Stream.of("/a", "a//b", "**/a", "[a", "{a", "[z-a]", "{".repeat(99), "x".repeat(5_000))
        .forEach(
            pattern -> assertThatThrownBy(() -> list(pattern)).hasMessageContaining("pattern"));
    assertThat(list("*/../*")).containsExactly("a", "b", "c");
    assertThat(list("{a,b}".repeat(40))).isEmpty();
  }

  @Test
  void aFollowerHasTheLeaderSyncOnlyWhatIsDue() {
    try (MasterCluster cluster = new MasterCluster(directory.resolve("cluster"))) {
      cluster.startAll();
      MetadataClient admin = cluster.client();
      admin.mount("/m", store.uri(), MountOptions.DEFAULT);
      admin.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "0"));
      int follower = (cluster.leader() + 1) % MasterCluster.SIZE;
      MetadataClient reader = admin.withReadFrom(ReadFrom.ANY).pinnedTo(cluster.address(follower));
      listed.clear();

      try (ListStream pages = reader.listMatching("/m/t", "[ab]/y/*")) {
        Page page = pages.next();
        assertThat(page.served().node()).isEqualTo(MasterCluster.name(follower));
        assertThat(page.entries()).map(PatternListingTest::relative).contains("a/y/4.csv");
      }
      assertThat(listed).containsExactlyInAnyOrder("t", "t/a/y");

      admin.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
      assertThat(list(reader, "*/x/*.csv", ListOptions.DEFAULT)).contains("c/x/6.csv");
      listed.clear();
      assertThat(list(reader, "*/x/*.csv", ListOptions.DEFAULT)).contains("c/x/6.csv");
      assertThat(listed).isEmpty();
    }
  }
}

package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.StoreOperation;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits of the Java client and over HTTP, while another program writes to the store. */
@Timeout(300)
class WaitTest {
  private static final Duration LONG = Duration.ofMinutes(4);
  private static final String MARKER = "/m/t/_SUCCESS";

  private final HttpClient http = HttpClient.newHttpClient();
  private SyncFixture sync;

  @BeforeEach
  void create(@TempDir Path directory) {
    sync = new SyncFixture(directory).with("cadastre.master.http.connections.max", "16");
    sync.master.withHttp();
    sync.store.clock(() -> 1_000_000);
    sync.store.write("t/day/old", 1);
  }

  @AfterEach
  void stop() {
    sync.close();
  }

  private CompletableFuture<HttpResponse<String>> get(URI master, String user, String query) {
    return http.sendAsync(
        HttpRequest.newBuilder(master.resolve("/v1/wait?path=" + query))
            .header("Cadastre-User", user)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private CompletableFuture<HttpResponse<String>> get(String user, String query) {
    return get(sync.master.httpAddress(), user, query);
  }

  private long lookups() {
    return sync.store.requests(StoreOperation.STATUS);
  }

  private void awaitLookups(int more) {
    long wanted = lookups() + more;
    await().until(() -> lookups() >= wanted);
  }

  private static void assertFails(CompletableFuture<?> wait, ErrorCode code) {
    assertThatThrownBy(wait::get)
        .cause()
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRerunIsAwaitedAndItsOutputIsListed(boolean bucket) throws Exception {
    sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
    sync.store.write("t/_SUCCESS", 1);
    sync.start().load("/m", SyncFixture.ALL_AGAIN);
    sync.store.remove("t/_SUCCESS");
    var wait = sync.client.async().waitFor(MARKER, LONG);
    await().until(() -> wait.isDone() || !sync.isKnown(MARKER));
    assertThat(sync.names("/m/t/day")).containsExactly("old");

    sync.store.write("t/day/new", 1);
    sync.store.write("t/_SUCCESS", 2);

    assertThat(wait.get().orElseThrow().value().getSize()).isEqualTo(2);
    assertThat(sync.names("/m/t/day")).containsExactly("new", "old");
  }

  @Test
  void aThousandWaitersShareTheirLookups() throws Exception {
    sync.start();
    var waits =
        Stream.generate(() -> sync.client.async().waitFor(MARKER, LONG)).limit(1_000).toList();
    // Outlasts the first checks of the others, which do not accept an earlier lookup.
    for (int i = 0; i < 2; i++) {
      assertThat(sync.client.exists(MARKER, ReadOptions.DEFAULT.withSyncIntervalMillis(0)).value())
          .isFalse();
    }
    long start = System.nanoTime();
    awaitLookups(5);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
    sync.store.write("t/_SUCCESS", 0);
    for (var wait : waits) {
      assertThat(wait.get()).isPresent();
    }
  }

  @Test
  void aFailingStoreIsRetriedAndIsNeverATimeout() {
    sync.start();
    sync.names("/m/t");
    sync.store.faults().on(StoreOperation.STATUS).times(1).runAfter(path -> failLookups());
    List<ErrorCode> retried = new CopyOnWriteArrayList<>();
    var found =
        sync.client.waitFor(
            MARKER,
            LONG,
            error -> {
              retried.add(error.code());
              sync.store.faults().clear();
              sync.store.write("t/_SUCCESS", 0);
            });
    assertThat(found).isPresent();
    assertThat(retried).contains(ErrorCode.STORE_UNAVAILABLE);

    failLookups();
    assertFails(sync.client.async().waitFor("/m/t/x", Duration.ZERO), ErrorCode.STORE_UNAVAILABLE);
    assertThat(get("admin", "/m/t/x&timeout=0").join().body()).contains("STORE_UNAVAILABLE");
  }

  private void failLookups() {
    sync.store.faults().on(StoreOperation.STATUS).fail(UfsException.Kind.UNAVAILABLE);
  }

  @Test
  void aDirectoryThatTheCallerMayNotEnterEndsTheWait() throws Exception {
    sync.start();
    MetadataClient bob = sync.client.withCaller(new CallerIdentity("bob", List.of()));
    var wait = bob.async().waitFor("/closed/x", LONG);
    var request = get("bob", "/closed/x&timeout=never");
    assertThat(get("bob", "/closed/x&timeout=200ms").get().statusCode()).isEqualTo(404);
    sync.client.createDirectory("/closed", DirectoryOptions.DEFAULT.withMode(0700));
    sync.client.createDirectory("/closed/x");
    assertFails(wait, ErrorCode.PERMISSION_DENIED);
    assertThat(request.get().statusCode()).isEqualTo(403);
  }

  @Test
  void closingTheClientEndsItsWaits() {
    sync.start();
    var wait = sync.client.async().waitFor(MARKER, LONG);
    awaitLookups(2);
    sync.client.close();
    assertFails(wait, ErrorCode.UNAVAILABLE);
  }

  @Test
  void oneUserCannotHoldAllConnectionsAndADisconnectFreesItsShare() throws Exception {
    sync.start();
    sync.client.createFile("/f");
    var waits = Stream.generate(() -> get("bob", "/f&timeout=4m")).limit(5).toList();
    await().until(() -> waits.stream().anyMatch(CompletableFuture::isDone));
    assertThat(get("bob", "/").get().statusCode()).isEqualTo(429);
    assertThat(get("carol", "/").get().statusCode()).isEqualTo(200);

    var open = waits.stream().filter(wait -> !wait.isDone()).toList();
    assertThat(open).hasSize(4);
    open.get(0).cancel(true);
    await().until(() -> get("bob", "/").get().statusCode() == 200);
    sync.client.completeFile("/f", CompleteOptions.DEFAULT.withSize(7));
    assertThat(open.get(1).get().body()).contains("\"size\":7");
  }

  @Test
  void waitsSurviveTheDeathOfTheLeader(@TempDir Path directory) throws Exception {
    try (MasterCluster cluster =
            new MasterCluster(
                directory, PlantedBug.NONE, Map.of("cadastre.master.http.enabled", "true"));
        MetadataClient client = cluster.client()) {
      client.mount("/m", sync.store.uri(), MountOptions.DEFAULT);
      int leader = cluster.leader();
      String port = cluster.place((leader + 1) % MasterCluster.SIZE).replaceFirst(".*:", "");
      var request = get(URI.create("http://127.0.0.1:" + port), "admin", MARKER + "&timeout=4m");
      awaitLookups(3);
      var wait = client.async().waitFor(MARKER, LONG);
      awaitLookups(1);

      cluster.kill(leader);
      sync.store.write("t/_SUCCESS", 0);

      assertThat(wait.get()).isPresent();
      assertThat(request.get().statusCode()).isEqualTo(200);
    }
  }
}

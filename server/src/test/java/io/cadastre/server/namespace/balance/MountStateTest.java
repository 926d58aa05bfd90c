package io.cadastre.server.namespace.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountState;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What each kind of read adds to a mount's balance, and how a master reports the mount's state. */
class MountStateTest {
  private static final String INTERVAL = "cadastre.user.file.metadata.sync.interval";
  private static final String SCHEDULE = "cadastre.user.file.metadata.sync.schedule";

  @TempDir Path directory;
  private final String name = "balance-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private TestMaster master;
  private MetadataClient client;
  private Shell shell;

  /** The store has 2,500 files in "big", and one file in each of 40 other directories. */
  private void start(String window) {
    IntStream.range(0, 2_500).forEach(i -> store.write("big/f" + i, 1));
    IntStream.range(0, 40).forEach(i -> store.write("d" + i + "/f", 1));
    master =
        TestMaster.in(directory.resolve("master"))
            .withInMemoryJournal()
            .withHttp()
            .with("cadastre.master.metadata.sync.invalidated.rate", "50")
            .with("cadastre.master.balance.window", window)
            .start();
    client = master.client();
    shell = new Shell(directory, master.address());
    client.mount("/lake", store.uri(), MountOptions.DEFAULT.withWritable(true));
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
    MemoryStore.forget(name + "-inner");
  }

  private MountState state(int mount) {
    return client.listMountStates().value().getMounts(mount).getState();
  }

  private long savedBy(Runnable read) {
    long before = state(0).getBalance().getTotal().getSaved();
    read.run();
    return state(0).getBalance().getTotal().getSaved() - before;
  }

  private void list(String path, ListOptions options) {
    try (ListStream pages = client.list(path, options)) {
      pages.forEachRemaining(page -> {});
    }
  }

  private HttpResponse<Void> get(String route, String header, String value) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(master.httpAddress() + route))
            .header(header, value)
            .build();
    return HttpClient.newHttpClient()
        .sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .join();
  }

  @Test
  void eachReadSavesWhatABareClientWouldHaveSent() {
    start("1h");
    assertThat(savedBy(() -> client.getStatus("/lake/d1/f"))).isEqualTo(1);
    assertThat(savedBy(() -> client.exists("/lake/missing"))).isEqualTo(1);
    assertThat(savedBy(() -> client.exists("/elsewhere"))).isZero();
    assertThat(savedBy(() -> get("/v1/status?path=/lake/d1/f", "Cadastre-Balance", "neutral")))
        .isZero();
    assertThat(savedBy(() -> get("/v1/list?path=/lake/d1", "Cadastre-Balance", "neutral")))
        .isZero();
    assertThat(savedBy(() -> list("/lake/d1", ListOptions.DEFAULT))).isEqualTo(1);
    assertThat(savedBy(() -> list("/lake/big", ListOptions.DEFAULT))).isEqualTo(3);
    assertThat(savedBy(() -> list("/lake/big", ListOptions.DEFAULT)))
        .as("when it is loaded")
        .isEqualTo(3);
    assertThat(savedBy(() -> list("/", ListOptions.DEFAULT.withRecursive(true)))).isEqualTo(42 + 2);
    assertThat(savedBy(() -> list("/lake", ListOptions.DEFAULT.withRecursive(true).withLimit(10))))
        .isEqualTo(1);
    assertThat(savedBy(() -> get("/v1/count?path=/lake", "Accept", "*/*"))).isEqualTo(42 + 2);
    assertThat(savedBy(() -> get("/v1/count?path=/lake&skipSync", "Accept", "*/*"))).isZero();

    String tag =
        get("/v1/list?path=/lake/big", "Accept", "*/*").headers().firstValue("ETag").orElseThrow();
    assertThat(
            savedBy(() ->
                assertThat(get("/v1/list?path=/lake/big", "If-None-Match", tag).statusCode())
                    .isEqualTo(304)))
        .isEqualTo(3);

    client.feeds().create("/lake", FeedOptions.DEFAULT);
    for (String route : List.of("/v1/count?path=/lake", "/v1/changes?path=/lake")) {
      assertThat(savedBy(() -> get(route, "Cadastre-Balance", "neutral"))).as(route).isZero();
    }
    assertThat(savedBy(() -> get("/v1/changes?path=/lake&from=now", "Accept", "*/*")))
        .isEqualTo(42 + 2);
    assertThat(savedBy(() -> get("/v1/changes?path=/lake&from=now", "Accept", "*/*")))
        .as("in the same minute")
        .isZero();
  }

  @Test
  void aNestedMountHasItsOwnBalance() {
    start("1h");
    MemoryStore inner = MemoryStore.named(name + "-inner");
    inner.write("a/f", 1);
    client.mount("/lake/inner", inner.uri(), MountOptions.DEFAULT);

    assertThat(savedBy(() -> list("/lake", ListOptions.DEFAULT.withRecursive(true))))
        .isEqualTo(42 + 2);
    assertThat(state(1).getBalance().getTotal().getSaved()).isEqualTo(2);
  }

  @Test
  void aPathSelectsItsOwnMountAndThoseBelow() {
    start("1h");
    client.mount("/lake/inner", MemoryStore.named(name + "-inner").uri(), MountOptions.DEFAULT);

    assertThat(mountsOf("/")).containsExactly("/lake", "/lake/inner");
    assertThat(mountsOf("/lake/")).containsExactly("/lake", "/lake/inner");
    assertThat(mountsOf("/lake/d1/f")).containsExactly("/lake");
    assertThat(mountsOf("/lake/inner/a")).containsExactly("/lake/inner");
    shell.run("fs", "mounts", "/lak").refuses(4, "No mount contains", "/lak");
  }

  private List<String> mountsOf(String path) {
    return shell
        .run("fs", "mounts", path)
        .succeeds()
        .out()
        .lines()
        .map(line -> line.split(" ", -1)[2])
        .toList();
  }

  @Test
  void eachRequestHasItsCause() {
    start("1h");
    client.createDirectory("/lake/new");
    assertThat(causes()).containsExactly("change");
    list("/lake/d1", ListOptions.DEFAULT);
    assertThat(causes()).containsExactlyInAnyOrder("change", "read");
    shell.run("fs", "load-metadata", "-R", "-F", "/lake").succeeds();
    assertThat(causes()).containsExactlyInAnyOrder("change", "read", "command");
    shell.run("fs", "invalidate", "/lake/d1/f").succeeds();
    await().until(() -> causes().contains("event"));
    client.setPolicy("/lake/d2", Map.of(SCHEDULE, "1s"));
    await().until(() -> causes().contains("schedule"));
  }

  private Set<String> causes() {
    return state(0).getBalance().getTotal().getSentMap().keySet();
  }

  @Test
  void theCommandAndTheMetricsShowTheState() {
    start("1h");
    assertThat(shell.run("fs", "mounts").out().lines())
        .singleElement()
        .asString()
        .endsWith(
            "[exact: a sync on every access; 0 files, 0 bytes loaded so far; requests saved 0, cost 0]");
    client.setPolicy("/lake/d1", Map.of(SCHEDULE, "1d"));
    assertThat(shell.run("fs", "mounts").out())
        .contains("every access, except in 1 subtree that caches;");
    client.unsetPolicy("/lake/d1", List.of());
    client.setPolicy("/lake", Map.of(INTERVAL, "-1"));
    assertThat(shell.run("fs", "mounts").out())
        .contains("[cached: outside changes need a manual sync;");

    shell.run("fs", "load-metadata", "-R", "-F", "/lake").succeeds();
    client.setPolicy("/lake", Map.of(INTERVAL, "1h"));
    client.setPolicy("/lake/d1", Map.of(SCHEDULE, "1d"));
    client.getStatus("/lake/d2/f");
    assertThat(shell.run("fs", "mounts", "-l").out())
        .contains(
            "cached: a sync interval of 1h, the policy of 1 subtree",
            "full sync",
            "2,540 files",
            "0 listings and 1 lookup",
            "(command ",
            "more than with the bare store")
        .doesNotContain("loaded so far", "would have saved");
    await()
        .untilAsserted(() ->
            assertThat(master.http("/metrics"))
                .contains(
                    "cadastre_mount_files{mount=\"/lake\"} 2540",
                    "cadastre_mount_sync_sources{mount=\"/lake\"} 2",
                    "cadastre_mount_saved_requests_total{mount=\"/lake\"} 1"));

    client.unmount("/lake");
    await().until(() -> !master.http("/metrics").contains("cadastre_mount_"));
  }

  @Test
  void theSizeIsHiddenFromACallerWhoMayNotCountIt() {
    start("1h");
    list("/lake", ListOptions.DEFAULT.withRecursive(true));
    MetadataClient ann = client.withCaller(new CallerIdentity("ann", List.of()));
    assertThat(ann.listMountStates().value().getMounts(0).getState().hasSize()).isTrue();

    shell.run("fs", "chmod", "700", "/lake/d1").succeeds();
    assertThat(ann.listMountStates().value().getMounts(0).getState().hasSize()).isFalse();
    assertThat(state(0).getSize().getFiles()).isEqualTo(2_540);
  }

  @Test
  void aWastefulScheduleRaisesAWarningThatKeepsTheExitCodeAndEndsWhenTheMountIsExact() {
    start("6s");
    client.setPolicy("/lake", Map.of(SCHEDULE, "1s"));

    await()
        .untilAsserted(() ->
            assertThat(shell.run("health", "--json").succeeds().out())
                .contains("MOUNT_WASTEFUL", "/lake", "a sync schedule. Lengthen it"));
    assertThat(state(0).getBalance().getWarning()).contains("a sync schedule");

    // The schedule keeps running.
    client.setPolicy("/lake", Map.of(INTERVAL, "0"));
    assertThat(state(0).getBalance().getWarning()).isEmpty();
    await().until(() -> !shell.run("health", "--json").out().contains("MOUNT_WASTEFUL"));
    assertThat(state(0).getBalance().getCost()).isGreaterThan(100);
  }
}

package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CountOptions;
import io.cadastre.client.FeedIterator;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.FeedMirror;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.stores.RealStoreFixture;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** MinIO or Ceph reports a writer's changes to the webhook while masters are killed. */
class RealWebhookTest {
  private static final int KILLS = Integer.getInteger("cadastre.webhook.kills", 1);
  private static final int TIMED_WRITES = Integer.getInteger("cadastre.webhook.timed", 0);
  private static final int WRITES_PER_PHASE = 20;
  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "cadastre.master.http.enabled",
          "true",
          // A sample would find the object that has no event.
          "cadastre.master.ufs.events.sample.interval",
          "0",
          "cadastre.master.metadata.sync.invalidated.rate",
          "1000");

  private final Random random = new Random(66);
  private final Map<String, Long> sizes = new TreeMap<>();
  private final FeedMirror watcher = new FeedMirror("/m", true);
  private RealStoreFixture store;
  private MetadataClient client;
  private int written;

  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void noChangeIsLostInAFailover(RealS3 kind, @TempDir Path directory) throws Exception {
    Assumptions.assumeTrue(kind != RealS3.SEAWEEDFS, "SeaweedFS has no bucket notifications");
    try (MasterCluster cluster = new MasterCluster(directory, PlantedBug.NONE, SETTINGS);
        MetadataClient opened = cluster.client();
        LoadBalancer balancer = new LoadBalancer(httpPorts(cluster))) {
      int port =
          kind.has(Limit.HANGS_ON_REFUSED_WEBHOOK) ? balancer.port() : httpPorts(cluster).get(0);
      Notifications notifications =
          new Notifications(kind, "http://127.0.0.1:" + port + "/events/m", SECRET);
      Path data = directory.resolve("store");
      try (RealStoreFixture started =
          new RealStoreFixture(data, kind.start(data, notifications.variables(data)), "lake")) {
        client = opened;
        store = started;
        mount(Files.writeString(directory.resolve("secret"), SECRET));
        // Only a listing of the whole mount could find it.
        store.write("quiet/unannounced", 1);
        assertThat(delivery(false).getStatus()).isEqualTo(MountCheck.Status.WARNING);
        notifications.enable(store.server(), "lake");
        change();
        // The test writes end with DeleteObjects, on which Ceph 16.2.15 now aborts.
        await().until(() -> delivery(kind != RealS3.CEPH).getStatus() == MountCheck.Status.OK);
        for (int kill = 0; kill < KILLS; kill++) {
          int victim = kill % 3 == 2 ? 0 : cluster.leader();
          CompletableFuture<Void> writing = CompletableFuture.runAsync(this::change);
          cluster.kill(victim);
          writing.join();
          change();
          cluster.start(victim);
        }
        await().untilAsserted(this::assertTotalsWithoutSync);
        // A reader may list a mount that is so small as a whole.
        store.removeKey("quiet/unannounced");
        await().untilAsserted(() -> assertThat(listedSizes()).isEqualTo(sizes));
        await().untilAsserted(this::assertWatcherIsCurrent);
        assertThat(events().getGaps()).isEqualTo(1);
        timeWrites(kind);
      }
    }
  }

  private static List<Integer> httpPorts(MasterCluster cluster) {
    return IntStream.range(0, MasterCluster.SIZE)
        .mapToObj(cluster::place)
        .map(place -> Integer.valueOf(place.substring(place.lastIndexOf(':') + 1)))
        .toList();
  }

  private void mount(Path secret) {
    store.write("quiet/old", 1);
    sizes.put("quiet/old", 1L);
    Map<String, String> options = new HashMap<>(store.options());
    options.put("s3.events.secret", "file:" + secret);
    client.mount(
        "/m", store.uri(), MountOptions.DEFAULT.withWritable(true).withProperties(options));
    await().until(() -> events().getGaps() == 1);
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    client.feeds().create("/m", FeedOptions.DEFAULT);
    watcher.catchUp(client, 100);
  }

  private MountEvents events() {
    return client.listMounts().value().getMounts(0).getEvents();
  }

  private MountCheck delivery(boolean write) {
    var report = client.checkMount(MountCheckRequest.ofMount("/m").withTestWrites(write)).value();
    return report.getChecksList().stream()
        .filter(check -> check.getName().equals("delivery"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(report));
  }

  /** Creates, replaces and deletes objects whose names need encoding. */
  private void change() {
    for (int i = 0; i < WRITES_PER_PHASE; i++) {
      List<String> known = sizes.keySet().stream().filter(path -> path.startsWith("t/")).toList();
      String old = known.isEmpty() ? null : known.get(random.nextInt(known.size()));
      int action = old == null ? 0 : random.nextInt(4);
      if (action == 3) {
        store.removeKey(old);
        sizes.remove(old);
      } else {
        String path = action == 2 ? old : "t/day=" + random.nextInt(15) + "/é a+b%41&" + written;
        store.write(path, ++written);
        sizes.put(path, (long) written);
      }
    }
  }

  /** Only the background sync of reported paths can have found the changes. */
  private void assertTotalsWithoutSync() {
    var totals = client.count("/m", CountOptions.DEFAULT.withSkipSync(true)).value();
    assertThat(totals.getFiles()).isEqualTo(sizes.size());
    assertThat(totals.getBytes())
        .isEqualTo(sizes.values().stream().mapToLong(Long::longValue).sum());
  }

  private Map<String, Long> listedSizes() {
    Map<String, Long> listed = new TreeMap<>();
    try (ListStream pages = client.list("/m", ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              // An empty directory would be a leftover, so it is included.
              .filter(entry -> entry.getChildCount() == 0)
              .forEach(
                  entry -> listed.put(entry.getPath().substring("/m/".length()), entry.getSize())));
    }
    return listed;
  }

  private void assertWatcherIsCurrent() {
    watcher.catchUp(client, 100);
    assertThat(watcher.entries()).isEqualTo(watcher.listed(client, index -> {}));
  }

  /** Prints the delay from the end of a write to a watcher. */
  private void timeWrites(RealS3 kind) {
    FeedIterator changes = client.feeds().watch("/m", FeedStart.NOW);
    long[] millis = new long[TIMED_WRITES];
    for (int i = 0; i < TIMED_WRITES; i++) {
      long received = events().getChanges();
      store.write("timed/" + i, 1);
      long begin = System.nanoTime();
      String path;
      do {
        path = changes.next().getPath();
      } while (!path.equals("/m/timed/" + i));
      millis[i] = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      // Otherwise a late event's sync could find the next write.
      await().pollDelay(Duration.ZERO).until(() -> events().getChanges() > received);
    }
    if (TIMED_WRITES > 0) {
      Arrays.sort(millis);
      System.out.printf(
          "%s: a write reaches a watcher in %d ms at the median, and %d ms at p99%n",
          kind, millis[TIMED_WRITES / 2], millis[(TIMED_WRITES * 99 - 1) / 100]);
    }
  }
}

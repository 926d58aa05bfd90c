package io.cadastre.stores.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.azure.BlobServer;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The budgets of {@link ReadCostTest} and {@link TableCostTest} on a container. A proxy counts the
 * requests, and refuses and records any that could write.
 */
@Timeout(value = 3, unit = TimeUnit.HOURS)
abstract class AzureCostTest {
  private static final long FIRST_SEED = Long.getLong("cadastre.cost.first", 1);
  private static final int SEEDS = Integer.getInteger("cadastre.cost.seeds", 4);
  private static final int PARTITIONS = Integer.getInteger("cadastre.cost.partitions", 20);
  private static final int FILES_EACH = 50;
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
  private final Queue<HttpFaultProxy.Request> writes = new ConcurrentLinkedQueue<>();
  BlobServer blobs;
  private HttpFaultProxy proxy;
  private TestMaster master;
  private MetadataClient client;
  MountOptions options;

  abstract BlobServer startServer(Path directory) throws IOException;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    blobs = startServer(directory);
    proxy = new HttpFaultProxy(new InetSocketAddress("127.0.0.1", blobs.endpoint().getPort()));
    proxy.on(request -> !request.method().equals("GET") && writes.add(request)).denied();
    Map<String, String> properties = blobs.mountOptions(directory);
    properties.put(
        "azure.endpoint", proxy.endpoint().resolve(blobs.endpoint().getPath()).toString());
    // Azurite serves one listing at a time, and takes seconds for each in a large container.
    properties.put("azure.request.timeout", "5m");
    options = MountOptions.DEFAULT.withProperties(properties);
    master =
        TestMaster.in(directory.resolve("master"))
            .caching()
            .withInMemoryJournal()
            .withClusterTime(time)
            .withHttp()
            .with("cadastre.master.ufs.deadline", "5m")
            .with("cadastre.master.operations.ttl", "7d")
            .start();
    client = master.client();
  }

  @AfterEach
  void stop() {
    master.close();
    proxy.close();
    blobs.close();
    assertThat(writes).isEmpty();
  }

  /** Writes a container with Hadoop's folders, or without any, and mounts it at /m. */
  String mount(List<String> files, boolean folders) {
    String container = blobs.newContainer();
    blobs.putEmpty(container, files);
    if (folders) {
      directories(files).forEach(directory -> blobs.folder(container, directory));
    }
    client.mount("/m", BlobServer.uri(container, ""), options);
    client.setPolicy("/m", Map.of(Testbed.INTERVAL_KEY, INTERVAL.toSeconds() + "s"));
    return container;
  }

  private static Set<String> directories(List<String> files) {
    Set<String> directories = new TreeSet<>();
    for (String file : files) {
      for (int slash = file.indexOf('/'); slash > 0; slash = file.indexOf('/', slash + 1)) {
        directories.add(file.substring(0, slash));
      }
    }
    return directories;
  }

  private long requestsOf(Runnable read) {
    Testbed.awaitIdle(master);
    long before = proxy.requests();
    read.run();
    Testbed.awaitIdle(master);
    return proxy.requests() - before;
  }

  /** Reads twice, and returns the requests of the first read. The second must send none. */
  long cost(Runnable read) {
    long sent = requestsOf(read);
    assertThat(requestsOf(read)).as("requests of a fresh read").isZero();
    time.advance(INTERVAL.multipliedBy(2));
    return sent;
  }

  Runnable listing(String directory, boolean recursive, List<String> files) {
    return () -> {
      Set<String> listed = new HashSet<>();
      try (ListStream pages =
          client.list(
              ("/m/" + directory).replaceAll("/$", ""),
              ListOptions.DEFAULT.withRecursive(recursive))) {
        pages.forEachRemaining(page ->
            page.entries().stream()
                .filter(entry -> entry.getKind() == InodeKind.FILE)
                .forEach(entry ->
                    listed.add(
                        recursive
                            ? entry.getPath().substring("/m/".length())
                            : directory + entry.getName())));
      }
      Set<String> expected =
          files.stream()
              .filter(file ->
                  recursive ? file.startsWith(directory) : Lake.directoryOf(file).equals(directory))
              .collect(Collectors.toSet());
      assertThat(listed.equals(expected))
          .as("%d files of %d in '%s'", listed.size(), expected.size(), directory)
          .isTrue();
    };
  }

  List<String> children(String path) {
    List<String> names = new ArrayList<>();
    try (ListStream pages =
        client.list(
            path, ListOptions.DEFAULT.withRead(ReadOptions.DEFAULT.withSyncIntervalMillis(-1)))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  @Test
  void readsSendAtMostTwiceTheRequestsOfABareClientPlusTen() {
    double worst = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      Random random = new Random(new SplittableRandom(seed).nextLong());
      Shape shape = Shape.values()[(int) (seed % Shape.values().length)];
      List<String> files =
          shape.files(random, (int) (100 * Math.pow(40, random.nextDouble()))).stream()
              .distinct()
              .toList();
      String container = mount(files, random.nextBoolean());
      // Only the first read finds the mount unloaded. The later ones find it due, or partly loaded.
      for (int i = 0; i < 6; i++) {
        String file = files.get(random.nextInt(files.size()));
        int kind = (int) ((seed + i) % 4);
        String directory = kind == 0 ? "" : Lake.directoryOf(file);
        Runnable read =
            kind == 3 ? () -> client.getStatus("/m/" + file) : listing(directory, kind < 2, files);
        long keys =
            files.stream()
                .filter(other ->
                    kind < 2
                        ? other.startsWith(directory)
                        : kind == 2 && Lake.directoryOf(other).equals(directory))
                .count();
        long limit = 2 * (1 + keys / Contents.PAGE_KEYS) + 10;
        long sent = cost(read);
        assertThat(sent)
            .as("seed %d, %s, read %d of '%s'", seed, shape, i, directory)
            .isBetween(1L, limit);
        worst = Math.max(worst, (double) sent / limit);
      }
      client.unsetPolicy("/m", List.of(Testbed.INTERVAL_KEY));
      client.unmount("/m");
      blobs.deleteContainer(container);
    }
    System.out.printf("FIGURE %d lakes: the worst read sent %.2f of its limit%n", SEEDS, worst);
  }

  /** The hyphens in its names make each range look for folders; see {@code FlatContainer}. */
  @Test
  void aPartitionedTableIsListedInFullPages() {
    List<String> files =
        IntStream.range(0, PARTITIONS * FILES_EACH)
            .mapToObj(i ->
                "table/day="
                    + LocalDate.ofEpochDay(18_000 + i / FILES_EACH)
                    + "/part-"
                    + i
                    + ".snappy.parquet")
            .toList();
    mount(files, true);
    for (String state : List.of("unloaded", "due")) {
      long sent = cost(listing("table/", true, files));
      System.out.printf(
          "FIGURE %d partitions of %d files, %s: %d requests%n",
          PARTITIONS, FILES_EACH, state, sent);
      assertThat(sent).as(state).isBetween(1L, files.size() / Contents.PAGE_KEYS * 6 / 5 + 10L);
    }
  }

  @Test
  void neitherAMountNorItsCheckSendsARequestThatWrites() {
    // Hadoop's driver writes when it reads an implied directory, or finds a pending rename.
    List<String> files = List.of("implied/deep/f", "hbase/t/f", "hbase/t-RenamePending.json");
    String container = mount(files, false);
    listing("", true, files).run();
    client.getStatus("/m/implied/deep", ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    assertThat(
            requestsOf(() ->
                assertThat(
                        client
                            .checkMount(MountCheckRequest.ofMount("/m").withTestWrites(true))
                            .value()
                            .getPassed())
                    .isTrue()))
        .isPositive();
    MountCheckRequest writable =
        MountCheckRequest.ofStore(BlobServer.uri(container, ""), options.withWritable(true));
    assertThat(client.checkMount(writable.withTestWrites(true)).value().getPassed()).isFalse();
    assertThatThrownBy(() -> client.delete("/m/hbase/t/f", DeleteOptions.DEFAULT))
        .hasMessageContaining("read-only");
  }
}

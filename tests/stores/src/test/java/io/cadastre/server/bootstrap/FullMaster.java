package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.ShortList;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.server.testing.Series;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.testing.UnreadCalls;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.testing.MemoryStore;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.assertj.core.api.SoftAssertions;

/**
 * The program of {@link FullMasterTest}: fills every bound in the JVM of a master, and then uses
 * that master. Its arguments are a directory and the number of rounds.
 */
final class FullMaster {
  private static final MemoryBudget BUDGET = MemoryBudget.ofProcess();
  private static final LoadOptions RELOAD = LoadOptions.DEFAULT.withRecursive(true).withForce(true);
  private static final int PARTITIONS = 4;

  /** The master's own structures, which its calls could have emptied. */
  private static final List<MemoryBound> STILL_FULL =
      List.of(MemoryBound.STORE_PAGES, MemoryBound.WEBHOOK_CHANGES, MemoryBound.HTTP_REQUESTS);

  private final MemoryStore store = MemoryStore.named("full");
  private final TestMaster master;
  private final MetadataClient client;

  private final WaitingRequests requests;

  private FullMaster(TestMaster master, WaitingRequests requests) {
    this.master = master;
    this.client = master.client();
    this.requests = requests;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (MemoryS3 s3 = new MemoryS3(new MemoryBucket());
        TestMaster master = TestMaster.in(Path.of(arguments[0])).caching().withRatis().withHttp();
        WaitingRequests requests = new WaitingRequests(master)) {
      master.start();
      requests.mount(s3);
      new FullMaster(master, requests).run(s3.bucket, Integer.parseInt(arguments[1]));
    }
  }

  private void run(MemoryBucket bucket, int rounds) throws IOException, InterruptedException {
    write("fixed");
    client.mount("/m", store.uri(), MountOptions.DEFAULT);
    client.loadMetadata("/m", RELOAD, progress -> {});
    ManagedChannel stalled =
        NettyChannelBuilder.forTarget(master.address())
            .usePlaintext()
            .flowControlWindow(1 << 10)
            .build();
    List<Object> full = new ArrayList<>();
    try {
      fillHeap(full, stalled);
      fillDirectMemory(stalled);
      for (int round = 0; round < rounds; round++) {
        use(round);
      }
      listBucket(bucket);
      for (MemoryBound bound : STILL_FULL) {
        assertThat(requests.used(bound))
            .as(bound.label())
            .isBetween(BUDGET.bytes(bound) * 3 / 4, BUDGET.bytes(bound));
      }
      long live = liveHeap();
      System.out.printf("FIGURE live heap: %d of %d MB%n", live >> 20, BUDGET.heapBytes() >> 20);
      assertThat(live)
          .as("the live heap fits the old generation")
          .isLessThan(BUDGET.heapBytes() / 2);
    } finally {
      stalled.shutdownNow();
      Reference.reachabilityFence(full);
    }
  }

  private void write(String directory) {
    for (int i = 0; i < FullStructures.FILES; i++) {
      store.write(directory + "/" + FullStructures.file(i), 1);
    }
  }

  /** Also checks each bound's estimate against the heap that its structure retains. */
  private void fillHeap(List<Object> full, ManagedChannel channel) throws IOException {
    FullStructures structures =
        new FullStructures(master, client.getStatus("/m/fixed").value().getId());
    SoftAssertions sizes = new SoftAssertions();
    // The buffers of the connection belong to no bound.
    WaitingRequests.push(channel, "{}");
    long before = liveHeap();
    for (MemoryBound bound : MemoryBound.values()) {
      if (bound.area() == MemoryBound.Area.HEAP) {
        switch (bound) {
          case WEBHOOK_CHANGES -> requests.fillWebhook(channel);
          case HTTP_REQUESTS -> requests.fillHttp();
          default -> full.add(structures.fill(bound));
        }
        long limit = BUDGET.bytes(bound);
        long after = liveHeap();
        // Requests that are still being parsed, and background tasks, hold memory for a moment.
        for (int i = 0; i < 10 && after - before > limit * 5 / 4; i++) {
          after = liveHeap();
        }
        System.out.printf(
            "FIGURE %s: %d of %d KB%n", bound.label(), (after - before) >> 10, limit >> 10);
        sizes.assertThat(after - before).as(bound.label()).isBetween(limit / 2, limit * 5 / 4);
        before = after;
      }
    }
    sizes.assertAll();
  }

  /** Makes calls without reading their responses, until the master resets one. */
  private void fillDirectMemory(ManagedChannel channel) throws InterruptedException {
    CallRequest request =
        CallRequest.newBuilder()
            .setCaller(Caller.newBuilder().setUser("stalled"))
            .setList(ShortList.newBuilder().setPath("/m/fixed").setBlockVersion(1))
            .build();
    Semaphore answered = new Semaphore(0);
    long maxCalls = BUDGET.bytes(MemoryBound.UNREAD_RESPONSES) / (16 << 10);
    for (int calls = 0; metric("cadastre_memory_disconnects_total") == 0; calls += 200) {
      assertThat((long) calls).isLessThan(maxCalls);
      for (int i = 0; i < 200; i++) {
        UnreadCalls.start(channel, MetadataServiceGrpc.getCallMethod(), request, answered::release);
      }
      answered.acquire(200);
    }
    assertThat(requests.used(MemoryBound.UNREAD_RESPONSES))
        .isLessThanOrEqualTo(BUDGET.bytes(MemoryBound.UNREAD_RESPONSES));
  }

  private void use(int round) {
    String directory = "p" + round % PARTITIONS;
    write(directory);
    client.loadMetadata("/m", RELOAD, progress -> {});
    client.createFile("/file" + round, FileOptions.DEFAULT);
    assertThat(entries("/m/" + directory)).isEqualTo(FullStructures.FILES);
  }

  /** The page finds no room in {@code store_pages}. */
  private void listBucket(MemoryBucket bucket) {
    for (int i = 0; i < FullStructures.FILES; i++) {
      bucket.write("table/" + FullStructures.file(i), "x");
    }
    client.loadMetadata(WaitingRequests.MOUNT + "/table", RELOAD, progress -> {});
    assertThat(entries(WaitingRequests.MOUNT + "/table")).isEqualTo(FullStructures.FILES);
  }

  private int entries(String directory) {
    int entries = 0;
    try (ListStream pages = client.list(directory, ListOptions.DEFAULT)) {
      while (pages.hasNext()) {
        entries += pages.next().entries().size();
      }
    }
    return entries;
  }

  private long metric(String series) {
    return Series.value(master.http("/metrics"), series);
  }

  private static long liveHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}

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
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.testing.UnreadCalls;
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

  private final MemoryStore store = MemoryStore.named("full");
  private final TestMaster master;
  private final MetadataClient client;

  private FullMaster(TestMaster master) {
    this.master = master;
    this.client = master.client();
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (TestMaster master = TestMaster.in(Path.of(arguments[0])).withRatis().withHttp().start()) {
      new FullMaster(master).run(Integer.parseInt(arguments[1]));
    }
  }

  private void run(int rounds) throws IOException, InterruptedException {
    write("fixed");
    client.mount("/m", store.uri(), MountOptions.DEFAULT);
    client.loadMetadata("/m", RELOAD, progress -> {});
    List<Object> full = fillHeap();
    ManagedChannel stalled =
        NettyChannelBuilder.forTarget(master.address())
            .usePlaintext()
            .flowControlWindow(1 << 10)
            .build();
    try {
      fillDirectMemory(stalled);
      for (int round = 0; round < rounds; round++) {
        use(round);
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
  private List<Object> fillHeap() throws IOException {
    FullStructures structures =
        new FullStructures(master, client.getStatus("/m/fixed").value().getId());
    List<Object> full = new ArrayList<>();
    SoftAssertions sizes = new SoftAssertions();
    long before = liveHeap();
    for (MemoryBound bound : MemoryBound.values()) {
      if (bound.area() == MemoryBound.Area.HEAP) {
        full.add(structures.fill(bound));
        long after = liveHeap();
        long limit = BUDGET.bytes(bound);
        System.out.printf(
            "FIGURE %s: %d of %d KB%n", bound.label(), (after - before) >> 10, limit >> 10);
        sizes.assertThat(after - before).as(bound.label()).isBetween(limit / 2, limit * 5 / 4);
        before = after;
      }
    }
    sizes.assertAll();
    return full;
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
    assertThat(metric("cadastre_memory_used_bytes{bound=\"unread_responses\"}"))
        .isLessThanOrEqualTo(BUDGET.bytes(MemoryBound.UNREAD_RESPONSES));
  }

  private void use(int round) {
    String directory = "p" + round % PARTITIONS;
    write(directory);
    client.loadMetadata("/m", RELOAD, progress -> {});
    client.createFile("/file" + round, FileOptions.DEFAULT);
    int entries = 0;
    try (ListStream pages = client.list("/m/" + directory, ListOptions.DEFAULT)) {
      while (pages.hasNext()) {
        entries += pages.next().entries().size();
      }
    }
    assertThat(entries).isEqualTo(FullStructures.FILES);
  }

  private long metric(String series) {
    return master
        .http("/metrics")
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(series.length())))
        .findFirst()
        .orElseThrow();
  }

  private static long liveHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}

package io.cadastre.server.namespace.crosscluster;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Prints what idle peers add to this process and to the loopback interface, on Linux. */
final class IdleCost {
  /** With 0, nothing is measured. */
  private static final int SECONDS = Integer.getInteger("cadastre.clusters.idle.seconds", 0);

  private final long heapBefore = SECONDS == 0 ? 0 : liveHeap();
  private final int threadsBefore = threads();

  /**
   * @param clusters the figures are divided by this
   */
  void print(String title, int clusters) throws IOException, InterruptedException {
    if (SECONDS == 0) {
      return;
    }
    long bytes = loopbackBytes();
    Duration cpu = cpu();
    // This is the measured interval, and waits for no event.
    Thread.sleep(SECONDS * 1_000L);
    System.out.printf(
        "FIGURE %s: %d KiB/s on loopback, %d ms of CPU a second, %d more threads, %d KiB more heap%n",
        title,
        (loopbackBytes() - bytes) / SECONDS / clusters >> 10,
        cpu().minus(cpu).toMillis() / SECONDS / clusters,
        (threads() - threadsBefore) / clusters,
        (liveHeap() - heapBefore) / clusters >> 10);
  }

  private static long loopbackBytes() throws IOException {
    Path counter = Path.of("/sys/class/net/lo/statistics/tx_bytes");
    return Long.parseLong(Files.readString(counter).strip());
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private static int threads() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }

  private static long liveHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}

package io.cadastre.daemon.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;

/** Metrics of the process itself: CPU, memory, files, threads. */
public final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");

  private ProcessMetrics() {}

  /** Registers all of them. If the platform lacks a value, its gauge is -1 and its counter 0. */
  public static void register(Metrics metrics) {
    metrics.counter(MetricNames.SERIES_DROPPED);
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    metrics.gauge(
        MetricNames.PROCESS_START_SECONDS,
        () -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
    metrics.gauge(MetricNames.PROCESS_RESIDENT_BYTES, ProcessMetrics::residentBytes);
    metrics.gauge(MetricNames.JVM_HEAP_USED_BYTES, () -> memory.getHeapMemoryUsage().getUsed());
    metrics.gauge(MetricNames.JVM_HEAP_MAX_BYTES, () -> memory.getHeapMemoryUsage().getMax());
    LongSupplier gcMillis =
        () -> collectors.stream().mapToLong(one -> Math.max(0, one.getCollectionTime())).sum();
    metrics.count(MetricNames.JVM_GC_MILLIS, gcMillis);
    metrics.gauge(MetricNames.JVM_GC_SECONDS, () -> gcMillis.getAsLong() / 1e3);
    metrics.gauge(
        MetricNames.JVM_THREADS, () -> ManagementFactory.getThreadMXBean().getThreadCount());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      metrics.count(MetricNames.PROCESS_CPU_MILLIS, () -> unix.getProcessCpuTime() / 1_000_000);
      metrics.gauge(MetricNames.PROCESS_CPU_SECONDS, () -> unix.getProcessCpuTime() / 1e9);
      metrics.gauge(MetricNames.PROCESS_OPEN_FILES, unix::getOpenFileDescriptorCount);
    } else {
      metrics.count(MetricNames.PROCESS_CPU_MILLIS, () -> 0);
      metrics.gauge(MetricNames.PROCESS_CPU_SECONDS, () -> -1);
      metrics.gauge(MetricNames.PROCESS_OPEN_FILES, () -> -1);
    }
  }

  /** Resident memory as Linux tells it; -1 elsewhere. */
  public static long residentBytes() {
    try {
      for (String line : Files.readAllLines(STATUS)) {
        if (line.startsWith("VmRSS:")) {
          return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
        }
      }
    } catch (IOException | NumberFormatException e) {
      // Not Linux, or a /proc that is not mounted: as good as not being told.
      return -1;
    }
    return -1;
  }
}

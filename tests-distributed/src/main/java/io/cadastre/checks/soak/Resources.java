package io.cadastre.checks.soak;

import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.bench.proof.Growth;
import io.cadastre.bench.proof.Verdict;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Samples the resources of one process, and judges the samples of each phase. For one thread. */
final class Resources {
  static final String HEADING =
      "%-9s %-8s %-11s %8s %8s %8s %9s"
          .formatted("PHASE", "PROCESS", "RESOURCE", "FIRST", "MIDDLE", "LAST", "TOLERANCE");

  private static final double MB = 1 << 20;

  private enum Resource {
    /** Bounded caches, such as that of the sync marks, fill slowly under this load. */
    HEAP("heap MB", 12, 0),
    /** Netty's pools grow in chunks of 4 MB. */
    DIRECT("direct MB", 16, 0),
    THREADS("threads", 30, 0),
    FILES("open files", 40, 0),
    DISK("disk MB", 8, 0),
    /** Other programs on the host change the CPU time of the same work, through the caches. */
    PROBE("probe ms", 100, 0.5);

    final String label;
    final double minTolerance;
    final double relativeTolerance;

    Resource(String label, double minTolerance, double relativeTolerance) {
      this.label = label;
      this.minTolerance = minTolerance;
      this.relativeTolerance = relativeTolerance;
    }
  }

  private final String process;
  private final long pid;
  private final Optional<Path> storage;
  private final Map<String, List<Map<Resource, Double>>> phases = new LinkedHashMap<>();

  Resources(String process, long pid, Optional<Path> storage) {
    this.process = process;
    this.pid = pid;
    this.storage = storage;
  }

  /** The CPU time so far, without that of the JIT compilers. */
  long workMicros() {
    return ProcessUsage.cpuMicros(pid) - ProcessUsage.compilerMicros(pid);
  }

  /** Adds a sample to a phase, and returns it as text. */
  String sample(String phase, long probeMicros) throws InterruptedException {
    long heap = ProcessUsage.liveHeapBytes(pid);
    if (heap == 0) {
      throw new IllegalStateException("Cannot read the live heap of " + process);
    }
    Map<Resource, Double> sample = new EnumMap<>(Resource.class);
    sample.put(Resource.HEAP, heap / MB);
    sample.put(Resource.DIRECT, ProcessUsage.directBytes(pid) / MB);
    sample.put(Resource.THREADS, (double) ProcessUsage.threads(pid));
    // The number of the inode store's data files follows the long cycles of its compactions.
    sample.put(Resource.FILES, (double) ProcessUsage.openFiles(pid, ".sst"));
    storage.ifPresent(directory -> sample.put(Resource.DISK, bytes(directory.toFile()) / MB));
    sample.put(Resource.PROBE, probeMicros / 1e3);
    phases.computeIfAbsent(phase, name -> new ArrayList<>()).add(sample);
    return sample.entrySet().stream()
        .map(each -> "%s %.0f".formatted(each.getKey().label, each.getValue()))
        .collect(Collectors.joining(", ", process + ": ", ""));
  }

  /** A file that is deleted meanwhile counts as empty. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Arrays.stream(children).mapToLong(Resources::bytes).sum();
  }

  /** Prints one row below {@link #HEADING} for each resource. */
  void judge(String phase, Verdict verdict) {
    List<Map<Resource, Double>> samples = phases.get(phase);
    for (Resource resource : samples.get(0).keySet()) {
      Growth growth = Growth.of(samples.stream().map(sample -> sample.get(resource)).toList());
      double tolerance =
          Math.max(resource.minTolerance, resource.relativeTolerance * growth.first());
      boolean grows = growth.keepsGrowing(tolerance);
      verdict.claim(
          !grows,
          "%-9s %-8s %-11s %8.1f %8.1f %8.1f %9.1f%s",
          phase,
          process,
          resource.label,
          growth.first(),
          growth.middle(),
          growth.last(),
          tolerance,
          grows ? "  keeps growing" : "");
    }
  }
}

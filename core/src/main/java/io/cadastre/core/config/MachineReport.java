package io.cadastre.core.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Describes, for a master's log, which values follow from its machine. Stateless. */
public final class MachineReport {
  private static final String PREFIX = "cadastre.master.";

  /** About what the JVM needs beside its heap. */
  private static final long JVM_BYTES = 256L << 20;

  private MachineReport() {}

  /** A line about the machine, and one for each group of keys that have the same origin. */
  public static List<String> lines(Configuration configuration) {
    Machine machine = configuration.machine();
    List<String> lines = new ArrayList<>();
    lines.add(
        "Sizing for cores=%s, memory=%s, heap=%s, open files=%s, disk=%s, log disk=%s"
            .formatted(
                machine.cores(),
                size(machine.memoryBytes()),
                size(machine.heapBytes()),
                machine.openFiles(),
                size(machine.diskBytes()),
                size(machine.logDiskBytes())));
    Map<String, List<String>> groups = new TreeMap<>();
    for (ConfigKey<?> key : ConfigKeys.all()) {
      if (key.machineDefault().isPresent()) {
        String origin =
            configuration.isSet(key)
                ? "Set explicitly"
                : "Defaults from " + key.machineDefault().get().basis();
        groups
            .computeIfAbsent(origin, unused -> new ArrayList<>())
            .add(key.name().replace(PREFIX, "") + "=" + configuration.shown(key));
      }
    }
    groups.forEach((origin, values) -> lines.add(origin + ": " + String.join(", ", values)));
    return lines;
  }

  /** A warning if the master can outgrow its memory, in which case the kernel kills it. */
  public static Optional<String> overcommitment(Configuration configuration) {
    Machine machine = configuration.machine();
    long cache = configuration.get(ConfigKeys.STORE_BLOCK_CACHE);
    // The write buffers are flushed when their write-ahead log is full.
    long buffers = configuration.get(ConfigKeys.STORE_MAX_WAL);
    long needed = machine.heapBytes() + cache + buffers + JVM_BYTES;
    if (needed <= machine.memoryBytes()) {
      return Optional.empty();
    }
    return Optional.of(
        ("This master may need %s of memory (heap %s, block cache %s, write buffers %s, JVM %s),"
                + " but has only %s. Give it more memory, or lower -Xmx or %s")
            .formatted(
                size(needed),
                size(machine.heapBytes()),
                size(cache),
                size(buffers),
                size(JVM_BYTES),
                size(machine.memoryBytes()),
                ConfigKeys.STORE_BLOCK_CACHE.name()));
  }

  static String size(long bytes) {
    return bytes < 4L << 30
        ? (bytes >> 20) + "MB"
        : String.format(Locale.ROOT, "%.1fGB", bytes / (double) (1L << 30));
  }
}

package io.cadastre.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Linux says a process has used. Stateless. */
public final class ProcessUsage {
  /** USER_HZ: the unit of times in /proc, 100 a second on every Linux that Java runs on. */
  private static final long MICROS_PER_TICK = 10_000;

  /** Fields of /proc/PID/stat behind the command, which may hold spaces. */
  private static final int USER_TICKS = 11;

  private static final int SYSTEM_TICKS = 12;

  /** The two generations of the heap; not what is in them, nor the classes. */
  private static final Pattern USED =
      Pattern.compile(
          "(?:PSYoungGen|ParOldGen|DefNew|Tenured|generation) +total \\d+K, used (\\d+)K");

  /** The category of native memory tracking that has the allocations of {@code Unsafe}. */
  private static final Pattern DIRECT =
      Pattern.compile("Other \\(reserved=\\d+KB, committed=(\\d+)KB");

  /** The JVM option that {@link #directBytes} needs. */
  public static final String TRACK_NATIVE_MEMORY = "-XX:NativeMemoryTracking=summary";

  private ProcessUsage() {}

  /** CPU time of all threads, user and system, in microseconds, to 10 ms. */
  public static long cpuMicros(long pid) {
    return cpuMicros(read(pid, "stat"));
  }

  /** The part of {@link #cpuMicros(long)} that a JVM's running JIT compiler threads have used. */
  public static long compilerMicros(long pid) {
    long micros = 0;
    String[] threads = Path.of("/proc", Long.toString(pid), "task").toFile().list();
    for (String thread : threads == null ? new String[0] : threads) {
      try {
        String stat = read(pid, "task/" + thread + "/stat");
        micros += stat.contains(" CompilerThre)") ? cpuMicros(stat) : 0;
      } catch (UncheckedIOException e) {
        // The thread has ended.
      }
    }
    return micros;
  }

  private static long cpuMicros(String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]))
        * MICROS_PER_TICK;
  }

  /** Resident memory now, in bytes. */
  public static long residentBytes(long pid) {
    return statusBytes(pid, "VmRSS:");
  }

  /** What lives in the heap of a JVM with the parallel or serial collector; collects it first. */
  public static long liveHeapBytes(long pid) throws InterruptedException {
    jcmd(pid, "GC.run");
    return jcmd(pid, "GC.heap_info")
        .lines()
        .map(USED::matcher)
        .filter(Matcher::find)
        .mapToLong(used -> Long.parseLong(used.group(1)) << 10)
        .sum();
  }

  /** The direct memory of a JVM, including Netty's buffers, which the JVM's own pool omits. */
  public static long directBytes(long pid) throws InterruptedException {
    String summary = jcmd(pid, "VM.native_memory");
    Matcher direct = DIRECT.matcher(summary);
    if (!direct.find()) {
      throw new IllegalStateException("Process " + pid + " reports no direct memory: " + summary);
    }
    return Long.parseLong(direct.group(1)) << 10;
  }

  public static long threads(long pid) {
    return entries(pid, "task").size();
  }

  /** Open file descriptors, including sockets, except those of files whose names end so. */
  public static long openFiles(long pid, String ignoredSuffix) {
    long count = 0;
    for (Path descriptor : entries(pid, "fd")) {
      try {
        count += Files.readSymbolicLink(descriptor).toString().endsWith(ignoredSuffix) ? 0 : 1;
      } catch (IOException e) {
        // The descriptor was closed.
      }
    }
    return count;
  }

  private static List<Path> entries(long pid, String directory) {
    try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), directory))) {
      return entries.toList();
    } catch (IOException e) {
      throw new UncheckedIOException("Process " + pid + " is gone", e);
    }
  }

  private static String jcmd(long pid, String command) throws InterruptedException {
    String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    try {
      Process process =
          new ProcessBuilder(tool, Long.toString(pid), command).redirectErrorStream(true).start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException("jcmd " + pid + " " + command + ": " + said);
      }
      return said;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot run " + tool, e);
    }
  }

  /** The most resident memory so far, in bytes. */
  public static long peakResidentBytes(long pid) {
    return statusBytes(pid, "VmHWM:");
  }

  /** Load average of the last minute: how many others compete for the processors. */
  public static double loadAverage() {
    try {
      return Double.parseDouble(Files.readString(Path.of("/proc/loadavg")).split(" ")[0]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long statusBytes(long pid, String name) {
    return read(pid, "status")
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("process " + pid + " has no " + name));
  }

  private static String read(long pid, String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), file));
    } catch (IOException e) {
      throw new UncheckedIOException("Process " + pid + " is gone", e);
    }
  }
}

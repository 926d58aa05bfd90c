package io.cadastre.core.config;

import io.cadastre.core.error.MetadataException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The options of a master's JVM. $CADASTRE_MASTER_OPTS replaces them as a whole.
 *
 * <p>The heap holds no inodes and stays small. Up to 2 GB, the parallel collector's pauses are
 * short too, and it takes a quarter less CPU time per operation than G1. Half of that heap is the
 * young generation, so that the batches of many callers do not survive a collection. A larger heap
 * gets G1, because a full collection must take less than the election timeout.
 *
 * <p>The heap is touched at startup, which would otherwise lengthen collections. The optimizing
 * compiler waits four times as long as by default, which saves a third of a start's CPU time. A
 * master that is out of memory exits.
 *
 * <p>By default, the JVM collects the whole heap each time that its loaded classes have grown by
 * two thirds. That can cost a new leader its term, so the first threshold is above all its classes.
 *
 * <p>The JVM writes its own log while all threads are paused, so a blocked volume would stop the
 * master. Therefore that log is asynchronous.
 */
public final class MasterJvm {
  private static final long MAX_PARALLEL_MB = 2_048;
  private static final long MAX_HEAP_MB = 8_192;
  private static final long USUAL_HEAP_MB = 512;
  private static final long SMALL_MEMORY_MB = 1_536;

  /** Sizes a master that shares its machine with others, as those of {@code local start} do. */
  public static final String SMALL_MEMORY =
      "-D" + Machine.MEMORY_PROPERTY + "=" + SMALL_MEMORY_MB + "MB";

  /** All options of such a master. */
  public static final List<String> DEFAULT_OPTIONS = smallOptions();

  /**
   * Options for every JVM, whatever its memory and collector; {@code bin/cadastre} has the same
   * list. Netty, RocksDB and protobuf load native libraries and use {@code sun.misc.Unsafe}, and
   * Java warns about both by default.
   */
  public static final List<String> ACCESS_OPTIONS =
      List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

  private MasterJvm() {}

  /** Prints the options for this machine; {@code bin/cadastre} runs this before a master. */
  public static void main(String[] arguments) {
    try {
      Machine machine = Machine.detect(Path.of(""));
      System.out.println(String.join(" ", options(machine.cores(), machine.memoryBytes())));
    } catch (MetadataException e) {
      System.err.println("cadastre: " + e.getMessage());
      System.exit(2);
    }
  }

  private static List<String> smallOptions() {
    List<String> options = new ArrayList<>(options(1, SMALL_MEMORY_MB << 20));
    // Several masters start together on one machine, so their JIT compilers wait longer.
    options.add("-XX:CompileThresholdScaling=4");
    options.add(SMALL_MEMORY);
    return List.copyOf(options);
  }

  static List<String> options(int cores, long memoryBytes) {
    long heap = heapMb(cores, memoryBytes);
    boolean parallel = heap <= MAX_PARALLEL_MB;
    return List.of(
        "-Xms" + heap + "m",
        "-Xmx" + heap + "m",
        parallel ? "-XX:+UseParallelGC" : "-XX:+UseG1GC",
        parallel ? "-XX:NewRatio=1" : "-XX:MaxGCPauseMillis=100",
        "-XX:MetaspaceSize=256m",
        "-XX:+AlwaysPreTouch",
        "-XX:+ExitOnOutOfMemoryError",
        "-Xlog:async");
  }

  /** At most 1 GB per core, because few cores collect a large heap slowly. */
  static long heapMb(int cores, long memoryBytes) {
    long memory = memoryBytes >> 20;
    long min = Math.min(USUAL_HEAP_MB, memory * 3 / 8);
    long max = Math.min(MAX_HEAP_MB, 1_024L * cores);
    return MachineDefault.clamp(memory / 16, min, max) / 16 * 16;
  }
}

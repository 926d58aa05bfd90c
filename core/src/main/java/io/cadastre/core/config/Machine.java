package io.cadastre.core.config;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.cadastre.core.memory.MemoryBudget;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/**
 * The resources from which a master's defaults are computed. The JVM detects them, and respects the
 * limits of a container or systemd unit (cgroup v1 and v2).
 *
 * @param memoryBytes the machine's memory, or less if a cgroup or {@value #MEMORY_PROPERTY} limits
 *     it
 * @param openFiles the process's limit on file descriptors
 * @param diskBytes the size of the file system of the storage directory; 0 if unknown
 * @param logDiskBytes the size of the file system of the log files; 0 if unknown
 */
public record Machine(
    int cores,
    long memoryBytes,
    long heapBytes,
    long openFiles,
    long diskBytes,
    long logDiskBytes) {
  /** The launcher sets this system property from $CADASTRE_MASTER_MEMORY. */
  public static final String MEMORY_PROPERTY = "cadastre.memory";

  static final String MEMORY_VARIABLE = "CADASTRE_MASTER_MEMORY";
  private static final ByteSizeType MEMORY = ByteSizeType.between("512MB", "1024TB");
  private static final long USUAL_OPEN_FILES = 2_048;

  /**
   * Detects the resources of this process.
   *
   * @param storage the storage directory, which need not exist
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT if {@value #MEMORY_PROPERTY}
   *     is not a size
   */
  public static Machine detect(Path storage) {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long memory = Math.min(system.getTotalMemorySize(), limit(System.getProperty(MEMORY_PROPERTY)));
    long files =
        system instanceof UnixOperatingSystemMXBean unix ? unix.getMaxFileDescriptorCount() : 0;
    return new Machine(
        Runtime.getRuntime().availableProcessors(),
        memory,
        MemoryBudget.ofProcess().heapBytes(),
        files > 0 ? files : USUAL_OPEN_FILES,
        diskOf(storage.toFile()),
        diskOf(new File(System.getProperty("cadastre.logs.dir", "logs"))));
  }

  private static long limit(String text) {
    return text == null || text.isEmpty()
        ? Long.MAX_VALUE
        : WrittenText.read(MEMORY, text, MEMORY_VARIABLE, "", false);
  }

  /** Whether the memory is the value of $CADASTRE_MASTER_MEMORY. */
  boolean isLimitedByVariable() {
    String text = System.getProperty(MEMORY_PROPERTY, "");
    return text.equals(System.getenv(MEMORY_VARIABLE)) && limit(text) == memoryBytes;
  }

  private static long diskOf(File directory) {
    File existing = directory.getAbsoluteFile();
    while (existing != null && !existing.exists()) {
      existing = existing.getParentFile();
    }
    return existing == null ? 0 : existing.getTotalSpace();
  }
}

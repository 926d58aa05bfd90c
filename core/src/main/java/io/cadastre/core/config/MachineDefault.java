package io.cadastre.core.config;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import java.util.function.ToLongFunction;

/**
 * The defaults that follow the {@link Machine}: each formula, and its text in the configuration
 * reference. {@link MasterJvm} has those of the heap and the collector.
 */
enum MachineDefault {
  BLOCK_CACHE(
      "memory",
      "memory / 8, at most (memory - heap - 512MB) / 2, at least 16MB",
      machine -> clamp(Math.min(memoryMb(machine) / 8, spareMb(machine) / 2), 16, 1 << 20),
      "MB"),
  WRITE_BUFFER(
      "cores and memory",
      "4MB x cores, from 16MB to 64MB, at most memory / 64",
      MachineDefault::writeBufferMb,
      "MB"),
  MAX_WAL(
      "cores and memory",
      "8 x the default write buffer",
      machine -> 8 * writeBufferMb(machine),
      "MB"),
  BACKGROUND_THREADS(
      "cores and memory",
      "usable cores / 2, from 2 to 16",
      machine -> clamp(usableCores(machine) / 2, 2, 16),
      ""),
  UFS_THREADS(
      "cores and memory",
      "8 x usable cores, from 256 to 512",
      machine -> clamp(8 * usableCores(machine), 256, 512),
      ""),
  // Enough for the 128 pages that one read requests together. A thread exists only while it is
  // needed.
  SYNC_WAITING_THREADS(
      "cores and memory",
      "10 x usable cores, from 160 to 4096",
      machine -> clamp(10 * usableCores(machine), 160, 4096),
      ""),
  SYNC_CONCURRENCY(
      "cores and memory",
      "usable cores / 2, from 6 to 24",
      machine -> clamp(usableCores(machine) / 2, 6, 24),
      ""),
  PLANNER_THREADS("cores", "max(2, cores)", machine -> clamp(machine.cores(), 2, 1024), ""),
  SYNC_THREADS("cores", "max(4, cores)", machine -> clamp(machine.cores(), 4, 4096), ""),
  DIRECTORY_CACHE(MemoryBound.DIRECTORY_CACHE),
  LIST_CACHE(MemoryBound.LIST_CACHE),
  ABSENT_CACHE(MemoryBound.ABSENT_PATHS),
  PREFETCHED_ENTRIES(MemoryBound.PREFETCHED_ENTRIES),
  LISTING_SORT(MemoryBound.LISTING_SORT),
  JOURNAL_QUEUE(MemoryBound.JOURNAL_QUEUE),

  // HTTP connections may take half of the descriptors.
  OPEN_FILES(
      "open files",
      "open files / 4, from 64 to 100000",
      machine -> clamp(machine.openFiles() / 4, 64, 100_000),
      ""),
  DISK_FREE_MIN(
      "cores and memory",
      "16 x the default write buffer, at least 256MB, or a tenth of the inode store if that is"
          + " more",
      machine -> Math.max(256, 16 * writeBufferMb(machine)),
      "MB"),
  // A change takes about 150 bytes, so this is less than 1% of the disk.
  STORE_CHANGES(
      "disk",
      "50000 per GB of disk, from 1 million to 100 million",
      machine -> clamp(50_000 * (machine.diskBytes() >> 30), 1_000_000, 100_000_000),
      ""),
  AUDIT_LOG(
      "disk",
      "log disk / 20, at most memory, from 1280MB to 32GB",
      machine ->
          clamp(Math.min((machine.logDiskBytes() >> 20) / 20, memoryMb(machine)), 1_280, 32 << 10),
      "MB");

  /** For the JVM's code and threads, network buffers and RocksDB's write buffers. */
  static final long OTHER_MB = 512;

  private final String basis;
  private final String formula;

  @SuppressWarnings("ImmutableEnumChecker") // Pure functions.
  private final ToLongFunction<Machine> value;

  private final String unit;

  MachineDefault(String basis, String formula, ToLongFunction<Machine> value, String unit) {
    this.basis = basis;
    this.formula = formula;
    this.value = value;
    this.unit = unit;
  }

  MachineDefault(MemoryBound bound) {
    this(
        "heap",
        bound.formula(),
        machine -> share(MemoryBudget.ofHeap(machine.heapBytes()), bound),
        bound.itemBytes() == 1 ? "MB" : "");
  }

  private static long share(MemoryBudget budget, MemoryBound bound) {
    return bound.itemBytes() == 1
        ? Math.max(1, bound.itemsIn(budget.bytes(bound)) >> 20)
        : budget.items(bound);
  }

  /** The resources that the value mainly follows. */
  String basis() {
    return basis;
  }

  String formula() {
    return formula;
  }

  /** The value as it would be written in a configuration file. */
  String text(Machine machine) {
    return value.applyAsLong(machine) + unit;
  }

  static long clamp(long value, long min, long max) {
    return Math.max(min, Math.min(max, value));
  }

  private static long memoryMb(Machine machine) {
    return machine.memoryBytes() >> 20;
  }

  private static long heapMb(Machine machine) {
    return machine.heapBytes() >> 20;
  }

  private static long spareMb(Machine machine) {
    return memoryMb(machine) - heapMb(machine) - OTHER_MB;
  }

  private static long writeBufferMb(Machine machine) {
    return clamp(Math.min(clamp(4L * machine.cores(), 16, 64), memoryMb(machine) / 64), 4, 64);
  }

  /** Threads need memory too, and a container without a CPU limit sees all cores of its host. */
  private static long usableCores(Machine machine) {
    return Math.min(machine.cores(), memoryMb(machine) / 256);
  }
}

package io.cadastre.server.sync.run;

import io.cadastre.core.memory.MemoryPool;
import java.nio.file.Path;

/**
 * Limits of the sync engine.
 *
 * @param batchRecords the most changes in one journal entry
 * @param batchesInFlight the most journal entries that one writer has in flight
 * @param deletesInMemory the deletes that one run holds in memory
 * @param deletesSpillBytes the disk space for its other deletes
 * @param concurrency the threads of one recursive run
 * @param directoriesInMemory the queued directories that one run holds in memory
 * @param busyWaitMillis how long the second pass waits for a locked entry
 * @param retryMillis how long a flat listing retries a failed request
 * @param queueMemory shared by the queued directories and held deletes of all runs
 * @param runMemory shared by the deferred marks, unsettled directories and audit candidates
 */
public record SyncSettings(
    int batchRecords,
    int batchesInFlight,
    int deletesInMemory,
    long deletesSpillBytes,
    Path spillDirectory,
    int concurrency,
    Ranges ranges,
    int directoriesInMemory,
    long busyWaitMillis,
    long retryMillis,
    MemoryPool queueMemory,
    MemoryPool runMemory) {
  /**
   * The key ranges that one run lists concurrently.
   *
   * @param initial also the minimum
   * @param max beyond which a run adds none
   * @param threads that the ranges should keep busy
   */
  public record Ranges(int initial, int max, int threads) {
    /** There are several, because ranges differ in size and each has only one page in flight. */
    private static final int PER_THREAD = 4;

    /** Each costs requests for its split point, even in a small load. */
    private static final int INITIAL = 24;

    /** A load's position has no room for more. */
    private static final int MAX = 256;

    /** For a concurrency level that the operator has set. */
    public static Ranges fixed(int level) {
      return new Ranges(PER_THREAD * level, PER_THREAD * level, level);
    }

    /** Leaves a quarter of the prefetch threads to other runs. */
    public static Ranges adaptive(int threads, int prefetchThreads) {
      return new Ranges(INITIAL, MAX, threads).atMost(prefetchThreads * 3 / 4);
    }

    public Ranges atMost(int limit) {
      return new Ranges(initial, Math.min(max, limit), threads);
    }
  }
}

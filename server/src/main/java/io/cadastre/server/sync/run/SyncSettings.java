package io.cadastre.server.sync.run;

import io.cadastre.core.memory.MemoryPool;
import java.nio.file.Path;

/**
 * Limits of the sync engine.
 *
 * @param batchRecords the most changes in one journal entry
 * @param batchesInFlight the most journal entries that one writer has in flight
 * @param guardCount the mass-delete guard trips above this many entries, descendants included,
 * @param guardShare and above this share of the mount's entries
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
    long guardCount,
    double guardShare,
    int deletesInMemory,
    long deletesSpillBytes,
    Path spillDirectory,
    int concurrency,
    int directoriesInMemory,
    long busyWaitMillis,
    long retryMillis,
    MemoryPool queueMemory,
    MemoryPool runMemory) {}

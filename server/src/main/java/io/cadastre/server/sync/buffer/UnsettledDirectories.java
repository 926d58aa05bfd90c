package io.cadastre.server.sync.buffer;

import io.cadastre.core.memory.MemoryPool;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The directories in which a run left a difference unwritten, so that they must not be marked as
 * compared. Beyond a bound, every directory counts as unsettled: a missing mark only costs another
 * comparison. Thread-safe.
 */
public final class UnsettledDirectories {
  private static final int ID_BYTES = 64;

  private final Set<Long> ids = ConcurrentHashMap.newKeySet();
  private final AtomicLong additions = new AtomicLong();
  private final MemoryPool.Account memory;
  private volatile boolean all;

  public UnsettledDirectories(MemoryPool pool) {
    memory = pool.openFair();
  }

  /** How often {@link #add} was called. */
  public long additions() {
    return additions.get();
  }

  public void add(long directoryId) {
    additions.incrementAndGet();
    if (ids.contains(directoryId)) {
      return;
    }
    if (memory.tryReserve(ID_BYTES)) {
      ids.add(directoryId);
    } else {
      all = true;
    }
  }

  public boolean contains(long directoryId) {
    return all || ids.contains(directoryId);
  }

  public boolean isEmpty() {
    return !all && ids.isEmpty();
  }

  /** The run has ended. */
  public void releaseMemory() {
    memory.close();
  }
}

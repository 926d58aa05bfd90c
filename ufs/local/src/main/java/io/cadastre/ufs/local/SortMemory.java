package io.cadastre.ufs.local;

import io.cadastre.core.memory.MemoryPool;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that all listings of one store may take together for sorting. Who gets none spills what
 * it has. Thread-safe, never waits.
 */
final class SortMemory {
  private final long limitBytes;
  private final AtomicLong usedBytes;

  SortMemory(long limitBytes) {
    this(limitBytes, new AtomicLong());
  }

  /**
   * @param usedBytes may also count the listings of other stores
   */
  SortMemory(long limitBytes, AtomicLong usedBytes) {
    this.limitBytes = limitBytes;
    this.usedBytes = usedBytes;
  }

  /**
   * A listing leaves some memory to the others, because it keeps its own while its store hangs.
   *
   * @param heldBytes what this listing has reserved so far
   */
  boolean tryReserve(long heldBytes, long bytes) {
    long others = usedBytes.getAndAdd(bytes) - heldBytes;
    if (heldBytes + bytes <= MemoryPool.fairBytes(limitBytes - others)) {
      return true;
    }
    usedBytes.addAndGet(-bytes);
    return false;
  }

  void release(long bytes) {
    usedBytes.addAndGet(-bytes);
  }

  long usedBytes() {
    return usedBytes.get();
  }
}

package io.cadastre.core.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A bound that several owners share, such as all running syncs. It never waits: an owner that gets
 * no memory spills, refuses or forgets. Thread-safe.
 */
public final class MemoryPool {
  /** Each account may use this much outside the limit, so that small work always fits. */
  public static final int ALLOWANCE_BYTES = 8 << 10;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public MemoryPool(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  public long maxBytes() {
    return maxBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  public Account open() {
    return new Account();
  }

  /** What one owner has reserved. Closing it returns everything, and it reserves nothing more. */
  public final class Account implements AutoCloseable {
    // Guarded by this.
    private long bytes;
    private boolean closed;

    private Account() {}

    /** Returns false, with no effect, if the pool has no room. */
    public synchronized boolean tryReserve(long more) {
      return !closed && trySet(bytes + more);
    }

    public synchronized void release(long fewer) {
      trySet(Math.max(0, bytes - fewer));
    }

    public synchronized void releaseAll() {
      trySet(0);
    }

    private boolean trySet(long newBytes) {
      long growth = Math.max(0, newBytes - ALLOWANCE_BYTES) - Math.max(0, bytes - ALLOWANCE_BYTES);
      if (growth != 0 && usedBytes.addAndGet(growth) > maxBytes && growth > 0) {
        usedBytes.addAndGet(-growth);
        return false;
      }
      bytes = newBytes;
      return true;
    }

    @Override
    public synchronized void close() {
      closed = true;
      releaseAll();
    }
  }
}

package io.cadastre.core.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A bound that several owners share, such as all running syncs. It never waits: an owner that gets
 * no memory spills, refuses or forgets. Thread-safe.
 */
public final class MemoryPool {
  /** Each account may use this much outside the limit, so that small work always fits. */
  public static final int ALLOWANCE_BYTES = 8 << 10;

  /** The part of the available memory that one owner leaves to the others is 1 in this many. */
  private static final int SPARE_PART = 8;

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
    return new Account(false);
  }

  /**
   * An account for an owner that can hold its memory for as long as a store hangs. It grows only up
   * to {@link #fairBytes}. Its first reservation may take more, so that the largest item fits.
   */
  public Account openFair() {
    return new Account(true);
  }

  /** What one owner may hold of the memory that all others leave. */
  public static long fairBytes(long availableBytes) {
    return availableBytes - availableBytes / SPARE_PART;
  }

  /** What one owner has reserved. Closing it returns everything, and it reserves nothing more. */
  public final class Account implements AutoCloseable {
    private final boolean fair;
    // Guarded by this.
    private long bytes;
    private boolean closed;

    private Account(boolean fair) {
      this.fair = fair;
    }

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
      long before = Math.max(0, bytes - ALLOWANCE_BYTES);
      long after = Math.max(0, newBytes - ALLOWANCE_BYTES);
      if (after != before) {
        long available = maxBytes - (usedBytes.getAndAdd(after - before) - before);
        if (after > before && after > (fair && before > 0 ? fairBytes(available) : available)) {
          usedBytes.addAndGet(before - after);
          return false;
        }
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

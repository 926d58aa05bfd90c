package io.cadastre.server.testing;

import java.util.function.LongSupplier;

/** Counts how often a call reads the inode store. */
public final class Lookups {
  private static final int ATTEMPTS = 12;

  private Lookups() {}

  /**
   * The lookups and scans of a call with warm caches. Background tasks read the inode store too, so
   * this is the smallest count of several attempts.
   *
   * @param reads the master's count so far
   */
  public static long of(LongSupplier reads, Runnable call) {
    return after(() -> {}, reads, call);
  }

  /** As {@link #of}, with a disturbance before each attempt, whose own reads do not count. */
  public static long after(Runnable disturbance, LongSupplier reads, Runnable call) {
    long fewest = Long.MAX_VALUE;
    for (int i = 0; i < ATTEMPTS; i++) {
      disturbance.run();
      long before = reads.getAsLong();
      call.run();
      fewest = Math.min(fewest, reads.getAsLong() - before);
    }
    return fewest;
  }
}

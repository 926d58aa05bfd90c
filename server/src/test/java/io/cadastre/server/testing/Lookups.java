package io.cadastre.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongSupplier;

/**
 * Counts how often a call reads a master's inode store. Background tasks read it too, which can
 * only raise a count, so a call is repeated until one attempt is undisturbed.
 *
 * @param reads the master's lookups and scans so far
 */
public record Lookups(LongSupplier reads) {
  private static final int MAX_ATTEMPTS = 1_000;

  /** Asserts that the call needs at most this many lookups and scans, once the caches are warm. */
  public void assertAtMost(long limit, Runnable call) {
    assertAtMost(limit, () -> {}, call);
  }

  /** The same with a step before each attempt, whose own reads do not count. */
  public void assertAtMost(long limit, Runnable before, Runnable call) {
    long fewest = Long.MAX_VALUE;
    for (int i = 0; i < MAX_ATTEMPTS && fewest > limit; i++) {
      before.run();
      fewest = Math.min(fewest, of(call));
    }
    assertThat(fewest).as("lookups in the inode store").isLessThanOrEqualTo(limit);
  }

  /** The count of one attempt, which may be too high. */
  public long of(Runnable call) {
    long before = reads.getAsLong();
    call.run();
    return reads.getAsLong() - before;
  }
}

package io.cadastre.journal.raft;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Whether a follower gets anywhere. It is stalled if the leader has been ahead for a while and it
 * has applied nothing in that time. An idle follower is not behind, and a busy one applies entries,
 * so neither is stalled. Thread-safe.
 */
final class ProgressWatch {
  /** An entry normally takes milliseconds, and a second or two on a stalling disk. */
  static final Duration STALL = Duration.ofSeconds(10);

  /** A member that is no further behind serves. */
  private static final long FEW_ENTRIES = 1_000;

  private final long limitNanos;
  private final LongSupplier nanoTime;
  private long heardNanos;
  private boolean behind;
  private boolean caughtUp;
  private long behindAtIndex;
  private long behindSinceNanos;

  /**
   * @param electionTimeout the maximum; heartbeats are further apart if it is long
   */
  ProgressWatch(Duration electionTimeout, LongSupplier nanoTime) {
    this.limitNanos = Math.max(STALL.toNanos(), 2 * electionTimeout.toNanos());
    this.nanoTime = nanoTime;
    this.heardNanos = nanoTime.getAsLong();
  }

  /** Notes an append of the current leader, with the indexes that it and this member applied. */
  synchronized void heard(long leaderIndex, long appliedIndex) {
    long now = nanoTime.getAsLong();
    // Time without a leader is no failure to follow one.
    if (!behind || appliedIndex != behindAtIndex || now - heardNanos >= limitNanos / 2) {
      behindAtIndex = appliedIndex;
      behindSinceNanos = now;
    }
    behind = leaderIndex > appliedIndex;
    caughtUp |= leaderIndex - appliedIndex <= FEW_ENTRIES;
    heardNanos = now;
  }

  /** Whether this member has been far behind ever since it started. */
  synchronized boolean isCatchingUp() {
    return behind && !caughtUp;
  }

  synchronized boolean isStalled(long appliedIndex) {
    return behind && appliedIndex == behindAtIndex && heardNanos - behindSinceNanos >= limitNanos;
  }

  /** Whether no leader has been heard for long. A reader has no election timeout to notice that. */
  synchronized boolean isLeaderSilent() {
    return nanoTime.getAsLong() - heardNanos >= limitNanos;
  }
}

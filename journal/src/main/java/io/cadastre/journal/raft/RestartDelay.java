package io.cadastre.journal.raft;

import java.io.InterruptedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays a member's start until every leader lease that it may have supported has expired. A
 * restarted member has forgotten which leader it last acknowledged, and could otherwise vote for
 * another one during that lease. Thread-safe.
 */
final class RestartDelay {
  /**
   * When this process last closed a journal in each directory. It may have accepted appends until
   * then.
   */
  private static final Map<Path, Long> CLOSED_NANOS = new ConcurrentHashMap<>();

  private RestartDelay() {}

  static void closed(Path directory) {
    CLOSED_NANOS.put(directory, System.nanoTime());
  }

  /**
   * Sleeps for the rest of the delay, which counts from the last close or else from the start of
   * the JVM.
   *
   * @param electionTimeout the minimum, which no promise to a leader exceeds
   */
  static void await(Path directory, Duration electionTimeout) throws InterruptedIOException {
    Long closed = CLOSED_NANOS.get(directory);
    long silentMillis =
        closed == null
            ? ManagementFactory.getRuntimeMXBean().getUptime()
            : (System.nanoTime() - closed) / 1_000_000;
    long left = electionTimeout.toMillis() - silentMillis;
    if (left > 0) {
      try {
        Thread.sleep(left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for a leader lease to expire");
      }
    }
  }
}

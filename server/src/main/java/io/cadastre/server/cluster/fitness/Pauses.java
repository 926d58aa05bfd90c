package io.cadastre.server.cluster.fitness;

import java.util.concurrent.TimeUnit;

/**
 * Notices when this whole process did not run, as during a long garbage collection. A probe that
 * was under way then has not hung. One thread ticks; any thread reads.
 */
final class Pauses {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private volatile long tickNanos;
  private volatile long resumedNanos;

  Pauses(long now) {
    tickNanos = now;
    resumedNanos = now;
  }

  /** Call this several times a second. */
  void tick(long now) {
    if (now - tickNanos > PAUSE_NANOS) {
      resumedNanos = now;
    }
    tickNanos = now;
  }

  /** The later of a time and the end of the last pause. */
  long awakeSince(long start, long now) {
    long resumed = now - tickNanos > PAUSE_NANOS ? now : resumedNanos;
    return resumed - start > 0 ? resumed : start;
  }
}

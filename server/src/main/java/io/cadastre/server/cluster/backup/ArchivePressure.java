package io.cadastre.server.cluster.backup;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether loads wait for the log archive. They wait while its backlog is high, so that it
 * gets no gap. They do not wait for a repository that has accepted nothing for a minute. Reads no
 * clock. Thread-safe.
 */
final class ArchivePressure {
  /** Long enough for a request that runs into the default deadline, and its retry. */
  static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);

  private boolean backlogHigh;
  private boolean writing;
  private long advancedNanos;

  synchronized void backlog(boolean high) {
    backlogHigh = high;
  }

  synchronized boolean isBacklogHigh() {
    return backlogHigh;
  }

  /** A round begins. If the previous one failed, the stall continues. */
  synchronized void began(long nowNanos) {
    if (!writing) {
      advanced(nowNanos);
    }
  }

  /** The repository has accepted files. */
  synchronized void advanced(long nowNanos) {
    writing = true;
    advancedNanos = nowNanos;
  }

  /** The round is complete, or this master no longer leads. */
  synchronized void ended() {
    writing = false;
  }

  synchronized boolean shouldLoadsWait(long nowNanos) {
    return backlogHigh && (!writing || nowNanos - advancedNanos < STALL_NANOS);
  }
}

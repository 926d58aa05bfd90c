package io.cadastre.server.backup;

import java.time.Duration;

/**
 * When the next scheduled backup may begin. After an attempt that gave no confirmed backup there is
 * a pause, which starts when the attempt ends and doubles each time, up to the backup interval.
 * Reads no clock. Used by one thread.
 */
public final class BackupBackoff {
  private static final long FIRST_PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

  private final long maxPauseNanos;
  private long pauseNanos;
  private long endedNanos;
  private boolean running;
  private boolean failed;

  public BackupBackoff(Duration interval) {
    this.maxPauseNanos = interval.toNanos();
  }

  /** An attempt begins. */
  public void began() {
    running = true;
    pauseNanos = Math.min(maxPauseNanos, Math.max(FIRST_PAUSE_NANOS, 2 * pauseNanos));
  }

  /** Whether the last attempt is not known to have ended. */
  public boolean isRunning() {
    return running;
  }

  /** Whether an attempt has failed, and no backup has been confirmed since. */
  public boolean hasFailed() {
    return failed;
  }

  /** The attempt has ended without a confirmed backup. */
  public void failed(long nowNanos) {
    running = false;
    failed = true;
    endedNanos = nowNanos;
  }

  /** Ends the backoff, because a backup was confirmed. */
  public void reset() {
    running = false;
    failed = false;
    pauseNanos = 0;
  }

  public boolean mayBegin(long nowNanos) {
    return !running && (pauseNanos == 0 || nowNanos - endedNanos >= pauseNanos);
  }
}

package io.cadastre.server.cluster.backup;

import io.cadastre.core.time.Backoff;
import java.time.Duration;

/**
 * When the next scheduled backup may begin. After an attempt that gave no confirmed backup there is
 * a pause, which starts when the attempt ends and doubles each time, up to the backup interval.
 * Reads no clock. Used by one thread.
 */
public final class BackupAttempts {
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(5);

  private final Backoff pauses;
  private int count;
  private long endedNanos;
  private boolean running;
  private boolean failed;

  public BackupAttempts(Duration interval) {
    this.pauses = Backoff.of(FIRST_PAUSE, interval);
  }

  /** An attempt begins. */
  public void began() {
    running = true;
    count++;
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
    count = 0;
  }

  public boolean mayBegin(long nowNanos) {
    return !running && (count == 0 || nowNanos - endedNanos >= pauses.nanos(count - 1));
  }
}

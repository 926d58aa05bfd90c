package io.cadastre.server.transaction;

import io.cadastre.core.time.Backoff;
import io.cadastre.journal.record.proto.OpenIntent;
import java.time.Duration;
import java.util.Optional;

/**
 * A store change of which it is not known whether the store made it, with the locks that keep its
 * paths closed until somebody has found out. Thread-safe.
 */
public final class UnsettledIntent {
  private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(50), 7);

  private final OpenIntent intent;
  private final LockedOutcome outcome;
  private final long patientUntilNanos;
  private final SteppedIntent stepped;
  private volatile StepRunner runner;
  // Guarded by this.
  private String reason;
  private long nextTryNanos = System.nanoTime();
  private int tries;
  private boolean busy;

  /**
   * @param patientUntilNanos {@link System#nanoTime()} before which a request that was sent may
   *     still be on its way, so that "not done" cannot be believed
   */
  UnsettledIntent(OpenIntent intent, LockedOutcome outcome, long patientUntilNanos, String reason) {
    this(intent, null, outcome, patientUntilNanos, reason);
  }

  /** Of a change that runs in steps, and whose outcome is unknown until its last step. */
  UnsettledIntent(SteppedIntent stepped, LockedOutcome outcome) {
    this(stepped.intent(), stepped, outcome, stepped.quietNanos(), stepped.text());
  }

  private UnsettledIntent(
      OpenIntent intent,
      SteppedIntent stepped,
      LockedOutcome outcome,
      long patientUntilNanos,
      String reason) {
    this.stepped = stepped;
    this.intent = intent;
    this.outcome = outcome;
    this.patientUntilNanos = patientUntilNanos;
    this.reason = reason;
  }

  public OpenIntent intent() {
    return intent;
  }

  /** Whether a request of this intent may still reach the store, as far as time says. */
  public boolean mayStillArrive(long nowNanos) {
    return nowNanos - patientUntilNanos < 0;
  }

  /** Why it is not settled, for operators. */
  public synchronized String reason() {
    return reason;
  }

  /** Takes it for one attempt; false if another one runs or it is not time yet. */
  synchronized boolean begin(long nowNanos) {
    if (busy || nowNanos - nextTryNanos < 0) {
      return false;
    }
    busy = true;
    return true;
  }

  /** The attempt found nothing out: another one follows, after a pause that doubles. */
  public synchronized void again(String why) {
    reason = why;
    busy = false;
    nextTryNanos = System.nanoTime() + BACKOFF.nanos(tries++);
  }

  /** A step has succeeded, and the attempt continues. The next pause is a short one again. */
  synchronized void advanced(String progress) {
    reason = progress;
    tries = 0;
  }

  /** Present if the change runs in steps. */
  public Optional<SteppedIntent> stepped() {
    return Optional.ofNullable(stepped);
  }

  /** Present once the steps have started in this term. */
  public Optional<StepRunner> runner() {
    return Optional.ofNullable(runner);
  }

  void runBy(StepRunner started) {
    runner = started;
  }

  LockedOutcome outcome() {
    return outcome;
  }
}

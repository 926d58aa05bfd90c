package io.cadastre.server.transaction;

import io.cadastre.core.time.Backoff;
import io.cadastre.journal.record.proto.OpenIntent;
import java.time.Duration;
import java.util.Optional;

/**
 * A store change whose outcome is unknown. It holds the locks on its paths until the outcome is
 * determined. Thread-safe.
 */
public final class UnsettledIntent {
  private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(50), 7);

  private final OpenIntent intent;
  private final LockedOutcome outcome;
  private final SteppedIntent stepped;
  private volatile StepRunner runner;
  private volatile long patientUntilNanos;
  private volatile boolean mayRepeat;
  // Guarded by this.
  private String reason;
  private long nextTryNanos = System.nanoTime();
  private int tries;
  private boolean busy;

  /**
   * @param patientUntilNanos the {@link System#nanoTime()} until which a request may still be in
   *     flight, so that a finding of "not done" is not final
   */
  UnsettledIntent(OpenIntent intent, LockedOutcome outcome, long patientUntilNanos, String reason) {
    this(intent, null, outcome, patientUntilNanos, reason);
  }

  /** For a change that runs in steps, whose outcome is unknown until its last step. */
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

  /** For a change that an earlier leader left open, and that does not run in steps. */
  static UnsettledIntent inherited(
      OpenIntent intent, LockedOutcome outcome, long patientUntilNanos) {
    UnsettledIntent inherited =
        new UnsettledIntent(intent, outcome, patientUntilNanos, "left open by an earlier leader");
    inherited.mayRepeat = intent.getRepeatable();
    return inherited;
  }

  public OpenIntent intent() {
    return intent;
  }

  /** Whether it is still early enough for a request of this intent to reach the store. */
  public boolean mayStillArrive(long nowNanos) {
    return nowNanos - patientUntilNanos < 0;
  }

  /** Whether this leader may send the change's requests before an earlier leader's have ended. */
  public boolean mayRepeat() {
    return mayRepeat;
  }

  /**
   * Journals the guard for the only early repetition of this change. Blocks.
   *
   * @throws io.cadastre.core.error.MetadataException if the change must not be repeated now
   */
  public void beginRepetition(Leadership leadership) {
    leadership.intents().late().guard(leadership, intent, () -> patientUntilNanos);
    mayRepeat = false;
  }

  /** The repetition has failed, and its requests may reach the store until this time. */
  public void repetitionFailed(long untilNanos) {
    if (untilNanos - patientUntilNanos > 0) {
      patientUntilNanos = untilNanos;
    }
  }

  /** Why the intent is not settled, for operators. */
  public synchronized String reason() {
    return reason;
  }

  /** Claims the intent for one attempt; false if another attempt is running or none is due yet. */
  synchronized boolean begin(long nowNanos) {
    if (busy || nowNanos - nextTryNanos < 0) {
      return false;
    }
    busy = true;
    return true;
  }

  /** Ends an inconclusive attempt. The next one follows after a pause that doubles each time. */
  public synchronized void again(String why) {
    reason = why;
    busy = false;
    nextTryNanos = System.nanoTime() + BACKOFF.nanos(tries++);
  }

  /** Records a successful step, and resets the backoff. The attempt continues. */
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

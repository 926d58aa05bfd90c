package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One check of one subject, which is attempted again and again, one attempt at a time. An attempt
 * that does not end is a failure too, so it needs no timeout. Any thread reads the finding, without
 * a lock.
 */
final class Probe {
  private static final int SAMPLES = 5;

  /** One attempt. It may block forever. */
  interface Attempt {
    /**
     * @throws IOException if the check fails
     */
    Outcome run() throws IOException, InterruptedException;
  }

  /**
   * @param known false if the attempt proves nothing either way
   * @param failure empty if the check has passed
   */
  record Outcome(boolean known, String failure) {
    static final Outcome PASSED = new Outcome(true, "");
    static final Outcome UNKNOWN = new Outcome(false, "");

    static Outcome failed(String cause) {
      return new Outcome(true, cause);
    }
  }

  /**
   * @param finding null if there is none
   * @param startNanos of the running attempt, or else of the last one
   * @param durations of the latest attempts
   * @param error null if no attempt has returned a failure
   */
  private record State(
      Finding finding, boolean running, long startNanos, List<Long> durations, LastError error) {}

  /**
   * @param relapse whether the check has passed shortly before, after an earlier error
   */
  private record LastError(long nanos, boolean relapse) {}

  private final FitnessCheck check;
  private final String subject;
  private final long hangNanos;
  private final long relapseNanos;
  private final Pauses pauses;
  private final Attempt attempt;
  private volatile State state = new State(null, false, 0, List.of(), null);

  Probe(FitnessCheck check, String subject, Rules rules, Pauses pauses, Attempt attempt) {
    this.check = check;
    this.subject = subject;
    this.hangNanos = rules.hangNanos(check);
    this.relapseNanos = rules.relapseNanos(check);
    this.pauses = pauses;
    this.attempt = attempt;
  }

  FitnessCheck check() {
    return check;
  }

  String subject() {
    return subject;
  }

  Attempt attempt() {
    return attempt;
  }

  /** Whether no attempt is running, and none has started within a period. */
  boolean isIdleFor(long nanos, long now) {
    State known = state;
    return !known.running() && (known.durations().isEmpty() || now - known.startNanos() >= nanos);
  }

  void begin(long now) {
    State known = state;
    state = new State(known.finding(), true, now, known.durations(), known.error());
  }

  void end(Outcome outcome, long now) {
    end(state, outcome, now);
  }

  /** Adds an attempt that was part of another probe's, and has ended. */
  void add(Outcome outcome, long startNanos, long now) {
    State known = state;
    end(
        new State(known.finding(), false, startNanos, known.durations(), known.error()),
        outcome,
        now);
  }

  private void end(State known, Outcome outcome, long now) {
    long start = pauses.awakeSince(known.startNanos(), now);
    List<Long> durations = new ArrayList<>(known.durations());
    durations.add(now - start);
    if (durations.size() > SAMPLES) {
      durations.remove(0);
    }
    Finding before = finding(known, now);
    LastError error = known.error();
    boolean erredLately = error != null && now - error.nanos() < relapseNanos;
    boolean failed = before != null && before.failing();
    Finding after;
    if (!outcome.failure().isEmpty()) {
      after = failure(before, start, now, outcome.failure());
      error = new LastError(now, erredLately && (error.relapse() || !failed));
    } else if (erredLately && error.relapse()) {
      // The fault comes and goes. Its period ends with the last error, so a pass adds nothing.
      after = known.finding();
    } else {
      after = outcome.known() ? pass(before, start, now, Collections.max(durations)) : null;
    }
    state = new State(after, false, known.startNanos(), durations, error);
  }

  private Finding failure(Finding before, long start, long now, String cause) {
    long since = before != null && before.failing() ? before.sinceNanos() : start;
    return new Finding(check, subject, true, since, now, cause);
  }

  /**
   * A pass is dated back by twice the longest recent attempt. A master whose volume stalls again
   * and again is then no proof against one whose volume is just in such a stall.
   */
  private Finding pass(Finding before, long start, long now, long longestNanos) {
    long since = before == null ? start : before.failing() ? now : before.sinceNanos();
    return passing(since, start - 2 * longestNanos);
  }

  Optional<Finding> finding(long now) {
    return Optional.ofNullable(finding(state, now));
  }

  private Finding finding(State known, long now) {
    long start = pauses.awakeSince(known.startNanos(), now);
    return known.running() && now - start >= hangNanos
        ? failure(known.finding(), start, now, "no response")
        : known.finding();
  }

  /** When the latest attempt began, if it has ended and passed. */
  Optional<Long> passedAt() {
    State known = state;
    return known.running() || known.finding() == null || known.finding().failing()
        ? Optional.empty()
        : Optional.of(known.startNanos());
  }

  /** A passing result of this check for a period. */
  Finding passing(long sinceNanos, long lastNanos) {
    return new Finding(check, subject, false, sinceNanos, lastNanos, "");
  }
}

package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when this master probes one mount. Requests cost money, so a probe is either routine, or
 * has a cause: a request that has failed, or a new result of another voter. No budget limits the
 * second kind, because earlier failures would use it up.
 *
 * <p>A handover takes three probes. The leader fails one, another voter passes one, and the leader
 * fails again. That order rules out a short outage of the store itself.
 *
 * <p>Each request gives two findings: whether the store has responded, and whether it was quick.
 */
final class StoreSchedule {
  private static final long ROUTINE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** A store that has just failed may soon work again, so the pause grows up to this. */
  private static final long MAX_FAILING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Probe probe;
  private final Probe speed;
  private final LongSupplier failures;
  private final long slowNanos;
  private final long waitNanos;
  private final long proofNanos;
  private long seenFailures;
  private long startNanos;

  /**
   * @param probe of the check {@code store}; its attempt calls {@link #timed}
   * @param failures the number of the mount's requests that have failed on this master
   * @param checked whether the mount is known to work now, so that the first probe can wait
   */
  StoreSchedule(
      Probe probe, LongSupplier failures, Rules rules, Pauses pauses, boolean checked, long now) {
    this.probe = probe;
    this.speed = new Probe(FitnessCheck.SLOW_STORE, probe.subject(), rules, pauses, null);
    this.failures = failures;
    this.slowNanos = rules.timeout().toNanos();
    this.waitNanos = rules.waitNanos(FitnessCheck.STORE);
    this.proofNanos = rules.proofNanos(FitnessCheck.STORE);
    this.startNanos = checked ? now : now - ROUTINE_NANOS;
  }

  Probe probe() {
    return probe;
  }

  /**
   * Notes how long the probe's request took. A store between slow and quick proves nothing.
   *
   * @param passed whether it has succeeded
   */
  void timed(boolean passed, long requestNanos, long now) {
    Outcome outcome = passed && requestNanos < slowNanos / 4 ? Outcome.PASSED : Outcome.UNKNOWN;
    if (passed && requestNanos >= slowNanos) {
      outcome = Outcome.failed(TimeUnit.NANOSECONDS.toMillis(requestNanos) + " ms for a request");
    }
    speed.add(outcome, now - requestNanos, now);
  }

  /** Returns whether a probe is due, which the caller must then start. */
  boolean take(List<Standing> others, boolean leads, long now) {
    long failed = failures.getAsLong();
    if (!probe.isIdleFor(waitNanos, now) || !isDue(failed, others, leads, now)) {
      return false;
    }
    seenFailures = failed;
    startNanos = now;
    return true;
  }

  private boolean isDue(long failed, List<Standing> others, boolean leads, long now) {
    Optional<Finding> broken = failure(probe, now);
    Optional<Finding> failure = broken.or(() -> failure(speed, now));
    long pause =
        failure
            .map(one -> Math.min(one.spanNanos() / 3, MAX_FAILING_PAUSE_NANOS))
            .orElse(ROUTINE_NANOS);
    return now - startNanos >= pause
        || (failed != seenFailures && broken.isEmpty())
        || awaitsProof(probe, others, now)
        || awaitsProof(speed, others, now)
        || (leads && failure.filter(one -> hasPassedSince(one, others)).isPresent());
  }

  private static boolean hasPassedSince(Finding failure, List<Standing> others) {
    return others.stream()
        .flatMap(other -> other.pass(failure).stream())
        .anyMatch(pass -> pass.lastNanos() - failure.lastNanos() > 0);
  }

  private static Optional<Finding> failure(Probe of, long now) {
    return of.finding(now).filter(Finding::failing);
  }

  /** Whether the check fails on another voter, and this master has not tried it since. */
  private boolean awaitsProof(Probe of, List<Standing> others, long now) {
    // The times of another master are uncertain by a round trip.
    long slack = proofNanos / 6;
    for (Standing other : others) {
      Finding its = other.finding(of.check(), of.subject()).orElse(null);
      if (its != null && its.failing()) {
        long earliest = its.sinceNanos() + proofNanos + slack;
        if (startNanos - earliest < 0 && now - earliest >= slack) {
          return true;
        }
      }
    }
    return false;
  }

  /** Adds the mount's failures, and its passes of the checks that another voter fails. */
  void addFindings(List<Finding> findings, List<Standing> others, long now) {
    for (Probe of : List.of(probe, speed)) {
      failure(of, now).or(() -> proof(of, others)).ifPresent(findings::add);
    }
  }

  /**
   * Probes are minutes apart, so two passes say nothing about the time in between. A pass is
   * reported as just long enough to be a proof, and only if the other master's failures surround
   * it.
   */
  private Optional<Finding> proof(Probe of, List<Standing> others) {
    for (Standing other : others) {
      if (other.finding(of.check(), of.subject()).filter(Finding::failing).isPresent()) {
        return of.passedAt().map(start -> of.passing(start - proofNanos, start));
      }
    }
    return Optional.empty();
  }
}

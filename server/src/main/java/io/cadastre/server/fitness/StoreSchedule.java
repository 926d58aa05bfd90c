package io.cadastre.server.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides when this master probes one mount. Requests cost money, so it earns one probe a minute,
 * spends every second one on routine, and saves up a few for when something fails.
 *
 * <p>A handover takes three probes. The leader fails one, another voter passes one, and the leader
 * fails again. That order rules out a short outage of the store itself.
 */
final class StoreSchedule {
  private static final long COST_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long ROUTINE_NANOS = 2 * COST_NANOS;
  private static final int MAX_SAVED = 5;

  /** Requests can fail all the time for reasons that do not concern the root. */
  private static final int KEPT_FOR_FAILURES = 2;

  private final Probe probe;
  private final long waitNanos;
  private final long proofNanos;
  private long paidUntilNanos;
  private long seenFailures;
  private long startNanos;

  /**
   * @param checked whether the mount is known to work now, so that the first probe can wait
   */
  StoreSchedule(Probe probe, Rules rules, boolean checked, long now) {
    this.probe = probe;
    this.waitNanos = rules.waitNanos(FitnessCheck.STORE);
    this.proofNanos = rules.proofNanos(FitnessCheck.STORE);
    this.paidUntilNanos = now;
    this.startNanos = checked ? now : now - ROUTINE_NANOS;
  }

  Probe probe() {
    return probe;
  }

  /**
   * Returns whether a probe is due, and if so pays for it.
   *
   * @param failures the number of the mount's requests that have failed on this master
   */
  boolean take(long failures, List<Standing> others, boolean leads, long now) {
    if (!probe.isIdleFor(0, now) || saved(now) < 1 || !isDue(failures, others, leads, now)) {
      return false;
    }
    paidUntilNanos = (paidUntilNanos - now > 0 ? paidUntilNanos : now) + COST_NANOS;
    seenFailures = failures;
    startNanos = now;
    return true;
  }

  private long saved(long now) {
    return (MAX_SAVED * COST_NANOS - Math.max(0, paidUntilNanos - now)) / COST_NANOS;
  }

  private boolean isDue(long failures, List<Standing> others, boolean leads, long now) {
    Optional<Finding> failure = probe.finding(now).filter(Finding::failing);
    if (failure.isPresent()) {
      boolean undecided =
          failure.get().spanNanos() < waitNanos
              || (leads && others.stream().anyMatch(one -> one.pass(failure.get()).isPresent()));
      return now - startNanos >= (undecided ? waitNanos : COST_NANOS);
    }
    return now - startNanos >= ROUTINE_NANOS
        || (failures != seenFailures
            && saved(now) > KEPT_FOR_FAILURES
            && probe.isIdleFor(waitNanos, now))
        || others.stream().anyMatch(other -> awaitsProof(other, now));
  }

  /** Whether the mount fails on another voter, and this master has not tried it since. */
  private boolean awaitsProof(Standing other, long now) {
    // The times of another master are uncertain by a round trip.
    long slack = proofNanos / 6;
    for (Finding its : other.findings()) {
      long earliest = its.sinceNanos() + proofNanos + slack;
      if (its.failing()
          && probe.isAbout(its)
          && startNanos - earliest < 0
          && now - earliest >= slack) {
        return true;
      }
    }
    return false;
  }

  /**
   * Probes are minutes apart, so two passes say nothing about the time in between. A pass is
   * reported as just long enough to be a proof, and only if the other master's failures surround
   * it.
   */
  Optional<Finding> finding(long now) {
    return probe
        .finding(now)
        .filter(Finding::failing)
        .or(() -> probe.passedAt().map(start -> probe.passing(start - proofNanos, start)));
  }
}

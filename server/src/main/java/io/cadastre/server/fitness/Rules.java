package io.cadastre.server.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.time.Duration;
import java.util.List;

/**
 * Decides when a failing check is a problem, and which of two masters is fitter. Pure.
 *
 * <p>A master is fitter if it lacks one of the other's failures, and all of its own further
 * failures are less severe than that one. This is the multiset order of Dershowitz and Manna, which
 * has no cycles. So lasting problems can move leadership only a bounded number of times.
 *
 * @param timeout the base of all waiting times
 */
record Rules(Duration timeout) {
  /** A master that is merely busy can fail these checks for a few seconds. */
  private static final int LONG_WAIT = 3;

  /** A restart takes a master out of the quorum, so a hang gets this many timeouts to end. */
  private static final int RESTART_WAIT = 10;

  /** How much a failure would hurt on the leader, from the least to the most. */
  enum Severity {
    DEGRADED,
    NO_WRITES,
    OUTAGE
  }

  static Severity severity(FitnessCheck check) {
    return switch (check) {
      case VOLUME, APPLIER, WORKERS, COMMITS, DESCRIPTORS, PORTS -> Severity.OUTAGE;
      case DISK_SPACE -> Severity.NO_WRITES;
      case SLOW_VOLUME, AUDIT, STORE, CLOCK -> Severity.DEGRADED;
    };
  }

  /** Whether a master that fails this check is no better than any leader, however unfit. */
  static boolean stopsMaster(FitnessCheck check) {
    return check == FitnessCheck.VOLUME || isInProcess(check);
  }

  private static boolean isInProcess(FitnessCheck check) {
    return check == FitnessCheck.APPLIER
        || check == FitnessCheck.WORKERS
        || check == FitnessCheck.DESCRIPTORS;
  }

  /** How long a check must fail before that is a problem. */
  long waitNanos(FitnessCheck check) {
    return switch (check) {
      case APPLIER, COMMITS, SLOW_VOLUME, STORE -> LONG_WAIT * timeout.toNanos();
      default -> timeout.toNanos();
    };
  }

  /** How long another master must have passed a check while this one failed it. */
  long proofNanos(FitnessCheck check) {
    return waitNanos(check) / 2;
  }

  boolean isProblem(Finding finding) {
    return finding.failing() && finding.spanNanos() >= waitNanos(finding.check());
  }

  List<Finding> problems(Standing master) {
    return master.findings().stream().filter(this::isProblem).toList();
  }

  /**
   * Whether the other master has shown that it does not share a problem. The absence of a failure
   * is not enough: if all volumes freeze together, the leader may be the first to notice.
   */
  boolean disproves(Standing other, Finding problem) {
    return other
        .pass(problem)
        .filter(pass -> pass.overlapNanos(problem) >= proofNanos(problem.check()))
        .isPresent();
  }

  /** Whether the other master lacks a failure of this one, and has no further one as severe. */
  static boolean isFitter(Standing other, Standing own, Finding failure) {
    Severity severity = severity(failure.check());
    return !other.shares(failure)
        && other.failures().stream()
            .allMatch(its -> own.shares(its) || severity(its.check()).compareTo(severity) < 0);
  }

  static boolean isFitter(Standing other, Standing own) {
    return own.failures().stream().anyMatch(failure -> isFitter(other, own, failure));
  }

  /** The problems that only the other master has; empty if it is the fitter one despite them. */
  List<Finding> drawbacks(Standing other, Standing own) {
    return isFitter(other, own)
        ? List.of()
        : problems(other).stream().filter(problem -> !own.shares(problem)).toList();
  }

  /** A vote must be written to a file. */
  static boolean canVote(Standing master) {
    return !master.fails(FitnessCheck.VOLUME) && !master.fails(FitnessCheck.DESCRIPTORS);
  }

  /**
   * Whether a restart would probably repair this master: the process itself has been stuck for
   * long, its disks are not the cause, and another voter works.
   *
   * @param storeBehind whether the inode store has a compaction backlog, which stalls the applier
   * @param others the voters that respond
   * @param alone whether the cluster has no other voter
   */
  boolean needsRestart(Standing own, boolean storeBehind, List<Standing> others, boolean alone) {
    if (own.fails(FitnessCheck.VOLUME) || own.fails(FitnessCheck.SLOW_VOLUME)) {
      return false;
    }
    return own.failures().stream()
        .filter(failure -> isInProcess(failure.check()))
        .filter(failure -> failure.check() != FitnessCheck.APPLIER || !storeBehind)
        .filter(failure -> failure.spanNanos() >= RESTART_WAIT * timeout.toNanos())
        .anyMatch(failure -> alone || others.stream().anyMatch(other -> disproves(other, failure)));
  }
}

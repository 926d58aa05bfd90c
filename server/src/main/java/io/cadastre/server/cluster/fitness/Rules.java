package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides when a failing check is a problem, and which of two masters is fitter. Pure.
 *
 * <p>A master is fitter if it lacks one of the other's failures, and all of its own further
 * failures are less severe than that one. This is the multiset order of Dershowitz and Manna, which
 * has no cycles. So lasting problems can move leadership only a bounded number of times.
 *
 * <p>The successor's passing period must overlap the leader's failing one, which tells a local
 * fault from a shared one. The successor's electors are counted, because the election needs its
 * links and not the leader's.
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
    SLOW_MOUNT,
    DEGRADED,
    NO_WRITES,
    OUTAGE
  }

  static Severity severity(FitnessCheck check) {
    return switch (check) {
      case VOLUME, APPLIER, WORKERS, COMMITS, DESCRIPTORS, PORTS -> Severity.OUTAGE;
      case DISK_SPACE -> Severity.NO_WRITES;
      case SLOW_VOLUME, AUDIT, STORE, CLOCK -> Severity.DEGRADED;
      case SLOW_STORE -> Severity.SLOW_MOUNT;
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
      case COMMITS -> LONG_WAIT * timeout.toNanos();
      case APPLIER, STORE, SLOW_STORE -> timeout.toNanos() * 3 / 2;
      default -> timeout.toNanos();
    };
  }

  /** After this time, a running attempt is a failure. Opening a store can load a plug-in first. */
  long hangNanos(FitnessCheck check) {
    return check == FitnessCheck.STORE
        ? LONG_WAIT * LONG_WAIT * timeout.toNanos()
        : waitNanos(check);
  }

  /**
   * A check that fails again within this time keeps failing until it has passed for as long. A
   * store gets too few attempts for that.
   */
  long relapseNanos(FitnessCheck check) {
    return switch (check) {
      case STORE, SLOW_STORE -> 0;
      default -> 2 * timeout.toNanos();
    };
  }

  /** How long a follower may fail to reach the leader and stay ready. A handover comes first. */
  long cutOffNanos() {
    return LONG_WAIT * timeout.toNanos();
  }

  /** Whether a lack of CPU could explain this finding. */
  boolean mayLackCpu(Finding finding) {
    return finding.failing()
        && switch (finding.check()) {
          case APPLIER, WORKERS -> true;
          // These can last for days, and measuring the CPU has a cost.
          case COMMITS, AUDIT, PORTS, STORE, SLOW_STORE ->
              finding.spanNanos() < CpuMeter.MAX_STRETCH * waitNanos(finding.check());
          default -> false;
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
    return master.failures().stream().filter(this::isProblem).toList();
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

  /**
   * Tests for which of this master's failures the other one is fitter: it lacks that failure, and
   * has no further one as severe.
   */
  static Predicate<Finding> fitterFor(Standing other, Standing own) {
    int worst =
        other.failures().stream()
            .filter(its -> !own.shares(its))
            .mapToInt(its -> severity(its.check()).ordinal())
            .max()
            .orElse(-1);
    return failure -> severity(failure.check()).ordinal() > worst && !other.shares(failure);
  }

  static boolean isFitter(Standing other, Standing own) {
    return !own.failures().isEmpty() && own.failures().stream().anyMatch(fitterFor(other, own));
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
   * Whether the successor would win an election. The voters that it reaches count, and not those
   * that this master reaches. Each must have written well after the problem began, because volumes
   * that freeze together are not noticed together.
   *
   * @param others the voters that respond to this master, whose reports are the more recent ones
   */
  boolean canWin(
      Standing successor, Standing own, List<Standing> others, Finding problem, int voters) {
    long earliest = problem.sinceNanos() + proofNanos(FitnessCheck.VOLUME);
    // A voter without reports is assumed to reach what this master reaches.
    Map<String, Long> reached = (successor.electors().isEmpty() ? own : successor).electors();
    int votes = 0;
    for (Map.Entry<String, Long> elector : reached.entrySet()) {
      String name = elector.getKey();
      boolean heard =
          name.equals(own.name()) || others.stream().anyMatch(one -> one.name().equals(name));
      Long wrote = heard ? own.electors().get(name) : elector.getValue();
      if (wrote != null && wrote - earliest >= 0) {
        votes++;
      } else if (name.equals(successor.name())) {
        return false;
      }
    }
    return votes > voters / 2;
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

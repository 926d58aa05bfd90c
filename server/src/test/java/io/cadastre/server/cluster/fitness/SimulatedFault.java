package io.cadastre.server.cluster.fitness;

import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.FAILS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.HANGS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.WORKS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.takes;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior;
import io.cadastre.server.cluster.fitness.SimulatedVoters.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;

/**
 * One fault of one of the {@link SimulatedVoters}. Times are seconds since the start.
 *
 * @param until infinite for a fault that lasts
 * @param first the first affected mount; the voter that a link leads to; or a slowdown
 * @param last the last affected mount
 */
record SimulatedFault(Kind kind, int voter, double from, double until, int first, int last) {
  /** The voters have each other's reports by then. */
  private static final double WARM_SECONDS = 6;

  private static final List<Kind> AGAINST_ELECTIONS =
      List.of(Kind.FROZEN_VOLUME, Kind.ONE_WAY, Kind.BOTH_WAYS);

  enum Kind {
    FROZEN_VOLUME(FitnessCheck.VOLUME, 10),
    FAILING_VOLUME(FitnessCheck.VOLUME, 10),
    SLOW_VOLUME(FitnessCheck.SLOW_VOLUME, 15),
    STALLING_VOLUME(FitnessCheck.SLOW_VOLUME, 25),
    FULL_DISK(FitnessCheck.DISK_SPACE, 10),
    HUNG_APPLIER(FitnessCheck.APPLIER, 20),
    HUNG_WORKERS(FitnessCheck.WORKERS, 10),
    NO_DESCRIPTORS(FitnessCheck.DESCRIPTORS, 10),
    HUNG_AUDIT(FitnessCheck.AUDIT, 10),
    FLAKY_AUDIT(FitnessCheck.AUDIT, 20),
    WRONG_CLOCK(FitnessCheck.CLOCK, 10),
    BLOCKED_PORT(FitnessCheck.PORTS, 15),
    LOST_MOUNTS(FitnessCheck.STORE, 120),
    SLOW_MOUNTS(FitnessCheck.SLOW_STORE, 200),
    STARVED(null, 0),
    DOWN(null, 15),
    ONE_WAY(null, 15),
    BOTH_WAYS(null, 15);

    /** The check that must name it; null if it does not make its voter unfit. */
    final FitnessCheck check;

    /** The seconds that this fault may add to the time until the cluster has settled. */
    final int bound;

    Kind(FitnessCheck check, int bound) {
      this.check = check;
      this.bound = bound;
    }
  }

  /** One to four faults. Related ones are likely, because they often have one cause. */
  static List<SimulatedFault> draw(Random random, int voters, int mounts) {
    List<SimulatedFault> faults = new ArrayList<>();
    for (int count = 1 + random.nextInt(4); faults.size() < count; ) {
      List<Kind> kinds = random.nextInt(3) == 0 ? AGAINST_ELECTIONS : List.of(Kind.values());
      Kind kind = kinds.get(random.nextInt(kinds.size()));
      double from = WARM_SECONDS + random.nextDouble(12);
      if (!faults.isEmpty() && random.nextInt(4) == 0) {
        SimulatedFault related = faults.get(faults.size() - 1);
        kind = related.kind();
        from = Math.max(WARM_SECONDS, related.from()) + random.nextDouble(1.5);
      } else if (mounts > 10 && random.nextInt(4) > 0) {
        kind = Kind.LOST_MOUNTS;
      }
      int voter = random.nextInt(3) == 0 ? 0 : random.nextInt(voters);
      double until =
          random.nextInt(4) == 0 ? from + random.nextDouble(15) : Double.POSITIVE_INFINITY;
      // The last mounts are those that a cut list would lose.
      int first = random.nextInt(mounts > 10 ? mounts * 3 / 4 : 0, mounts);
      int last = first;
      if (kind == Kind.LOST_MOUNTS && random.nextInt(4) < (voter == 0 ? 1 : 3)) {
        // The host has lacked a filer since its start.
        first = 0;
        last = random.nextInt(mounts * 2 / 3, mounts);
        from = 0;
      } else if (kind == Kind.ONE_WAY || kind == Kind.BOTH_WAYS) {
        first = (voter + 1 + random.nextInt(voters - 1)) % voters;
      } else if (kind == Kind.STARVED) {
        first = random.nextInt(10, 40);
      }
      faults.add(new SimulatedFault(kind, voter, from, until, first, last));
    }
    return faults;
  }

  boolean lasts() {
    return Double.isInfinite(until);
  }

  /** Whether it does harm at this time. Two kinds come and go. */
  boolean isActive(double seconds) {
    double age = seconds - from;
    return age >= 0
        && seconds < until
        && switch (kind) {
          case STALLING_VOLUME -> age % 5 < 2.5;
          case FLAKY_AUDIT -> age % 4 < 2;
          default -> true;
        };
  }

  boolean affects(int mount) {
    return first <= mount && mount <= last;
  }

  boolean stopsVotes() {
    return kind.check == FitnessCheck.VOLUME || kind == Kind.NO_DESCRIPTORS;
  }

  boolean cuts(int source, int target) {
    return switch (kind) {
      case DOWN -> voter == source || voter == target;
      case ONE_WAY -> voter == source && first == target;
      case BOTH_WAYS ->
          (voter == source && first == target) || (voter == target && first == source);
      default -> false;
    };
  }

  static void repair(Voter voter) {
    voter.behavior.replaceAll((check, old) -> WORKS);
    voter.cut.clear();
    voter.store = mount -> WORKS;
    voter.port = WORKS;
    voter.slowdown = 1;
    voter.up = true;
  }

  /** A milder fault must be applied first. */
  void apply(List<Voter> voters) {
    Voter victim = voters.get(voter);
    switch (kind) {
      case FROZEN_VOLUME, HUNG_APPLIER, HUNG_WORKERS, HUNG_AUDIT ->
          victim.behavior.put(kind.check, HANGS);
      case FAILING_VOLUME, FULL_DISK, NO_DESCRIPTORS, FLAKY_AUDIT, WRONG_CLOCK ->
          victim.behavior.put(kind.check, FAILS);
      case SLOW_VOLUME -> victim.behavior.put(FitnessCheck.VOLUME, takes(0.75));
      case STALLING_VOLUME -> victim.behavior.put(FitnessCheck.VOLUME, takes(2.5));
      case BLOCKED_PORT -> victim.port = HANGS;
      case LOST_MOUNTS -> breakMounts(victim, FAILS);
      case SLOW_MOUNTS -> breakMounts(victim, takes(7));
      case STARVED -> starve(victim);
      case DOWN -> victim.up = false;
      case ONE_WAY -> victim.cut.add(voters.get(first));
      case BOTH_WAYS -> {
        victim.cut.add(voters.get(first));
        voters.get(first).cut.add(victim);
      }
    }
  }

  private void breakMounts(Voter victim, Behavior behavior) {
    IntFunction<Behavior> others = victim.store;
    victim.store = mount -> affects(mount) ? behavior : others.apply(mount);
  }

  /** With a whole core, the attempts would take a tenth of their waiting times. */
  private void starve(Voter victim) {
    victim.slowdown = first;
    victim.behavior.put(FitnessCheck.WORKERS, takes(0.3 * first));
    victim.behavior.put(FitnessCheck.AUDIT, takes(0.3 * first));
    victim.behavior.put(FitnessCheck.APPLIER, takes(0.9 * first));
    victim.behavior.put(FitnessCheck.COMMITS, takes(0.9 * first));
    victim.port = takes(0.3 * first);
  }
}

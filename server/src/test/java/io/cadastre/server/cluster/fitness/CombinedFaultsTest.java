package io.cadastre.server.cluster.fitness;

import static io.cadastre.server.cluster.fitness.SimulatedVoters.SECOND;
import static org.assertj.core.api.Assertions.fail;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.server.cluster.fitness.SimulatedFault.Kind;
import io.cadastre.server.cluster.fitness.SimulatedVoters.Voter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Random combinations of faults on three or five voters with up to 1,000 mounts. The rules:
 *
 * <ol>
 *   <li>If a majority can write and reach each other, and one of them is fit, has CPU and gets the
 *       log, a fit voter leads within the bound.
 *   <li>If no election can succeed, the leader stays.
 *   <li>A master's problems are its faults, and a follower notices that it cannot reach the leader.
 *   <li>Only an unfit leader hands over, and leadership does not flap. Lack of CPU is not
 *       unfitness.
 * </ol>
 */
class CombinedFaultsTest {
  private static final int SCENARIOS_PER_SEED = 250;

  /** Seed S runs the 250 scenarios from 250 times S on. */
  @SeededTest({0, 1})
  void theRulesHold(long seed) {
    List<String> violations = new ArrayList<>();
    for (int i = 0; i < SCENARIOS_PER_SEED; i++) {
      new Scenario(seed * SCENARIOS_PER_SEED + i).run().ifPresent(violations::add);
    }
    if (!violations.isEmpty()) {
      fail(String.join("\n", violations));
    }
  }

  private static final class Scenario {
    /** A fault of another voter that is younger than this may be unknown to the leader. */
    private static final double NEWS_SECONDS = 6;

    /** Volumes that fail within this time fail together. */
    private static final double TOGETHER_SECONDS = 1.25;

    private static final double AFTERMATH_SECONDS = 10;

    private final long number;
    private final int mounts;
    private final List<SimulatedFault> faults;
    private final SimulatedVoters cluster;
    private final List<Voter> voters;
    private final long startNanos;
    private int applied;
    private int handovers;
    private final boolean[] stuck;
    private String violation;

    Scenario(long number) {
      this.number = number;
      Random random = new Random(new SplittableRandom(number).nextLong());
      int size = random.nextInt(1_000);
      mounts = size < 3 ? 1_000 : size < 50 ? random.nextInt(100, 150) : random.nextInt(1, 4);
      int count = random.nextInt(3) == 0 ? 5 : 3;
      faults = new ArrayList<>(SimulatedFault.draw(random, count, mounts));
      faults.sort(Comparator.comparing(SimulatedFault::kind).reversed());
      cluster = new SimulatedVoters(count, mounts, SECOND / 4, random);
      voters = cluster.voters;
      voters.forEach(voter -> voter.callsUseStore = true);
      cluster.onHandover = this::checkHandover;
      stuck = new boolean[count];
      startNanos = cluster.now;
    }

    private double seconds() {
      return (double) (cluster.now - startNanos) / SECOND;
    }

    Optional<String> run() {
      double quiet =
          faults.stream()
              .mapToDouble(one -> one.lasts() ? one.from() : one.until())
              .max()
              .orElse(0);
      int stretch = any(fault -> fault.kind() == Kind.STARVED) ? CpuMeter.MAX_STRETCH : 1;
      double deadline = quiet + stretch * faults.stream().mapToInt(one -> one.kind().bound).sum();
      runUntil(quiet);
      String unsettled;
      do {
        runUntil(seconds() + 1);
        unsettled = unfitLeader().or(this::unnamedFault).orElse(null);
      } while (unsettled != null && violation == null && seconds() < deadline);
      if (unsettled != null) {
        violate(unsettled);
      }
      runUntil(seconds() + AFTERMATH_SECONDS);
      return Optional.ofNullable(violation);
    }

    private void runUntil(double end) {
      while (seconds() < end && violation == null) {
        applyFaults();
        cluster.step();
        if (cluster.leader != null && !cluster.leader.canCommit()) {
          stuck[voters.indexOf(cluster.leader)] = true;
        }
        for (int i = 0; i < voters.size(); i++) {
          checkProblems(i);
        }
      }
    }

    private void applyFaults() {
      int active = 0;
      for (int i = 0; i < faults.size(); i++) {
        active |= faults.get(i).isActive(seconds()) ? 1 << i : 0;
      }
      if (active != applied) {
        applied = active;
        voters.forEach(SimulatedFault::repair);
        faults.stream().filter(one -> one.isActive(seconds())).forEach(one -> one.apply(voters));
      }
    }

    private void violate(String text) {
      if (violation == null) {
        violation =
            "Scenario %d, %d voters, %d mounts, at %.2f s: %s. %s"
                .formatted(number, voters.size(), mounts, seconds(), text, faults);
      }
    }

    private boolean any(Predicate<SimulatedFault> test) {
      return faults.stream().anyMatch(test);
    }

    private boolean isFit(Voter voter) {
      int index = voters.indexOf(voter);
      return voter.canCommit()
          && !any(one -> one.voter() == index && one.lasts() && one.kind().check != null);
    }

    /** Rule 1. */
    private Optional<String> unfitLeader() {
      Voter leader = cluster.leader;
      if (leader != null && isFit(leader)) {
        return Optional.empty();
      }
      return IntStream.range(0, 1 << voters.size())
          .filter(set -> Integer.bitCount(set) == voters.size() / 2 + 1)
          .mapToObj(
              set -> voters.stream().filter(one -> (set >> voters.indexOf(one) & 1) == 1).toList())
          .filter(set ->
              set.stream().allMatch(one -> one.canWrite() && set.stream().allMatch(one::reaches)))
          .flatMap(List::stream)
          .filter(one -> isFit(one) && one.slowdown == 1 && (leader == null || leader.reaches(one)))
          .findAny()
          .map(one ->
              "rule 1: "
                  + one.name
                  + " is fit, but "
                  + (leader == null ? "nobody" : leader.name)
                  + " leads");
    }

    /** Rules 2 and 4. */
    private void checkHandover(Voter from, Voter to) {
      int leader = voters.indexOf(from);
      int successor = voters.indexOf(to);
      double began = seconds(from.watchdog.verdict().order().problem().sinceNanos());
      Predicate<SimulatedFault> isKnown =
          one ->
              one.isActive(seconds())
                  && (one.from() <= seconds() - NEWS_SECONDS
                      || (one.stopsVotes() && one.from() <= began + TOGETHER_SECONDS));
      if (!cluster.isMajority(
          voter -> {
            int index = voters.indexOf(voter);
            return !any(
                isKnown.and(one ->
                    one.cuts(successor, index) || (one.stopsVotes() && one.voter() == index)));
          })) {
        violate("rule 2: " + from.name + " has handed over to " + to.name + ", which cannot win");
      }
      if (!stuck[leader]
          && !any(one -> one.voter() == leader && one.kind().check != null)
          && !hasLostLinks(leader)) {
        violate("rule 4: " + from.name + " is fit, and has handed over");
      }
      if (++handovers > faults.size() + faults.stream().filter(one -> !one.lasts()).count()) {
        violate("rule 4: leadership has moved " + handovers + " times");
      }
    }

    private double seconds(long nanos) {
      return (double) (nanos - startNanos) / SECOND;
    }

    /** Only the other voters can test a port, so their links can make it look blocked. */
    private boolean hasLostLinks(int voter) {
      return IntStream.range(0, voters.size())
          .anyMatch(other -> any(one -> one.cuts(other, voter)));
    }

    /** Rule 3: no problem without a fault. */
    private void checkProblems(int voter) {
      for (Finding problem : voters.get(voter).problems()) {
        FitnessCheck check = problem.check();
        boolean explained =
            (check == FitnessCheck.COMMITS && stuck[voter])
                || (check == FitnessCheck.PORTS && hasLostLinks(voter))
                || any(one -> one.voter() == voter && explains(one.kind().check, check));
        if (!explained) {
          violate("rule 3: " + voters.get(voter).name + " has no cause for " + problem);
        }
      }
    }

    private static boolean explains(FitnessCheck fault, FitnessCheck problem) {
      return fault == problem
          || (fault == FitnessCheck.VOLUME && problem == FitnessCheck.SLOW_VOLUME);
    }

    /** Rule 3: no fault without a problem. Only the leader's calls reveal a mount's fault early. */
    private Optional<String> unnamedFault() {
      Voter leader = cluster.leader;
      for (Voter voter : voters) {
        boolean cutOff = leader != null && voter != leader && voter.up && !voter.reaches(leader);
        if (cutOff && !voter.noticesUnreachableLeader()) {
          return Optional.of("rule 3: " + voter.name + " is ready without a path to the leader");
        }
      }
      return faults.stream()
          .filter(fault -> fault.lasts() && fault.kind().check != null)
          .filter(fault -> voters.get(fault.voter()).up && !isNamed(fault))
          .findAny()
          .map(fault -> "rule 3: no problem names " + fault);
    }

    private boolean isNamed(SimulatedFault fault) {
      Voter voter = voters.get(fault.voter());
      FitnessCheck check = fault.kind().check;
      List<Finding> problems = voter.problems();
      return switch (check) {
        case STORE, SLOW_STORE ->
            voter != cluster.leader
                || problems.stream()
                    .anyMatch(one -> one.subject().equals(SimulatedVoters.path(fault.last())));
        case PORTS ->
            problems.stream().anyMatch(one -> one.check() == check)
                || voters.stream().noneMatch(one -> one != voter && voter.reaches(one));
        case SLOW_VOLUME -> problems.stream().anyMatch(one -> explains(one.check(), check));
        default -> problems.stream().anyMatch(one -> one.check() == check);
      };
    }
  }
}

package io.cadastre.server.cluster.fitness;

import static io.cadastre.core.config.FitnessCheck.APPLIER;
import static io.cadastre.core.config.FitnessCheck.AUDIT;
import static io.cadastre.core.config.FitnessCheck.CLOCK;
import static io.cadastre.core.config.FitnessCheck.COMMITS;
import static io.cadastre.core.config.FitnessCheck.DESCRIPTORS;
import static io.cadastre.core.config.FitnessCheck.DISK_SPACE;
import static io.cadastre.core.config.FitnessCheck.STORE;
import static io.cadastre.core.config.FitnessCheck.VOLUME;
import static io.cadastre.core.config.FitnessCheck.WORKERS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.FAILS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.HANGS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.WORKS;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior.takes;
import static io.cadastre.server.cluster.fitness.SimulatedVoters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import io.cadastre.server.cluster.fitness.SimulatedVoters.Behavior;
import io.cadastre.server.cluster.fitness.SimulatedVoters.Voter;
import io.cadastre.server.cluster.quorum.HealthWarning;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** When leadership moves and when it stays, on virtual time. */
class WatchdogTest {
  private record Fault(FitnessCheck check, Behavior behavior, double maxSeconds) {}

  private static final List<Fault> FAULTS =
      List.of(
          new Fault(VOLUME, HANGS, 4.5),
          new Fault(VOLUME, FAILS, 4.5),
          new Fault(VOLUME, takes(0.8), 6),
          new Fault(DISK_SPACE, FAILS, 4.5),
          new Fault(APPLIER, HANGS, 11.5),
          new Fault(WORKERS, HANGS, 5.5),
          new Fault(DESCRIPTORS, FAILS, 4.5),
          new Fault(AUDIT, HANGS, 5.5),
          new Fault(CLOCK, FAILS, 4.5),
          new Fault(STORE, FAILS, 20),
          new Fault(STORE, takes(7), 150));

  private static SimulatedVoters busy(int count, long seed) {
    SimulatedVoters cluster = new SimulatedVoters(count, seed);
    cluster.voters.forEach(voter -> voter.callsUseStore = true);
    return cluster;
  }

  @SeededTest({1, 2})
  void aLeaderWithAProblemOfItsOwnHandsOverOnceAndInTime(long seed) {
    for (int count : List.of(3, 5)) {
      for (Fault fault : FAULTS) {
        SimulatedVoters cluster = busy(count, seed);
        cluster.leader.behavior.put(fault.check(), fault.behavior());
        assertThat(cluster.awaitChange())
            .as("%s of %d", fault, count)
            .isBetween(2.9, fault.maxSeconds());
        cluster.run(25);
        assertThat(cluster.changes).as("%s of %d", fault, count).hasSize(1);
      }
    }
  }

  @SeededTest
  void aProblemOfAFollowerMovesNothing(long seed) {
    for (Fault fault : FAULTS) {
      SimulatedVoters cluster = busy(3, seed);
      cluster.voters.get(1).behavior.put(fault.check(), fault.behavior());
      cluster.run(140);
      assertThat(cluster.changes).as("%s", fault).isEmpty();
      assertThat(cluster.voters.get(1).watchdog.verdict().defersElection()).isTrue();
      assertThat(cluster.voters.get(2).watchdog.verdict().defersElection()).isFalse();
    }
  }

  @SeededTest({1, 2})
  void aProblemOfAllMovesNothingWhenItBeginsOrEnds(long seed) {
    for (Fault fault : FAULTS.subList(0, FAULTS.size() - 1)) {
      SimulatedVoters cluster = busy(3, seed);
      Voter leader = cluster.leader;
      cluster.setAll(fault.check(), fault.behavior());
      if (fault.check() == VOLUME && fault.behavior() == HANGS) {
        // Only the leader has work to do, so only it shows these symptoms.
        leader.behavior.put(COMMITS, HANGS);
        leader.behavior.put(APPLIER, HANGS);
      }
      cluster.run(40 + cluster.random(60));
      assertThat(cluster.voters)
          .as("%s", fault)
          .allMatch(voter -> !voter.problems().isEmpty() || fault.check() == STORE)
          .noneMatch(voter -> voter.watchdog.verdict().needsRestart());
      assertThat(leader.problems()).isNotEmpty();
      cluster.setAll(fault.check(), WORKS);
      leader.behavior.put(COMMITS, WORKS);
      leader.behavior.put(APPLIER, WORKS);
      cluster.run(130);
      assertThat(cluster.changes).as("%s", fault).isEmpty();
      assertThat(cluster.voters).allMatch(voter -> voter.problems().isEmpty());
    }
  }

  @SeededTest({1, 2, 3, 4, 5})
  void volumesThatAllStallInTurnMoveNothing(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    for (Voter voter : cluster.voters) {
      long start = cluster.now;
      long cycle = (long) ((3.1 + cluster.random(0.3)) * SECOND);
      voter.behavior.put(
          VOLUME,
          nanos ->
              Optional.of(Outcome.PASSED)
                  .filter(unused -> (cluster.now - start) % cycle > cycle - SECOND / 20));
      cluster.run(cluster.random(0.3));
    }
    cluster.run(300);
    assertThat(cluster.changes).isEmpty();
  }

  @SeededTest({1, 2, 3})
  void aVolumeThatStallsHalfOfTheTimeLosesLeadership(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    long start = cluster.now;
    cluster.leader.behavior.put(
        VOLUME,
        nanos ->
            Optional.of(Outcome.PASSED)
                .filter(unused -> (cluster.now - start) % (5 * SECOND) > 5 * SECOND / 2));
    assertThat(cluster.awaitChange()).isLessThan(12);
  }

  @SeededTest({1, 2, 3, 4, 5})
  void aVolumeThatCompletesWritesOnlyEveryThreeSecondsSoonLosesLeadership(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    long start = cluster.now;
    long cycle = 29 * SECOND / 10;
    cluster.leader.behavior.put(
        VOLUME,
        nanos ->
            Optional.of(Outcome.PASSED)
                .filter(unused -> (cluster.now - start) % cycle > cycle - SECOND / 10));
    assertThat(cluster.awaitChange()).isLessThan(5.5);
  }

  @SeededTest({1, 2, 3})
  void singleStallsOfAVolumeMoveNothing(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    for (int stall = 0; stall < 20; stall++) {
      cluster.leader.behavior.put(VOLUME, HANGS);
      cluster.run(cluster.random(2.9));
      cluster.leader.behavior.put(VOLUME, WORKS);
      cluster.run(6 + cluster.random(5));
    }
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void aSlowStoreIsBetterOnlyThanALostOne() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.setAll(STORE, takes(4));
    cluster.run(300);
    assertThat(cluster.changes).isEmpty();
    assertThat(cluster.voters)
        .allSatisfy(one ->
            assertThat(one.problems())
                .extracting(Finding::check)
                .containsExactly(FitnessCheck.SLOW_STORE));

    cluster.leader.behavior.put(STORE, FAILS);
    assertThat(cluster.awaitChange()).isLessThan(60);
  }

  @Test
  void theWarningsNameAMountThatOnlyThisMasterLacksAndCountTheRest() {
    SimulatedVoters cluster = new SimulatedVoters(3, 100, SECOND / 8, new Random(1));
    Voter first = cluster.leader;
    cluster.voters.forEach(one -> one.store = mount -> mount < 99 || one == first ? FAILS : WORKS);
    assertThat(cluster.awaitChange()).isLessThan(30);
    cluster.run(5);
    List<HealthWarning> warnings =
        FitnessWarnings.of(first.problems(), first.watchdog.verdict().others());
    assertThat(warnings.get(0).text()).contains("the store of " + SimulatedVoters.path(99));
    assertThat(warnings.get(warnings.size() - 1).text()).contains("90 more of its mounts");
  }

  @Test
  void aSlowVolumeIsBetterThanAFrozenOne() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.setAll(VOLUME, takes(2));
    cluster.run(30);
    cluster.leader.behavior.put(VOLUME, HANGS);
    assertThat(cluster.awaitChange()).isLessThan(15);
  }

  @SeededTest({1, 2})
  void aShortOutageOfTheStoreMovesNothing(long seed) {
    for (double seconds = 1; seconds < 25; seconds += 1.5) {
      SimulatedVoters cluster = busy(3, seed);
      cluster.voters.forEach(voter -> voter.behavior.put(STORE, FAILS));
      cluster.run(seconds);
      cluster.voters.forEach(voter -> voter.behavior.put(STORE, WORKS));
      cluster.run(30);
      assertThat(cluster.changes).as("%s s", seconds).isEmpty();
    }
  }

  @SeededTest({1, 2, 3, 4, 5})
  void earlierFailuresOfAStoreDoNotDelayAHandover(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    for (int outage = 0; outage < 6; outage++) {
      cluster.voters.forEach(voter -> voter.behavior.put(STORE, FAILS));
      cluster.run(10 + cluster.random(10));
      cluster.voters.forEach(voter -> voter.behavior.put(STORE, WORKS));
      cluster.run(10 + cluster.random(10));
    }
    assertThat(cluster.changes).isEmpty();
    cluster.leader.behavior.put(STORE, FAILS);
    assertThat(cluster.awaitChange()).isLessThan(11);
  }

  @SeededTest({1, 2})
  void aStoreThatOneVoterLosesRepeatedlyCausesEquallyQuickHandovers(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    Voter unlucky = cluster.leader;
    for (int fault = 0; fault < 5; fault++) {
      unlucky.behavior.put(STORE, FAILS);
      assertThat(cluster.awaitChange()).as("fault %d", fault).isLessThan(11);
      unlucky.behavior.put(STORE, WORKS);
      cluster.run(10);
      cluster.lead(unlucky);
      cluster.run(5);
    }
  }

  @SeededTest
  void aStoreThatFailsForWhicheverVoterLeadsSoonStopsMovingLeadership(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    for (Voter voter : cluster.voters) {
      voter.store = mount -> cluster.leader == voter ? FAILS : WORKS;
    }
    cluster.run(20 * 60);
    int before = cluster.changes.size();
    cluster.run(30 * 60);
    assertThat(cluster.changes.size() - before).isLessThanOrEqualTo(12);
  }

  @SeededTest({1, 2, 3})
  void aVoterWhoseStoreHasReturnedTakesOverWithoutDelay(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    Voter repaired = cluster.voters.get(1);
    cluster.voters.get(2).behavior.put(STORE, FAILS);
    repaired.behavior.put(STORE, FAILS);
    cluster.run(600 + cluster.random(60));
    repaired.behavior.put(STORE, WORKS);
    cluster.leader.behavior.put(STORE, FAILS);
    assertThat(cluster.awaitChange()).isLessThan(11);
    assertThat(cluster.leader).isSameAs(repaired);
  }

  @SeededTest
  void aStoreThatWorksIsProbedEveryTwoMinutesAndOneThatStaysDownEveryMinute(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    cluster.voters.forEach(voter -> voter.storeProbes.clear());
    cluster.run(20 * 60);
    assertThat(cluster.voters).allSatisfy(voter -> assertThat(voter.storeProbes).hasSize(10));

    cluster.voters.forEach(voter -> voter.storeProbes.clear());
    cluster.setAll(STORE, FAILS);
    cluster.run(20 * 60);
    assertThat(cluster.voters)
        .allSatisfy(voter -> assertThat(voter.storeProbes).hasSizeBetween(20, 35));
  }

  @Test
  void aLeaderThatCannotHandOverDoesNotKeepProbingItsStore() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.voters.subList(1, 3).forEach(voter -> voter.behavior.put(DISK_SPACE, FAILS));
    cluster.leader.behavior.put(STORE, FAILS);
    cluster.run(5 * 60);
    cluster.leader.storeProbes.clear();
    cluster.run(20 * 60);
    assertThat(cluster.changes).isEmpty();
    assertThat(cluster.leader.storeProbes).hasSizeLessThanOrEqualTo(40);
  }

  @SeededTest
  void aStoreThatComesAndGoesGetsAtMostOneProbeInAWaitingTime(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    for (long start = cluster.now; cluster.now - start < 20 * 60 * SECOND; ) {
      Voter voter = cluster.voters.get((int) cluster.random(3));
      voter.behavior.put(STORE, cluster.random(1) < 0.6 ? FAILS : WORKS);
      cluster.run(cluster.random(20));
    }
    for (Voter voter : cluster.voters) {
      List<Long> times = voter.storeProbes;
      for (int i = 1; i < times.size(); i++) {
        assertThat(times.get(i) - times.get(i - 1))
            .isGreaterThanOrEqualTo(SimulatedVoters.RULES.waitNanos(STORE));
      }
    }
  }

  @SeededTest
  void anOverloadThatFollowsLeadershipSoonStopsMovingIt(long seed) {
    SimulatedVoters cluster = busy(3, seed);
    for (Voter voter : cluster.voters) {
      voter.behavior.put(
          WORKERS, nanos -> cluster.leader == voter ? takes(8).apply(nanos) : WORKS.apply(nanos));
    }
    cluster.run(120);
    assertThat(cluster.changes).hasSizeBetween(1, 6);
    int before = cluster.changes.size();
    cluster.run(30 * 60);
    assertThat(cluster.changes.size() - before)
        .as("one in ten minutes each")
        .isLessThanOrEqualTo(9);
  }

  @Test
  void aBusyLeaderKeepsLeadership() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.leader.behavior.put(WORKERS, takes(2.5));
    cluster.leader.behavior.put(APPLIER, takes(4));
    cluster.leader.behavior.put(COMMITS, takes(8));
    cluster.leader.behavior.put(VOLUME, takes(0.4));
    cluster.run(300);
    assertThat(cluster.changes).isEmpty();
    assertThat(cluster.leader.problems()).isEmpty();
  }

  @Test
  void aPauseOfTheWholeProcessIsNoHang() {
    SimulatedVoters cluster = busy(3, 1);
    Voter leader = cluster.leader;
    leader.behavior.put(WORKERS, HANGS);
    cluster.run(1.5);
    leader.paused = true;
    cluster.run(20);
    leader.paused = false;
    cluster.run(2);
    leader.behavior.put(WORKERS, WORKS);
    cluster.run(20);
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void aCompactionBacklogThatTheFollowersShareMovesNothing() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.setAll(APPLIER, nanos -> Optional.of(Outcome.UNKNOWN));
    cluster.leader.behavior.put(APPLIER, HANGS);
    cluster.run(120);
    assertThat(cluster.changes).isEmpty();
  }

  @Test
  void onlyAMoreSevereProblemMovesLeadershipToAVoterWithAnother() {
    SimulatedVoters cluster = busy(3, 1);
    Voter first = cluster.leader;
    cluster.voters.get(1).behavior.put(CLOCK, FAILS);
    cluster.voters.get(2).behavior.put(WORKERS, HANGS);
    first.behavior.put(AUDIT, FAILS);
    cluster.run(60);
    assertThat(cluster.changes).isEmpty();

    first.behavior.put(DISK_SPACE, FAILS);
    cluster.run(120);
    assertThat(cluster.changes).hasSize(1);
    assertThat(cluster.leader.name).isEqualTo("m2");
  }

  @Test
  void aLeaderThatCannotTransferStopsItsHeartbeats() {
    SimulatedVoters cluster = busy(3, 1);
    Voter leader = cluster.leader;
    cluster.transfersWork = false;
    leader.behavior.put(VOLUME, HANGS);
    assertThat(cluster.awaitChange()).isLessThan(6.5);
    assertThat(leader.renounced).isTrue();
  }

  @Test
  void aLeaderThatStillServesOnlyRetriesItsTransferWithGrowingPauses() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.transfersWork = false;
    cluster.leader.behavior.put(CLOCK, FAILS);
    cluster.run(300);
    assertThat(cluster.leader.renounced).isFalse();
    assertThat(cluster.transfers).isBetween(3, 6);
  }

  @Test
  void aLeaderWithAFrozenVolumeStaysIfNoElectionCouldSucceed() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.voters.get(2).up = false;
    cluster.run(3);
    cluster.leader.behavior.put(VOLUME, HANGS);
    cluster.run(60);
    assertThat(cluster.transfers).isZero();

    cluster.voters.get(2).up = true;
    assertThat(cluster.awaitChange()).isLessThan(3);
  }

  @Test
  void aVoterWithoutReportsTakesOverOnlyFromALeaderThatCannotWrite() {
    SimulatedVoters cluster = busy(3, 1);
    cluster.voters.subList(1, 3).forEach(voter -> voter.sendsReports = false);
    cluster.leader.behavior.put(STORE, FAILS);
    cluster.run(200);
    assertThat(cluster.changes).isEmpty();

    cluster.leader.behavior.put(VOLUME, HANGS);
    assertThat(cluster.awaitChange()).isBetween(6.0, 7.5);
  }

  @Test
  void aRestartIsAskedForOnlyIfItCanHelp() {
    SimulatedVoters cluster = busy(5, 1);
    List<Voter> voters = cluster.voters;
    voters.get(1).behavior.put(WORKERS, HANGS);
    voters.get(2).behavior.put(APPLIER, HANGS);
    voters.get(2).behavior.put(VOLUME, HANGS);
    voters.get(3).behavior.put(APPLIER, HANGS);
    voters.get(3).storeBehind = true;
    List.of(CLOCK, STORE, AUDIT, DISK_SPACE).forEach(one -> voters.get(4).behavior.put(one, FAILS));
    cluster.run(25);
    assertThat(voters).noneMatch(voter -> voter.watchdog.verdict().needsRestart());
    cluster.run(150);
    assertThat(voters)
        .filteredOn(voter -> voter.watchdog.verdict().needsRestart())
        .containsExactly(voters.get(1));
  }

  @Test
  void aSoleMasterWhoseThreadsHangAsksForARestart() {
    SimulatedVoters cluster = busy(1, 1);
    cluster.leader.behavior.put(APPLIER, HANGS);
    cluster.run(32);
    assertThat(cluster.leader.watchdog.verdict().needsRestart()).isTrue();
    assertThat(cluster.transfers).isZero();
  }
}

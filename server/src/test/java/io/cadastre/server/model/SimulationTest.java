package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.SimulationProcess.Job;
import io.cadastre.server.model.SimulationProcess.Kind;
import io.cadastre.server.model.SimulationProcess.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fixed seeds of the simulation. {@code scripts/simulate} runs any number of others. */
@Needs(Tool.JDK_25)
class SimulationTest {
  private static final int SEEDS = 12;

  /** The search stops at the first seed that finds the bug. */
  private static final int MAX_SEEDS_PER_BUG = 500;

  private static final Path HISTORIES = Path.of("target", "simulation");

  /** The invariants that each bug may break. Any other failure would be another bug. */
  private static final Map<PlantedBug, Set<Invariant>> FINDERS =
      Map.of(
          PlantedBug.SKIPPED_APPLY,
          Set.of(Invariant.REPLICAS, Invariant.MASTERS, Invariant.ANSWERS, Invariant.LISTINGS),
          PlantedBug.NO_TERM_FENCE,
          Set.of(Invariant.LISTINGS, Invariant.CHILD_COUNTS, Invariant.ANSWERS),
          PlantedBug.LOCKS_FREED_AT_DEADLINE,
          Set.of(Invariant.LOCKS_STAY),
          PlantedBug.STALE_CACHE_ENTRY,
          Set.of(Invariant.ANSWERS, Invariant.LISTINGS, Invariant.IDS, Invariant.MASTERS),
          PlantedBug.STALE_FRESHNESS,
          Set.of(Invariant.ANSWERS, Invariant.LISTINGS),
          PlantedBug.STALE_BLOCK,
          Set.of(Invariant.LISTINGS, Invariant.CHANGE_INDEX, Invariant.CHILD_COUNTS),
          PlantedBug.LATE_ATTEMPT,
          Set.of(Invariant.FINAL_ANSWERS),
          PlantedBug.NO_LEASE,
          Set.of(Invariant.LINEARIZABLE),
          PlantedBug.NO_READ_BARRIER,
          Set.of(Invariant.LINEARIZABLE, Invariant.ORDER),
          PlantedBug.NO_COMMIT_CAP,
          Set.of(Invariant.LINEARIZABLE));

  private static SimulationProcess simulation;

  @BeforeAll
  static void start() throws IOException {
    simulation = new SimulationProcess(HISTORIES, "OFF");
  }

  @AfterAll
  static void stop() {
    if (simulation != null) {
      simulation.close();
    }
  }

  private static Job job(long seed, PlantedBug bug) {
    return new Job(seed, SimulationProcess.DEFAULT_OPERATIONS, bug, Kind.MODEL, false);
  }

  @Test
  void theClusterAgreesWithTheModelUnderEveryKindOfFault() throws IOException {
    Set<String> covered = new HashSet<>();
    List<String> faults = Arrays.stream(Fault.Kind.values()).map(Enum::name).toList();
    // Any change of the product changes the faults that take effect under a seed.
    for (long seed = 1; seed <= (covered.containsAll(faults) ? SEEDS : 3 * SEEDS); seed++) {
      Job job = job(seed, PlantedBug.NONE);
      Report report = simulation.run(job);
      assertThat(report.failure()).as("Repeat with: %s", job.command()).isEmpty();
      covered.addAll(report.covered());
    }
    assertThat(covered)
        .containsAll(
            Arrays.stream(Invariant.values())
                .filter(invariant -> !Invariants.OF_CONSERVATION.contains(invariant))
                .filter(invariant -> !Invariants.OF_FRESHNESS.contains(invariant))
                .filter(invariant -> !Invariants.OF_NAMES.contains(invariant))
                .filter(invariant -> !Invariants.OF_PARTS.contains(invariant))
                .filter(invariant -> invariant != Invariant.FEED && invariant != Invariant.EVENTS)
                .map(Enum::name)
                .toList())
        .containsAll(faults);
  }

  /** The test above has the fixed seeds. */
  @SeededTest({})
  void theClusterAgreesWithTheModel(long seed) throws IOException {
    assertPasses(seed, Kind.MODEL);
  }

  @SeededTest({1, 2, 3})
  void noReadBesideOtherWritersIsStale(long seed) throws IOException {
    assertPasses(seed, Kind.FRESHNESS);
  }

  @SeededTest
  void theConsumersOfFeedsEqualTheNamespace(long seed) throws IOException {
    assertPasses(seed, Kind.FEED);
  }

  @SeededTest({1})
  void eventsThatStopAreNoticedAndLateOnesAreNot(long seed) throws IOException {
    assertPasses(seed, Kind.EVENTS);
  }

  private static void assertPasses(long seed, Kind kind) throws IOException {
    Job job = new Job(seed, SimulationProcess.DEFAULT_OPERATIONS, PlantedBug.NONE, kind, false);
    assertThat(simulation.run(job).failure()).as("Repeat with: %s", job.command()).isEmpty();
  }

  @Test
  void aPlantedGapInAFeedIsFound() throws IOException {
    Job job =
        new Job(1, SimulationProcess.DEFAULT_OPERATIONS, PlantedBug.FEED_GAP, Kind.FEED, false);
    assertThat(simulation.run(job).failure()).startsWith("FEED:");
  }

  @Test
  void aSeedHasTheSameTraceInAnotherJvmAndAfterOtherSeeds() throws IOException {
    String other = simulation.run(job(SEEDS + 1, PlantedBug.NONE)).traceHash();
    Job job = job(SEEDS + 2, PlantedBug.NONE);
    String trace = simulation.run(job).traceHash();
    try (SimulationProcess fresh = new SimulationProcess(HISTORIES, "OFF")) {
      assertThat(fresh.run(job).traceHash()).isEqualTo(trace).isNotEqualTo(other);
    }
  }

  /** The bugs in sync take many seeds to find, so the check {@code freshness} plants them. */
  @EnabledIfSystemProperty(
      named = "cadastre.planted.bugs",
      matches = "true",
      disabledReason = "Tests the simulation itself; scripts/check planted-bugs runs it")
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {
        "NONE",
        "UNLISTED_ARRIVAL",
        "REWRITTEN_DIRECTORY",
        "LATE_SYNC",
        "UNCOVERED_ANSWER",
        "FEED_GAP"
      })
  void aPlantedBugIsFound(PlantedBug bug) throws IOException {
    Job job = job(1, bug);
    Report report = simulation.run(job);
    // A bug can already fail the set-up of a run, which says nothing about the invariants.
    while (!breaksAnInvariant(report) && job.seed() < MAX_SEEDS_PER_BUG) {
      job = job(job.seed() + 1, bug);
      report = simulation.run(job);
    }
    System.out.println("FIGURE " + job.command() + ": " + report.failure().split(":", 2)[0]);
    assertThat(report.failure().split(":", 2)[0])
        .as(report.failure())
        .isIn(FINDERS.get(bug).stream().map(Enum::name).toList());
    assertThat(HISTORIES.resolve(job.historyFile())).content().contains(job.command());
  }

  private static boolean breaksAnInvariant(Report report) {
    return report.failed()
        && Stream.of(Invariant.values()).anyMatch(one -> report.failure().startsWith(one + ":"));
  }
}

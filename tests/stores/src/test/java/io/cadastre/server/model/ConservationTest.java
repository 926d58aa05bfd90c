package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.SimulationProcess.Job;
import io.cadastre.server.model.SimulationProcess.Kind;
import io.cadastre.server.model.SimulationProcess.Report;
import io.cadastre.server.simulation.agent.SimulationJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fixed seeds of {@code scripts/simulate --conservation}. */
class ConservationTest {
  private static final int SEEDS = 6;

  @Test
  void noContentsAreLostAndASeedRepeatsExactly() throws IOException {
    assumeTrue(Runtime.version().feature() == SimulationJvm.JDK, "the simulation needs JDK 17");
    List<Report> reports = new ArrayList<>();
    try (SimulationProcess simulation =
        new SimulationProcess(Path.of("target", "simulation"), "OFF")) {
      for (long seed = 1; seed <= SEEDS; seed++) {
        Report report = simulation.run(job(seed));
        assertThat(report.failure()).as("Repeat with: %s", job(seed).command()).isEmpty();
        reports.add(report);
      }
      assertThat(simulation.run(job(1))).isEqualTo(reports.get(0));
    }
    assertThat(reports.stream().flatMap(report -> report.covered().stream()))
        .containsAll(Invariants.OF_CONSERVATION.stream().map(Enum::name).toList());
  }

  private static Job job(long seed) {
    return new Job(
        seed, SimulationProcess.DEFAULT_OPERATIONS, PlantedBug.NONE, Kind.CONSERVATION, false);
  }
}

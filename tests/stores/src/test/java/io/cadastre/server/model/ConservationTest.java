package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.SimulationProcess.Job;
import io.cadastre.server.model.SimulationProcess.Kind;
import io.cadastre.server.model.SimulationProcess.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Fixed seeds of {@code scripts/simulate --conservation}. */
@Needs(Tool.JDK_25)
class ConservationTest {
  private static final int SEEDS = 6;
  private static final Path HISTORIES = Path.of("target", "simulation");

  private static SimulationProcess simulation;

  @BeforeAll
  static void start() throws IOException {
    simulation = new SimulationProcess(HISTORIES, "OFF");
  }

  @AfterAll
  static void stop() {
    simulation.close();
  }

  @Test
  void noContentsAreLostAndASeedRepeatsExactly() throws IOException {
    List<Report> reports = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      Report report = simulation.run(job(seed));
      assertThat(report.failure()).as("Repeat with: %s", job(seed).command()).isEmpty();
      reports.add(report);
    }
    assertThat(simulation.run(job(1))).isEqualTo(reports.get(0));
    assertThat(reports.stream().flatMap(report -> report.covered().stream()))
        .containsAll(Invariants.OF_CONSERVATION.stream().map(Enum::name).toList());
  }

  /** The test above has the fixed seeds. */
  @SeededTest({})
  void noContentsAreLost(long seed) throws IOException {
    Report report = simulation.run(job(seed));
    assertThat(report.failure()).as("Repeat with: %s", job(seed).command()).isEmpty();
  }

  private static Job job(long seed) {
    return new Job(
        seed, SimulationProcess.DEFAULT_OPERATIONS, PlantedBug.NONE, Kind.CONSERVATION, false);
  }
}

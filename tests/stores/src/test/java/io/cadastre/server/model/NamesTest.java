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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Fixed seeds of {@code scripts/simulate --names}. */
@Needs(Tool.JDK_25)
class NamesTest {
  private static SimulationProcess simulation;

  @BeforeAll
  static void start() throws IOException {
    simulation = new SimulationProcess(Path.of("target", "simulation"), "OFF");
  }

  @AfterAll
  static void stop() {
    simulation.close();
  }

  @SeededTest({1, 2, 3, 4})
  void readsEqualTheBucketAndPrivateEntriesStayPrivate(long seed) throws IOException {
    Job job =
        new Job(seed, SimulationProcess.DEFAULT_OPERATIONS, PlantedBug.NONE, Kind.NAMES, false);

    Report report = simulation.run(job);

    assertThat(report.failure()).as("Repeat with: %s", job.command()).isEmpty();
    assertThat(report.covered()).containsAll(Invariants.OF_NAMES.stream().map(Enum::name).toList());
  }
}

package io.cadastre.server.model;

import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.simulation.scheduler.Scheduler;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The result of simulating one seed.
 *
 * @param traceHash equal for runs of the same seed, size and build
 * @param checks how often each invariant was checked
 */
record SeedResult(
    String traceHash,
    Optional<Throwable> failure,
    Map<Invariant, Long> checks,
    Map<Fault.Kind, Integer> faults,
    long virtualNanos,
    long switches,
    Supplier<List<String>> history) {

  /**
   * Simulates a seed. The JVM must run with the agent.
   *
   * @param directory an empty directory for the masters' storage
   */
  static SeedResult simulate(SimulationProcess.Job job, Path directory) {
    return Scheduler.run(
        job.seed(),
        scheduler -> {
          try (Run run = start(scheduler, job, directory)) {
            Optional<Throwable> failure = run.run();
            Map<Invariant, Long> checks = new EnumMap<>(Invariant.class);
            for (Invariant invariant : Invariant.values()) {
              checks.put(invariant, run.invariants().checks(invariant));
            }
            return new SeedResult(
                run.history().traceHash(),
                failure,
                checks,
                run.faults(),
                scheduler.now(),
                scheduler.switches(),
                run.history()::lines);
          }
        });
  }

  private static Run start(Scheduler scheduler, SimulationProcess.Job job, Path directory) {
    return switch (job.kind()) {
      case MODEL -> startModel(scheduler, job, directory);
      case CONSERVATION -> startOnS3("ConservationRun", scheduler, job, directory);
      case NAMES -> startOnS3("NamesRun", scheduler, job, directory);
      case PARTS -> startOnS3("PartsRun", scheduler, job, directory);
      case EVENTS -> new EventsRun(scheduler, job.seed(), job.operations(), directory);
      case FEED -> new FeedRun(scheduler, job.seed(), job.operations(), directory, job.bug());
      case FRESHNESS ->
          new FreshnessRun(scheduler, job.seed(), job.operations(), directory, job.bug());
    };
  }

  private static Run startModel(Scheduler scheduler, SimulationProcess.Job job, Path directory) {
    return BucketRun.takes(job.seed(), job.bug())
        ? new BucketRun(scheduler, job.seed(), job.operations(), directory)
        : new ModelRun(
            scheduler, Scenario.draw(job.seed(), job.operations()), directory, job.bug());
  }

  /**
   * These runs are in the module tests/stores, which keeps the S3 store out of the server's tests.
   */
  private static Run startOnS3(
      String name, Scheduler scheduler, SimulationProcess.Job job, Path directory) {
    try {
      return Class.forName("io.cadastre.server.model." + name)
          .asSubclass(Run.class)
          .getDeclaredConstructor(Scheduler.class, long.class, int.class, Path.class)
          .newInstance(scheduler, job.seed(), job.operations(), directory);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot start " + name + " of tests/stores", e);
    }
  }
}

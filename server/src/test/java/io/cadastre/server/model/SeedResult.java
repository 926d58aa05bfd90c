package io.cadastre.server.model;

import io.cadastre.server.bootstrap.PlantedBug;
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
  static SeedResult simulate(long seed, int operations, PlantedBug bug, Path directory) {
    return Scheduler.run(
        seed,
        scheduler -> {
          try (Run run =
              BucketRun.takes(seed, bug)
                  ? new BucketRun(scheduler, seed, operations, directory)
                  : new ModelRun(scheduler, Scenario.draw(seed, operations), directory, bug)) {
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
}

package io.cadastre.server.bootstrap;

import io.cadastre.core.config.Configuration;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.cluster.fitness.Fitness;
import io.cadastre.server.cluster.quorum.DiskWatch;
import io.cadastre.server.state.mount.MountedFileSystems;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Connects the fitness checks to the components that they check. */
final class FitnessParts {
  private FitnessParts() {}

  static Fitness of(
      Configuration configuration,
      StorageParts storage,
      JournalParts following,
      CheckpointParts checkpoints,
      DiskWatch disk,
      MasterExecutors executors,
      AuditLog audit,
      MountedFileSystems stores,
      Predicate<Duration> reachesLeader,
      TimeSource clock,
      FatalHandler fatal,
      Metrics metrics) {
    return new Fitness(
        Fitness.Settings.of(configuration),
        new Fitness.Parts(
            following.journal(),
            following.role(),
            storage.directory(),
            storage.groupId(),
            disk,
            // The other pools run tasks that may rightly take minutes.
            List.of(
                new Fitness.Workers(executors.planner, executors.planner::finished),
                new Fitness.Workers(
                    executors.responders, executors.responders::getCompletedTaskCount)),
            new Fitness.Audit(audit.directory(), audit::isWaiting, audit::progress, audit::failure),
            stores,
            () -> !checkpoints.fetch().state().isEmpty(),
            reachesLeader,
            clock,
            fatal),
        metrics);
  }
}

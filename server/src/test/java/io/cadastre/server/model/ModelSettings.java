package io.cadastre.server.model;

import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.util.Map;

/** The cluster that a model is held against. */
final class ModelSettings {
  private ModelSettings() {}

  static MasterCluster cluster(Path directory, PlantedBug bug) {
    return new MasterCluster(
        directory,
        bug,
        Map.of(
            "cadastre.security.superuser",
            Namespace.USER,
            "cadastre.security.supergroup",
            Namespace.GROUP,
            // A run has many elections and stores that hang; the model allows for more of both.
            "cadastre.master.raft.election.timeout.min",
            "200ms",
            "cadastre.master.raft.election.timeout.max",
            "400ms",
            "cadastre.master.ufs.deadline",
            "500ms",
            // What is not asked for is not loaded, so that the model knows what is known.
            "cadastre.user.file.metadata.load.type",
            "NEVER"));
  }
}

package io.cadastre.server.model;

import io.cadastre.client.MetadataClient;
import io.cadastre.journal.raft.InMemoryGroup;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.simulation.scheduler.Machine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A second cluster, of one master. Only the faults of the network and the stores reach it. */
final class PeerCluster implements AutoCloseable {
  private static final String NAME = "peer";
  private static final String ADDRESS = "127.0.0.1:11001";
  private static final UUID CLUSTER_ID = new UUID(2, 2);

  final SharedStore.Site site;
  private final World world;
  private final Machine machine;
  private final InProcessMaster master;

  PeerCluster(World world, Path directory, PlantedBug bug, Map<String, String> overrides) {
    this.world = world;
    Path storage = directory.resolve(NAME);
    NodeIdentity.format(storage, NAME, CLUSTER_ID, CLUSTER_ID, false, false);
    Map<String, String> settings = new HashMap<>(SimulatedCluster.SETTINGS);
    settings.putAll(bug.settings());
    settings.putAll(overrides);
    settings.put("cadastre.master.name", NAME);
    settings.put("cadastre.master.storage.dir", storage.toString());
    settings.put("cadastre.cluster.members", NAME + "=127.0.0.1:11000:11001:11002");
    this.machine = world.scheduler.addMachine(NAME, 1, 0);
    world.network.attach(machine);
    this.master =
        machine.call(() ->
            InProcessMaster.start(
                settings,
                (reason, cause) -> world.cluster.halted().add(NAME + ": " + reason + " / " + cause),
                bug,
                InMemoryGroup.ofOne()));
    MetadataClient client =
        MetadataClient.builder()
            .masters(List.of(ADDRESS))
            .user(Namespace.USER)
            .callTimeout(SimulatedCluster.TIMEOUT)
            .build();
    this.site =
        new SharedStore.Site(
            NAME,
            client,
            new OwnCalls(List.of(ADDRESS), 1, world.history::note),
            new PathPolicies(client, world.history));
  }

  /** Keeps the two clusters from hearing of each other for a time. */
  void cutOff(long nanos) {
    world.history.note("   the clusters are cut off for " + nanos / 1_000_000 + " ms");
    long until = world.scheduler.now() + nanos;
    for (int member = 0; member < SimulatedCluster.SIZE; member++) {
      world.network.cut(NAME, SimulatedCluster.name(member), until);
      world.network.cut(SimulatedCluster.name(member), NAME, until);
    }
  }

  @Override
  public void close() {
    site.calls().close();
    site.client().close();
    world.network.detach(machine);
    machine.run(master::kill);
    machine.stop();
  }
}

package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.testing.Slow;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Many clusters on one store, in one process. `scripts/check many-clusters` runs 50. */
@Slow("starts several masters")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManyClustersTest {
  private static final int CLUSTERS = Integer.getInteger("cadastre.clusters.count", 5);

  /** So many clusters share a directory. Each pair polls, and 50 in one group exceed two cores. */
  private static final int GROUP =
      Math.min(CLUSTERS, Integer.getInteger("cadastre.clusters.group", 10));

  private static final int CONCURRENT_JOINS = 3;

  private final String name = "shared-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private final List<TestMaster> masters = new ArrayList<>();
  private final List<ImitatedPeer> peers = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void stop() {
    masters.forEach(TestMaster::close);
    peers.forEach(ImitatedPeer::close);
    MemoryStore.forget(name);
  }

  private TestMaster startCluster() {
    TestMaster master =
        TestMaster.in(directory.resolve("c" + masters.size())).withInMemoryJournal().start();
    String shared = "group-" + masters.size() / GROUP;
    masters.add(master);
    store.write(shared + "/file", 1);
    master
        .client()
        .mount(
            "/lake",
            store.uri().replaceAll("/$", "") + "/" + shared,
            MountOptions.DEFAULT.withWritable(true));
    master.client().count("/lake");
    return master;
  }

  private void join(int cluster, String... addresses) {
    JoinClusters.Builder join =
        JoinClusters.newBuilder().setName("c" + cluster).addAllAddresses(List.of(addresses));
    masters
        .get(cluster)
        .client()
        .admin()
        .clusters(ManageRequest.newBuilder().setJoin(join).build());
  }

  private static void awaitConnected(TestMaster master, int count) {
    await().atMost(Waits.TIMEOUT).until(() -> connected(master) == count);
  }

  private static ClusterReport report(TestMaster master) {
    return master.client().admin().clusters(ManageRequest.getDefaultInstance());
  }

  private static long connected(TestMaster master) {
    return report(master).getClustersList().stream()
        .filter(peer -> peer.getState().equals("CONNECTED"))
        .count();
  }

  @Test
  void clustersThatJoinAtOnceThroughDifferentPeersSeeEachOthersChanges() throws Exception {
    IntStream.range(0, CLUSTERS).forEach(cluster -> startCluster());
    IdleCost cost = new IdleCost();
    join(0);
    join(1, masters.get(0).address());
    for (int first = 2; first < CLUSTERS; first += CONCURRENT_JOINS) {
      IntStream.range(first, Math.min(CLUSTERS, first + CONCURRENT_JOINS))
          .mapToObj(i -> CompletableFuture.runAsync(() -> join(i, masters.get(i % 2).address())))
          .toList()
          .forEach(CompletableFuture::join);
    }
    for (TestMaster master : masters) {
      await().atMost(Waits.TIMEOUT).until(() -> report(master).getClustersCount() == CLUSTERS - 1);
      awaitConnected(master, GROUP - 1);
    }
    // Each cluster has invalidated the mount on its first contact with a peer.
    masters.forEach(master -> master.client().count("/lake"));

    for (int i = 0; i < CLUSTERS; i++) {
      masters.get(i).client().createDirectory("/lake/from-" + i);
    }

    for (TestMaster master : masters) {
      await()
          .atMost(Waits.TIMEOUT)
          .pollDelay(Duration.ZERO)
          .until(() -> master.client().count("/lake").value().getDirectories() == GROUP + 1);
    }
    cost.print("each of " + CLUSTERS + " idle clusters, in groups of " + GROUP, CLUSTERS);
  }

  /** Runs first, because stopped masters free their heap late, which would distort its figure. */
  @Test
  @Order(1)
  void aMasterWithDefaultSettingsServesTheLargestRegistry() throws Exception {
    TestMaster master = startCluster();
    join(0);
    IdleCost cost = new IdleCost();
    ClusterEntry own = ClusterRegistryUpdater.registry(master.leadership()).toProto().get(0);
    ExchangeRequest.Builder registry = ExchangeRequest.newBuilder();
    while (peers.size() < ClusterRegistry.MAX_CLUSTERS - 1) {
      ImitatedPeer peer = new ImitatedPeer();
      peers.add(peer);
      registry.addClusters(peer.entry(own));
      peer.subscribeTo(own);
    }

    await()
        .ignoreExceptionsMatching(ImitatedPeer::isTimeout)
        .untilAsserted(() -> peers.get(0).links.exchange(master.address(), registry.build()));

    awaitConnected(master, peers.size());
    await()
        .atMost(Waits.TIMEOUT)
        .until(() -> peers.stream().allMatch(one -> one.batches.get() > 2 || one.failure != null));
    assertThat(peers.stream().map(peer -> peer.failure).filter(Objects::nonNull)).isEmpty();
    cost.print("one cluster with " + peers.size() + " imitated peers, including their cost", 1);
  }
}

package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.server.transaction.LeadershipOfOne;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom a cluster sends its registry, and when, if it has many peers. */
class RegistryExchangeTest implements ClusterCalls {
  private static final List<String> PEERS =
      IntStream.range(0, 20).mapToObj(i -> "peer-" + i).toList();

  private final Queue<String> contacted = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> recovery = new CompletableFuture<>();
  private volatile boolean hanging;
  private volatile int clientPort = 2;
  private LeadershipOfOne one;

  @Override
  public ExchangeResult exchange(String address, ExchangeRequest request) {
    contacted.add(address);
    if (hanging) {
      recovery.join();
      throw new MetadataException(ErrorCode.UNAVAILABLE, "it did not respond in time");
    }
    return ExchangeResult.newBuilder().setClusterId(address).build();
  }

  @Override
  public ChangeBatch follow(String address, FollowRequest request) {
    throw new AssertionError("no store is shared");
  }

  @BeforeEach
  void start(@TempDir Path directory) throws InterruptedException {
    one = new LeadershipOfOne(directory, new ManualTimeSource(1_800_000_000_000L));
    put(ClusterRegistryUpdater.registry(one.leadership()).ownId(), 1);
    for (String peer : PEERS) {
      put(peer, 1);
    }
  }

  @AfterEach
  void stop() {
    recovery.complete(null);
    one.close();
  }

  private void put(String id, long version) throws InterruptedException {
    PutPeer entry =
        PutPeer.newBuilder()
            .setClusterId(id)
            .setName(id)
            .addAddresses(id)
            .setVersion(version)
            .build();
    ClusterRegistryUpdater.append(one.leadership(), List.of(Records.of(entry)));
  }

  private Membership members() {
    return Membership.first(List.of(new ClusterMember("m1", "127.0.0.1", 1, clientPort, 0)));
  }

  @Test
  void aPeerThatHangsDelaysNoOther() {
    hanging = true;
    ClusterRegistryUpdater updater =
        new ClusterRegistryUpdater(this, this::members, ClusterRegistryUpdater.NEW_THREADS);

    await().until(() -> updater.runOnce(one.leadership()) > 0 && contacted.containsAll(PEERS));

    assertThat(contacted).doesNotHaveDuplicates();
  }

  @Test
  void onlyAChangeOfItsOwnEntryIsSentToEveryPeer() throws InterruptedException {
    ClusterRegistryUpdater updater = new ClusterRegistryUpdater(this, this::members, Runnable::run);
    updater.runOnce(one.leadership());
    contacted.clear();

    put(PEERS.get(0), 2);
    updater.runOnce(one.leadership());
    assertThat(contacted).hasSizeLessThanOrEqualTo(1);

    clientPort++;
    updater.runOnce(one.leadership());
    assertThat(contacted).containsAll(PEERS);
  }

  @Test
  void anIdleClusterKeepsAskingForTheEntriesThatItHasMissed() throws InterruptedException {
    ClusterRegistryUpdater updater = new ClusterRegistryUpdater(this, this::members, Runnable::run);
    updater.runOnce(one.leadership());
    contacted.clear();

    await()
        .atMost(Duration.ofSeconds(25))
        .until(() -> updater.runOnce(one.leadership()) > 0 && !contacted.isEmpty());

    assertThat(contacted).hasSize(1);
  }
}

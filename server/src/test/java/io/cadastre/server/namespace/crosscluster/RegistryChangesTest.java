package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.LeaveClusters;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.transaction.LeadershipOfOne;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code join} and {@code leave} take effect, whatever the leader's background task is doing. */
class RegistryChangesTest {
  private static final String PEER = "peer";
  private static final String PEER_ADDRESS = "127.0.0.1:1";

  private final FakePeer peer = new FakePeer();
  private volatile int clientPort = 2;
  private final ClusterRegistryUpdater updater =
      new ClusterRegistryUpdater(peer, this::members, Runnable::run);
  private LeadershipOfOne one;
  private ClusterCommands commands;

  /** Keeps the newest entry of each cluster, and responds with all of them. */
  private static final class FakePeer implements ClusterCalls {
    private final Map<String, ClusterEntry> registry = new HashMap<>();
    private Runnable duringNextExchange = () -> {};

    FakePeer() {
      registry.put(
          PEER,
          ClusterEntry.newBuilder()
              .setClusterId(PEER)
              .setName(PEER)
              .addAddresses(PEER_ADDRESS)
              .setVersion(1)
              .build());
    }

    @Override
    public ExchangeResult exchange(String address, ExchangeRequest request) {
      Runnable action = duringNextExchange;
      duringNextExchange = () -> {};
      action.run();
      for (ClusterEntry entry : request.getClustersList()) {
        registry.merge(
            entry.getClusterId(),
            entry,
            (known, sent) -> sent.getVersion() > known.getVersion() ? sent : known);
      }
      return ExchangeResult.newBuilder()
          .setClusterId(PEER)
          .addAllClusters(registry.values())
          .build();
    }

    @Override
    public ChangeBatch follow(String address, FollowRequest request) {
      throw new AssertionError("no store is shared");
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    one = new LeadershipOfOne(directory, new ManualTimeSource(1_800_000_000_000L));
    Following following = new Following(peer, new StaleMounts(), 1_000, new Metrics());
    commands = new ClusterCommands(one::leadership, one.engine(), peer, updater, following);
  }

  @AfterEach
  void stop() {
    one.close();
  }

  private Membership members() {
    return Membership.first(List.of(new ClusterMember("m1", "127.0.0.1", 1, clientPort, 0)));
  }

  private ClusterReport manage(ManageRequest.Builder request) {
    try {
      return commands.manage(request.build());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void join(String name, String... addresses) {
    JoinClusters.Builder join =
        JoinClusters.newBuilder().setName(name).addAllAddresses(List.of(addresses));
    manage(ManageRequest.newBuilder().setJoin(join));
  }

  private void leave() {
    manage(ManageRequest.newBuilder().setLeave(LeaveClusters.getDefaultInstance()));
  }

  /** Empty after {@code leave}. */
  private String name() {
    return manage(ManageRequest.newBuilder()).getName();
  }

  @Test
  void aRetriedLeaveSucceedsAndNotifiesThePeers() {
    ManageRequest.Builder retry =
        ManageRequest.newBuilder().setLeave(LeaveClusters.getDefaultInstance()).setIdempotent(true);
    assertThatThrownBy(() -> manage(retry)).hasMessageContaining("cannot leave");
    join("london", PEER_ADDRESS);
    peer.duringNextExchange =
        () -> {
          throw new IllegalStateException("the leader dies");
        };
    assertThatThrownBy(this::leave).hasMessage("the leader dies");

    ClusterReport report = manage(retry);

    assertThat(peer.registry.get(report.getClusterId()).getLeft()).isTrue();
    assertThatThrownBy(this::leave).hasMessageContaining("cannot leave");
  }

  @Test
  void aRetriedForgetSucceeds() {
    join("london", PEER_ADDRESS);
    ManageRequest.Builder forget = ManageRequest.newBuilder().setForget(PEER);
    manage(forget);
    assertThatThrownBy(() -> manage(forget)).hasMessageContaining("not a known cluster");

    assertThat(manage(forget.setIdempotent(true)).getClustersList()).isEmpty();

    assertThatThrownBy(() -> manage(forget.setForget("other")))
        .hasMessageContaining("not a known cluster");
  }

  @Test
  void aBackgroundExchangeDoesNotUndoLeave() throws InterruptedException {
    join("london", PEER_ADDRESS);
    peer.duringNextExchange = this::leave;

    updater.runOnce(one.leadership());

    assertThat(name()).isEmpty();
  }

  @Test
  void aBackgroundExchangeDoesNotUndoANewName() throws InterruptedException {
    join("london", PEER_ADDRESS);
    clientPort++;
    peer.duringNextExchange = () -> join("leeds");

    updater.runOnce(one.leadership());

    assertThat(name()).isEqualTo("leeds");
  }

  /** The clock is behind the entry's version in every cluster that was restored or recovered. */
  @Test
  void aNewNameTakesEffectWhenTheClockIsNotAheadOfTheVersion() {
    join("london");
    join("leeds");

    assertThat(name()).isEqualTo("leeds");
  }

  @Test
  void leaveTakesEffectWhileTheAddressesAreBeingUpdated() throws Exception {
    for (int round = 0; round < 50; round++) {
      join("london");
      clientPort++;
      FutureTask<Long> update = new FutureTask<>(() -> updater.runOnce(one.leadership()));
      new Thread(update).start();

      leave();

      update.get();
      assertThat(name()).as("round %d", round).isEmpty();
    }
  }
}

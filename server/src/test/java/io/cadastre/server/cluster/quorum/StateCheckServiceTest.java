package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.CheckStateRequest;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashRequest;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Comparing states where that is not possible. */
@Timeout(300)
class StateCheckServiceTest {
  @Test
  void aViewThatCannotBeHashedIsGivenBackAndItsResultIsFailed(@TempDir Path directory) {
    try (TestMaster master = TestMaster.in(directory).start();
        StateCheckService checks =
            new StateCheckService(
                "m1",
                0,
                () -> Membership.first(ClusterMembers.parse("m1=127.0.0.1:1:2:3").all()),
                () -> {
                  throw new MetadataException(ErrorCode.NOT_LEADER, "not here");
                },
                new Dialer(Optional.empty()))) {
      master.client().createDirectory("/a");
      checks.close();
      AppliedView view = master.view();
      checks.hash(view);
      assertThat(checks.result(view.stateIndex()).getState()).isEqualTo("FAILED");
    }
  }

  @Test
  void aCheckThatIsNotJournaledInTimeSaysSo(@TempDir Path directory) {
    ManagedChannel channel = null;
    try (TestMaster master = TestMaster.in(directory).start()) {
      master.client().createDirectory("/a");
      channel = NettyChannelBuilder.forTarget(master.address()).usePlaintext().build();
      // As much as no time at all, for which no entry is on the disk.
      CheckStateResult result =
          AdminServiceGrpc.newBlockingStub(channel)
              .checkState(CheckStateRequest.newBuilder().setTimeoutMillis(-1).build());
      assertThat(result.getError().getCode()).isEqualTo("DEADLINE_EXCEEDED");
    } finally {
      if (channel != null) {
        channel.shutdownNow();
      }
    }
  }

  /** The leader waits a minute for a member that answers UNKNOWN_INDEX, and backups with it. */
  @Test
  void aMemberThatReopenedAfterTheCheckedIndexDoesNotClaimToBeBehindIt(@TempDir Path directory) {
    try (TestMaster master = TestMaster.in(directory).start()) {
      long checked = master.client().admin().checkState().getIndex();
      master.restart();

      assertThat(hashState(master, checked)).isEqualTo("FAILED");
      assertThat(hashState(master, checked + 1_000)).isEqualTo("UNKNOWN_INDEX");
    }
  }

  private static String hashState(TestMaster master, long index) {
    ManagedChannel channel = NettyChannelBuilder.forTarget(master.address()).usePlaintext().build();
    try {
      return AdminServiceGrpc.newBlockingStub(channel)
          .getStateHash(StateHashRequest.newBuilder().setIndex(index).build())
          .getState();
    } finally {
      channel.shutdownNow();
    }
  }

  /** The members are slow to answer, as those of a large namespace are. */
  @Test
  void aCheckThatOutlastsItsCallStillEndsWithAVerdict(@TempDir Path directory) {
    CompletableFuture<Void> slow = new CompletableFuture<>();
    try (TestMaster master = TestMaster.in(directory).start();
        StateCheckService checks =
            new StateCheckService(
                "m1",
                0,
                () -> slow.thenApply(over -> master.raft().membership()).join(),
                master::leadership,
                new Dialer(Optional.empty()))) {
      master.client().createDirectory("/a");
      master.raft().engine().onStateCheck(checks::hash);
      CheckStateResult first =
          await().ignoreExceptions().until(() -> checks.check(2_000), CheckStateResult::getRunning);
      assertThat(first.getVerdict()).isEqualTo("INCOMPLETE");
      await().until(() -> checks.result(first.getIndex()).getState().equals("READY"));

      assertThat(checks.follow(first.getIndex(), Integer.MAX_VALUE, 1).getRunning())
          .as("the progress, long before the timeout")
          .isTrue();
      slow.complete(null);
      CheckStateResult last = checks.resume(first.getIndex(), 50_000);
      assertThat(last.getIndex()).isEqualTo(first.getIndex());
      assertThat(last.getRunning()).isFalse();
      assertThat(last.getVerdict()).isEqualTo("EQUAL");
    }
  }

  @Test
  void theNextLeaderRepeatsACheckThatTheOldOneCouldNotCommit(@TempDir Path directory) {
    try (MasterCluster cluster = MasterCluster.partitionable(directory, Map.of())) {
      MetadataClient client = cluster.client();
      long before = client.createDirectory("/a").served().stateIndex();
      cluster.network().isolate(cluster.leader());

      CheckStateResult repeated = client.admin().followCheck(0, Duration.ofMillis(1));

      assertThat(repeated.getIndex()).isGreaterThan(before);
      cluster.network().heal();
    }
  }
}

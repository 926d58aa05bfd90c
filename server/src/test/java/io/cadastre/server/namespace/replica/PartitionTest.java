package io.cadastre.server.namespace.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.server.testing.MasterCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One of three masters loses its Raft traffic while clients still reach it.
 *
 * <p>That master has a very long maximum election timeout. Ratis therefore neither deposes it as a
 * leader nor makes it a candidate as a follower, and only Cadastre's own checks keep it from giving
 * a stale answer, however slow the machine is.
 */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PartitionTest {
  private static final int VICTIM = 0;
  private static final int OTHER = 1;
  private static final Caller ADMIN = Caller.newBuilder().setUser("admin").build();

  /** How long the isolated master may hold a request that it cannot answer. */
  private static final int SHORT_TIMEOUT_MILLIS = 300;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private Path root;
  private MasterCluster cluster;
  private MetadataClient client;
  private long sequence;

  @BeforeAll
  void start(@TempDir Path directory) {
    root = directory;
    start(root.resolve("with-lease"), true);
  }

  private void start(Path directory, boolean lease) {
    cluster =
        MasterCluster.partitionable(
            directory,
            Map.of(
                "cadastre.master.raft.election.timeout.max",
                "1m",
                "cadastre.master.raft.lease",
                Boolean.toString(lease)));
    client = cluster.client();
    channels.clear();
    for (String address : cluster.addresses()) {
      channels.add(NettyChannelBuilder.forTarget(address).usePlaintext().build());
    }
  }

  @AfterEach
  void allReplicasAreEqualAfterHealing() {
    cluster.network().heal();
    cluster.assertEqualStates();
  }

  @AfterAll
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    client.close();
    cluster.close();
  }

  @Test
  @Order(1)
  void anIsolatedLeaderServesNothingStaleAndItsWritesNeverTakeEffect()
      throws InterruptedException, ExecutionException {
    isolateVictimAsLeader();
    CallRequest retried = mkdir("/retried");
    CallRequest refused = mkdir("/refused");
    List<Future<CallResponse>> attempts = List.of(send(VICTIM, retried), send(VICTIM, refused));

    commit(mkdir("/new"));

    assertThat(call(VICTIM, exists("/new")))
        .as("a read that only the leader may serve")
        .satisfies(PartitionTest::assertNoAnswer);
    assertThat(call(VICTIM, exists("/new").setAnyMaster(true)))
        .as("a read that any master may serve")
        .satisfies(PartitionTest::assertNoAnswer);
    assertThat(call(VICTIM, mkdir("/new/child").toBuilder().setOnlyAttempt(true)))
        .as("a change that the old state would refuse")
        .satisfies(PartitionTest::assertNoAnswer);

    // Both calls get their final answer from the majority. Then their paths are free again.
    long inodeId = commit(retried).getDone().getInodeId();
    commit(mkdir("/refused"));
    assertThat(finalAnswer(refused).getError().getCode()).isEqualTo("ALREADY_EXISTS");
    commit(delete("/retried"));
    commit(delete("/refused"));

    cluster.network().heal();
    for (Future<CallResponse> attempt : attempts) {
      assertNoAnswer(attempt.get());
    }
    cluster.makeLeader(VICTIM);
    assertThat(commit(retried).getDone().getInodeId()).isEqualTo(inodeId);
    assertThat(finalAnswer(refused).getError().getCode()).isEqualTo("ALREADY_EXISTS");
    assertThat(client.exists("/retried").value()).isFalse();
    assertThat(client.exists("/refused").value()).isFalse();
    assertThat(client.exists("/new").value()).isTrue();
  }

  @Test
  @Order(2)
  void anIsolatedFollowerServesOldStateOnlyToThoseWhoAskForIt() {
    cluster.makeLeader(OTHER);
    CallRequest.Builder read = exists("/missed").setAnyMaster(true);
    await().until(() -> call(VICTIM, read).hasExists());
    cluster.network().isolate(VICTIM);

    commit(mkdir("/missed"));

    assertNoAnswer(call(VICTIM, read));
    assertIsStale(call(VICTIM, read.clone().setReadLevel(ReadLevel.LOCAL).clearTimeoutMillis()));
    cluster.network().heal();
    await().until(() -> call(VICTIM, read).getExists());
  }

  /** The control: the partition is one in which a leader without a lease does serve stale reads. */
  @Test
  @Order(3)
  void withoutTheLeaseAnIsolatedLeaderServesAStaleRead() {
    stop();
    start(root.resolve("without-lease"), false);
    // A pause of this machine can depose the leader just before it is isolated.
    await()
        .pollInSameThread()
        .untilAsserted(() -> {
          isolateVictimAsLeader();
          String path = "/unseen-" + sequence;
          commit(mkdir(path));
          assertIsStale(call(VICTIM, exists(path)));
        });
  }

  private void isolateVictimAsLeader() {
    do {
      cluster.network().heal();
      cluster.makeLeader(VICTIM);
      // Both others have all entries, so that either can win the election.
      cluster.assertEqualStates();
      cluster.network().isolate(VICTIM);
    } while (cluster.leader() != VICTIM);
  }

  /** Neither a result nor a final refusal. */
  private static void assertNoAnswer(CallResponse response) {
    assertThat(response.getError().getCode())
        .as("%s", response)
        .isIn("NOT_LEADER", "UNAVAILABLE", "DEADLINE_EXCEEDED", "OUTCOME_UNKNOWN");
  }

  private static void assertIsStale(CallResponse response) {
    assertThat(response.hasExists() && !response.getExists()).as("%s", response).isTrue();
  }

  private static CallRequest.Builder exists(String path) {
    return CallRequest.newBuilder().setCaller(ADMIN).setExists(Exists.newBuilder().setPath(path));
  }

  private CallRequest mkdir(String path) {
    return change().setCreateDirectory(CreateDirectory.newBuilder().setPath(path)).build();
  }

  private CallRequest delete(String path) {
    return change().setDelete(Delete.newBuilder().setPath(path)).build();
  }

  private CallRequest.Builder change() {
    return CallRequest.newBuilder()
        .setCaller(ADMIN)
        .setOperationId(
            OperationId.newBuilder()
                .setClient(1)
                .setSequence(++sequence)
                .setMintedMillis(System.currentTimeMillis()));
  }

  private Future<CallResponse> send(int master, CallRequest request) {
    return MetadataServiceGrpc.newFutureStub(channels.get(master)).withWaitForReady().call(request);
  }

  private CallResponse call(int master, CallRequest.Builder request) {
    return call(master, request.clone().setTimeoutMillis(SHORT_TIMEOUT_MILLIS).build());
  }

  private CallResponse call(int master, CallRequest request) {
    return MetadataServiceGrpc.newBlockingStub(channels.get(master))
        .withWaitForReady()
        .call(request);
  }

  private CallResponse commit(CallRequest change) {
    CallResponse response = finalAnswer(change);
    assertThat(response.hasDone()).as("%s", response).isTrue();
    return response;
  }

  /** Sends a change to the leader of the majority until its answer is final. */
  private CallResponse finalAnswer(CallRequest change) {
    return await()
        .until(
            () -> call(majorityLeader(), change),
            response ->
                !response.getError().getRetryable() && !response.getError().getOutcomeUnknown());
  }

  private int majorityLeader() {
    return await().until(cluster::leader, leader -> !cluster.network().isIsolated(leader));
  }
}

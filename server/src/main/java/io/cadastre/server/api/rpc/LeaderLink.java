package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.BarrierRequest;
import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import io.cadastre.core.api.proto.DiffPage;
import io.cadastre.core.api.proto.DiffRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumRequest;
import io.cadastre.core.api.proto.ReplicaServiceGrpc;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.api.call.LeaderCalls;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.OneAnswer;
import io.cadastre.server.namespace.replica.ReadIndexClient;
import io.cadastre.server.namespace.replica.ReadIndexService;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A follower's connection to whichever master leads. A connection that breaks, or whose master does
 * not lead any more, is given up with what is under way on it; the next question makes another.
 * Thread-safe.
 */
public final class LeaderLink implements ReadIndexClient, LeaderCalls, AutoCloseable {
  /** For the way: a master answers within the time that a call has. */
  private static final long SPARE_MILLIS = 1_000;

  private static final long QUORUM_MILLIS = 3_000;

  private final Supplier<Optional<Membership.Member>> leader;
  private final ReadIndexService own;
  private final String groupId;
  private final String raftId;
  private final Dialer dialer;
  // Guarded by this.
  private Connection connection;
  private boolean closed;

  /**
   * @param leader the member that leads, as far as this one knows
   * @param own answers while that is this master itself
   */
  public LeaderLink(
      Supplier<Optional<Membership.Member>> leader,
      ReadIndexService own,
      String groupId,
      String raftId,
      Dialer dialer) {
    this.leader = leader;
    this.own = own;
    this.groupId = groupId;
    this.raftId = raftId;
    this.dialer = dialer;
  }

  @Override
  public CompletableFuture<BarrierResponse> barrier() {
    BarrierRequest.Builder request =
        BarrierRequest.newBuilder().setGroupId(groupId).setRaftId(raftId);
    try {
      Connection current = connection();
      if (current != null) {
        own.addReadPaths(request);
      }
      CompletableFuture<BarrierResponse> answer =
          current == null ? own.barrier(request.build()) : current.ask(request);
      return answer.thenApply(response -> {
        if (response.hasError()) {
          throw ErrorInfos.toException(response.getError());
        }
        return response;
      });
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletableFuture<CompareResponse> compare(CompareRequest request) {
    CompareRequest question = request.toBuilder().setGroupId(groupId).setRaftId(raftId).build();
    try {
      Connection current = connection();
      return current == null ? own.compare(question) : current.compare(question);
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletableFuture<CallResponse> call(CallRequest request) {
    try {
      Connection current = connection();
      if (current == null) {
        throw unavailable("this master is becoming the leader");
      }
      return current.call(request);
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletableFuture<QuorumInfo> quorum() {
    try {
      Connection current = connection();
      if (current == null) {
        throw unavailable("this master is becoming the leader");
      }
      return current.quorum();
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Tests the connection that reads and forwarded calls use, and blocks for at most the timeout.
   *
   * @throws MetadataException UNAVAILABLE if no master leads
   */
  public boolean responds(Duration timeout) {
    Connection current = connection();
    return current == null || current.responds(timeout);
  }

  /** By a connection of its own, so that this master may ask itself. */
  @Override
  public void diff(DiffRequest request, Pages taker) throws IOException {
    Membership.Member member = leading();
    ManagedChannel channel = dialer.dial(member.place().rpc());
    try {
      Iterator<DiffPage> pages = MetadataServiceGrpc.newBlockingStub(channel).diff(request);
      while (pages.hasNext()) {
        taker.take(pages.next());
      }
    } catch (StatusRuntimeException e) {
      throw unreachable(member.raftId(), e);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Gives up the connection to a master that does not lead any more; called now and then. */
  public void check() {
    Connection left;
    synchronized (this) {
      String now = leader.get().map(Membership.Member::raftId).orElse("");
      if (connection == null || connection.raftId.equals(now)) {
        return;
      }
      left = connection;
      connection = null;
    }
    left.close("the leader has changed");
  }

  /** To the leader; null if that is this master. */
  private Connection connection() {
    Membership.Member member = leading();
    if (member.raftId().equals(raftId)) {
      return null;
    }
    check();
    synchronized (this) {
      if (closed) {
        throw unavailable("it is stopping");
      }
      if (connection == null) {
        connection = new Connection(member);
      }
      return connection;
    }
  }

  private Membership.Member leading() {
    return leader.get().orElseThrow(() -> unavailable("it does not currently know a leader"));
  }

  private static MetadataException unreachable(String raftId, Throwable failure) {
    return unavailable(
        "the leader, "
            + raftId
            + ", cannot be reached: "
            + Status.fromThrowable(failure).getDescription());
  }

  private synchronized void forget(Connection broken) {
    if (connection == broken) {
      connection = null;
    }
  }

  private static MetadataException unavailable(String text) {
    return new MetadataException(ErrorCode.UNAVAILABLE, text);
  }

  @Override
  public void close() {
    Connection left;
    synchronized (this) {
      closed = true;
      left = connection;
      connection = null;
    }
    if (left != null) {
      left.close("it is stopping");
    }
  }

  /** To one master, with one stream of barriers. */
  private final class Connection implements StreamObserver<BarrierResponse> {
    private final String raftId;
    private final ManagedChannel channel;
    // Guarded by this.
    private StreamObserver<BarrierRequest> barriers;
    private CompletableFuture<BarrierResponse> open;
    private long number;

    Connection(Membership.Member member) {
      raftId = member.raftId();
      channel = dialer.dial(member.place().rpc(), builder -> builder.directExecutor());
    }

    synchronized CompletableFuture<BarrierResponse> ask(BarrierRequest.Builder request) {
      CompletableFuture<BarrierResponse> asked = new CompletableFuture<>();
      open = asked;
      if (barriers == null) {
        barriers = ReplicaServiceGrpc.newStub(channel).barriers(this);
      }
      barriers.onNext(request.setNumber(++number).build());
      return asked;
    }

    CompletableFuture<CompareResponse> compare(CompareRequest request) {
      OneAnswer<CompareResponse> answer = new OneAnswer<>();
      ReplicaServiceGrpc.newStub(channel)
          .withDeadlineAfter(
              Integer.toUnsignedLong(request.getTimeoutMillis()), TimeUnit.MILLISECONDS)
          .compare(request, answer);
      return answer.exceptionally(failure -> {
        throw unreachable(raftId, failure);
      });
    }

    CompletableFuture<CallResponse> call(CallRequest request) {
      OneAnswer<CallResponse> answer = new OneAnswer<>();
      MetadataServiceGrpc.newStub(channel)
          .withDeadlineAfter(
              Integer.toUnsignedLong(request.getTimeoutMillis()) + SPARE_MILLIS,
              TimeUnit.MILLISECONDS)
          .call(request, answer);
      return answer.exceptionally(failure -> {
        throw new MetadataException(
            ErrorCode.OUTCOME_UNKNOWN,
            "No response was received: " + unreachable(raftId, failure).getMessage());
      });
    }

    CompletableFuture<QuorumInfo> quorum() {
      OneAnswer<QuorumInfo> answer = new OneAnswer<>();
      AdminServiceGrpc.newStub(channel)
          .withDeadlineAfter(QUORUM_MILLIS, TimeUnit.MILLISECONDS)
          .getQuorum(QuorumRequest.newBuilder().setAskMembers(true).build(), answer);
      return answer;
    }

    boolean responds(Duration timeout) {
      // Otherwise gRPC pauses for up to two minutes between its attempts to connect.
      channel.resetConnectBackoff();
      try {
        var unused =
            AdminServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .getNodeInfo(NodeInfoRequest.getDefaultInstance());
        return true;
      } catch (StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        return code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED;
      }
    }

    @Override
    public void onNext(BarrierResponse response) {
      CompletableFuture<BarrierResponse> asked;
      synchronized (this) {
        if (response.getNumber() != number) {
          return;
        }
        asked = open;
      }
      asked.complete(response);
    }

    @Override
    public void onError(Throwable failure) {
      forget(this);
      close(unreachable(raftId, failure).getMessage());
    }

    @Override
    public void onCompleted() {
      forget(this);
      close("the leader closed the connection");
    }

    void close(String why) {
      CompletableFuture<BarrierResponse> asked;
      synchronized (this) {
        asked = open;
      }
      channel.shutdownNow();
      if (asked != null) {
        asked.completeExceptionally(unavailable(why));
      }
    }
  }
}

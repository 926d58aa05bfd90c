package io.cadastre.journal.raft;

import io.cadastre.journal.apply.ApplyEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogAlarm;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * A real Raft server, "m2" of three members, with our settings and our rpc type; who tests it takes
 * the place of the two others and talks to it over the network.
 */
final class LoneMember implements AutoCloseable {
  static {
    LogAlarm.set();
  }

  private final RaftGroupId group = RaftGroupId.randomId();
  private final UnreachableServices unreachable = new UnreachableServices();
  private final List<RaftPeer> members;
  private final RaftServer server;
  final VoteGuard votes;
  private final ManagedChannel channel;
  private long callId;

  LoneMember(Path directory) throws Exception {
    this(directory, RaftPeerRole.FOLLOWER, new BaseStateMachine());
  }

  /**
   * @param role of "m2" in the beginning: a follower, or a listener, which has no vote
   */
  LoneMember(Path directory, RaftPeerRole role, StateMachine stateMachine) throws Exception {
    TestCluster cluster = new TestCluster(directory, 3);
    members = Membership.first(cluster.members()).all().stream().map(Membership::peer).toList();
    List<RaftPeer> peers =
        members.stream()
            .map(peer ->
                peer.getId().toString().equals("m2")
                    ? RaftPeer.newBuilder(peer).setStartupRole(role).build()
                    : peer)
            .toList();
    int port = cluster.members().get(1).raftPort();
    votes = new VoteGuard(cluster.settings("m2"));
    Parameters parameters = new Parameters();
    CadastreRpcType.wire(
        parameters,
        new LeaseClock(1_000, true),
        new CommitNews(),
        new PeerExchange(
            cluster.settings("m2"),
            () -> Membership.first(cluster.members()),
            () -> new ApplyEngine.Applied(0, -1),
            (reason, cause) -> {
              throw new AssertionError(reason, cause);
            }),
        votes);
    GrpcConfigKeys.Server.setServicesCustomizer(parameters, unreachable);
    server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf("m2"))
            .setGroup(RaftGroup.valueOf(group, peers))
            .setProperties(RatisProperties.of(cluster.settings("m2"), port))
            .setParameters(parameters)
            .setStateMachine(stateMachine)
            .setOption(RaftStorage.StartupOption.FORMAT)
            .build();
    server.start();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  }

  RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub stub() {
    return RaftServerProtocolServiceGrpc.newStub(channel);
  }

  RaftServerProtocolServiceGrpc.RaftServerProtocolServiceBlockingStub blockingStub() {
    return RaftServerProtocolServiceGrpc.newBlockingStub(channel);
  }

  RaftServer.Division division() throws Exception {
    return server.getDivision(group);
  }

  RaftLog log() throws Exception {
    return division().getRaftLog();
  }

  /** The first entry of the log: all three have a vote. */
  LogEntryProto allVote(long term) {
    RaftConfigurationProto.Builder all = RaftConfigurationProto.newBuilder();
    members.forEach(peer -> all.addPeers(peer.getRaftPeerProto()));
    return LogEntryProto.newBuilder().setTerm(term).setIndex(0).setConfigurationEntry(all).build();
  }

  /** What each request to it begins with. */
  RaftRpcRequestProto from(String member) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(member))
        .setReplyId(ByteString.copyFromUtf8("m2"))
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
        .setCallId(callId++)
        .build();
  }

  /** Entries for the beginning of the log; a heartbeat if there are none. */
  AppendEntriesRequestProto append(
      String leader, long term, long leaderCommit, List<LogEntryProto> entries) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(from(leader))
        .setLeaderTerm(term)
        .setLeaderCommit(leaderCommit)
        .addAllEntries(entries)
        .build();
  }

  /** Sends entries on a connection of their own. */
  CompletableFuture<AppendEntriesReplyProto> answer(AppendEntriesRequestProto request) {
    CompletableFuture<AppendEntriesReplyProto> answer = new CompletableFuture<>();
    StreamObserver<AppendEntriesRequestProto> stream =
        stub()
            .appendEntries(
                new StreamObserver<>() {
                  @Override
                  public void onNext(AppendEntriesReplyProto reply) {
                    answer.complete(reply);
                  }

                  @Override
                  public void onError(Throwable failure) {
                    answer.completeExceptionally(failure);
                  }

                  @Override
                  public void onCompleted() {}
                });
    stream.onNext(request);
    return answer.whenComplete((reply, failure) -> stream.onCompleted());
  }

  @Override
  public void close() throws Exception {
    channel.shutdownNow();
    server.close();
    unreachable.close();
  }
}

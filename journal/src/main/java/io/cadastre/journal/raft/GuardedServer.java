package io.cadastre.journal.raft;

import io.cadastre.journal.raft.proto.PeerState;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.util.ProtoUtils;

/**
 * The Raft server as its network service sees it. What other members are told about entries and
 * votes is checked, by {@link AppendGuard} and {@link VoteGuard}. Beyond that:
 *
 * <ul>
 *   <li>A request for another Raft id is refused. Ratis looks at the group only, so that a new
 *       member at the address of a lost one would acknowledge entries, and vote, in its name.
 *   <li>A notification about snapshots does not bring a configuration with it. Ratis takes that
 *       over whatever it answers, also from a leader that was deposed long ago; ours come from the
 *       log.
 *   <li>Requests and replies carry peer states, and a rolled-back member neither votes nor takes
 *       over leadership ({@link PeerExchange}).
 *   <li>A reader can ask whether it was removed ({@link ReaderRemoval}).
 * </ul>
 *
 * <p>Any number of threads.
 */
final class GuardedServer implements InvocationHandler {
  private final RaftServer server;
  private final AppendGuard appends = new AppendGuard();
  private final VoteGuard votes;
  private final PeerExchange peers;

  private GuardedServer(RaftServer server, PeerExchange peers, VoteGuard votes) {
    this.server = server;
    this.peers = peers;
    this.votes = votes;
  }

  static RaftServer around(RaftServer server, PeerExchange peers, VoteGuard votes) {
    return (RaftServer)
        Proxy.newProxyInstance(
            GuardedServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            new GuardedServer(server, peers, votes));
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    switch (method.getName()) {
      case "appendEntriesAsync":
        AppendEntriesRequestProto append = (AppendEntriesRequestProto) arguments[0];
        checkAddressee(append.getServerRequest());
        return append(append)
            .thenApply(reply -> reply.toBuilder().setUnknownFields(peerState()).build());
      case "requestVote":
        RequestVoteRequestProto request = (RequestVoteRequestProto) arguments[0];
        checkAddressee(request.getServerRequest());
        return vote(request).toBuilder()
            .setUnknownFields(PeerStates.asField(peers.stateWithFitness()))
            .build();
      case "startLeaderElection":
        StartLeaderElectionRequestProto election = (StartLeaderElectionRequestProto) arguments[0];
        checkAddressee(election.getServerRequest());
        return peers.condition() == MemberCondition.ROLLED_BACK
            ? StartLeaderElectionReplyProto.newBuilder()
                .setServerReply(VoteGuard.refusal(election.getServerRequest()))
                .build()
            : server.startLeaderElection(election);
      case "installSnapshot":
        InstallSnapshotRequestProto snapshot = (InstallSnapshotRequestProto) arguments[0];
        checkAddressee(snapshot.getServerRequest());
        return server.installSnapshot(
            snapshot.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
      default:
        try {
          return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
          throw e.getCause();
        }
    }
  }

  private void checkAddressee(RaftRpcRequestProto request) throws IOException {
    RaftPeerId wanted = RaftPeerId.valueOf(request.getReplyId());
    if (!wanted.equals(server.getId())) {
      throw new IOException(
          "This member is " + server.getId() + ", but the request is for " + wanted);
    }
  }

  private UnknownFieldSet peerState() {
    return PeerStates.asField(peers.state().build());
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    if (ReaderRemoval.isProbe(request)) {
      return ReaderRemoval.reply(request, division);
    }
    String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
    return peers.mayVote(candidate, PeerStates.of(request), division)
        ? votes.answer(request, server.requestVote(request), division)
        : VoteGuard.refusal(request, division.getInfo().getCurrentTerm());
  }

  private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    PeerState state = PeerStates.of(request);
    peers.heardLeader(request, state, division);
    votes.heard(request, state, division.getInfo().getCurrentTerm());
    AppendEntriesRequestProto append = AppendGuard.withCheckedCommit(request);
    if (append.getEntriesCount() == 0) {
      // A heartbeat acknowledges no entry, and must not wait behind one.
      return server.appendEntriesAsync(append);
    }
    Promotion.prepare(append, division);
    return appends.append(append, server, division);
  }

  /**
   * Waits, at a start, until it is there. From then on Ratis runs appends in the caller's thread.
   */
  private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
    return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
  }
}

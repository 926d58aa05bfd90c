package io.cadastre.journal.raft;

import io.cadastre.journal.raft.proto.PeerState;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.util.ProtoUtils;

/**
 * The network as this member's Raft server sees it. Vote requests carry this member's peer state, a
 * rolled-back member gets no vote ({@link PeerExchange}), an unfit one stands late ({@link
 * ElectionDeferral}), and the address of a member can change ({@link PeerAddresses}). Any number of
 * threads.
 */
final class GuardedNetwork implements InvocationHandler {
  private final GrpcServices network;
  private final RaftServer server;
  private final PeerExchange peers;
  private final StartingPeers starting;
  private final PeerAddresses addresses;

  private GuardedNetwork(
      GrpcServices network, RaftServer server, PeerExchange peers, StartingPeers starting) {
    this.network = network;
    this.server = server;
    this.peers = peers;
    this.starting = starting;
    this.addresses = new PeerAddresses(((GrpcServicesImpl) network)::getProxies);
  }

  static GrpcServices around(
      GrpcServices network, RaftServer server, PeerExchange peers, StartingPeers starting) {
    return (GrpcServices)
        Proxy.newProxyInstance(
            GuardedNetwork.class.getClassLoader(),
            new Class<?>[] {GrpcServices.class},
            new GuardedNetwork(network, server, peers, starting));
  }

  /** Undoes {@link #around}, for the log appenders, which need Ratis' own class. */
  static GrpcServices unwrap(RaftServerRpc guarded) {
    return ((GuardedNetwork) Proxy.getInvocationHandler(guarded)).network;
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("requestVote")) {
      return requestVote((RequestVoteRequestProto) arguments[0]);
    }
    if (method.getName().equals("addRaftPeers") && arguments[0] instanceof Collection<?> added) {
      addresses.announce(added.stream().map(RaftPeer.class::cast).toList());
      return null;
    }
    if (method.getName().equals("start")) {
      addresses.started();
    }
    try {
      return method.invoke(network, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    if (peers.condition() == MemberCondition.ROLLED_BACK
        || (request.getPreVote() && peers.defersElection())) {
      // Not sent: a voter that grants a pre-vote postpones its own election.
      return VoteGuard.refusal(request, request.getCandidateTerm());
    }
    long sentNanos = System.nanoTime();
    RequestVoteReplyProto reply =
        network.requestVote(
            request.toBuilder()
                .setUnknownFields(PeerStates.asField(peers.state().build()))
                .build());
    RaftServer.Division division =
        server.getDivision(ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
    String voter = request.getServerRequest().getReplyId().toStringUtf8();
    starting.responded(RaftPeerId.valueOf(voter));
    PeerState state = PeerStates.of(reply);
    peers.heardVoter(voter, state, sentNanos);
    return peers.mayVote(voter, state, division)
        ? reply
        : VoteGuard.refusal(request, reply.getTerm());
  }
}

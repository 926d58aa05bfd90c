package io.cadastre.journal.raft;

import io.cadastre.journal.raft.proto.PeerState;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Tests the connection to a member, and lets the next request start afresh if the member is
 * unreachable. By itself gRPC tries the address that it resolved last for 30 seconds, although a
 * replaced pod has another one, and then pauses for up to two minutes between attempts.
 */
final class PeerProbes {
  private PeerProbes() {}

  /** Sends a request that changes nothing, and returns the state in the member's reply. */
  static PeerState probe(RaftServer.Division sender, RaftPeerId peer) throws IOException {
    GrpcServicesImpl network =
        (GrpcServicesImpl) GuardedNetwork.unwrap(sender.getRaftServer().getServerRpc());
    RequestVoteRequestProto request = ReaderRemoval.probe(sender, peer);
    try {
      return PeerStates.of(network.requestVote(request));
    } catch (RuntimeException e) {
      if (isUnreachable(e)) {
        forgetAddress(network.getProxies().getProxy(peer));
      }
      throw e;
    }
  }

  /** Other failures, such as a wrong certificate or cluster id, do not end by waiting. */
  static boolean isUnreachable(Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof NoRouteToHostException
          || cause instanceof UnknownHostException) {
        return true;
      }
    }
    return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /** An idle channel resolves the host again for its next request. Open streams continue. */
  private static void forgetAddress(Object connection) {
    try {
      for (String name : List.of("channel", "hbChannel")) {
        Field field = connection.getClass().getDeclaredField(name);
        field.setAccessible(true);
        if (field.get(connection) instanceof ManagedChannel channel) {
          channel.enterIdle();
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(
          "This version of Ratis is not supported: it stores its channels differently", e);
    }
  }
}

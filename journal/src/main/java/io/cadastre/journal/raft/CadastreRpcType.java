package io.cadastre.journal.raft;

import io.cadastre.core.time.TimeSource;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis over gRPC with our own log appenders ({@link CadastreLogAppender}) and checked answers to
 * other members ({@link GuardedServer}). Ratis finds a type by the name of its class, so this class
 * is public and has a constructor without arguments; nobody else uses it.
 */
public final class CadastreRpcType implements RpcType {
  private static final String LEASE = "cadastre.lease";
  private static final String NEWS = "cadastre.commit.news";
  private static final String PEERS = "cadastre.peers";
  private static final String VOTES = "cadastre.votes";

  /** Called by Ratis, by reflection. */
  public CadastreRpcType() {}

  /** What the log appenders and the guards work with. */
  static void wire(
      Parameters parameters,
      LeaseClock lease,
      CommitNews news,
      PeerExchange peers,
      VoteGuard votes) {
    parameters.put(VOTES, votes, VoteGuard.class);
    parameters.put(PEERS, peers, PeerExchange.class);
    parameters.put(LEASE, lease, LeaseClock.class);
    parameters.put(NEWS, news, CommitNews.class);
  }

  @Override
  public String name() {
    return CadastreRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters);
  }

  private static final class Factory extends GrpcFactory {
    private final LeaseClock lease;
    private final CommitNews news;
    private final PeerExchange peers;
    private final VoteGuard votes;
    private final StartingPeers starting = new StartingPeers(TimeSource.system());

    Factory(Parameters parameters) {
      super(parameters);
      this.lease = parameters.get(LEASE, LeaseClock.class);
      this.news = parameters.get(NEWS, CommitNews.class);
      this.peers = parameters.get(PEERS, PeerExchange.class);
      this.votes = parameters.get(VOTES, VoteGuard.class);
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
      return GuardedNetwork.around(
          super.newRaftServerRpc(GuardedServer.around(server, peers, votes)),
          server,
          peers,
          starting);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return CadastreLogAppender.of(server, state, follower, lease, news, peers, starting);
    }
  }
}

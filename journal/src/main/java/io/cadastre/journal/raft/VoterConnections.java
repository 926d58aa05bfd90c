package io.cadastre.journal.raft;

import io.cadastre.core.thread.Threads;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this member to the other voters before it needs their votes. A member that joins a
 * running cluster talks only to the leader, and Ratis connects a follower to the others only when
 * it stands for election. On a busy machine, connecting and loading the necessary classes takes
 * longer than the election timeout. The loss of the first leader would then cause many failed
 * elections.
 *
 * <p>It probes each voter twice a second ({@link PeerProbes}), so that the connection follows a
 * voter to a new address. Otherwise the next leader could not reach a voter whose pod was replaced.
 * The replies carry the voters' fitness reports, so a silent voter must not delay the other probes.
 *
 * <p>To load those classes, it requests the vote of a newly reached voter for term 0, which ended
 * before the cluster's first election. The voter refuses, and nothing changes.
 */
final class VoterConnections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VoterConnections.class);
  private static final long PERIOD_MILLIS = 500;

  private final RaftServer server;
  private final RaftGroupId group;
  private final Supplier<Membership> members;
  private final Set<String> connected = ConcurrentHashMap.newKeySet();
  private final Set<String> probing = ConcurrentHashMap.newKeySet();
  private final PeerExchange peers;
  private final ScheduledExecutorService timer;
  private final ExecutorService probes;

  VoterConnections(
      RaftServer server, RaftGroupId group, Supplier<Membership> members, PeerExchange peers) {
    this.server = server;
    this.group = group;
    this.members = members;
    this.peers = peers;
    this.timer = Threads.scheduler(1, Threads.named(server.getId() + "-voter-connections"));
    this.probes = Executors.newCachedThreadPool(Threads.numbered(server.getId() + "-voter-probe"));
  }

  void start() {
    var unused =
        timer.scheduleWithFixedDelay(
            this::probeAll, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void probeAll() {
    String self = server.getId().toString();
    for (Membership.Member voter : members.get().voters()) {
      if (!voter.raftId().equals(self) && probing.add(voter.raftId())) {
        probes.execute(() -> connect(voter.raftId()));
      }
    }
  }

  private void connect(String raftId) {
    try {
      RaftServer.Division division = server.getDivision(group);
      long sentNanos = System.nanoTime();
      peers.heardVoter(raftId, PeerProbes.probe(division, RaftPeerId.valueOf(raftId)), sentNanos);
      // Without a leader, term 0 may not be over.
      if (!connected.contains(raftId) && division.getInfo().getLeaderId() != null) {
        RequestVoteRequestProto request =
            voteInTermZero(
                RaftGroupMemberId.valueOf(server.getId(), group),
                RaftPeerId.valueOf(raftId),
                TermIndexProto.getDefaultInstance());
        server.getServerRpc().requestVote(request);
        connected.add(raftId);
      }
    } catch (IOException | RuntimeException e) {
      connected.remove(raftId);
      LOG.debug("{} does not respond", raftId, e);
    } finally {
      probing.remove(raftId);
    }
  }

  static RequestVoteRequestProto voteInTermZero(
      RaftGroupMemberId self, RaftPeerId voter, TermIndexProto lastEntry) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(self.getPeerId().toByteString())
                .setReplyId(voter.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(self.getGroupId())))
        .setCandidateTerm(0)
        .setCandidateLastEntry(lastEntry)
        .build();
  }

  /** The Raft ids of the voters that responded to the last probe. */
  Set<String> connected() {
    return Set.copyOf(connected);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    probes.shutdownNow();
  }
}

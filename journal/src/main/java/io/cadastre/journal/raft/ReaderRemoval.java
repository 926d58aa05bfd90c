package io.cadastre.journal.raft;

import io.cadastre.core.thread.Threads;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts a reader that was removed from the cluster. The leader never sends a removed member the
 * configuration that lacks it. A voter finds out when it stands for election, which a reader never
 * does. So a reader that hears from no leader probes the voters, on its own thread. It halts if one
 * of them has a committed configuration that lacks the reader and is newer than the reader's own.
 *
 * <p>A probe is a vote request for term 0 with the highest possible log index. A release that does
 * not know probes passes it to Ratis, which refuses the vote. With a lower index, Ratis would also
 * tell the reader to shut down even if it is a member, because it checks only the voters.
 */
final class ReaderRemoval implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderRemoval.class);
  private static final long PERIOD_MILLIS = 1_000;
  private static final TermIndexProto PROBE =
      TermIndexProto.newBuilder().setIndex(Long.MAX_VALUE).build();

  private final BooleanSupplier isLeaderSilent;
  private final FatalHandler fatal;
  private volatile Thread thread;
  private volatile boolean closed;

  ReaderRemoval(BooleanSupplier isLeaderSilent, FatalHandler fatal) {
    this.isLeaderSilent = isLeaderSilent;
    this.fatal = fatal;
  }

  /** Does nothing on a voter, which restarts when it becomes a reader. */
  void start(RaftServer.Division division) {
    if (isReader(division.getRaftConf(), division.getId())) {
      thread = Threads.daemon(division.getId() + "-reader-removal", () -> run(division));
      thread.start();
    }
  }

  private void run(RaftServer.Division division) {
    try {
      while (!closed) {
        TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS);
        if (isLeaderSilent.getAsBoolean() && isRemoved(division)) {
          fatal.halt(
              "This master was removed from the cluster. Disable its service, or add it again"
                  + " with an empty storage directory",
              null);
          return;
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("Stopped checking whether this reader was removed");
    }
  }

  private static boolean isRemoved(RaftServer.Division division) {
    RaftConfiguration own = division.getRaftConf();
    if (!isReader(own, division.getId())) {
      return false;
    }
    for (RaftPeer voter : own.getAllPeers()) {
      RequestVoteRequestProto probe = probe(division, voter.getId());
      try {
        RequestVoteReplyProto reply = division.getRaftServer().getServerRpc().requestVote(probe);
        if (reply.getShouldShutdown() && reply.getLastEntry().getIndex() > own.getLogEntryIndex()) {
          return true;
        }
      } catch (IOException | RuntimeException e) {
        LOG.debug("{} does not respond", voter.getId(), e);
      }
    }
    return false;
  }

  /** During a membership change, either the old or the new configuration is enough. */
  private static boolean isReader(RaftConfiguration configuration, RaftPeerId id) {
    return configuration.getPeer(id, RaftPeerRole.LISTENER) != null;
  }

  /** A request that changes nothing on the member that receives it. */
  static RequestVoteRequestProto probe(RaftServer.Division sender, RaftPeerId receiver) {
    return VoterConnections.voteInTermZero(sender.getMemberId(), receiver, PROBE);
  }

  static boolean isProbe(RequestVoteRequestProto request) {
    return request.getCandidateLastEntry().equals(PROBE);
  }

  /** A voter's reply to a probe. Its last entry has the index of the voter's configuration. */
  static RequestVoteReplyProto reply(RequestVoteRequestProto probe, RaftServer.Division division) {
    RaftPeerId reader = RaftPeerId.valueOf(probe.getServerRequest().getRequestorId());
    // Read first: an uncommitted configuration can be replaced by an entry that then commits.
    long committed = division.getRaftLog().getLastCommittedIndex();
    RaftConfiguration configuration = division.getRaftConf();
    boolean absent =
        configuration.getPeer(reader, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null;
    return VoteGuard.refusal(probe, division.getInfo().getCurrentTerm()).toBuilder()
        .setShouldShutdown(absent && configuration.getLogEntryIndex() <= committed)
        .setLastEntry(TermIndexProto.newBuilder().setIndex(configuration.getLogEntryIndex()))
        .build();
  }

  @Override
  public void close() {
    closed = true;
    if (thread != null) {
      thread.interrupt();
    }
  }
}

package io.cadastre.journal.raft;

import io.cadastre.core.thread.Threads;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands for election as soon as the lease of a leader that refuses connections has ended. Ratis
 * checks for silence only after each random election timeout, and so waits for up to two of them. A
 * leader that only pauses accepts connections, and keeps that tolerance.
 *
 * <p>A refused connection is only a hint, because a firewall also refuses while the leader serves
 * reads. So it shortens no lease, and the pre-vote and {@link VoteGuard} apply as usual. The
 * followers stand in turns, in the order of their ids, so that they do not split the vote.
 */
final class PunctualElection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PunctualElection.class);

  /** The followers have heard the leader at slightly different times. */
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Longer than a pre-vote takes in one region. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final RaftSettings settings;
  private final VoteGuard votes;
  private final Supplier<Membership> members;
  private volatile Thread thread;

  PunctualElection(RaftSettings settings, VoteGuard votes, Supplier<Membership> members) {
    this.settings = settings;
    this.votes = votes;
    this.members = members;
  }

  void start(RaftServer.Division division) {
    thread = Threads.daemon(settings.nodeName() + "-punctual-election", () -> watch(division));
    thread.start();
  }

  private void watch(RaftServer.Division division) {
    try {
      while (true) {
        TimeUnit.NANOSECONDS.sleep(check(division));
      }
    } catch (InterruptedException e) {
      LOG.debug("Stopped watching the leader");
    } catch (ReflectiveOperationException e) {
      LOG.error("Cannot start an election early; failovers will wait for the election timeout", e);
    }
  }

  /** Returns the nanoseconds until the next check. */
  private long check(RaftServer.Division division) throws ReflectiveOperationException {
    long suspectNanos = settings.leasePromise().toNanos() * 2 / 3;
    VoteGuard.Heard heard = votes.lastHeard();
    long now = System.nanoTime();
    if (heard == null || now - heard.nanos() > settings.electionTimeoutMax().toNanos()) {
      return suspectNanos;
    }
    if (now - heard.nanos() < suspectNanos) {
      return heard.nanos() + suspectNanos - now;
    }
    RaftPeerId leader = RaftPeerId.valueOf(heard.leader());
    if (!votes.isLeaderRefusing()) {
      if (!refuses(division, leader)) {
        return POLL_NANOS;
      }
      votes.refusedSince(heard);
    }
    List<String> followers =
        members.get().voters().stream()
            .map(Membership.Member::raftId)
            .filter(id -> !id.equals(leader.toString()))
            .sorted()
            .toList();
    int turn = followers.indexOf(division.getId().toString());
    if (turn < 0) {
      return suspectNanos;
    }
    now = System.nanoTime();
    long early =
        Math.max(heard.promiseEndNanos() - now, votes.yieldsUntilNanos() - now)
            + MARGIN_NANOS
            + turn * TURN_NANOS;
    if (early > 0) {
      return early;
    }
    // A follower whose log is behind loses the pre-vote, and tries again in its next turn.
    return stand(division, heard) ? followers.size() * TURN_NANOS : POLL_NANOS;
  }

  private static boolean refuses(RaftServer.Division division, RaftPeerId leader) {
    try {
      PeerProbes.probe(division, leader);
      return false;
    } catch (IOException | RuntimeException e) {
      return PeerProbes.isUnreachable(e);
    }
  }

  /** Does what Ratis does after an election timeout, under the same lock and conditions. */
  private boolean stand(RaftServer.Division division, VoteGuard.Heard heard)
      throws ReflectiveOperationException {
    synchronized (division) {
      RoleInfoProto role = division.getInfo().getRoleInfoProto();
      if (!division.getInfo().isFollower()
          || !division.getInfo().isAlive()
          || role.getFollowerInfo().getOutstandingOp() > 0
          || !heard.equals(votes.lastHeard())
          || System.nanoTime() - votes.yieldsUntilNanos() < 0) {
        return false;
      }
      LOG.info(
          "Standing for election, because the leader refuses connections, silentMillis={}",
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heard.nanos()));
      Method stand = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
      stand.setAccessible(true);
      stand.invoke(division, /* forceStartLeaderElection= */ false);
      return true;
    }
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}

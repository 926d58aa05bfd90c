package io.cadastre.journal.raft;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How this node lets another one lead. Thread-safe. */
final class Handover {
  private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
  private static final long STEP_DOWN_MILLIS = 60_000;

  /** Longer than Ratis' own request timeout between servers (3 s). */
  private static final long GRACE_MILLIS = 4_000;

  private static final String TIMED_OUT = "TIMED_OUT";

  private final RaftServer server;
  private final RaftGroupId groupId;
  private final RaftPeerId selfId;
  private final LeaseClock lease;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();
  private volatile boolean transferring;

  Handover(RaftServer server, RaftGroupId groupId, LeaseClock lease) {
    this.server = server;
    this.groupId = groupId;
    this.selfId = server.getId();
    this.lease = lease;
  }

  /** See {@link RaftJournal#stepDown}. */
  void stepDown(String reason) {
    try {
      server
          .transferLeadershipAsync(
              new TransferLeadershipRequest(
                  clientId, selfId, groupId, callIds.incrementAndGet(), null, STEP_DOWN_MILLIS))
          .whenComplete((reply, failure) -> {
            if (failure != null) {
              LOG.warn("Cannot step down", failure);
            }
          });
    } catch (IOException e) {
      LOG.warn("Cannot step down", e);
    }
    LOG.warn("Stepping down as leader: {}", reason);
  }

  private static Membership.Member voter(Membership members, String name) {
    Membership.Member member =
        members
            .byName(name)
            .orElseThrow(() ->
                MetadataException.invalid(
                    "node",
                    "'"
                        + name
                        + "' is not a member of this cluster; expected one of "
                        + members.voters().stream().map(Membership.Member::name).toList()));
    if (!member.voter()) {
      throw MetadataException.invalid(
          "node", "'" + name + "' is a reader (a non-voting member) and cannot become the leader");
    }
    return member;
  }

  /** See {@link RaftJournal#transferLeadership}. */
  void transfer(Membership members, String node, long timeoutMillis) {
    Membership.Member target = voter(members, node);
    if (target.raftId().equals(selfId.toString())) {
      return;
    }
    synchronized (this) {
      if (transferring) {
        throw new MetadataException(ErrorCode.BUSY, "A leadership transfer is already in progress");
      }
      transferring = true;
    }
    // The target may be elected at once, without waiting for an election timeout, and the request
    // to stand may still be on its way when we have given up waiting.
    lease.suspend(timeoutMillis + GRACE_MILLIS);
    boolean done = false;
    try {
      RaftClientReply reply = requestTransfer(RaftPeerId.valueOf(target.raftId()), timeoutMillis);
      if (reply.getNotLeaderException() != null) {
        throw new MetadataException(ErrorCode.NOT_LEADER, "This master is not the leader");
      }
      if (!reply.isSuccess()) {
        LOG.warn("The leadership transfer to {} failed: {}", node, reply.getException().toString());
        throw failed(explain(reply.getException().getMessage(), node, timeoutMillis), null);
      }
      done = true;
    } catch (IOException e) {
      LOG.warn("The leadership transfer to {} failed", node, e);
      throw failed("this master is stopping or restarting. Try again", e);
    } catch (NullPointerException e) {
      // Ratis 3.3.0 throws this if the target has no log appender at this moment.
      throw failed("the leader is reconnecting to " + node + ". Try again", e);
    } finally {
      if (!done) {
        clearPendingTransfer();
      }
      // A target that leads is in a later term than the request to stand, and would refuse another
      // copy of it. So this node may serve at once when leadership comes back.
      lease.suspend(done ? 0 : GRACE_MILLIS);
      transferring = false;
    }
  }

  /** Ratis never cancels a transfer's timer, which then fails whichever transfer is pending. */
  private RaftClientReply requestTransfer(RaftPeerId target, long timeoutMillis)
      throws IOException {
    long begin = System.nanoTime();
    long remaining = timeoutMillis;
    RaftClientReply reply;
    do {
      reply =
          server.transferLeadership(
              new TransferLeadershipRequest(
                  clientId, selfId, groupId, callIds.incrementAndGet(), target, remaining));
      remaining = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
    } while (remaining > 0
        && !reply.isSuccess()
        && reply.getException().getMessage().contains(TIMED_OUT));
    return reply;
  }

  private static MetadataException failed(String reason, Throwable cause) {
    return new MetadataException(
        ErrorCode.UNAVAILABLE, "The leadership transfer failed: " + reason, cause);
  }

  /** Ratis reports why a transfer failed only in the text of its exception. */
  private static String explain(String ratisMessage, String node, long timeoutMillis) {
    if (ratisMessage.contains(TIMED_OUT)) {
      return node
          + " did not become the leader within "
          + timeoutMillis
          + " ms. Check with `cadastre quorum info` that it is running and has caught up";
    }
    if (ratisMessage.contains("DIFFERENT_LEADER")) {
      return "a master other than " + node + " won the election. Try again";
    }
    if (ratisMessage.contains("reconfiguration in progress")) {
      return "a membership change is in progress. Try again when it has finished";
    }
    return "the leader cannot hand over to "
        + node
        + " now. Try again; the leader's log has the details";
  }

  /**
   * Ratis 3.3.0 keeps a transfer pending if it fails at its start: while the target's log appender
   * restarts, or if the request to the target fails immediately. Until another leader is elected,
   * it then refuses every write and every other transfer. It has no public way to clear that.
   */
  private void clearPendingTransfer() {
    try {
      Object transfers = field(server.getDivision(groupId), "transferLeadership");
      ((AtomicReference<?>) field(transfers, "pending")).set(null);
    } catch (IOException e) {
      LOG.debug("The Raft server is closed, so no transfer is pending", e);
    }
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis tracks transfers differently", e);
    }
  }

  /** See {@link RaftJournal#standNoMore}. */
  void standNoMore() {
    try {
      server.leaderElectionManagement(
          LeaderElectionManagementRequest.newPause(
              clientId, selfId, groupId, callIds.incrementAndGet()));
    } catch (IOException e) {
      LOG.warn("Cannot pause elections; this master may still become a candidate", e);
    }
  }
}

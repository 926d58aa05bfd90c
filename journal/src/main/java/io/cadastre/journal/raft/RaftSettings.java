package io.cadastre.journal.raft;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.user.TrustedUsers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the Raft node needs to know.
 *
 * @param groupId of the Raft group: the cluster id, unless the cluster was recovered
 * @param raftId what this node is called in Raft: its name, unless it joined a running cluster; see
 *     {@link Membership.Member}
 * @param storageDirectory holds the log; the caller has checked the node's identity in its parent
 * @param members the voters that a new cluster begins with, this node among them; later an address
 *     book for members whose addresses Raft does not have
 * @param electionTimeoutMin a follower that hears nothing for this long may stand for election
 * @param segmentBytes size of a log segment
 * @param preservedEntries entries kept behind a snapshot, for followers that are a little behind
 * @param holdBytes size of the log up to which it waits for members that are away
 * @param snapshotEntries take a snapshot after so many applied entries
 * @param snapshotBytes take a snapshot after so many bytes of log
 * @param snapshotInterval take a snapshot after this long, if anything was applied
 * @param fsync false only in tests: acknowledged writes can then be lost in a power cut
 * @param lease false only in tests: reads are then not linearizable
 * @param commitCap false only in tests: followers may then show what this leader does not show yet
 * @param tls between the members; empty: in clear
 * @param trusted who may call the Raft port
 */
public record RaftSettings(
    String groupId,
    String nodeName,
    String raftId,
    Path storageDirectory,
    List<ClusterMember> members,
    String bindAddress,
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    long segmentBytes,
    long preservedEntries,
    long holdBytes,
    long snapshotEntries,
    long snapshotBytes,
    Duration snapshotInterval,
    boolean fsync,
    boolean lease,
    boolean commitCap,
    Optional<ReloadingTls> tls,
    TrustedUsers trusted) {
  /** How long after its start a master assumes that a member it cannot reach is starting too. */
  public static final Duration START_GRACE = Duration.ofMinutes(2);

  /** A shorter lease would lapse in ordinary garbage collections. */
  private static final long MIN_PROMISE_MILLIS = 200;

  /** Of a node that the cluster began with. */
  public RaftSettings(
      String groupId,
      String nodeName,
      Path storageDirectory,
      List<ClusterMember> members,
      String bindAddress,
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      long segmentBytes,
      long preservedEntries,
      long holdBytes,
      long snapshotEntries,
      long snapshotBytes,
      Duration snapshotInterval,
      boolean fsync,
      boolean lease,
      boolean commitCap) {
    this(
        groupId,
        nodeName,
        nodeName,
        storageDirectory,
        members,
        bindAddress,
        electionTimeoutMin,
        electionTimeoutMax,
        segmentBytes,
        preservedEntries,
        holdBytes,
        snapshotEntries,
        snapshotBytes,
        snapshotInterval,
        fsync,
        lease,
        commitCap,
        Optional.empty(),
        TrustedUsers.ALL);
  }

  /**
   * How long this member, as a leader, asks its followers not to vote after each append. Its lease
   * is nine tenths of that.
   */
  Duration leasePromise() {
    long timeout = electionTimeoutMin.toMillis();
    return Duration.ofMillis(Math.min(timeout, Math.max(MIN_PROMISE_MILLIS, timeout * 2 / 5)));
  }

  /** Whether this node joined a running cluster: then Raft tells it who the members are. */
  boolean joins() {
    return !raftId.equals(nodeName);
  }
}

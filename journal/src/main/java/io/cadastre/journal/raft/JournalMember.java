package io.cadastre.journal.raft;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.store.RocksInodeStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * One member of the journal's Raft group, as a master operates it: lifecycle, role, membership and
 * log retention. {@link RaftJournal} implements it with Ratis. Thread-safe.
 */
public interface JournalMember extends Journal, AutoCloseable {
  /**
   * Opens the log, replays what the store lacks, and joins elections. It first waits until any
   * lease that this member granted before its restart has expired. If this fails, close the member.
   *
   * @throws MetadataException CORRUPT if the log cannot be read, UNAVAILABLE if the port is taken
   */
  void start();

  /**
   * Leaves the quorum and then stops the applier. The caller closes its services and views before,
   * and the store afterwards.
   */
  @Override
  void close();

  /** The inode store that entries are applied to. */
  RocksInodeStore store();

  /** This member's id in Raft; see {@link Membership.Member#raftId}. */
  String raftId();

  /** STARTING, FOLLOWER, CANDIDATE, LEADER or LISTENER. */
  String raftRole();

  long currentTerm();

  /**
   * The name of the leader as this node knows it now; empty during an election. No listener is
   * notified when a leader is lost, so do not cache the result.
   */
  String leader();

  /** The condition of this member. */
  MemberCondition condition();

  /** Whether this member has been far behind the leader ever since it started. */
  boolean isCatchingUp();

  /** A warning for the operator; empty unless this member's storage was rolled back. */
  Optional<String> rollbackWarning();

  /**
   * Whether this member has become a reader but still runs as a voter. It must be reopened to get
   * its new role; otherwise it would stand for election and shut down.
   */
  boolean hasLostItsVote();

  /**
   * On the leader: notifies a member immediately that an entry, already published here, is
   * committed.
   */
  void tellCommit(String raftId, long raftIndex);

  /**
   * Transfers leadership to another member and waits for it.
   *
   * @throws MetadataException UNAVAILABLE if that member did not take over in time; this node then
   *     remains the leader
   */
  void transferLeadership(String node, long timeoutMillis);

  /**
   * Keeps this node out of elections until it is reopened. Otherwise a leader that hands over
   * before it stops could win leadership back from a slow successor.
   */
  void standNoMore();

  /** Exchanges this master's fitness reports with the voters. Call this before {@link #start}. */
  void link(FitnessLink fitness);

  /**
   * Stops this leader's heartbeats and its lease for the rest of a term, so that the others elect a
   * new leader. It takes no lock, and works even if Raft's threads are stuck. Also call {@link
   * #stepDown}, which ends the calls in progress.
   */
  void renounce(long term);

  /** The Raft index of the newest entry that this member knows to be committed, or -1. */
  long committedRaftIndex();

  /** Whether the inode store was behind with flushes or compactions a moment ago. Takes no lock. */
  boolean isStoreBehind();

  /** The members according to the current Raft configuration. */
  Membership membership();

  /** The hosts of the current members and of the configured members. */
  Set<String> memberHosts();

  /** Every member; the leader adds the replication progress of each. */
  List<MemberInfo> members();

  /** On the leader: the other voters, and the masters that are being added. Otherwise empty. */
  List<FollowerProgress> followers();

  /**
   * On the leader: changes the members, and waits until the change is in force.
   *
   * @param before the members that the caller expects; if they differ, nothing is changed
   * @param timeoutMillis how long a new member may take to catch up
   * @throws MetadataException UNAVAILABLE if a new member does not answer; BUSY if another change
   *     is running or came first
   */
  void changeMembers(Membership before, List<Membership.Member> after, long timeoutMillis);

  default long appliedRaftIndex() {
    return engine().applied().index();
  }

  /**
   * Makes everything applied so far durable in the store, and purges the log entries that no member
   * needs any more.
   *
   * @return the Raft index up to which the store is durable
   */
  long checkpoint();

  /** The index of the latest snapshot, or -1. */
  long snapshotIndex();

  /** The first index that is still in the log. */
  long logStartIndex();

  /**
   * Sets the listener that is notified, repeatedly, while the leader has purged entries that this
   * member needs. It receives the index that a checkpoint must contain, and must not block. Call
   * this before {@link #start}. Without a listener, the process halts.
   */
  void onBehind(LongConsumer listener);

  /**
   * Keeps the log for a member that is fetching a checkpoint, until that member has caught up.
   *
   * @param index the first entry that the member needs
   */
  void fetching(String member, long index, int percent);

  /**
   * Writes a log segment that holds one entry.
   *
   * @return false if the log no longer has that entry
   */
  boolean copyEntry(long index, Path file) throws IOException;

  /**
   * The cluster time of the first applied entry at or after an index that is still in the log;
   * empty if there is none. May read from the disk.
   */
  OptionalLong writtenMillis(long from);

  /**
   * Applied entries for the archive, in order.
   *
   * @param from the index of the first entry
   * @param maxBytes an approximate limit; at least one entry is returned
   * @return an empty list if there is nothing new, or if the first entry was purged
   */
  List<ArchivedEntry> applied(long from, long maxBytes) throws IOException;

  /**
   * Keeps entries in the log until they are archived, up to a size. Call this before {@link
   * #start}.
   *
   * @param isDiskShort whether the log must be purged regardless
   */
  void waitForArchive(long maxBytes, BooleanSupplier isDiskShort);

  /** Records that the archive has all entries up to this Raft index. */
  void archived(long index);

  /** Whether unarchived entries fill half of the size that is kept for them. Reads the disk. */
  boolean isArchiveBacklogHigh();

  /**
   * Lets the log that is retained for other members follow the inode store and the disk.
   *
   * @param wantedBytes for unreachable members, if it exceeds {@link RaftSettings#holdBytes}
   * @param spareDiskBytes by how much the log may grow; negative if it should shrink
   */
  void scaleLogHold(LongSupplier wantedBytes, LongSupplier spareDiskBytes);

  /**
   * One member, as this node sees it.
   *
   * @param fetchingPercent how much of a checkpoint it has; empty if it fetches none
   * @param condition as the member reported it last; known only on the leader
   */
  record MemberInfo(
      Membership.Member member,
      long commitIndex,
      long matchIndex,
      long lastContactMillis,
      OptionalInt fetchingPercent,
      MemberCondition condition) {}
}

package io.cadastre.journal.raft;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/**
 * Decides, without a request, whether this leader is certain that no other member leads. That is so
 * if a majority has accepted appends that were <em>sent</em> less than nine tenths of the
 * <em>promise</em> ago. Each append names that time, and followers neither stand for election nor
 * vote ({@link VoteGuard}) within it.
 *
 * <p>Ratis 3.3.0 has its own lease, with two flaws. It serves a read without contacting any member
 * once the lease has lapsed on an idle leader. And a follower that refuses an append, because it is
 * already in a later term, renews the lease. So the log appenders report accepted appends to this
 * class.
 *
 * <p>This is the leader lease of the Raft dissertation (Ongaro, 2014), section 6.4.1. Thread-safe;
 * a check takes a few nanoseconds.
 */
final class LeaseClock {
  private final long promiseMillis;
  private final long leaseNanos;
  private final boolean enabled;
  private final LongSupplier nanoTime;
  private volatile Followers followers = new Followers(null, new ConcurrentHashMap<>());
  private volatile long suspendedUntilNanos;
  private volatile long renouncedTerm;

  private record Followers(Object leadership, Map<String, Follower> byId) {}

  private record Follower(Supplier<Contact> contact, Acknowledged acknowledged) {}

  LeaseClock(long promiseMillis, boolean enabled) {
    this(promiseMillis, enabled, System::nanoTime);
  }

  LeaseClock(long promiseMillis, boolean enabled, LongSupplier nanoTime) {
    this.promiseMillis = promiseMillis;
    this.leaseNanos = promiseMillis * 900_000;
    this.enabled = enabled;
    this.nanoTime = nanoTime;
    this.suspendedUntilNanos = nanoTime.getAsLong() - 1;
  }

  /** When the newest append that a follower has accepted was sent. */
  final class Acknowledged {
    private final AtomicLong sentNanos = new AtomicLong(nanoTime.getAsLong() - leaseNanos);

    private Acknowledged() {}

    /** The follower has accepted an append that was sent no earlier than at this time. */
    void accepted(long sent) {
      sentNanos.accumulateAndGet(sent, (a, b) -> a - b >= 0 ? a : b);
    }

    long ageMillis() {
      return (nanoTime.getAsLong() - sentNanos.get()) / 1_000_000;
    }

    private boolean isRecent(long now) {
      return now - sentNanos.get() < leaseNanos;
    }
  }

  /** The clock for {@link Acknowledged#accepted}. */
  long nanoTime() {
    return nanoTime.getAsLong();
  }

  /** Registers a new log appender. A new leader state forgets all earlier followers. */
  Acknowledged follow(LeaderState leader, FollowerInfo follower) {
    String raftId = follower.getId().toString();
    return follow(
        leader,
        raftId,
        () ->
            new Contact(
                raftId,
                follower.getMatchIndex(),
                follower.getCommitIndex(),
                follower.getLastRpcResponseTime().elapsedTimeMs()));
  }

  /**
   * Starts to track a follower's acknowledgments.
   *
   * @param leadership identifies one term of leading; a new object forgets all earlier followers
   */
  synchronized Acknowledged follow(Object leadership, String raftId, Supplier<Contact> contact) {
    if (followers.leadership() != leadership) {
      followers = new Followers(leadership, new ConcurrentHashMap<>());
    }
    Acknowledged acknowledged = new Acknowledged();
    followers.byId().put(raftId, new Follower(contact, acknowledged));
    return acknowledged;
  }

  /**
   * Invalidates the lease for this long, because the target of a leadership transfer may be elected
   * immediately.
   */
  void suspend(long millis) {
    suspendedUntilNanos = nanoTime.getAsLong() + millis * 1_000_000;
  }

  /** Ends the lease of a term for good. The log appenders send nothing more in that term. */
  void renounce(long term) {
    renouncedTerm = term;
  }

  boolean isRenounced(long term) {
    return term != 0 && term == renouncedTerm;
  }

  boolean isSuspended(long nowNanos) {
    return nowNanos - suspendedUntilNanos < 0;
  }

  /**
   * Whether the lease is valid now: a majority of the voters has accepted recently sent appends.
   *
   * @param self this leader, which counts if it is a voter
   */
  boolean isValid(Membership members, String self) {
    if (!enabled) {
      return true;
    }
    long now = nanoTime.getAsLong();
    if (isSuspended(now)) {
      return false;
    }
    Map<String, Follower> known = followers.byId();
    return members.isMajority(id -> id.equals(self) || hasAccepted(known, id, now));
  }

  /**
   * Whether this member leads and holds the lease of that same term. The term is read again after
   * the lease: a thread that slept through an election must not pass with the lease of a later
   * term, in which this member has not caught up.
   *
   * @param leadingTerm the term in which this member leads, or 0
   */
  boolean mayServe(LongSupplier leadingTerm, Supplier<Membership> members, String self) {
    long term = leadingTerm.getAsLong();
    return term != 0
        && !isRenounced(term)
        && isValid(members.get(), self)
        && leadingTerm.getAsLong() == term;
  }

  private static boolean hasAccepted(Map<String, Follower> known, String id, long now) {
    Follower follower = known.get(id);
    return follower != null && follower.acknowledged().isRecent(now);
  }

  long promiseMillis() {
    return promiseMillis;
  }

  /** What the leader knows of one follower. */
  record Contact(String raftId, long matchIndex, long commitIndex, long lastContactMillis) {}

  List<Contact> contacts() {
    return followers.byId().values().stream().map(follower -> follower.contact().get()).toList();
  }
}

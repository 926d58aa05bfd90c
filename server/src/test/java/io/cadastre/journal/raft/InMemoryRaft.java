package io.cadastre.journal.raft;

import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.raft.Journal.SubmitException;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.proto.JournalEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One member of a small Raft (Ongaro, 2014) with fixed members and no log compaction. It drives the
 * applier, the role manager and the lease as {@link MetadataStateMachine} and the log appenders do
 * for Ratis. Messages are calls of the {@code on} methods. Thread-safe.
 */
final class InMemoryRaft {
  private static final int MAX_ENTRIES_PER_APPEND = 64;

  enum Role {
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  /** What survives a restart. */
  static final class Disk {
    private final List<Entry> log = new ArrayList<>();
    private long term;
    private String votedFor = "";
  }

  /** An entry without a payload begins a term. */
  static final class Entry {
    final long term;
    final byte[] payload;

    Entry(long term, byte[] payload) {
      this.term = term;
      this.payload = payload;
    }

    JournalEntry decode() {
      try {
        return EntryCodec.decode(payload);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private record Append(
      String leader,
      long term,
      int previous,
      long previousTerm,
      List<Entry> entries,
      int commit,
      long sentNanos) {}

  private record Submitted(PendingEntry pending, CompletableFuture<Void> outcome) {}

  private static final class Follower {
    int next;
    int match = -1;
    long answeredNanos = System.nanoTime();
    LeaseClock.Acknowledged acknowledged;
  }

  private final InMemoryGroup group;
  private final RaftSettings settings;
  private final Disk disk;
  private final ApplyEngine engine;
  private final RoleManager roles;
  private final LeaseClock lease;
  private final String self;
  private final Membership members;
  private final List<String> others;
  private final Set<String> votes = new HashSet<>();
  private final Map<String, Follower> followers = new TreeMap<>();
  private final Map<Integer, Submitted> submitted = new TreeMap<>();
  private volatile Role role = Role.FOLLOWER;
  private volatile String leader = "";
  private String successor = "";
  private boolean standsForElection = true;
  private boolean closed;
  private int commit;
  private long heardNanos;
  private long electionNanos;

  InMemoryRaft(
      InMemoryGroup group,
      RaftSettings settings,
      ApplyEngine engine,
      RoleManager roles,
      LeaseClock lease) {
    this.group = group;
    this.settings = settings;
    this.disk = group.disk(settings.storageDirectory());
    this.engine = engine;
    this.roles = roles;
    this.lease = lease;
    this.self = settings.nodeName();
    this.members = Membership.first(settings.members());
    this.others = members.names().stream().filter(name -> !name.equals(self)).toList();
    this.commit = (int) engine.applied().index();
  }

  synchronized void start() {
    group.joined(self, this);
    // Before its restart this member may have renewed a lease, so it neither votes nor stands yet.
    heardLeader();
    if (others.isEmpty()) {
      stand(false);
    }
  }

  synchronized void close() {
    group.left(self);
    closed = true;
    follow(disk.term);
  }

  Membership members() {
    return members;
  }

  Role role() {
    return role;
  }

  String leader() {
    return leader;
  }

  synchronized long term() {
    return disk.term;
  }

  synchronized Entry entry(long index) {
    return disk.log.get((int) index);
  }

  synchronized void standNoMore() {
    standsForElection = false;
  }

  /** Sends heartbeats and checks timeouts; call it a few times per election timeout. */
  synchronized void tick() {
    long now = System.nanoTime();
    if (role != Role.LEADER) {
      if (now - electionNanos >= 0) {
        stand(false);
      }
      return;
    }
    long limit = settings.electionTimeoutMax().toNanos();
    if (members.isMajority(
        id -> id.equals(self) || now - followers.get(id).answeredNanos < limit)) {
      others.forEach(this::replicate);
    } else {
      stepDown();
    }
  }

  synchronized void stepDown() {
    if (role == Role.LEADER) {
      follow(disk.term);
    }
  }

  /** Refuses new entries and has this member stand once it has caught up; "" ends the transfer. */
  synchronized void transferTo(String member) {
    successor = role == Role.LEADER ? member : "";
    replicate(successor);
  }

  synchronized CompletableFuture<Void> submit(PendingEntry pending) {
    if (role != Role.LEADER || !successor.isEmpty()) {
      // Like Ratis, which promises "not in the log" only while it steps down.
      return CompletableFuture.failedFuture(notLeader(role == Role.LEADER));
    }
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    submitted.put(last() + 1, new Submitted(pending, outcome));
    append(EntryCodec.encode(pending.entry()));
    return outcome;
  }

  private SubmitException notLeader(boolean certainlyNotInLog) {
    return new SubmitException(certainlyNotInLog, new IOException(self + " is not the leader"));
  }

  private int last() {
    return disk.log.size() - 1;
  }

  private long termAt(int index) {
    return index < 0 ? 0 : disk.log.get(index).term;
  }

  private void heardLeader() {
    heardNanos = System.nanoTime();
    postponeElection();
  }

  private void postponeElection() {
    long min = settings.electionTimeoutMin().toNanos();
    long spread = settings.electionTimeoutMax().toNanos() - min;
    electionNanos = System.nanoTime() + min + ThreadLocalRandom.current().nextLong(spread + 1);
  }

  private void follow(long term) {
    boolean led = role == Role.LEADER;
    role = Role.FOLLOWER;
    leader = "";
    successor = "";
    followers.clear();
    if (term > disk.term) {
      disk.term = term;
      disk.votedFor = "";
    }
    if (led) {
      postponeElection();
      roles.notLeader(disk.term);
      List<Submitted> lost = List.copyOf(submitted.values());
      submitted.clear();
      lost.forEach(entry -> entry.outcome().completeExceptionally(notLeader(false)));
    }
  }

  private void stand(boolean transferred) {
    if (closed || !standsForElection) {
      return;
    }
    follow(disk.term + 1);
    role = Role.CANDIDATE;
    disk.votedFor = self;
    votes.clear();
    postponeElection();
    long term = disk.term;
    int last = last();
    long lastTerm = termAt(last);
    for (String other : others) {
      group.send(self, other, peer -> peer.onVoteRequest(self, term, last, lastTerm, transferred));
    }
    onVote(self, term);
  }

  private synchronized void onVoteRequest(
      String candidate, long term, int last, long lastTerm, boolean transferred) {
    boolean hasLeader =
        role == Role.LEADER
            || System.nanoTime() - heardNanos < settings.electionTimeoutMin().toNanos();
    if (closed || term < disk.term || (hasLeader && !transferred)) {
      return;
    }
    if (term > disk.term) {
      follow(term);
    }
    boolean upToDate = lastTerm > termAt(last()) || (lastTerm == termAt(last()) && last >= last());
    if (upToDate && (disk.votedFor.isEmpty() || disk.votedFor.equals(candidate))) {
      disk.votedFor = candidate;
      postponeElection();
      group.send(self, candidate, peer -> peer.onVote(self, term));
    }
  }

  private synchronized void onVote(String voter, long term) {
    if (role == Role.CANDIDATE && term == disk.term) {
      votes.add(voter);
      if (members.isMajority(votes::contains)) {
        lead();
      }
    }
  }

  private synchronized void onTimeoutNow(long term) {
    if (role == Role.FOLLOWER && term == disk.term) {
      stand(true);
    }
  }

  private void lead() {
    role = Role.LEADER;
    leader = self;
    Object leadership = new Object();
    for (String other : others) {
      Follower follower = new Follower();
      follower.next = last() + 1;
      follower.acknowledged = lease.follow(leadership, other, () -> contact(other, follower));
      followers.put(other, follower);
    }
    roles.leaderChanged(self, disk.term);
    append(null);
  }

  private static LeaseClock.Contact contact(String name, Follower follower) {
    long silentMillis = (System.nanoTime() - follower.answeredNanos) / 1_000_000;
    return new LeaseClock.Contact(name, follower.match, follower.match, silentMillis);
  }

  private void append(byte[] payload) {
    disk.log.add(new Entry(disk.term, payload));
    others.forEach(this::replicate);
    advanceCommit();
  }

  /** Sends a follower its next entries, or a heartbeat. Does nothing unless this member leads. */
  synchronized void replicate(String name) {
    Follower follower = followers.get(name);
    if (follower == null) {
      return;
    }
    int from = follower.next;
    follower.next = Math.min(last() + 1, from + MAX_ENTRIES_PER_APPEND);
    Append append =
        new Append(
            self,
            disk.term,
            from - 1,
            termAt(from - 1),
            List.copyOf(disk.log.subList(from, follower.next)),
            settings.commitCap() ? (int) engine.applied().index() : commit,
            lease.nanoTime());
    group.send(self, name, peer -> peer.onAppend(append));
  }

  private synchronized void onAppend(Append append) {
    if (closed) {
      return;
    }
    boolean accepted = append.term() >= disk.term;
    if (accepted && (append.term() > disk.term || !leader.equals(append.leader()))) {
      follow(append.term());
      leader = append.leader();
      roles.leaderChanged(leader, disk.term);
    }
    if (accepted) {
      heardLeader();
    }
    boolean matches =
        accepted
            && append.previous() <= last()
            && termAt(append.previous()) == append.previousTerm();
    int index = matches ? store(append) : commit;
    long term = disk.term;
    group.send(
        self, append.leader(), peer -> peer.onAppendReply(self, term, append, matches, index));
  }

  /** Returns the index of the last entry that is now known to match the leader's log. */
  private int store(Append append) {
    int index = append.previous();
    for (Entry entry : append.entries()) {
      index++;
      if (index <= last() && termAt(index) != entry.term) {
        disk.log.subList(index, disk.log.size()).clear();
      }
      if (index > last()) {
        disk.log.add(entry);
      }
    }
    commitUpTo(Math.min(append.commit(), index));
    return index;
  }

  private synchronized void onAppendReply(
      String name, long term, Append append, boolean matches, int index) {
    if (term > disk.term) {
      follow(term);
    }
    if (role != Role.LEADER || append.term() != disk.term) {
      return;
    }
    Follower follower = followers.get(name);
    follower.answeredNanos = System.nanoTime();
    follower.acknowledged.accepted(append.sentNanos());
    if (matches) {
      follower.match = Math.max(follower.match, index);
      advanceCommit();
    } else {
      follower.next = Math.max(follower.match, index) + 1;
    }
    if (follower.next <= last()) {
      replicate(name);
    } else if (name.equals(successor) && follower.match == last()) {
      group.send(self, name, peer -> peer.onTimeoutNow(term));
    }
  }

  private void advanceCommit() {
    for (int index = last(); index > commit && termAt(index) == disk.term; index--) {
      int candidate = index;
      if (members.isMajority(id -> id.equals(self) || followers.get(id).match >= candidate)) {
        commitUpTo(candidate);
      }
    }
  }

  private void commitUpTo(int index) {
    while (commit < index && engine.isRunning()) {
      commit++;
      Entry entry = disk.log.get(commit);
      Submitted own = submitted.remove(commit);
      if (own != null) {
        engine
            .apply(entry.term, commit, own.pending().entry(), own.pending())
            .thenRun(() -> own.outcome().complete(null));
      } else if (entry.payload != null) {
        engine.apply(entry.term, commit, entry.decode(), null);
      } else {
        engine.advance(entry.term, commit);
        if (role == Role.LEADER && entry.term == disk.term) {
          engine.afterAll(() -> roles.leaderReady(entry.term));
        }
      }
    }
  }
}

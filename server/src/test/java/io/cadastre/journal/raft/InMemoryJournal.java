package io.cadastre.journal.raft;

import com.google.protobuf.ByteString;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.store.RocksInodeStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A journal whose log is in memory ({@link InMemoryRaft}), over the real applier and RocksDB. The
 * log is never purged and the members never change, so tests of checkpoints, membership and offline
 * tools need Ratis. Thread-safe.
 */
final class InMemoryJournal implements JournalMember {
  private static final int TICKS_PER_ELECTION_TIMEOUT = 3;
  private static final long TRANSFER_POLL_NANOS = 5_000_000;

  /** As in {@link Handover}: a request to stand may arrive after the transfer has timed out. */
  private static final long TRANSFER_GRACE_MILLIS = 4_000;

  private final RaftSettings settings;
  private final RocksInodeStore store;
  private final ApplyEngine engine;
  private final RoleManager roles;
  private final LeaseClock lease;
  private final InMemoryRaft raft;
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, new ThreadPoolExecutor.DiscardPolicy());
  private volatile long snapshotIndex;

  InMemoryJournal(
      InMemoryGroup group,
      RaftSettings settings,
      RocksInodeStore store,
      ApplyMetrics metrics,
      LeadershipListener listener,
      FatalHandler fatal,
      TermFence fence) {
    this.settings = settings;
    this.store = store;
    this.engine =
        new ApplyEngine(
            store,
            settings.nodeName(),
            metrics,
            cause -> fatal.halt("The journal cannot be applied to the inode store", cause),
            fence);
    this.roles = new RoleManager(settings.nodeName(), listener, fatal);
    this.lease = new LeaseClock(settings.electionTimeoutMin().toMillis(), settings.lease());
    this.raft = new InMemoryRaft(group, settings, engine, roles, lease);
    this.snapshotIndex = engine.applied().index();
  }

  @Override
  public void start() {
    raft.start();
    long period = settings.electionTimeoutMin().toNanos() / TICKS_PER_ELECTION_TIMEOUT;
    timer.scheduleWithFixedDelay(raft::tick, period, period, TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    raft.close();
    timer.shutdownNow();
    roles.close();
    engine.close();
  }

  @Override
  public CompletableFuture<Void> submit(PendingEntry pending) {
    return raft.submit(pending);
  }

  @Override
  public ApplyEngine engine() {
    return engine;
  }

  @Override
  public RocksInodeStore store() {
    return store;
  }

  @Override
  public long leadingTerm() {
    return roles.leadingTerm();
  }

  @Override
  public boolean mayServe() {
    return lease.mayServe(roles::leadingTerm, this::membership, raftId());
  }

  @Override
  public void stepDown(String reason) {
    timer.execute(raft::stepDown);
  }

  @Override
  public void transferLeadership(String node, long timeoutMillis) {
    if (raft.role() != InMemoryRaft.Role.LEADER) {
      throw new MetadataException(ErrorCode.NOT_LEADER, "This master is not the leader");
    }
    if (node.equals(raftId())) {
      return;
    }
    lease.suspend(timeoutMillis + TRANSFER_GRACE_MILLIS);
    raft.transferTo(node);
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while ((leader().isEmpty() || leader().equals(raftId()))
        && System.nanoTime() - deadline < 0
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(TRANSFER_POLL_NANOS);
    }
    boolean done = leader().equals(node);
    raft.transferTo("");
    lease.suspend(done ? 0 : TRANSFER_GRACE_MILLIS);
    if (!done) {
      throw new MetadataException(ErrorCode.UNAVAILABLE, "The leadership transfer failed");
    }
  }

  @Override
  public void standNoMore() {
    raft.standNoMore();
  }

  @Override
  public void tellCommit(String raftId, long raftIndex) {
    raft.replicate(raftId);
  }

  @Override
  public String raftId() {
    return settings.nodeName();
  }

  @Override
  public String raftRole() {
    return raft.role().name();
  }

  @Override
  public long currentTerm() {
    return raft.term();
  }

  @Override
  public String leader() {
    return raft.leader();
  }

  @Override
  public MemberCondition condition() {
    return MemberCondition.HEALTHY;
  }

  @Override
  public Optional<String> rollbackWarning() {
    return Optional.empty();
  }

  @Override
  public boolean isCatchingUp() {
    return false;
  }

  @Override
  public boolean hasLostItsVote() {
    return false;
  }

  @Override
  public Membership membership() {
    return raft.members();
  }

  @Override
  public Set<String> memberHosts() {
    return membership().all().stream()
        .map(member -> member.place().host())
        .collect(Collectors.toSet());
  }

  @Override
  public List<MemberInfo> members() {
    return membership().all().stream().map(this::info).toList();
  }

  private MemberInfo info(Membership.Member member) {
    long own = appliedRaftIndex();
    LeaseClock.Contact contact =
        lease.contacts().stream()
            .filter(known -> leadingTerm() != 0 && known.raftId().equals(member.raftId()))
            .findFirst()
            .orElse(new LeaseClock.Contact(member.raftId(), own, own, 0));
    return new MemberInfo(
        member,
        contact.commitIndex(),
        contact.matchIndex(),
        contact.lastContactMillis(),
        OptionalInt.empty(),
        MemberCondition.HEALTHY);
  }

  @Override
  public void changeMembers(Membership before, List<Membership.Member> after, long timeoutMillis) {
    throw new UnsupportedOperationException("Changing members needs Ratis");
  }

  @Override
  public long checkpoint() {
    long applied = appliedRaftIndex();
    store.sync();
    snapshotIndex = applied;
    return applied;
  }

  @Override
  public long snapshotIndex() {
    return snapshotIndex;
  }

  @Override
  public long logStartIndex() {
    return 0;
  }

  @Override
  public boolean copyEntry(long index, Path file) {
    throw new UnsupportedOperationException("Transferring a checkpoint needs Ratis");
  }

  @Override
  public OptionalLong writtenMillis(long from) {
    return LongStream.rangeClosed(Math.max(0, from), appliedRaftIndex())
        .mapToObj(raft::entry)
        .filter(entry -> entry.payload != null)
        .mapToLong(entry -> entry.decode().getClusterMillis())
        .findFirst();
  }

  @Override
  public List<ArchivedEntry> applied(long from, long maxBytes) {
    List<ArchivedEntry> entries = new ArrayList<>();
    long bytes = 0;
    for (long index = from; index <= appliedRaftIndex() && bytes < maxBytes; index++) {
      InMemoryRaft.Entry entry = raft.entry(index);
      ArchivedEntry.Builder archived =
          ArchivedEntry.newBuilder().setTerm(entry.term).setIndex(index);
      if (entry.payload != null) {
        archived.setRecords(ByteString.copyFrom(entry.payload));
        bytes += entry.payload.length;
      } else if (index > 0) {
        archived.setPreviousTerm(raft.entry(index - 1).term);
      }
      entries.add(archived.build());
    }
    return entries;
  }

  // The log is never purged, so no member falls behind it and nothing needs to hold it back.

  @Override
  public void onBehind(LongConsumer listener) {}

  @Override
  public void fetching(String member, long index, int percent) {}

  @Override
  public void waitForArchive(long maxBytes, BooleanSupplier isDiskShort) {}

  @Override
  public void archived(long index) {}

  @Override
  public boolean isArchiveBacklogHigh() {
    return false;
  }

  @Override
  public void scaleLogHold(LongSupplier wantedBytes, LongSupplier spareDiskBytes) {}

  @Override
  public List<FollowerProgress> followers() {
    return lease.contacts().stream()
        .filter(contact -> leadingTerm() != 0)
        .map(contact ->
            new FollowerProgress(
                contact.raftId(), contact.matchIndex(), false, contact.lastContactMillis()))
        .toList();
  }

  /** Small stores never wait for a compaction. */
  // No reports are exchanged, so a master never finds a fitter voter.

  @Override
  public void link(FitnessLink fitness) {}

  @Override
  public void renounce(long term) {
    throw new UnsupportedOperationException("A handover for fitness needs Ratis");
  }

  @Override
  public long committedRaftIndex() {
    return appliedRaftIndex();
  }

  @Override
  public boolean isStoreBehind() {
    return false;
  }
}

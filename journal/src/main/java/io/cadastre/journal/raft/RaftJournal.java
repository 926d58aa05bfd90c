package io.cadastre.journal.raft;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.raft.storage.LogCheck;
import io.cadastre.journal.raft.storage.StoreCheck;
import io.cadastre.journal.raft.storage.StoredMembers;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.store.RocksInodeStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link JournalMember} on Apache Ratis. It owns the Raft server and the apply engine, starts and
 * closes them, and reports this member's state. Thread-safe.
 *
 * <p>{@link RaftServerFactory} builds the server, {@link RaftRequests} appends entries, {@link
 * RaftLogReader} reads them, and {@link Handover} transfers leadership. {@link LogHold} and {@link
 * ArchiveHold} delay the purging of the log.
 */
public final class RaftJournal implements JournalMember {
  private static final Logger LOG = LoggerFactory.getLogger(RaftJournal.class);

  private final RaftSettings settings;
  private final Membership first;
  private final RocksInodeStore store;
  private final ApplyEngine engine;
  private final RoleManager roles;
  private final LeaseClock lease;
  private final VoteGuard votes;
  private final PunctualElection punctual;
  private final CommitNews news = new CommitNews();
  private final MetadataStateMachine stateMachine;
  private final RaftServer server;
  private final RaftGroupId groupId;
  private final RaftPeerId selfId;
  private final RaftServerFactory factory;
  private final RaftRequests requests;
  private final AtomicLong appliedBytes = new AtomicLong();
  private final SnapshotTrigger trigger;
  private final VoterConnections connections;
  private final ReaderRemoval removal;
  private final Handover handover;
  private final PeerExchange peers;
  private final LogHold hold;
  private final ArchiveHold archive;
  private volatile LongConsumer behind;
  private final UnreachableServices unreachable = new UnreachableServices();
  private volatile RaftServer.Division division;
  private volatile InForce inForce;

  private record InForce(RaftConfiguration configuration, Membership members) {}

  /**
   * Builds the member; {@link #start()} starts it. The caller owns the inode store, and closes it
   * after this journal.
   *
   * @throws MetadataException CORRUPT if the inode store and the log do not match, or the log
   *     cannot be read; UNSUPPORTED if a newer release wrote the store
   */
  public RaftJournal(
      RaftSettings settings,
      RocksInodeStore store,
      ApplyMetrics applyMetrics,
      LeadershipListener listener,
      FatalHandler fatal) {
    this(settings, store, applyMetrics, listener, fatal, new TermFence());
  }

  /**
   * Builds the member with the given term fence.
   *
   * @throws MetadataException as the other constructor does
   */
  public RaftJournal(
      RaftSettings settings,
      RocksInodeStore store,
      ApplyMetrics applyMetrics,
      LeadershipListener listener,
      FatalHandler fatal,
      TermFence fence) {
    this.settings = settings;
    this.store = store;
    this.groupId = RaftGroupId.valueOf(UUID.fromString(settings.groupId()));
    this.selfId = RaftPeerId.valueOf(settings.raftId());
    this.factory = new RaftServerFactory(settings, groupId, selfId);
    this.first = Membership.first(settings.members());
    if (first.byName(settings.nodeName()).isEmpty()) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT, "This master is not a member of the cluster")
          .with("name", settings.nodeName());
    }
    StoreCheck.check(store, settings.groupId());
    noteMembers();
    this.hold = new LogHold(settings.storageDirectory(), groupId.getUuid(), settings.holdBytes());
    this.archive = new ArchiveHold(hold);
    this.behind =
        index ->
            fatal.halt(
                "This master is so far behind that the leader no longer has the log entries that it"
                    + " needs",
                null);
    this.engine =
        new ApplyEngine(
            store,
            settings.nodeName(),
            countingBytes(applyMetrics),
            cause -> fatal.halt(notApplied(), cause),
            fence);
    this.roles = new RoleManager(settings.nodeName(), listener, fatal);
    this.lease = new LeaseClock(settings.leasePromise().toMillis(), settings.lease());
    this.votes = new VoteGuard(settings);
    this.punctual = new PunctualElection(settings, votes, this::membership);
    this.stateMachine =
        new MetadataStateMachine(
            this::membership,
            store,
            engine,
            roles,
            applyMetrics,
            hold,
            archive,
            index -> behind.accept(index),
            fatal);
    this.trigger = new SnapshotTrigger(this, settings);
    boolean built = false;
    try {
      this.peers = new PeerExchange(settings, this::membership, engine::applied, fatal);
      LogCheck.check(settings.storageDirectory(), groupId.getUuid(), engine.applied());
      this.server = factory.build(first, stateMachine, parameters());
      this.requests = new RaftRequests(server, groupId, selfId);
      this.connections = new VoterConnections(server, groupId, this::membership, peers);
      this.removal = new ReaderRemoval(peers::isLeaderSilent, fatal);
      this.handover = new Handover(server, groupId, lease);
      built = true;
    } catch (MetadataException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw factory.cannotStart(e);
    } finally {
      if (!built) {
        trigger.close();
        roles.close();
        engine.close();
        unreachable.close();
      }
    }
  }

  /** Also adds the bytes of each batch to {@link #appliedBytes()}. */
  private ApplyMetrics countingBytes(ApplyMetrics applyMetrics) {
    return new ApplyMetrics() {
      @Override
      public void batch(int entries, int operations, long bytes, long nanos) {
        appliedBytes.addAndGet(bytes);
        applyMetrics.batch(entries, operations, bytes, nanos);
      }

      @Override
      public void fenced() {
        applyMetrics.fenced();
      }
    };
  }

  private void noteMembers() {
    try {
      StoredMembers.complete(store, settings.storageDirectory(), groupId.getUuid());
    } catch (IOException e) {
      throw factory.cannotStart(e);
    }
  }

  /** Names the index, which `quorum recover --skip-entry` needs. */
  private String notApplied() {
    return "The journal cannot be applied to the inode store, at entry " + engine.stoppedAt();
  }

  @Override
  public Set<String> memberHosts() {
    Set<String> hosts = new HashSet<>();
    settings.members().forEach(member -> hosts.add(member.host()));
    membership().all().forEach(member -> hosts.add(member.place().host()));
    return hosts;
  }

  /** Whether a member's vote and log are in this directory. */
  public static boolean hasLog(Path directory) {
    return RaftServerFactory.hasLog(directory);
  }

  /** Passes Cadastre's guards and TLS to the network layer of Ratis. */
  private Parameters parameters() {
    Parameters parameters = new Parameters();
    CadastreRpcType.wire(parameters, lease, news, peers, votes);
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (builder, types) ->
            unreachable.customize(TrustedConnections.require(settings.trusted(), builder), types));
    settings.tls().ifPresent(tls -> MemberTls.wire(parameters, tls, this::memberHosts));
    return parameters;
  }

  @Override
  public void start() {
    try {
      RestartDelay.await(settings.storageDirectory(), settings.electionTimeoutMin());
      server.start();
      division = server.getDivision(groupId);
    } catch (IOException | RuntimeException e) {
      throw factory.cannotStart(e);
    }
    trigger.start();
    connections.start();
    punctual.start(division);
    removal.start(division);
    peers.start(() -> store.backlog().isHigh());
    EarlyElection.ifSoleVoter(division, membership());
  }

  /** Starts the first election immediately. For a new cluster whose members are all running. */
  public void startFirstElection() {
    EarlyElection.ifNewCluster(division);
  }

  /**
   * Whether a leadership transfer keeps this member from serving; see {@link LeaseClock#suspend}.
   */
  boolean isLeaseSuspended() {
    return lease.isSuspended(lease.nanoTime());
  }

  /** The Raft ids of the other voters to which this member has an open connection. */
  Set<String> connectedVoters() {
    return connections.connected();
  }

  @Override
  public Membership membership() {
    RaftServer.Division started = division;
    if (started == null) {
      return first;
    }
    RaftConfiguration configuration = started.getRaftConf();
    if (configuration.getAllPeers().isEmpty()) {
      // A joining member has not received the configuration yet.
      return first;
    }
    InForce known = inForce;
    if (known == null || known.configuration() != configuration) {
      known = new InForce(configuration, Membership.of(configuration, settings.members()));
      inForce = known;
    }
    return known.members();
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
  public String leader() {
    RaftPeerId leader = division == null ? null : division.getInfo().getLeaderId();
    if (leader == null || (division.getInfo().isListener() && peers.isLeaderSilent())) {
      return "";
    }
    return leader.equals(selfId) && lease.isRenounced(currentTerm())
        ? ""
        : Membership.nameOf(leader.toString());
  }

  @Override
  public MemberCondition condition() {
    return peers.condition();
  }

  @Override
  public boolean isCatchingUp() {
    return peers.isCatchingUp();
  }

  @Override
  public Optional<String> rollbackWarning() {
    return peers.warning();
  }

  @Override
  public long currentTerm() {
    return division == null ? 0 : division.getInfo().getCurrentTerm();
  }

  @Override
  public String raftRole() {
    return division == null ? "STARTING" : division.getInfo().getCurrentRole().name();
  }

  @Override
  public boolean hasLostItsVote() {
    if (division == null || division.getInfo().getCurrentRole() != RaftPeerRole.FOLLOWER) {
      return false;
    }
    // A removed reader may still be among the previous readers. No restart gives it that role.
    RaftConfiguration configuration = division.getRaftConf();
    return configuration.getPeer(selfId, RaftPeerRole.FOLLOWER) == null
        && configuration.getCurrentPeers(RaftPeerRole.LISTENER).stream()
            .anyMatch(reader -> reader.getId().equals(selfId));
  }

  @Override
  public boolean mayServe() {
    return division != null
        && lease.mayServe(roles::leadingTerm, this::membership, selfId.toString());
  }

  @Override
  public void tellCommit(String raftId, long raftIndex) {
    news.tell(raftId, raftIndex);
  }

  @Override
  public String raftId() {
    return selfId.toString();
  }

  @Override
  public CompletableFuture<Void> submit(PendingEntry pending) {
    return requests.submit(pending);
  }

  @Override
  public void stepDown(String reason) {
    long term = currentTerm();
    if (lease.isRenounced(term)) {
      // Ratis may be unable to report it.
      roles.notLeader(term);
    }
    handover.stepDown(reason);
  }

  @Override
  public void link(FitnessLink fitness) {
    peers.link(fitness);
  }

  @Override
  public void renounce(long term) {
    lease.renounce(term);
  }

  @Override
  public long committedRaftIndex() {
    return division == null ? -1 : division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public boolean isStoreBehind() {
    return peers.isStoreBehind();
  }

  /** Initializes protobuf's reflection in Ratis, which first needs it when the leader changes. */
  public static void preload() {
    String entry = LogEntryProto.newBuilder().setTerm(1).build().toString();
    LOG.debug("Formatted a sample log entry: {}", entry);
  }

  @Override
  public void transferLeadership(String node, long timeoutMillis) {
    handover.transfer(membership(), node, timeoutMillis);
  }

  @Override
  public void standNoMore() {
    handover.standNoMore();
  }

  @Override
  public void changeMembers(Membership before, List<Membership.Member> after, long timeoutMillis) {
    new Reconfiguration(server, division, this::stepDown).change(before, after, timeoutMillis);
  }

  @Override
  public long checkpoint() {
    requests.takeSnapshot();
    return stateMachine.snapshotIndex();
  }

  @Override
  public long snapshotIndex() {
    return stateMachine.snapshotIndex();
  }

  /** Bytes written to the store since the start. */
  public long appliedBytes() {
    return appliedBytes.get();
  }

  @Override
  public long logStartIndex() {
    return division == null ? 0 : division.getRaftLog().getStartIndex();
  }

  @Override
  public void onBehind(LongConsumer listener) {
    behind = listener;
  }

  @Override
  public boolean copyEntry(long index, Path file) throws IOException {
    return division != null && logReader().copyEntry(index, file);
  }

  @Override
  public OptionalLong writtenMillis(long from) {
    return division == null
        ? OptionalLong.empty()
        : logReader().writtenMillis(from, appliedRaftIndex());
  }

  @Override
  public List<ArchivedEntry> applied(long from, long maxBytes) throws IOException {
    long end = appliedRaftIndex();
    return from > end ? List.of() : logReader().entries(from, end, maxBytes);
  }

  private RaftLogReader logReader() {
    return new RaftLogReader(division.getRaftLog());
  }

  @Override
  public void waitForArchive(long maxBytes, BooleanSupplier isDiskShort) {
    archive.begin(maxBytes, isDiskShort);
  }

  @Override
  public void archived(long index) {
    archive.archived(index);
  }

  @Override
  public boolean isArchiveBacklogHigh() {
    return archive.isHalfFull();
  }

  @Override
  public void scaleLogHold(LongSupplier wantedBytes, LongSupplier spareDiskBytes) {
    hold.scale(wantedBytes, spareDiskBytes);
  }

  @Override
  public void fetching(String member, long index, int percent) {
    hold.fetching(member, index, percent);
  }

  /** Whether the log exceeds the size that it may retain for unreachable members. */
  boolean isLogFull() {
    return hold.isFull(settings.segmentBytes());
  }

  @Override
  public List<MemberInfo> members() {
    List<LeaseClock.Contact> contacts = roles.leadingTerm() == 0 ? List.of() : lease.contacts();
    List<MemberInfo> infos = new ArrayList<>();
    for (Membership.Member member : membership().all()) {
      long commit =
          division == null ? -1 : PurgeLimit.commitOf(member.raftId(), division.getCommitInfos());
      LeaseClock.Contact contact =
          contacts.stream()
              .filter(c -> c.raftId().equals(member.raftId()))
              .findFirst()
              .orElse(null);
      infos.add(
          new MemberInfo(
              member,
              commit,
              contact == null ? commit : contact.matchIndex(),
              contact == null ? 0 : contact.lastContactMillis(),
              hold.percent(member.name()),
              contact == null ? MemberCondition.HEALTHY : peers.conditionOf(member.raftId())));
    }
    return infos;
  }

  @Override
  public List<FollowerProgress> followers() {
    if (roles.leadingTerm() == 0) {
      return List.of();
    }
    Set<String> readers = new HashSet<>();
    for (Membership.Member member : membership().all()) {
      if (!member.voter()) {
        readers.add(member.raftId());
      }
    }
    return lease.contacts().stream()
        .filter(contact -> !readers.contains(contact.raftId()))
        .map(peers::progressOf)
        .toList();
  }

  @Override
  public void close() {
    trigger.close();
    punctual.close();
    connections.close();
    removal.close();
    stateMachine.closing();
    try {
      server.close();
    } catch (IOException e) {
      LOG.warn("Cannot close Raft cleanly", e);
    }
    peers.close();
    RestartDelay.closed(settings.storageDirectory());
    roles.close();
    engine.close();
    unreachable.close();
  }
}

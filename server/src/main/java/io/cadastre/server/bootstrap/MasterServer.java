package io.cadastre.server.bootstrap;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.time.TimeSource;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.token.TokenTable;
import io.cadastre.core.user.TrustedUsers;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.server.api.activity.CallActivity;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.Authenticator;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.CredentialExpiryMonitor;
import io.cadastre.server.api.call.ExpiringTokens;
import io.cadastre.server.api.call.GroupMapping;
import io.cadastre.server.api.call.IssuedTokens;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.api.http.routes.ApiSources;
import io.cadastre.server.api.http.routes.ClusterWarnings;
import io.cadastre.server.api.rpc.AdminGrpcService;
import io.cadastre.server.api.rpc.EpochGrpcService;
import io.cadastre.server.api.rpc.EpochGuard;
import io.cadastre.server.api.rpc.MetadataGrpcService;
import io.cadastre.server.api.rpc.RpcServer;
import io.cadastre.server.api.rpc.TopGrpcService;
import io.cadastre.server.api.rpc.TopLinks;
import io.cadastre.server.api.top.ClusterTop;
import io.cadastre.server.cluster.fitness.Fitness;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.DiskWatch;
import io.cadastre.server.cluster.quorum.FollowerLag;
import io.cadastre.server.cluster.quorum.FormatRaiser;
import io.cadastre.server.cluster.quorum.MasterHosts;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.cluster.quorum.MemberChanges;
import io.cadastre.server.cluster.quorum.MemberFormats;
import io.cadastre.server.cluster.quorum.MemberInfos;
import io.cadastre.server.cluster.quorum.MemberMetrics;
import io.cadastre.server.cluster.quorum.RaftQuorum;
import io.cadastre.server.cluster.quorum.StateCheckService;
import io.cadastre.server.cluster.quorum.TimeRepair;
import io.cadastre.server.cluster.upgrade.Migration;
import io.cadastre.server.namespace.MountStates;
import io.cadastre.server.namespace.balance.ClientReports;
import io.cadastre.server.namespace.listing.ListViews;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.BackPressure;
import io.cadastre.server.state.admission.Limit;
import io.cadastre.server.state.mount.MountWatcher;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.plugin.StorePlugins;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One master. Wires all components through their constructors, and starts and stops them in order.
 */
public final class MasterServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MasterServer.class);
  private static final long SWEEP_MILLIS = 50;
  private final OpenResources opened = new OpenResources();
  private final MasterExecutors executors;
  private final JournalMember journal;
  private final MasterRole role;
  private final ListViews views;
  private final MountedFileSystems mounted;
  private final RpcServer rpc;
  private final HostPort rpcAddress;
  private final HttpParts http;
  private final MemberInfos others;
  private final MasterStatus status;
  private final MemberFormats formats;
  private final FormatRaiser raiser;
  private final Migration migration;
  private final Metrics metrics = new Metrics();
  private final UnreadBytes unread =
      new UnreadBytes(MemoryBudget.ofProcess().bytes(MemoryBound.UNREAD_RESPONSES));
  private final BackPressure backPressure = new BackPressure(TimeSource.system(), metrics);
  private final Optional<ReloadingTls> tls;
  private final TrustedUsers trusted;
  private final Optional<IssuedTokens> issued;
  private final ExpiringTokens expiring = new ExpiringTokens(this::tokens, TimeSource.system());
  private final GroupMapping groups;
  private final Dialer dialer;
  private final StorageParts storage;
  private final StateCheckService checks;
  private final BackupParts backups;
  private final DiskWatch disk;
  private final AuditLog audit;
  private final Fitness fitness;
  private final ReplicaParts replica;
  private final RaftQuorum quorum;
  private final MemberMetrics memberMetrics;
  private final CheckpointParts checkpoints;
  private final ClusterParts clusters;
  private final EpochParts epochs;
  private final TopLinks peers;
  private final BalanceParts balances;
  private final MountStates mountStates;
  private final FatalHandler fatal;
  private final AtomicBoolean ends = new AtomicBoolean();
  private volatile Consumer<String> again = this::haltToOpenAgain;
  private ClusterTop top;
  private ClusterWarnings clusterWarnings;

  /**
   * Opens the storage and wires the components; {@link #start()} starts them.
   *
   * @throws MetadataException if the configuration, the storage or its identity does not allow a
   *     start
   */
  public MasterServer(Configuration configuration, FatalHandler fatal) {
    this(
        configuration,
        fatal,
        StorePlugins.installed(configuration.get(ConfigKeys.UFS_PLUGINS_DIR)),
        Failpoints.parse(configuration.get(ConfigKeys.TEST_FAILPOINTS)));
  }

  /**
   * Like the first constructor, with these kinds of store and these failpoints.
   *
   * @throws MetadataException if the master cannot start
   */
  public MasterServer(
      Configuration configuration,
      FatalHandler fatal,
      UnderFileSystems storeTypes,
      Failpoints failpoints) {
    this(
        configuration,
        fatal,
        storeTypes,
        failpoints,
        DiskWatch.spaceOf(configuration.get(ConfigKeys.MASTER_STORAGE_DIR)),
        MasterParts.DEFAULT);
  }

  /**
   * Like the previous constructor, with this source for the disk's free bytes.
   *
   * @throws MetadataException if the master cannot start
   */
  public MasterServer(
      Configuration configuration,
      FatalHandler fatal,
      UnderFileSystems storeTypes,
      Failpoints failpoints,
      LongSupplier diskSpace) {
    this(configuration, fatal, storeTypes, failpoints, diskSpace, MasterParts.DEFAULT);
  }

  /**
   * Like the first constructor, with these parts.
   *
   * @throws MetadataException if the master cannot start
   */
  MasterServer(
      Configuration configuration,
      FatalHandler fatal,
      UnderFileSystems storeTypes,
      Failpoints failpoints,
      LongSupplier diskSpace,
      MasterParts parts) {
    this.fatal = fatal;
    String name = configuration.get(ConfigKeys.MASTER_NAME);
    ClusterMembers members = configuration.get(ConfigKeys.CLUSTER_MEMBERS);
    ClusterMember self = self(name, members);
    tls = TlsFiles.of(configuration).map(ReloadingTls::ofServer);
    trusted = Authenticator.trustedUsers(configuration);
    dialer = new Dialer(tls);
    try {
      groups = opened.add(new GroupMapping(configuration, name));
      executors = opened.add(executors(configuration, name));
      storage = StorageParts.open(configuration, name, parts.journals(), fatal, opened);
      issued = IssuedTokens.of(configuration, name).map(opened::add);
      disk = disk(configuration, diskSpace);
      JournalParts following =
          JournalParts.of(
              configuration, members, storage, tls, trusted, metrics, fatal, failpoints, parts);
      journal = opened.add(following.journal());
      role = following.role();
      peers = new TopLinks(storage.groupId(), journal::membership, dialer);
      balances = BalanceParts.of(configuration, storage, peers, metrics);
      UfsParts ufs = ufs(configuration, storeTypes, failpoints);
      mounted = opened.add(ufs.mounted());
      ChangeParts changes =
          ChangeParts.of(configuration, following.cache(), ufs, executors, failpoints);
      SyncParts syncs = syncs(configuration, ufs, changes, failpoints);
      checkpoints =
          opened.add(
              CheckpointParts.of(
                  configuration, storage, journal, disk, dialer, metrics, this::fetched));
      checks = opened.add(stateChecks(name));
      backups = backups(configuration, storeTypes, ufs);
      opened.add(backups::close);
      others = new MemberInfos(name, storage.groupId(), journal::membership, dialer);
      epochs = new EpochParts(self, members, storage, journal, dialer, fatal);
      opened.add(epochs.watch());
      audit = opened.add(audit(configuration, name));
      fitness = opened.add(fitness(configuration, following, parts));
      migration = migration(configuration, parts);
      status = status(configuration, name, parts.formatLevel(), syncs);
      formats = new MemberFormats(others, parts.formatLevel(), status::uptimeMillis);
      raiser = new FormatRaiser(role::require, formats, mayRaise(configuration));
      haltIfDifferent(name, fatal);
      replica = replica(configuration, following, changes, syncs, failpoints);
      opened.add(replica.link()::close);
      clusters =
          ClusterParts.of(
              configuration, storage, following, syncs, replica, executors, dialer, metrics);
      opened.add(clusters.links()::close);
      NamespaceParts namespace = namespace(configuration, following, ufs, changes, syncs);
      mountStates = namespace.mounts();
      views = opened.add(namespace.views());
      quorum = new RaftQuorum(journal, role, name, fitness::isLessFit);
      wire(configuration, parts, leaderWork(configuration, ufs, changes, syncs));
      opened.add(role::notLeading);
      rpc = opened.add(rpc(configuration, self, namespace));
      rpcAddress = new HostPort(configuration.get(ConfigKeys.MASTER_BIND_ADDRESS), self.rpcPort());
      http = opened.add(new HttpParts(configuration, self, tls, unread));
      memberMetrics =
          MasterMetrics.register(metrics, status, journal, role, following.cache(), views, disk);
      MemoryGauges.register(configuration, metrics, following, mounted, unread);
    } catch (RuntimeException | Error e) {
      opened.close();
      throw e;
    }
  }

  private SyncParts syncs(
      Configuration configuration, UfsParts ufs, ChangeParts changes, Failpoints failpoints) {
    SyncParts syncs =
        SyncParts.of(
            configuration,
            ufs,
            changes,
            balances,
            executors,
            metrics,
            disk::checkWrite,
            failpoints);
    syncs.follow(journal);
    return syncs;
  }

  private AuditLog audit(Configuration configuration, String name) {
    return new AuditLog(
        name, new CallActivity(name, CallActivity.Settings.of(configuration)), metrics);
  }

  private Fitness fitness(Configuration configuration, JournalParts following, MasterParts parts) {
    return FitnessParts.of(
        configuration,
        storage,
        following,
        checkpoints,
        disk,
        executors,
        audit,
        mounted,
        timeout -> replica.link().responds(timeout),
        parts.clusterTime(),
        fatal,
        metrics);
  }

  private ReplicaParts replica(
      Configuration configuration,
      JournalParts following,
      ChangeParts changes,
      SyncParts syncs,
      Failpoints failpoints) {
    return ReplicaParts.of(
        configuration,
        storage,
        following,
        migration,
        changes,
        syncs,
        executors,
        dialer,
        metrics,
        failpoints);
  }

  private List<LeaderTask> leaderWork(
      Configuration configuration, UfsParts ufs, ChangeParts changes, SyncParts syncs) {
    return LeaderWork.of(
        configuration,
        ufs,
        changes,
        syncs,
        others,
        quorum,
        backups,
        clusters,
        balances,
        metrics,
        formats,
        raiser);
  }

  private Migration migration(Configuration configuration, MasterParts parts) {
    return new Migration(journal, others, parts.migrationLevel(), mayRaise(configuration), metrics);
  }

  private static boolean mayRaise(Configuration configuration) {
    return configuration.get(ConfigKeys.JOURNAL_FORMAT_RAISE);
  }

  private UfsParts ufs(
      Configuration configuration, UnderFileSystems storeTypes, Failpoints failpoints) {
    return UfsParts.of(
        configuration, storeTypes, storage, executors, balances.own(), metrics, failpoints);
  }

  private BackupParts backups(
      Configuration configuration, UnderFileSystems storeTypes, UfsParts ufs) {
    return BackupParts.of(
        configuration,
        storeTypes,
        ufs.deadline(),
        storage,
        journal,
        checks,
        disk::isLow,
        dialer,
        metrics);
  }

  private NamespaceParts namespace(
      Configuration configuration,
      JournalParts following,
      UfsParts ufs,
      ChangeParts changes,
      SyncParts syncs) {
    return NamespaceParts.of(
        configuration,
        following,
        replica.reads(),
        ufs,
        changes,
        syncs,
        balances,
        peers,
        fitness,
        executors,
        metrics);
  }

  private void wire(Configuration configuration, MasterParts parts, List<LeaderTask> work) {
    journal
        .engine()
        .addListener(new MountWatcher(journal, this::follow, executors.timer, executors.admin));
    FollowerLag lag = new FollowerLag();
    backPressure.watch(BackPressure.Cause.COMPACTION, () -> journal.store().backlog().isHigh());
    backPressure.watch(
        BackPressure.Cause.FOLLOWER,
        () -> lag.isBehind(journal.appliedRaftIndex(), journal.followers(), System.nanoTime()));
    backPressure.watch(BackPressure.Cause.ARCHIVE, backups.archiver()::isFarBehind);
    role.wire(
        new LeadershipOpener(
                journal,
                configuration,
                executors,
                storage.clusterId(),
                metrics,
                disk::checkWrite,
                backPressure,
                parts.withClusterTime(fitness.agreedTime()),
                fatal)
            ::open,
        migration::runBefore,
        work,
        journal);
  }

  private void follow(MountTable mounts) {
    mounted.retain(mounts);
    fitness.follow(mounts);
    balances.own().follow(mounts);
    mounts
        .all()
        .forEach(mount ->
            mountStates.publish(metrics, journal::view, migration::isPending, mount.path()));
  }

  private static MasterExecutors executors(Configuration configuration, String name) {
    return new MasterExecutors(
        name,
        configuration.get(ConfigKeys.PLANNER_THREADS),
        configuration.get(ConfigKeys.UFS_THREADS),
        configuration.get(ConfigKeys.SYNC_UFS_PREFETCH_POOL_SIZE));
  }

  private DiskWatch disk(Configuration configuration, LongSupplier space) {
    return new DiskWatch(
        storage.directory().path(),
        DiskWatch.minimum(configuration, storage.store()::bytes),
        space);
  }

  private StateCheckService stateChecks(String name) {
    try (AppliedView view = journal.view()) {
      return new StateCheckService(name, view.stateIndex(), journal::membership, role, dialer);
    }
  }

  private MasterStatus status(
      Configuration configuration, String name, int formatLevel, SyncParts syncs) {
    return new MasterStatus(
        storage.clusterId(),
        storage.groupId(),
        name,
        configuration.get(ConfigKeys.LEADER_PREFERENCE),
        formatLevel,
        journal,
        role,
        others,
        migration,
        disk,
        fitness,
        checkpoints.fetch(),
        SettingWarnings.of(configuration),
        new CredentialExpiryMonitor(tls, issued, expiring, metrics),
        groups,
        backups,
        epochs,
        syncs.waste());
  }

  private void haltToOpenAgain(String reason) {
    fatal.halt("Restart this master: " + reason, null);
  }

  private void fetched() {
    again("a checkpoint was fetched");
  }

  private void again(String reason) {
    if (ends.compareAndSet(false, true)) {
      again.accept(reason);
    }
  }

  private static ClusterMember self(String name, ClusterMembers members) {
    return members
        .byName(name)
        .orElseThrow(() ->
            MetadataException.invalid(
                "cadastre.master.name",
                "'" + name + "' is not in cadastre.cluster.members " + members.names()));
  }

  private void haltIfDifferent(String name, FatalHandler fatal) {
    journal
        .engine()
        .addListener((changes, stateIndex) -> {
          if (changes.verdict() != null
              && changes.verdict().getDifferentNodesList().contains(name)) {
            fatal.halt(
                "This master's state differs from that of the majority (state index "
                    + changes.verdict().getIndex()
                    + "). Keep its storage for analysis, and rebuild the master; see \"Lost"
                    + " disk\" in docs/operating/recovery.md",
                null);
          }
        });
  }

  private TokenTable tokens() {
    return journal.engine().image(TokenRows.TABLE);
  }

  private RpcServer rpc(Configuration configuration, ClusterMember self, NamespaceParts namespace) {
    String name = self.name();
    MasterHosts hosts = new MasterHosts(journal::memberHosts);
    Authenticator authenticator =
        new Authenticator(
            configuration.get(ConfigKeys.SECURITY_AUTHENTICATION),
            trusted,
            issued,
            hosts::all,
            this::tokens,
            expiring::used);
    CallerResolver callers = new CallerResolver(configuration, groups, authenticator::check);
    top = new ClusterTop(name, audit, namespace.service(), callers, peers, executors.scans);
    clusterWarnings =
        new ClusterWarnings(
            name, () -> status.report(), peers::names, peers::report, TimeSource.system());
    return new RpcServer(
        new RpcServer.Settings(
            configuration.get(ConfigKeys.MASTER_BIND_ADDRESS),
            self.rpcPort(),
            name,
            storage.clusterId(),
            Admission.Settings.of(Limit.CALLS, configuration),
            configuration.get(ConfigKeys.CALL_TIMEOUT).toMillis(),
            tls,
            unread),
        new RpcServer.Services(
            namespace.service(),
            namespace.commands(),
            new AdminGrpcService(
                status,
                journal,
                checks,
                new MemberChanges(
                    role, journal, others, hosts, storage.groupId(), dialer, fitness::isStuck),
                new TimeRepair(role, journal),
                raiser,
                backups.backup(),
                executors.admin,
                callers,
                audit,
                name),
            replica.service(),
            List.of(
                checkpoints.service(),
                new TopGrpcService(top, balances.own()),
                clusters.service(audit),
                DiagnosticsParts.service(
                    configuration, storage, journal, status, metrics, callers, audit),
                new EpochGrpcService(epochs.watch())),
            List.of(new EpochGuard(epochs::epoch))),
        authenticator,
        callers,
        new MetadataGrpcService.Executors(
            executors.planner, executors.responders, executors.scans, executors.timer),
        audit,
        metrics);
  }

  /**
   * Sets the listener that is notified, once and with the reason, when this master must be closed
   * and a new one opened on its storage. By default the process halts, and its next start opens the
   * new master.
   */
  void onAgain(Consumer<String> listener) {
    again = listener;
  }

  /** Opens the ports and joins the cluster. */
  public void start() {
    boolean joins = storage.identity().joins() && journal.appliedRaftIndex() < 0;
    if (joins && journal.membership().all().size() == 1) {
      throw MetadataException.invalid(
          "cadastre.cluster.members",
          "lists only this master; to join a running cluster, it must also list masters of that"
              + " cluster");
    }
    status.warnings().forEach(warning -> LOG.warn("{}", warning.text()));
    groups.start();
    epochs.start(executors.timer);
    try (AppliedView view = journal.view()) {
      follow(view.mounts());
    }
    rpc.start();
    http.start(metrics, status, this::apiSources);
    fitness.start();
    journal.start();
    if (joins) {
      // Only a member receives the log, and a master needs a checkpoint to become a member.
      checkpoints.fetch().behind(0);
    } else if (!storage.identity().joined()) {
      storage.identity().markJoined(storage.directory().path());
    }
    opened.add(disk).start();
    executors.timer.scheduleWithFixedDelay(
        this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  private ApiSources apiSources() {
    return new ApiSources(
        storage.groupId(),
        rpc.calls(),
        status,
        replica.link(),
        top,
        clusterWarnings,
        journal::leader,
        new HttpPorts(journal::membership),
        () -> http.hostNames(journal.memberHosts()),
        () -> replica.reads().catchUp(),
        new ClientReports(balances.own(), () -> journal.engine().view()));
  }

  private void sweep() {
    try {
      Leadership leadership = role.current();
      if (leadership != null) {
        leadership.sweepDeadlines();
      }
      views.sweep();
      balances.own().advance();
      memberMetrics.update();
      replica.sweep(leadership);
      rpc.sweep();
      if (journal.hasLostItsVote()) {
        again("it became a reader");
      }
    } catch (RuntimeException e) {
      LOG.error("Cannot check deadlines and tokens", e);
    }
  }

  /** Describes the addresses on which this master listens. */
  String places() {
    return "clients on " + rpcAddress + http.address().map(at -> ", HTTP on " + at).orElse("");
  }

  /** This master's current status. */
  NodeInfo info() {
    return status.info();
  }

  /** The replicated journal; for tests that manipulate it. */
  JournalMember journal() {
    return journal;
  }

  /** Null unless this master is the leader; for tests that run a leader's task directly. */
  Leadership leadership() {
    return role.current();
  }

  /** Decides when reads may be served; for tests of which thread resumes a read. */
  ReplicaReads reads() {
    return replica.reads();
  }

  /** This master's health; for tests in the same process. */
  Health health() {
    return status.health();
  }

  /** The gate of background writes; for tests that close it. */
  BackPressure backPressure() {
    return backPressure;
  }

  /** This master's metrics; for tests in the same process. */
  Metrics metrics() {
    return metrics;
  }

  /**
   * Stops in this order: transfers leadership, refuses new calls, leaves the quorum, and closes the
   * inode store.
   */
  @Override
  public void close() {
    quorum.leave(others);
    fitness.close();
    rpc.close();
    opened.close();
  }

  /**
   * Stops and aborts every call in progress. This is the closest to a kill that is possible within
   * the process.
   */
  void closeAtOnce() {
    fitness.close();
    rpc.closeAtOnce();
    opened.close();
  }
}

package io.cadastre.server.bootstrap;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.version.Build;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ReadOnlyRow;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.record.proto.ReadOnlySwitch;
import io.cadastre.server.api.call.CredentialExpiryMonitor;
import io.cadastre.server.api.call.GroupMapping;
import io.cadastre.server.api.checkpoint.CheckpointFetch;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.api.http.HealthSource;
import io.cadastre.server.cluster.fitness.Fitness;
import io.cadastre.server.cluster.quorum.DiskWatch;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.cluster.quorum.MemberInfos;
import io.cadastre.server.cluster.quorum.NodeStatus;
import io.cadastre.server.cluster.quorum.QuorumStatus;
import io.cadastre.server.cluster.quorum.TimeRepair;
import io.cadastre.server.cluster.quorum.WarningCode;
import io.cadastre.server.cluster.upgrade.Migration;
import io.cadastre.server.namespace.balance.WasteWatch;
import io.cadastre.server.sync.event.EventStanding;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.ReadOnlyGate;
import io.cadastre.server.transaction.lock.LockSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports this master's status over gRPC and HTTP. Reads only memory; thread-safe. */
final class MasterStatus implements NodeStatus, HealthSource {
  private static final int MAX_INTENTS = 10;

  private final String clusterId;
  private final String groupId;
  private final String node;
  private final int leaderPreference;
  private final int formatLevel;
  private final JournalMember journal;
  private final MasterRole role;
  private final Migration migration;
  private final DiskWatch disk;
  private final Fitness fitness;
  private final CheckpointFetch fetch;
  private final List<HealthWarning> warnings;
  private final CredentialExpiryMonitor credentials;
  private final GroupMapping groups;
  private final BackupParts backups;
  private final EpochParts epochs;
  private final WasteWatch waste;
  private final QuorumStatus quorum;
  private final long startedMillis = System.currentTimeMillis();
  private final long startedNanos = System.nanoTime();

  /**
   * @param members queries the other members
   */
  MasterStatus(
      String clusterId,
      String groupId,
      String node,
      int leaderPreference,
      int formatLevel,
      JournalMember journal,
      MasterRole role,
      MemberInfos members,
      Migration migration,
      DiskWatch disk,
      Fitness fitness,
      CheckpointFetch fetch,
      List<HealthWarning> warnings,
      CredentialExpiryMonitor credentials,
      GroupMapping groups,
      BackupParts backups,
      EpochParts epochs,
      WasteWatch waste) {
    this.waste = waste;
    this.epochs = epochs;
    this.backups = backups;
    this.clusterId = clusterId;
    this.groupId = groupId;
    this.node = node;
    this.leaderPreference = leaderPreference;
    this.formatLevel = formatLevel;
    this.journal = journal;
    this.role = role;
    this.migration = migration;
    this.disk = disk;
    this.fitness = fitness;
    this.fetch = fetch;
    this.warnings = List.copyOf(warnings);
    this.credentials = credentials;
    this.groups = groups;
    this.quorum = new QuorumStatus(journal, role, members, this::info);
  }

  /** This master's name. */
  String node() {
    return node;
  }

  long uptimeMillis() {
    return (System.nanoTime() - startedNanos) / 1_000_000;
  }

  /** The conditions that need an operator's attention. */
  List<HealthWarning> warnings() {
    List<HealthWarning> all = new ArrayList<>(warnings);
    if (disk.isLow()) {
      all.add(
          WarningCode.DISK_LOW.warning(
              disk.reason() + ". This master refuses writes until you free disk space"));
    }
    all.addAll(fitness.warnings());
    all.addAll(WarningCode.EPOCH_CONFLICT.warnings(epochs.watch().conflicts()));
    journal.rollbackWarning().map(WarningCode.MEMBER_ROLLED_BACK::warning).ifPresent(all::add);
    if (state().equals(QuorumStatus.STALLED) && journal.condition() == MemberCondition.STALLED) {
      all.add(
          WarningCode.MEMBER_STALLED.warning(
              "This master is behind the leader and applies no entries. Check its log and its disk"));
    }
    if (!fetch.problem().isEmpty()) {
      all.add(WarningCode.SNAPSHOT_TRANSFER_FAILED.warning(fetch.problem()));
    }
    all.addAll(quorum.warnings());
    all.addAll(TimeRepair.warnings(role.current()));
    all.addAll(credentials.warnings());
    all.addAll(groups.warnings());
    all.addAll(backups.warnings());
    if (role.current() != null) {
      all.addAll(WarningCode.MOUNT_WASTEFUL.warnings(waste.warnings()));
    }
    try (AppliedView view = journal.view()) {
      if (view.image(ReadOnlyRow.TABLE).getOn()) {
        // Without the user and the reason: /health needs no authentication.
        all.add(
            WarningCode.READ_ONLY.warning(
                "The cluster has been read-only since "
                    + ReadOnlyGate.since(view.image(ReadOnlyRow.TABLE))
                    + " and refuses changes. `cadastre read-only status` shows who set that and why"));
      }
      for (EventStanding source : EventStanding.all(view)) {
        if (source.state() == EventStanding.State.FAILING) {
          all.add(WarningCode.STORE_EVENTS_FAILING.warning(source.failure(view)));
        }
        if (!source.readProblem().isEmpty()) {
          all.add(WarningCode.STORE_EVENTS_INCOMPLETE.warning(source.readProblem()));
        }
      }
    }
    return all;
  }

  @Override
  public CompletableFuture<NodeInfo> nextInfo(long waitMillis) {
    return role.news(waitMillis).thenApply(unused -> info());
  }

  @Override
  public void invitedBy(String leader) {
    fetch.invitedBy(leader);
  }

  @Override
  public void checkSuccessor(String successor) {
    fitness.checkSuccessor(successor);
  }

  private String roleName() {
    if (role.current() != null) {
      return QuorumStatus.LEADER;
    }
    String raft = journal.raftRole();
    return switch (raft) {
      case QuorumStatus.LEADER -> "LEADER_STARTING";
      case "LISTENER" -> QuorumStatus.READER;
      default -> raft;
    };
  }

  @Override
  public NodeInfo info() {
    boolean leads = role.current() != null;
    return NodeInfo.newBuilder()
        .setClusterId(clusterId)
        .setGroupId(groupId)
        .setEpoch(epoch().epoch())
        .setNode(node)
        .setRole(roleName())
        .setTerm(journal.currentTerm())
        .setAppliedIndex(stateIndex())
        .setLeader(leads ? ownAddress() : role.leaderAddress())
        .setLeaderNode(leads ? node : role.leaderName())
        .setVersion(Build.VERSION)
        .setCommit(Build.COMMIT)
        .setStartedMillis(startedMillis)
        .setUptimeMillis(uptimeMillis())
        .setSnapshotIndex(Math.max(0, journal.snapshotIndex()))
        .setPid(ProcessHandle.current().pid())
        .setFormatLevel(formatLevel)
        .setLeaderPreference(leaderPreference)
        .setRaftId(journal.raftId())
        .setState(state())
        .setFetchProblem(fetch.problem())
        .setAppliedRaftIndex(Math.max(0, journal.appliedRaftIndex()))
        .setDiskFreeBytes(disk.free())
        .setDiskUsedBytes(disk.used())
        .setWallMillis(fitness.wallMillis())
        .addAllProblems(fitness.problems())
        .build();
  }

  @Override
  public ClusterEpoch epoch() {
    return epochs.epoch();
  }

  @Override
  public long clusterMillis() {
    return role.require().clock().millis();
  }

  private String ownAddress() {
    return journal
        .membership()
        .byName(node)
        .flatMap(Membership.Member::clientAddress)
        .map(Object::toString)
        .orElse("");
  }

  private long stateIndex() {
    try (AppliedView view = journal.view()) {
      return view.stateIndex();
    }
  }

  @Override
  public QuorumInfo quorum() {
    return withEpoch(quorum.known());
  }

  @Override
  public CompletableFuture<QuorumInfo> askedQuorum() {
    return quorum.asked().thenApply(this::withEpoch);
  }

  private QuorumInfo withEpoch(QuorumInfo members) {
    return members.toBuilder()
        .setEpoch(epoch().epoch())
        .addAllConflicts(epochs.watch().conflicts())
        .build();
  }

  private String state() {
    String fetching = fetch.state();
    if (!fetching.isEmpty()) {
      return fetching;
    }
    if (role.current() != null) {
      return QuorumStatus.SERVING;
    }
    MemberCondition condition = journal.condition();
    if (condition == MemberCondition.ROLLED_BACK) {
      return QuorumStatus.ROLLED_BACK;
    }
    if (!follows()) {
      return migration.state().orElse("waiting for a leader");
    }
    if (condition == MemberCondition.STALLED || fitness.isStuck()) {
      return QuorumStatus.STALLED;
    }
    return journal.isCatchingUp()
        ? QuorumStatus.CATCHING_UP
        : migration.state().orElse(QuorumStatus.SERVING);
  }

  @Override
  public Report report() {
    Report.Builder report = Report.newBuilder();
    add(report, "master", "name", node);
    add(report, "master", "version", Build.VERSION);
    add(report, "master", "commit", Build.COMMIT);
    add(report, "master", "role", roleName());
    add(report, "master", "state", state());
    add(report, "master", "term", journal.currentTerm());
    add(report, "master", "leader", role.current() != null ? node : role.leaderName());
    add(report, "cluster", "id", clusterId);
    try (AppliedView view = journal.view()) {
      add(report, "cluster", "epoch", view.recoveryEpoch());
      add(report, "cluster", "raft group", groupId);
      add(report, "cluster", "state index", view.stateIndex());
      add(report, "cluster", "format level", view.formatLevel());
      add(report, "cluster", "format level that this master reads", formatLevel);
      add(report, "cluster", "read-only", readOnly(view.image(ReadOnlyRow.TABLE)));
      add(report, "cluster", "mounts", view.mounts().all().size());
      add(report, "cluster", "policies", view.policies().all().size());
      add(report, "cluster", "next inode id", view.nextInodeId());
      add(report, "cluster", "stored answers", view.operationCount());
    }
    add(report, "journal", "applied index", journal.appliedRaftIndex());
    add(report, "journal", "snapshot index", journal.snapshotIndex());
    add(report, "journal", "log starts at", journal.logStartIndex());
    logHolder(report);
    Leadership leadership = role.current();
    if (leadership != null) {
      LockSnapshot locks = leadership.locks().snapshot(5);
      add(report, "locks", "held", locks.locks());
      add(report, "locks", "waiting", locks.waiting());
      add(report, "stores", "changes in progress", leadership.intents().open());
      leadership.intents().unsettled().stream()
          .limit(MAX_INTENTS)
          .forEach(unsettled ->
              add(
                  report,
                  "stores",
                  "unsettled change",
                  unsettled.intent().getKind()
                      + " "
                      + unsettled.intent().getPathsList()
                      + ": "
                      + unsettled.reason()));
      add(report, "calls", "mutations in progress", leadership.inProgress());
    }
    backups.shelf().facts().forEach((name, value) -> add(report, "backups", name, value));
    add(report, "disk", "free bytes", disk.free());
    add(report, "disk", "minimum", disk.min());
    for (HealthWarning warning : warnings()) {
      report.addLines(line("warnings", "warning", warning.text()).setCode(warning.code().name()));
    }
    return report.build();
  }

  private static String readOnly(ReadOnlySwitch position) {
    return position.getOn()
        ? "on since " + ReadOnlyGate.since(position) + ", " + ReadOnlyGate.origin(position)
        : "off";
  }

  /** The log is purged only up to what every member has. Names the member that limits the purge. */
  private void logHolder(Report.Builder report) {
    List<JournalMember.MemberInfo> infos = new ArrayList<>(journal.members());
    infos.stream()
        .min(java.util.Comparator.comparingLong(JournalMember.MemberInfo::commitIndex))
        .ifPresent(slowest ->
            add(
                report,
                "journal",
                "log held by",
                slowest.member().name()
                    + (slowest.commitIndex() < 0
                        ? " (never contacted)"
                        : " (at index " + slowest.commitIndex() + ")")));
  }

  private static void add(Report.Builder report, String section, String key, Object value) {
    report.addLines(line(section, key, value));
  }

  private static ReportLine.Builder line(String section, String key, Object value) {
    return ReportLine.newBuilder().setSection(section).setKey(key).setValue(String.valueOf(value));
  }

  /** Whether this master follows a leader. */
  private boolean follows() {
    String leader = role.leaderName();
    String own = roleName();
    return (own.equals("FOLLOWER") || own.equals(QuorumStatus.READER))
        && !leader.isEmpty()
        && !leader.equals(node);
  }

  @Override
  public Health health() {
    boolean leads = role.current() != null;
    return new Health(
        node,
        clusterId,
        Build.VERSION,
        Build.COMMIT,
        !fitness.needsRestart(),
        leads || state().equals(QuorumStatus.SERVING),
        leads,
        roleName(),
        state(),
        journal.currentTerm(),
        stateIndex(),
        leads ? ownAddress() : role.leaderAddress(),
        backups.shelf().ageSeconds(),
        warnings(),
        epoch().epoch());
  }
}

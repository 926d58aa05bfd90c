package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.AwaitCluster;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.api.proto.ChangeMembersResult;
import io.cadastre.core.api.proto.CheckStateRequest;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.CheckpointRequest;
import io.cadastre.core.api.proto.CheckpointResult;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.ClusterServiceGrpc;
import io.cadastre.core.api.proto.ErrorInfo;
import io.cadastre.core.api.proto.FinalizeUpgradeRequest;
import io.cadastre.core.api.proto.FinalizeUpgradeResult;
import io.cadastre.core.api.proto.GetBackupRequest;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.api.proto.NextChange;
import io.cadastre.core.api.proto.NextChangeRequest;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumRequest;
import io.cadastre.core.api.proto.RepairTimeRequest;
import io.cadastre.core.api.proto.RepairTimeResult;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportRequest;
import io.cadastre.core.api.proto.StartBackupRequest;
import io.cadastre.core.api.proto.StateHashRequest;
import io.cadastre.core.api.proto.StateHashResult;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.core.api.proto.TransferRequest;
import io.cadastre.core.api.proto.TransferResult;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * The administrative calls of a cluster, as returned by {@link MetadataClient#admin}. Thread-safe.
 * Each method blocks for at most the call's timeout. A master is given as host:port.
 *
 * <p>A call that needs the leader finds it, and follows a change of leader. A pinned view sends the
 * call to its own master instead.
 */
public final class AdminClient {
  private static final int SPARE_MILLIS = 5_000;
  private static final long REPAIR_POLL_NANOS = Duration.ofMillis(250).toNanos();

  private final CallEngine engine;
  private final CallSettings call;
  private final AdminCalls calls;

  AdminClient(CallEngine engine, CallSettings call) {
    this.engine = engine;
    this.call = call;
    this.calls = new AdminCalls(engine, call);
  }

  /**
   * Requests the status of all masters concurrently. Each request waits at most for the probe
   * timeout, one second by default, so a frozen master causes no longer delay. It takes a second
   * more if the client is closed meanwhile.
   *
   * @return one response or error for each configured master, in the configured order
   */
  public List<NodeAnswer> nodeInfos() {
    List<CompletableFuture<NodeAnswer>> answers =
        engine.masters().configured().stream().map(engine::ask).toList();
    return answers.stream().map(CompletableFuture::join).toList();
  }

  /** Returns a client for the settings, log levels and diagnostic files of single masters. */
  public DiagnosticsClient diagnostics() {
    return new DiagnosticsClient(engine, call);
  }

  /** Returns all members as the leader sees them. */
  public QuorumInfo quorum() {
    return calls.atLeader(
        AdminServiceGrpc.getGetQuorumMethod(), QuorumRequest.getDefaultInstance(), answer -> {});
  }

  /**
   * Like {@link #quorum}, and adds each member's own report of its progress, release and disk. A
   * member that does not respond within a second is reported as unreachable.
   */
  public QuorumInfo askedQuorum() {
    return calls.atLeader(
        AdminServiceGrpc.getGetQuorumMethod(),
        QuorumRequest.newBuilder().setAskMembers(true).build(),
        answer -> {});
  }

  /** Takes a snapshot on the given master now, and purges the log before it. */
  public CheckpointResult checkpoint(String master) {
    CheckpointResult result =
        calls.at(
            engine.master(master),
            AdminServiceGrpc.getCheckpointMethod(),
            CheckpointRequest.getDefaultInstance());
    throwIf(result.hasError(), result.getError());
    return result;
  }

  /**
   * Makes all members compute their state hash at one index, and compares the hashes. If that takes
   * longer than the call's timeout, the result is INCOMPLETE and the check keeps running: see
   * {@link #resumeCheck}.
   */
  public CheckStateResult checkState() {
    return resumeCheck(0);
  }

  /** Waits again for the running check at this state index. A new leader starts a new check. */
  public CheckStateResult resumeCheck(long stateIndex) {
    return followCheck(stateIndex, Duration.ZERO);
  }

  /**
   * As {@link #resumeCheck}, but returns the progress of a running check after the given time.
   *
   * @param stateIndex 0 starts a new check
   * @param period zero waits for the call's timeout
   */
  public CheckStateResult followCheck(long stateIndex, Duration period) {
    CheckStateRequest request =
        CheckStateRequest.newBuilder()
            .setTimeoutMillis(timeoutMillis())
            .setResumeIndex(stateIndex)
            .setProgressMillis((int) Math.min(Integer.MAX_VALUE, period.toMillis()))
            .build();
    return calls.atLeader(
        AdminServiceGrpc.getCheckStateMethod(),
        request,
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Returns a master's hash for the CheckState record at a state index. It may still be PENDING.
   */
  public StateHashResult stateHash(String master, long stateIndex) {
    return calls.at(
        engine.master(master),
        AdminServiceGrpc.getGetStateHashMethod(),
        StateHashRequest.newBuilder().setIndex(stateIndex).build());
  }

  /**
   * Makes a master back up the state of the next {@link #checkState}, which the caller must start.
   * The backup then continues in the background.
   *
   * @param repository the URI of a store, or a directory on the master's machine, which is created
   *     if its parent exists
   * @param options the store's options, as for a mount
   */
  public BackupStatus startBackup(String master, String repository, Map<String, String> options) {
    return startBackup(master, repository, options, false);
  }

  /**
   * As {@link #startBackup(String, String, Map)}.
   *
   * @param initializes whether the configured repository may be empty, or another one than the
   *     cluster has used so far. The cluster then continues in that repository
   */
  public BackupStatus startBackup(
      String master, String repository, Map<String, String> options, boolean initializes) {
    BackupStatus begun =
        calls.at(
            engine.master(master),
            AdminServiceGrpc.getStartBackupMethod(),
            StartBackupRequest.newBuilder()
                .setRepository(repository)
                .putAllOptions(options)
                .setCreateDirectory(true)
                .setInitialize(initializes)
                .build());
    throwIf(begun.hasError(), begun.getError());
    return begun;
  }

  /** Returns the status of the last backup that was started on this master, including a failure. */
  public BackupStatus backup(String master) {
    return calls.at(
        engine.master(master),
        AdminServiceGrpc.getGetBackupMethod(),
        GetBackupRequest.getDefaultInstance());
  }

  /** Dates the first change after a state index, which a restore of that state would lose. */
  public NextChange nextChange(long stateIndex) {
    return calls.atLeader(
        AdminServiceGrpc.getGetNextChangeMethod(),
        NextChangeRequest.newBuilder().setStateIndex(stateIndex).build(),
        result -> throwIf(result.hasError(), result.getError()));
  }

  /** Returns a master's report about itself, as lines of text. */
  public Report report(String master) {
    return calls.at(
        engine.master(master),
        AdminServiceGrpc.getGetReportMethod(),
        ReportRequest.getDefaultInstance());
  }

  /**
   * Returns the heaviest users, clients, operations and paths of the last seconds, and the running
   * work, merged across all members. Needs no leader. For operators and superusers.
   */
  public TopReport top(TopRequest request) {
    return calls.atAny(TopServiceGrpc.getGetTopMethod(), request);
  }

  /**
   * Cancels a listing, a diff or a foreground load, on whichever master runs it.
   *
   * @param id as {@link #top} reports it, such as {@code mjx3k2a1@m1}
   * @throws io.cadastre.core.error.MetadataException NOT_FOUND if the call has ended
   */
  public void cancelCall(String id) {
    calls.atAny(
        TopServiceGrpc.getCancelCallMethod(),
        CancelCallRequest.newBuilder().setId(id).setCaller(call.caller()).build());
  }

  /** Transfers leadership to the named member, and returns when that member leads. */
  public TransferResult transferLeadership(String node) {
    TransferRequest request =
        TransferRequest.newBuilder().setNode(node).setTimeoutMillis(timeoutMillis()).build();
    return calls.atLeader(
        AdminServiceGrpc.getTransferLeadershipMethod(),
        request,
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Compares cluster time with the clocks of the leader and of this machine, and changes nothing.
   *
   * @throws MetadataException as {@link #repairTime} would
   */
  public RepairTimeResult previewTimeRepair() {
    return requestTimeRepair(true);
  }

  /**
   * Sets cluster time to the leader's clock if it is wrong, which takes an election. Returns when a
   * leader serves with the right time.
   *
   * @return the clocks before the repair
   * @throws MetadataException INVALID_ARGUMENT if the clocks of the leader and of this machine
   *     disagree; OUTCOME_UNKNOWN if the time is still wrong after the call's timeout
   */
  public RepairTimeResult repairTime() {
    long end = System.nanoTime() + call.timeout().toNanos();
    RepairTimeResult before = requestTimeRepair(false);
    while (before.getWrong() && previewTimeRepair().getWrong()) {
      if (System.nanoTime() - end >= 0) {
        throw new MetadataException(
            ErrorCode.OUTCOME_UNKNOWN,
            "The repair was accepted, but cluster time is still wrong. Check the clocks of all"
                + " masters, and repeat it");
      }
      LockSupport.parkNanos(REPAIR_POLL_NANOS);
    }
    return before;
  }

  private RepairTimeResult requestTimeRepair(boolean preview) {
    return calls.atLeader(
        AdminServiceGrpc.getRepairTimeMethod(),
        RepairTimeRequest.newBuilder()
            .setCallerMillis(System.currentTimeMillis())
            .setPreview(preview)
            .build(),
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Raises the format level now. Older releases cannot run the cluster afterwards. For superusers.
   *
   * @throws MetadataException UNSUPPORTED if a master is unreachable or runs an older release, or
   *     if the leader's configuration keeps the level
   */
  public FinalizeUpgradeResult finalizeUpgrade() {
    return calls.atLeader(
        AdminServiceGrpc.getFinalizeUpgradeMethod(),
        FinalizeUpgradeRequest.getDefaultInstance(),
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Changes the cluster's membership, or previews the change. It returns when the change is in
   * effect, or else reports what the change is waiting for; call it again in that case. Completed
   * steps are not repeated.
   */
  public ChangeMembersResult changeMembers(ChangeMembersRequest request) {
    ChangeMembersRequest first = request.toBuilder().setTimeoutMillis(timeoutMillis()).build();
    return calls.atLeader(
        AdminServiceGrpc.getChangeMembersMethod(),
        first,
        first.getPreview() ? first : first.toBuilder().setIdempotent(true).build(),
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Applies the requested change to the peer clusters, if any, and returns the state of all of
   * them.
   */
  public ClusterReport clusters(ManageRequest request) {
    ManageRequest retry = request.toBuilder().setIdempotent(true).build();
    return calls.atLeader(ClusterServiceGrpc.getManageMethod(), request, retry, answer -> {});
  }

  /**
   * Waits until this cluster has received a peer cluster's changes to shared stores, up to that
   * cluster's state index. Reads that begin afterwards show those changes.
   */
  public void awaitCluster(String cluster, long stateIndex) {
    // Shorter than the call's timeout, so that the caller receives the response.
    int patience = timeoutMillis() - Math.min(SPARE_MILLIS, timeoutMillis() / 4);
    calls.atLeader(
        ClusterServiceGrpc.getAwaitMethod(),
        AwaitCluster.newBuilder()
            .setCluster(cluster)
            .setStateIndex(stateIndex)
            .setTimeoutMillis(patience)
            .build(),
        answer -> {});
  }

  private int timeoutMillis() {
    return (int) Math.min(call.timeout().toMillis(), Integer.MAX_VALUE);
  }

  private static void throwIf(boolean failed, ErrorInfo error) {
    if (failed) {
      throw ErrorInfos.toException(error);
    }
  }
}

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
import io.cadastre.core.api.proto.GetBackupRequest;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumRequest;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of operators: {@link MetadataClient#admin}. All block, for at most the call's timeout,
 * and are safe for use by many threads. A master is host:port. Those that only the leader answers
 * find it, and go on to the next one when it changes; a pinned view asks its master instead.
 */
public final class AdminClient {
  private static final int SPARE_MILLIS = 5_000;

  private final CallEngine engine;
  private final CallSettings call;
  private final AdminCalls calls;

  AdminClient(CallEngine engine, CallSettings call) {
    this.engine = engine;
    this.call = call;
    this.calls = new AdminCalls(engine, call);
  }

  /**
   * Asks all masters at once what they are, each for at most a second (the probe timeout), so that
   * a frozen one delays nobody for longer; a second more if the client is closed meanwhile.
   *
   * @return one answer or error per configured master, in their configured order
   */
  public List<NodeAnswer> nodeInfos() {
    List<CompletableFuture<NodeAnswer>> answers =
        engine.masters().configured().stream().map(engine::ask).toList();
    return answers.stream().map(CompletableFuture::join).toList();
  }

  /** The settings, log levels and diagnostic files of single masters. */
  public DiagnosticsClient diagnostics() {
    return new DiagnosticsClient(engine, call);
  }

  /** Every member as the leader sees it. */
  public QuorumInfo quorum() {
    return calls.atLeader(
        AdminServiceGrpc.getGetQuorumMethod(), QuorumRequest.getDefaultInstance(), answer -> {});
  }

  /**
   * The same with what each member says of itself: how far it is, its release and its disk. One
   * that does not answer within a second is away.
   */
  public QuorumInfo askedQuorum() {
    return calls.atLeader(
        AdminServiceGrpc.getGetQuorumMethod(),
        QuorumRequest.newBuilder().setAskMembers(true).build(),
        answer -> {});
  }

  /** Takes a snapshot of this master's journal now and purges the log behind it. */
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
   * Has all members compute their state hash at one index, and compares them. If that takes longer
   * than the call's timeout, the result is INCOMPLETE and running: see {@link #resumeCheck}.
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
   * @param period zero waits for the call's timeout, as masters of older releases always do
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

  /** This master's hash for the CheckState record at a state index; it may be PENDING still. */
  public StateHashResult stateHash(String master, long stateIndex) {
    return calls.at(
        engine.master(master),
        AdminServiceGrpc.getGetStateHashMethod(),
        StateHashRequest.newBuilder().setIndex(stateIndex).build());
  }

  /**
   * Has a master back up the state behind the next {@link #checkState}, which the caller begins; it
   * goes on by itself then.
   *
   * @param repository URI of a store, or a directory of the master's machine, which is created if
   *     its parent exists
   * @param options of the store, as of a mount
   */
  public BackupStatus startBackup(String master, String repository, Map<String, String> options) {
    BackupStatus begun =
        calls.at(
            engine.master(master),
            AdminServiceGrpc.getStartBackupMethod(),
            StartBackupRequest.newBuilder()
                .setRepository(repository)
                .putAllOptions(options)
                .setCreateDirectory(true)
                .build());
    throwIf(begun.hasError(), begun.getError());
    return begun;
  }

  /** How the last backup that was begun at this master stands; one that failed says so. */
  public BackupStatus backup(String master) {
    return calls.at(
        engine.master(master),
        AdminServiceGrpc.getGetBackupMethod(),
        GetBackupRequest.getDefaultInstance());
  }

  /** What this master has to say of itself, line by line. */
  public Report report(String master) {
    return calls.at(
        engine.master(master),
        AdminServiceGrpc.getGetReportMethod(),
        ReportRequest.getDefaultInstance());
  }

  /**
   * The heaviest users, clients, operations and paths of the last seconds, and the running work,
   * merged across all members. Needs no leader. For operators and superusers.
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

  /** Hands leadership over to the member of this name; returns when it leads. */
  public TransferResult transferLeadership(String node) {
    TransferRequest request =
        TransferRequest.newBuilder().setNode(node).setTimeoutMillis(timeoutMillis()).build();
    return calls.atLeader(
        AdminServiceGrpc.getTransferLeadershipMethod(),
        request,
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Changes who belongs to the cluster, or says what the change would be; returns when it is in
   * force, or with what it waits for: then ask again. What is done already is left as it is.
   */
  public ChangeMembersResult changeMembers(ChangeMembersRequest request) {
    return calls.atLeader(
        AdminServiceGrpc.getChangeMembersMethod(),
        request.toBuilder().setTimeoutMillis(timeoutMillis()).build(),
        result -> throwIf(result.hasError(), result.getError()));
  }

  /**
   * Does what is asked for with the clusters that share stores, and tells how all stands; without a
   * change only that.
   */
  public ClusterReport clusters(ManageRequest request) {
    return calls.atLeader(ClusterServiceGrpc.getManageMethod(), request, answer -> {});
  }

  /**
   * Waits until what another cluster has changed in stores that both have, up to its state index,
   * is known here: reads that begin later show it.
   */
  public void awaitCluster(String cluster, long stateIndex) {
    // Less than the caller waits, so that he hears the answer.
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

package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.api.proto.ChangeMembersResult;
import io.cadastre.core.api.proto.CheckStateRequest;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.CheckpointRequest;
import io.cadastre.core.api.proto.CheckpointResult;
import io.cadastre.core.api.proto.FinalizeUpgradeRequest;
import io.cadastre.core.api.proto.FinalizeUpgradeResult;
import io.cadastre.core.api.proto.GetBackupRequest;
import io.cadastre.core.api.proto.NextChange;
import io.cadastre.core.api.proto.NextChangeRequest;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumRequest;
import io.cadastre.core.api.proto.RepairTimeRequest;
import io.cadastre.core.api.proto.RepairTimeResult;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportRequest;
import io.cadastre.core.api.proto.StartBackupRequest;
import io.cadastre.core.api.proto.StateHashRequest;
import io.cadastre.core.api.proto.StateHashResult;
import io.cadastre.core.api.proto.TransferRequest;
import io.cadastre.core.api.proto.TransferResult;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.secret.Redactor;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.cluster.backup.MemberBackup;
import io.cadastre.server.cluster.backup.MissingChanges;
import io.cadastre.server.cluster.backup.Repositories;
import io.cadastre.server.cluster.quorum.FormatRaiser;
import io.cadastre.server.cluster.quorum.MemberChanges;
import io.cadastre.server.cluster.quorum.NodeStatus;
import io.cadastre.server.cluster.quorum.StateChecks;
import io.cadastre.server.cluster.quorum.TimeRepair;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The admin service on the wire. What takes time, or changes something, runs on a small pool and
 * has an audit line, without a user: these requests do not say who calls. The rest is answered from
 * memory, on the event loop.
 */
public final class AdminGrpcService extends AdminServiceGrpc.AdminServiceImplBase {
  private static final long DEFAULT_TRANSFER_MILLIS = 10_000;
  private static final long DEFAULT_CHANGE_MILLIS = 60_000;
  private static final long DEFAULT_CHECK_MILLIS = 60_000;
  private static final long SPARE_MILLIS = 5_000;
  private static final long LONGEST_WAIT_MILLIS = 1_000;

  private final NodeStatus status;
  private final JournalMember journal;
  private final StateChecks checks;
  private final MemberChanges changes;
  private final TimeRepair time;
  private final FormatRaiser raiser;
  private final MemberBackup backup;
  private final Executor slow;
  private final CallerResolver callers;
  private final AuditLog audit;
  private final MemberChangeAudit changeAudit = new MemberChangeAudit(System::nanoTime);
  private final String node;

  /**
   * @param slow bounded pool for calls that wait for the disk or the quorum
   */
  public AdminGrpcService(
      NodeStatus status,
      JournalMember journal,
      StateChecks checks,
      MemberChanges changes,
      TimeRepair time,
      FormatRaiser raiser,
      MemberBackup backup,
      Executor slow,
      CallerResolver callers,
      AuditLog audit,
      String node) {
    this.status = status;
    this.journal = journal;
    this.checks = checks;
    this.changes = changes;
    this.time = time;
    this.raiser = raiser;
    this.backup = backup;
    this.slow = slow;
    this.callers = callers;
    this.audit = audit;
    this.node = node;
  }

  @Override
  public void getNodeInfo(NodeInfoRequest request, StreamObserver<NodeInfo> observer) {
    if (!request.getInvitedBy().isEmpty()) {
      status.invitedBy(request.getInvitedBy());
    }
    long wait = Math.min(LONGEST_WAIT_MILLIS, Integer.toUnsignedLong(request.getWaitMillis()));
    boolean authenticated = callers.isAuthenticated(AuthInterceptor.current());
    tell(
        () ->
            (wait == 0 ? CompletableFuture.completedFuture(status.info()) : status.nextInfo(wait))
                .thenApply(authenticated ? this::detailed : AdminGrpcService::forDiscovery),
        observer);
  }

  private NodeInfo detailed(NodeInfo info) {
    return info.toBuilder().setAcceptsTokens(callers.acceptsTokens()).build();
  }

  /**
   * What a client needs to choose a master and to wait for its restart. Clients do not send their
   * token when they search for the leader, so this much is public.
   */
  private static NodeInfo forDiscovery(NodeInfo info) {
    return info.toBuilder()
        .clearCommit()
        .clearPid()
        .clearFetchProblem()
        .clearProblems()
        .clearWallMillis()
        .clearUptimeMillis()
        .clearFormatLevel()
        .clearLeaderPreference()
        .clearRaftId()
        .clearSnapshotIndex()
        .clearAppliedRaftIndex()
        .clearDiskFreeBytes()
        .clearDiskUsedBytes()
        .build();
  }

  @Override
  public void getQuorum(QuorumRequest request, StreamObserver<QuorumInfo> observer) {
    tell(
        () ->
            request.getAskMembers()
                ? askedQuorum()
                : CompletableFuture.completedFuture(status.quorum()),
        observer);
  }

  private CompletableFuture<QuorumInfo> askedQuorum() {
    return status
        .askedQuorum()
        .thenCombine(
            raiser.status(Math.toIntExact(journal.engine().formatLevel())),
            (quorum, upgrade) -> quorum.toBuilder().setUpgrade(upgrade).build());
  }

  /** Sends the result of a call, or its error as a status, whether it throws or fails later. */
  static <T> void tell(Supplier<CompletableFuture<T>> call, StreamObserver<T> observer) {
    CompletableFuture<T> answer;
    try {
      answer = call.get();
    } catch (MetadataException e) {
      answer = CompletableFuture.failedFuture(e);
    }
    answer.whenComplete((info, failure) -> {
      if (failure == null) {
        observer.onNext(info);
        observer.onCompleted();
      } else {
        observer.onError(StatusMapper.toStatus(MetadataExceptions.unwrap(failure)));
      }
    });
  }

  @Override
  public void getReport(ReportRequest request, StreamObserver<Report> observer) {
    tell(() -> CompletableFuture.completedFuture(status.report()), observer);
  }

  @Override
  public void getStateHash(StateHashRequest request, StreamObserver<StateHashResult> observer) {
    tell(() -> CompletableFuture.completedFuture(checks.result(request.getIndex())), observer);
  }

  @Override
  public void checkpoint(CheckpointRequest request, StreamObserver<CheckpointResult> observer) {
    run(
        observer,
        "checkpoint",
        "",
        () -> {
          long start = System.nanoTime();
          long index = journal.checkpoint();
          return CheckpointResult.newBuilder()
              .setNode(node)
              .setIndex(index)
              .setTerm(journal.currentTerm())
              .setElapsedMillis((System.nanoTime() - start) / 1_000_000)
              .build();
        },
        error ->
            CheckpointResult.newBuilder()
                .setNode(node)
                .setError(ErrorInfos.toProto(error))
                .build());
  }

  @Override
  public void checkState(CheckStateRequest request, StreamObserver<CheckStateResult> observer) {
    long millis =
        request.getTimeoutMillis() == 0 ? DEFAULT_CHECK_MILLIS : request.getTimeoutMillis();
    run(
        observer,
        "check_state",
        "",
        () ->
            checks.follow(
                request.getResumeIndex(),
                within(millis),
                request.getProgressMillis() > 0 ? request.getProgressMillis() : millis),
        error -> CheckStateResult.newBuilder().setError(ErrorInfos.toProto(error)).build());
  }

  @Override
  public void startBackup(StartBackupRequest request, StreamObserver<BackupStatus> observer) {
    run(
        observer,
        "backup",
        "repository=" + Redactor.BY_FORM.redact(request.getRepository()),
        () ->
            backup.start(
                new Repositories.Place(request.getRepository(), request.getOptionsMap()),
                request.getCreateDirectory(),
                request.getInitialize()),
        error ->
            BackupStatus.newBuilder()
                .setNode(node)
                .setState("FAILED")
                .setError(ErrorInfos.toProto(error))
                .build());
  }

  @Override
  public void getBackup(GetBackupRequest request, StreamObserver<BackupStatus> observer) {
    tell(() -> CompletableFuture.completedFuture(backup.status()), observer);
  }

  @Override
  public void getNextChange(NextChangeRequest request, StreamObserver<NextChange> observer) {
    run(
        observer,
        "next_change",
        "index=" + request.getStateIndex(),
        () -> MissingChanges.first(journal, request.getStateIndex(), status::clusterMillis),
        error -> NextChange.newBuilder().setError(ErrorInfos.toProto(error)).build());
  }

  @Override
  public void changeMembers(
      ChangeMembersRequest request, StreamObserver<ChangeMembersResult> observer) {
    run(
        observer,
        "change_members",
        MemberChangeAudit.subject(request),
        () ->
            changes.change(
                request,
                within(
                    request.getTimeoutMillis() == 0
                        ? DEFAULT_CHANGE_MILLIS
                        : request.getTimeoutMillis())),
        error -> ChangeMembersResult.newBuilder().setError(ErrorInfos.toProto(error)).build());
  }

  @Override
  public void transferLeadership(TransferRequest request, StreamObserver<TransferResult> observer) {
    run(
        observer,
        "transfer_leadership",
        "node=" + request.getNode(),
        () -> {
          if (journal.leadingTerm() == 0) {
            throw new MetadataException(ErrorCode.NOT_LEADER, "This master is not the leader")
                .with(ErrorInfos.LEADER, status.info().getLeader());
          }
          status.checkSuccessor(request.getNode());
          long start = System.nanoTime();
          journal.transferLeadership(
              request.getNode(),
              within(
                  request.getTimeoutMillis() == 0
                      ? DEFAULT_TRANSFER_MILLIS
                      : request.getTimeoutMillis()));
          return TransferResult.newBuilder()
              .setElapsedMillis((System.nanoTime() - start) / 1_000_000)
              .build();
        },
        error -> TransferResult.newBuilder().setError(ErrorInfos.toProto(error)).build());
  }

  @Override
  public void repairTime(RepairTimeRequest request, StreamObserver<RepairTimeResult> observer) {
    run(
        observer,
        "repair_time",
        "preview=" + request.getPreview(),
        () -> time.run(request),
        error -> RepairTimeResult.newBuilder().setError(ErrorInfos.toProto(error)).build());
  }

  @Override
  public void finalizeUpgrade(
      FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResult> observer) {
    run(
        observer,
        "finalize_upgrade",
        "",
        () -> FinalizeUpgradeResult.newBuilder().setLevel(raiser.finalizeUpgrade()).build(),
        error -> FinalizeUpgradeResult.newBuilder().setError(ErrorInfos.toProto(error)).build());
  }

  /** Less than the time that the caller waits, so that it hears the answer. */
  private static long within(long callerMillis) {
    return callerMillis - Math.min(SPARE_MILLIS, callerMillis / 4);
  }

  private void write(
      Caller caller, String what, String subject, String result, Object answer, long nanos) {
    if (!(answer instanceof ChangeMembersResult change)) {
      audit.write(caller, what, subject, result, nanos);
      return;
    }
    String outcome = change.getWaitsFor().isEmpty() ? result : MemberChangeAudit.WAITING;
    if (changeAudit.isWritten(caller.user(), caller.address(), subject, outcome)) {
      audit.write(caller, what, subject, outcome, nanos);
    } else {
      audit.count(caller, what, subject, outcome, nanos);
    }
  }

  /** Work that may fail. */
  private interface Work<T> {
    T run();
  }

  private <T> void run(
      StreamObserver<T> observer,
      String what,
      String subject,
      Work<T> work,
      Function<MetadataException, T> failed) {
    Caller caller = AuditLog.somebody(AuthInterceptor.current());
    CountedCall.recorded().set(true);
    long start = System.nanoTime();
    try {
      slow.execute(() -> {
        T answer;
        String result = "OK";
        try {
          answer = work.run();
        } catch (RuntimeException e) {
          MetadataException error = MetadataExceptions.unwrap(e);
          result = error.code().name();
          answer = failed.apply(error);
        }
        write(caller, what, subject, result, answer, System.nanoTime() - start);
        observer.onNext(answer);
        observer.onCompleted();
      });
    } catch (RejectedExecutionException e) {
      audit.write(caller, what, subject, ErrorCode.BUSY.name(), System.nanoTime() - start);
      observer.onError(
          StatusMapper.toStatus(
              new MetadataException(ErrorCode.BUSY, "Too many concurrent admin calls")));
    }
  }
}

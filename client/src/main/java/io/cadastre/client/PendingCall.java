package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A logical call from its submission to its answer, over all its attempts. What is not final
 * changes on the I/O thread only.
 */
final class PendingCall<T> {
  private static final long PROGRESS_MILLIS = 1_000;

  /** So many reports of progress fit into a call's timeout, at least. */
  private static final int REPORTS_PER_TIMEOUT = 4;

  final Operation<T> operation;
  final CallSettings settings;

  /** Moves whenever a master reports that the change has advanced. */
  long deadlineNanos;

  private String progressId = "";

  final CompletableFuture<Answer<T>> future = new CompletableFuture<>();

  /** The call id within the client; 0: not admitted yet. */
  long callId;

  /** Of a mutation, from its admission on. */
  AckTracker.Entry id;

  /**
   * When its operation id was minted, by the wall clock: for each attempt anew while no earlier one
   * can have been carried out, or a call that waited for a leader for long would be too old for it.
   */
  private long mintedMillis;

  /** Where it is queued or was sent; null: it waits for a leader or for the end of a pause. */
  PipelinedConnection connection;

  /** Whether it left through the connection, which has not answered yet. */
  boolean sent;

  /** A mutation that an earlier attempt may have carried out. */
  boolean maybeExecuted;

  /** Whether any master may answer it. */
  final boolean anyMaster;

  /** Whether it is at a master for not leading: {@link Replicas} wants to know how that ends. */
  boolean atReplica;

  /** How many such masters have refused it. */
  int refusals;

  /** How often it had to wait for its turn at the leader. */
  int waits;

  int attempts;
  int storeErrors;
  MetadataException lastError;
  boolean done;

  PendingCall(Operation<T> operation, CallSettings settings, long nowNanos) {
    this.operation = operation;
    this.settings = settings;
    this.deadlineNanos = nowNanos + settings.timeout().toNanos();
    this.anyMaster = settings.anyMaster(operation.answerer());
  }

  RetryPolicy.State state() {
    return new RetryPolicy.State(
        attempts, storeErrors, settings.retries(), settings.pin() != null, maybeExecuted);
  }

  /** The attempt ended without an answer. */
  void lost() {
    maybeExecuted |= sent && operation.mutation();
    sent = false;
    connection = null;
  }

  /** Whether a master should report the progress of this call, which is then sent again. */
  boolean followsProgress() {
    return settings.retries()
        && (operation.request().hasRename()
            || operation.request().hasDelete()
            || operation.request().hasCount()
            || operation.request().hasReadFeed());
  }

  /**
   * A master has reported that the change or sync is running. If it has advanced, the timeout
   * restarts.
   */
  void running(String id, long nowNanos) {
    attempts = 0;
    storeErrors = 0;
    if (!id.equals(progressId)) {
      progressId = id;
      deadlineNanos = nowNanos + settings.timeout().toNanos();
    }
  }

  /** Asks for reports of a long sync, and resumes the wait of the last report. */
  static SyncOptions withProgress(SyncOptions sync, CallSettings settings, String progressId) {
    long millis =
        Math.max(
            1, Math.min(settings.timeout().toMillis() / REPORTS_PER_TIMEOUT, Integer.MAX_VALUE));
    return settings.retries()
        ? sync.toBuilder().setProgressMillis((int) millis).setProgressId(progressId).build()
        : sync;
  }

  /** The error of a call whose time is up. */
  MetadataException timeUp() {
    if (!operation.mutation()) {
      return CallErrors.readDeadline(lastError);
    }
    if (lastError != null
        && lastError.code() == ErrorCode.OUTCOME_UNKNOWN
        && lastError.context().containsKey(ErrorInfos.PROGRESS)) {
      return CallErrors.stalled(lastError.context().get(ErrorInfos.PROGRESS));
    }
    return sent || maybeExecuted
        ? CallErrors.outcomeUnknown(lastError)
        : CallErrors.deadline(lastError);
  }

  /**
   * The request of the next attempt.
   *
   * @param frameCaller the frame's caller, which need not be repeated
   * @param client the random half of the operation id
   * @param ackedBelow 0: not said in this request
   * @param seen the newest state that this client has seen
   */
  CallRequest request(
      long nowNanos, Caller frameCaller, long client, long ackedBelow, SeenIndex.State seen) {
    long remainingMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos));
    CallRequest.Builder request =
        operation.request().toBuilder()
            .setCallId(callId)
            .setTimeoutMillis((int) Math.min(remainingMillis, Integer.MAX_VALUE))
            .setAnyMaster(anyMaster);
    if (request.getReadLevel() == ReadLevel.SESSION) {
      request.setSessionEpoch(seen.epoch()).setSessionIndex(seen.index());
    }
    if (settings.caller() != frameCaller && !settings.caller().equals(frameCaller)) {
      request.setCaller(settings.caller());
    }
    if (request.hasCount() && followsProgress()) {
      request
          .getCountBuilder()
          .setSync(withProgress(request.getCount().getSync(), settings, progressId));
    }
    if (request.hasReadFeed() && followsProgress()) {
      request
          .getReadFeedBuilder()
          .setSync(withProgress(request.getReadFeed().getSync(), settings, progressId));
    }
    if (id != null) {
      if (!maybeExecuted) {
        mintedMillis = System.currentTimeMillis();
      }
      request
          .setOperationId(
              OperationId.newBuilder()
                  .setMintedMillis(mintedMillis)
                  .setClient(client)
                  .setSequence(id.sequence()))
          .setAckedBelow(ackedBelow)
          .setOnlyAttempt(!maybeExecuted);
      if (followsProgress()) {
        long millis = settings.timeout().toMillis() / REPORTS_PER_TIMEOUT;
        request.setProgressMillis((int) Math.max(1, Math.min(millis, PROGRESS_MILLIS)));
      }
      if (settings.changeSync().getSerializedSize() > 0) {
        request.setChangeSync(settings.changeSync());
      }
    }
    return request.build();
  }
}

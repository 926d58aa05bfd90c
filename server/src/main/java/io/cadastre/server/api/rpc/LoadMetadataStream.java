package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadMetadataRequest;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.activity.RunningCalls;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.namespace.SyncCommands;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tells a caller how a load is getting on, some times a second, and how it ended. If the caller
 * leaves, the load goes on, but a dry run ends; so does one whose caller takes nothing for as long
 * as a reader is waited for, or whose term is over. Called by the run's threads and the network's.
 */
final class LoadMetadataStream implements RunningCalls.Cancellable {
  private static final long PERIOD_MILLIS = 250;

  private final ServerCallStreamObserver<LoadMetadataProgress> client;
  private final LoadMetadataRequest request;
  private final Caller caller;
  private final String node;
  private final AuditLog audit;
  private final long patienceNanos;
  private final long startNanos = System.nanoTime();
  private final RunningCalls.Registration running;
  // Guarded by this.
  private ScheduledFuture<?> ticks;
  private SyncProgress run;
  private long takenNanos;
  private boolean over;
  private String givenUp = "";
  private MetadataException cancellation;

  /**
   * @param patience how long a reader that takes nothing holds a dry run up
   */
  LoadMetadataStream(
      ServerCallStreamObserver<LoadMetadataProgress> client,
      LoadMetadataRequest request,
      Caller caller,
      String node,
      AuditLog audit,
      Duration patience) {
    this.client = client;
    this.request = request;
    this.caller = caller;
    this.node = node;
    this.audit = audit;
    this.running = audit.activity().running().register(caller, "load", request.getPath(), this);
    this.patienceNanos = patience.toNanos();
    client.setOnCancelHandler(this::left);
  }

  synchronized void follow(SyncCommands.FollowedLoad followed, ScheduledExecutorService timer) {
    Loads.Load load = followed.load();
    run = load.progress();
    takenNanos = System.nanoTime();
    stopUnread();
    ticks =
        timer.scheduleWithFixedDelay(
            () -> tick(followed), PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    running.begin();
    load.done().whenComplete((progress, failure) -> finish(followed, failure));
  }

  @Override
  public synchronized long entries() {
    return run.entries();
  }

  @Override
  public synchronized boolean isTask() {
    return run.taskId() != 0;
  }

  @Override
  public synchronized void cancel(MetadataException reason) {
    cancellation =
        request.getDryRun()
            ? reason
            : new MetadataException(
                ErrorCode.PARTIAL, reason.getMessage() + "; the load's changes so far are kept");
    run.cancel();
  }

  private synchronized void tick(SyncCommands.FollowedLoad followed) {
    if (over) {
      return;
    }
    long now = System.nanoTime();
    if (request.getDryRun() && followed.termOver().getAsBoolean()) {
      giveUp(followed, DiffStream.termOver());
    } else if (client.isReady()) {
      takenNanos = now;
      client.onNext(message(followed).build());
    } else if (request.getDryRun() && now - takenNanos >= patienceNanos) {
      giveUp(followed, DiffStream.stoppedReader());
    }
  }

  private void giveUp(SyncCommands.FollowedLoad followed, MetadataException why) {
    over = true;
    givenUp = why.code().name();
    stopUnread();
    client.onNext(
        followed
            .report()
            .setServed(ServedAt.newBuilder().setNode(node))
            .setFinished(true)
            .setError(ErrorInfos.toProto(why))
            .build());
    client.onCompleted();
  }

  private LoadMetadataProgress.Builder message(SyncCommands.FollowedLoad followed) {
    return followed
        .report()
        .addAllDifferences(run.takeDifferences())
        .setServed(ServedAt.newBuilder().setNode(node));
  }

  private synchronized void finish(SyncCommands.FollowedLoad followed, Throwable thrown) {
    SyncProgress progress = followed.load().progress();
    ticks.cancel(false);
    running.end();
    Throwable failure = cancellation == null ? thrown : cancellation;
    if (failure == null && progress.taskId() != 0 && progress.isCancelled()) {
      failure =
          new MetadataException(
                  ErrorCode.PARTIAL, "The load was cancelled; its changes so far are kept")
              .with("task", progress.taskId());
    }
    String result = progress.isClean() ? "OK" : "PARTIAL";
    if (!givenUp.isEmpty()) {
      result = givenUp;
    } else if (failure != null) {
      result = MetadataExceptions.unwrap(failure).code().name();
    }
    audit.write(caller, "load_metadata", request.getPath(), result, System.nanoTime() - startNanos);
    if (over) {
      return;
    }
    over = true;
    LoadMetadataProgress.Builder last = message(followed).setFinished(true);
    if (failure != null) {
      last.setError(ErrorInfos.toProto(MetadataExceptions.unwrap(failure)));
    }
    client.onNext(last.build());
    client.onCompleted();
  }

  synchronized void fail(MetadataException error) {
    over = true;
    audit.write(
        caller,
        "load_metadata",
        request.getPath(),
        error.code().name(),
        System.nanoTime() - startNanos);
    // Not "finished": nothing has begun, so the client may try elsewhere.
    client.onNext(LoadMetadataProgress.newBuilder().setError(ErrorInfos.toProto(error)).build());
    client.onCompleted();
  }

  private synchronized void left() {
    if (!over && request.getDryRun()) {
      givenUp = "LEFT";
    }
    over = true;
    stopUnread();
  }

  /** What a dry run finds is of use to nobody else. */
  private void stopUnread() {
    if (over && run != null && request.getDryRun()) {
      run.cancel();
    }
  }
}

package io.cadastre.server.api.rpc;

import com.google.protobuf.TextFormat;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AwaitCluster;
import io.cadastre.core.api.proto.AwaitResult;
import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.ClusterServiceGrpc;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.namespace.crosscluster.ChangeSource;
import io.cadastre.server.namespace.crosscluster.ClusterCommands;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * What clusters that share stores ask each other, and what their operators want, on the wire. All
 * of it leaves the event loop at once; whoever waits for changes holds no thread.
 */
public final class ClusterGrpcService extends ClusterServiceGrpc.ClusterServiceImplBase {
  private final ChangeSource source;
  private final ClusterCommands commands;
  private final Supplier<String> leader;
  private final Executor reads;
  private final Executor slow;
  private final AuditLog audit;

  /**
   * @param leader address of the master that leads, or empty
   * @param reads answers who follows
   * @param slow bounded pool for what waits for the journal or another cluster
   */
  public ClusterGrpcService(
      ChangeSource source,
      ClusterCommands commands,
      Supplier<String> leader,
      Executor reads,
      Executor slow,
      AuditLog audit) {
    this.source = source;
    this.commands = commands;
    this.leader = leader;
    this.reads = reads;
    this.slow = slow;
    this.audit = audit;
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<ChangeBatch> observer) {
    answer(observer, reads, () -> source.next(request));
  }

  @Override
  public void exchange(ExchangeRequest request, StreamObserver<ExchangeResult> observer) {
    answer(observer, slow, () -> now(() -> commands.exchange(request, leader.get())));
  }

  @Override
  public void await(AwaitCluster request, StreamObserver<AwaitResult> observer) {
    answer(observer, reads, () -> commands.await(request));
  }

  @Override
  public void manage(ManageRequest request, StreamObserver<ClusterReport> observer) {
    Caller caller = AuditLog.somebody(AuthInterceptor.current());
    long start = System.nanoTime();
    AtomicBoolean recorded = CountedCall.recorded();
    answer(
        observer,
        slow,
        () ->
            now(() -> commands.manage(request))
                .whenComplete((report, failure) -> {
                  if (request.getChangeCase() != ManageRequest.ChangeCase.CHANGE_NOT_SET) {
                    String result =
                        failure == null ? "OK" : MetadataExceptions.unwrap(failure).code().name();
                    String text =
                        TextFormat.printer().emittingSingleLine(true).printToString(request).trim();
                    recorded.set(true);
                    audit.write(caller, "cross_cluster", text, result, System.nanoTime() - start);
                  }
                }));
  }

  private interface Work<T> {
    T run() throws InterruptedException;
  }

  private static <T> CompletableFuture<T> now(Work<T> work) {
    try {
      return CompletableFuture.completedFuture(work.run());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CompletableFuture.failedFuture(
          new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping"));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static <T> void answer(
      StreamObserver<T> observer, Executor executor, Supplier<CompletableFuture<T>> work) {
    try {
      executor.execute(() -> answer(observer, work));
    } catch (RejectedExecutionException e) {
      failed(observer, new MetadataException(ErrorCode.BUSY, "Too many concurrent calls"));
    }
  }

  private static <T> void answer(StreamObserver<T> observer, Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> answer;
    try {
      answer = work.get();
    } catch (RuntimeException e) {
      failed(observer, e);
      return;
    }
    answer.whenComplete((result, failure) -> {
      if (failure == null) {
        observer.onNext(result);
        observer.onCompleted();
      } else {
        failed(observer, failure);
      }
    });
  }

  private static void failed(StreamObserver<?> observer, Throwable failure) {
    observer.onError(StatusMapper.toStatus(MetadataExceptions.unwrap(failure)));
  }
}

package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.DiffPage;
import io.cadastre.core.api.proto.DiffRequest;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadMetadataRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.namespace.SyncCommands;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The gRPC metadata service. Its handlers run on the event loop, and only dispatch the work. */
public final class MetadataGrpcService {
  /** How long a dry run waits for a client that has stopped reading. */
  private static final Duration READER_PATIENCE = Duration.ofMinutes(1);

  private final Calls calls;
  private final SyncCommands commands;
  private final Executors executors;
  private final int maxOpenOfOne;

  /**
   * @param planner runs calls; bounded
   * @param responders builds responses; bounded
   * @param scans runs listings; bounded
   * @param timer runs short tasks
   */
  public record Executors(
      Executor planner, Executor responders, Executor scans, ScheduledExecutorService timer) {}

  /**
   * @param maxOpenCalls calls that may be in progress
   */
  MetadataGrpcService(Calls calls, SyncCommands commands, Executors executors, int maxOpenCalls) {
    this.calls = calls;
    this.commands = commands;
    this.executors = executors;
    this.maxOpenOfOne = Math.max(1, maxOpenCalls / 2);
  }

  ServerServiceDefinition definition() {
    MethodDescriptor<ListRequest, byte[]> list =
        MetadataServiceGrpc.getListMethod().toBuilder(
                MetadataServiceGrpc.getListMethod().getRequestMarshaller(), new RawListPage())
            .build();
    return ServerServiceDefinition.builder(
            io.grpc.ServiceDescriptor.newBuilder(MetadataServiceGrpc.SERVICE_NAME)
                .addMethod(MetadataServiceGrpc.getCallMethod())
                .addMethod(MetadataServiceGrpc.getPipelineMethod())
                .addMethod(list)
                .addMethod(MetadataServiceGrpc.getLoadMetadataMethod())
                .addMethod(MetadataServiceGrpc.getDiffMethod())
                .build())
        .addMethod(MetadataServiceGrpc.getCallMethod(), ServerCalls.asyncUnaryCall(this::call))
        .addMethod(
            MetadataServiceGrpc.getPipelineMethod(),
            ServerCalls.asyncBidiStreamingCall(this::pipeline))
        .addMethod(list, ServerCalls.asyncServerStreamingCall(this::list))
        .addMethod(
            MetadataServiceGrpc.getLoadMetadataMethod(),
            ServerCalls.asyncServerStreamingCall(this::loadMetadata))
        .addMethod(
            MetadataServiceGrpc.getDiffMethod(), ServerCalls.asyncServerStreamingCall(this::diff))
        .build();
  }

  private void call(CallRequest request, StreamObserver<CallResponse> observer) {
    UnreadResponses.chargeTo(calls.user(request.getCaller(), AuthInterceptor.current()).name());
    // gRPC accepts the handler only until this method returns, and never runs it before that.
    Permit permit =
        calls.call(
            request,
            AuthInterceptor.current(),
            response -> {
              observer.onNext(response);
              observer.onCompleted();
            });
    ((ServerCallStreamObserver<CallResponse>) observer).setOnCancelHandler(permit::cancel);
  }

  private StreamObserver<RequestFrame> pipeline(StreamObserver<ResponseFrame> observer) {
    return new PipelineStream(
        (ServerCallStreamObserver<ResponseFrame>) observer,
        calls.handler(),
        executors.planner(),
        executors.responders(),
        calls.node(),
        AuthInterceptor.current(),
        maxOpenOfOne,
        calls.admission());
  }

  private Caller caller(
      String wantedCluster, io.cadastre.core.api.proto.Caller requested, String what, String path) {
    Caller caller = calls.caller(wantedCluster, requested, AuthInterceptor.current(), what, path);
    UnreadResponses.chargeTo(caller.user());
    return caller;
  }

  private void list(ListRequest request, StreamObserver<byte[]> observer) {
    Caller caller;
    try {
      caller = caller(request.getClusterId(), request.getCaller(), "list", request.getPath());
    } catch (MetadataException e) {
      observer.onNext(ListPage.newBuilder().setError(ErrorInfos.toProto(e)).build().toByteArray());
      observer.onCompleted();
      return;
    }
    new ListStream(
            (ServerCallStreamObserver<byte[]>) observer,
            request,
            caller,
            calls.scans(caller),
            calls.audit())
        .start(() -> calls.list(request, caller));
  }

  private void loadMetadata(
      LoadMetadataRequest request, StreamObserver<LoadMetadataProgress> observer) {
    Caller caller;
    try {
      caller =
          caller(request.getClusterId(), request.getCaller(), "load_metadata", request.getPath());
    } catch (MetadataException e) {
      observer.onNext(
          LoadMetadataProgress.newBuilder()
              .setFinished(true)
              .setError(ErrorInfos.toProto(e))
              .build());
      observer.onCompleted();
      return;
    }
    LoadMetadataStream stream =
        new LoadMetadataStream(
            (ServerCallStreamObserver<LoadMetadataProgress>) observer,
            request,
            caller,
            calls.node(),
            calls.audit(),
            READER_PATIENCE);
    long deadline =
        System.nanoTime()
            + (request.getTimeoutMillis() == 0
                ? SyncContext.How.WITHOUT_END_NANOS
                : TimeUnit.MILLISECONDS.toNanos(
                    Integer.toUnsignedLong(request.getTimeoutMillis())));
    start(
        request.getPath(),
        request.getDryRun(),
        caller,
        () -> commands.loadMetadata(request, caller, deadline),
        run -> stream.follow(run, executors.timer()),
        stream::fail);
  }

  private void diff(DiffRequest request, StreamObserver<DiffPage> observer) {
    Caller caller;
    try {
      caller = caller(request.getClusterId(), request.getCaller(), "diff", request.getPath());
    } catch (MetadataException e) {
      observer.onNext(DiffPage.newBuilder().setError(ErrorInfos.toProto(e)).build());
      observer.onCompleted();
      return;
    }
    DiffStream stream =
        new DiffStream(
            (ServerCallStreamObserver<DiffPage>) observer,
            request,
            caller,
            calls.node(),
            calls.audit(),
            READER_PATIENCE);
    start(
        request.getPath(),
        true,
        caller,
        () -> commands.diff(request, caller, stream),
        stream::follow,
        stream::fail);
  }

  /** Starts a load or a comparison on a scan thread, once its permissions can be checked. */
  private void start(
      String path,
      boolean dryRun,
      Caller caller,
      Supplier<SyncCommands.FollowedLoad> command,
      Consumer<SyncCommands.FollowedLoad> follower,
      Consumer<MetadataException> failed) {
    Executor scans = calls.scans(caller);
    Consumer<Runnable> watcher = AuthInterceptor.watcher();
    CompletableFuture.completedFuture(path)
        .thenComposeAsync(top -> commands.prepare(top, dryRun, caller), scans)
        .thenRunAsync(
            () -> {
              caller.checkAgain();
              SyncCommands.FollowedLoad run = command.get();
              watcher.accept(run.accessCheck());
              follower.accept(run);
            },
            scans)
        .whenComplete((unused, failure) -> {
          if (failure != null) {
            failed.accept(MetadataExceptions.unwrap(failure));
          }
        });
  }
}

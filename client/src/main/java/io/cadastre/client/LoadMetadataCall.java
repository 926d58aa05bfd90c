package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadMetadataRequest;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** One run of {@link MetadataClient#loadMetadata}. For one thread, which blocks. */
final class LoadMetadataCall {
  /** A load may go on for days; while its master says that it leads, it is waited for. */
  private static final Duration WITHOUT_END = Duration.ofDays(365);

  private static final int PREFETCH = 4;

  /** How often a load that broke off before it became a task is sent again. */
  private static final int MAX_RESTARTS = 3;

  private static final Duration POLL_PERIOD = Duration.ofMillis(250);

  private final MetadataClient client;
  private final CallEngine engine;
  private final CallSettings call;
  private final LoadMetadataRequest request;
  private boolean begun;
  private long taskId;

  LoadMetadataCall(
      MetadataClient client,
      CallEngine engine,
      CallSettings call,
      String path,
      LoadOptions options) {
    this.client = client;
    this.engine = engine;
    this.call = call;
    this.request =
        LoadMetadataRequest.newBuilder()
            .setPath(path)
            .setCaller(call.caller())
            .setRecursive(options.recursive())
            .setForce(options.force())
            .setDryRun(options.dryRun())
            .setClusterId(engine.settings().clusterId())
            .build();
  }

  LoadMetadataProgress run(Consumer<LoadMetadataProgress> progress) {
    for (int restarts = 0; ; restarts++) {
      begun = false;
      try {
        return send(progress);
      } catch (MetadataException e) {
        if (!begun || e.advice().retry() != RetryAdvice.Retry.ELSEWHERE) {
          throw e;
        }
        // A second dry run would report its differences again.
        boolean mayContinue = call.retries() && call.pin() == null && !request.getDryRun();
        if (mayContinue && taskId != 0) {
          return awaitTask(progress);
        }
        if (!mayContinue || restarts == MAX_RESTARTS) {
          throw brokeOff(e);
        }
      }
    }
  }

  private LoadMetadataProgress send(Consumer<LoadMetadataProgress> progress) {
    try (LeaderStream<LoadMetadataRequest, LoadMetadataProgress> stream =
        new LeaderStream<>(engine, call, MetadataServiceGrpc.getLoadMetadataMethod())) {
      return stream.withRetries(
          remaining -> {
            stream.open(request, PREFETCH, remaining);
            return follow(stream, progress);
          },
          (error, allowed) -> allowed && !begun);
    }
  }

  private LoadMetadataProgress follow(
      LeaderStream<LoadMetadataRequest, LoadMetadataProgress> stream,
      Consumer<LoadMetadataProgress> progress) {
    while (true) {
      Optional<LoadMetadataProgress> received = stream.take(WITHOUT_END);
      if (received.isEmpty()) {
        throw new MetadataException(
            ErrorCode.UNAVAILABLE, "The master ended the load without a summary");
      }
      LoadMetadataProgress message = received.get();
      boolean refused = message.hasError() && !message.getFinished();
      if (!refused) {
        begun = true;
        taskId = message.getTaskId();
        engine.saw(message.getServed(), call);
        progress.accept(message);
      }
      if (message.hasError()) {
        throw ErrorInfos.toException(message.getError());
      }
      if (message.getFinished()) {
        return message;
      }
    }
  }

  /** The next leader resumes the load as a task. */
  private LoadMetadataProgress awaitTask(Consumer<LoadMetadataProgress> progress) {
    while (true) {
      LoadTask task = task();
      LoadMetadataProgress.Builder message = task.getProgress().toBuilder().setTaskId(taskId);
      if (task.hasError()) {
        message.setError(task.getError());
      } else if (task.getState().equals("CANCELLED")) {
        String text = "The load was cancelled; its changes so far are kept";
        message.setError(
            ErrorInfos.toProto(
                new MetadataException(ErrorCode.PARTIAL, text).with("task", taskId)));
      }
      progress.accept(message.build());
      if (message.hasError()) {
        throw ErrorInfos.toException(message.getError());
      }
      if (message.getFinished()) {
        return message.build();
      }
      LeaderStream.pause(POLL_PERIOD.toNanos());
    }
  }

  private LoadTask task() {
    try {
      return client.listTasks(taskId, 0).value().getTasks(0);
    } catch (MetadataException e) {
      throw new MetadataException(
              e.code(),
              "The load continues as a task, but its progress is unavailable; follow it with"
                  + " `cadastre fs sync-status --watch "
                  + taskId
                  + "`: "
                  + e.getMessage())
          .with("task", taskId);
    }
  }

  private MetadataException brokeOff(MetadataException error) {
    String remedy =
        taskId == 0 ? "run it again" : "the next leader resumes it as the task " + taskId;
    return new MetadataException(
            ErrorCode.UNAVAILABLE,
            "The load was interrupted, and its changes so far are kept; " + remedy)
        .with("last error", error.code() + ": " + error.getMessage());
  }
}

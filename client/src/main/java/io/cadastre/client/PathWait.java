package io.cadastre.client;

import io.cadastre.core.api.WaitSchedule;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * One wait for a path, which repeats a status request as {@link WaitSchedule} decides. Its steps
 * form one chain, and no thread waits between them.
 */
final class PathWait {
  private final CallEngine engine;
  private final CallSettings call;
  private final String path;
  private final WaitSchedule schedule;
  private final Consumer<MetadataException> retried;
  private final CompletableFuture<Optional<Answer<FileStatus>>> result = new CompletableFuture<>();

  PathWait(
      CallEngine engine,
      CallSettings call,
      String path,
      Duration timeout,
      Consumer<MetadataException> retried) {
    Checks.require(!timeout.isNegative(), "timeout", "0 or more expected");
    this.engine = engine;
    this.call = call;
    this.path = path;
    this.schedule = new WaitSchedule(timeout, System::nanoTime);
    this.retried = retried;
  }

  /** Starts the wait. Cancelling the future ends it. */
  CompletableFuture<Optional<Answer<FileStatus>>> start() {
    CompletableFuture<Optional<Answer<FileStatus>>> delivered = engine.forCallbacks(result);
    delivered.whenComplete((found, failure) -> result.cancel(false));
    check();
    return delivered;
  }

  /** Starts the wait, and blocks until it ends. */
  Optional<Answer<FileStatus>> run() {
    engine.refuseOnLoop();
    check();
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw (RuntimeException) e.getCause();
    } catch (InterruptedException e) {
      result.cancel(false);
      Thread.currentThread().interrupt();
      throw CallErrors.interrupted(false);
    }
  }

  private void check() {
    if (result.isDone()) {
      return;
    }
    WaitSchedule.Check check = schedule.nextCheck(Math.max(1, call.timeout().toMillis()));
    ReadOptions options = ReadOptions.DEFAULT.withSyncIntervalMillis(check.syncIntervalMillis());
    engine
        .send(
            Operation.getStatus(path, options),
            call.withTimeout(Duration.ofMillis(check.timeoutMillis())))
        .whenComplete((answer, failure) -> {
          try {
            checked(answer, (MetadataException) failure);
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
  }

  private void checked(Answer<FileStatus> answer, MetadataException failure) {
    if (failure == null && !answer.value().getIncomplete() && !answer.value().getAbandoned()) {
      result.complete(Optional.of(answer));
      return;
    }
    if (failure != null && failure.code() != ErrorCode.NOT_FOUND) {
      if (!call.retries() || engine.isClosed() || !schedule.retries(failure.code())) {
        throw failure;
      }
      retried.accept(failure);
    }
    schedule
        .nextPause()
        .ifPresentOrElse(
            pause -> engine.after(pause, this::check), () -> result.complete(Optional.empty()));
  }
}

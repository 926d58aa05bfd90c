package io.cadastre.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Control flow for futures. */
final class Async {
  private Async() {}

  static CompletableFuture<Void> done() {
    return completedFuture(null);
  }

  /** Runs a step, and turns an exception that it throws into a failed future. */
  static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> step) {
    return done().thenCompose(unused -> step.get());
  }

  static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
  }

  /** Repeats a step while it yields true, in constant stack and heap space. */
  static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> step) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    resume(step, result);
    return result;
  }

  private static void resume(
      Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> result) {
    CompletableFuture<Boolean> next;
    do {
      next = attempt(step);
    } while (next.isDone() && !next.isCompletedExceptionally() && next.join());
    next.whenComplete((again, failure) -> {
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (again) {
        resume(step, result);
      } else {
        result.complete(null);
      }
    });
  }

  static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }
}

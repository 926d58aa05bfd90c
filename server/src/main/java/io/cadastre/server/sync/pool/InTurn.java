package io.cadastre.server.sync.pool;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Starts asynchronous calls in order, a limited number at a time. Holds no thread while it waits.
 */
public final class InTurn<T, R> {
  private final List<T> items;
  private final Function<T, CompletableFuture<R>> call;
  private final List<CompletableFuture<R>> results;
  private final AtomicInteger next = new AtomicInteger();

  private InTurn(List<T> items, Function<T, CompletableFuture<R>> call) {
    this.items = items;
    this.call = call;
    this.results = items.stream().map(item -> new CompletableFuture<R>()).toList();
  }

  /**
   * Completes with the results in order, when all calls have ended. A failure stops no other call.
   */
  public static <T, R> CompletableFuture<List<CompletableFuture<R>>> ask(
      List<T> items, int atOnce, Function<T, CompletableFuture<R>> call) {
    InTurn<T, R> turns = new InTurn<>(items, call);
    IntStream.range(0, Math.min(atOnce, items.size())).forEach(lane -> turns.resume());
    return CompletableFuture.allOf(turns.results.toArray(CompletableFuture<?>[]::new))
        .handle((unused, failure) -> turns.results);
  }

  /** A loop and no recursion, because thousands of calls may complete immediately. */
  private void resume() {
    for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
      CompletableFuture<R> result = results.get(i);
      CompletableFuture<?> ended =
          CompletableFuture.completedFuture(items.get(i))
              .thenCompose(call)
              .handle((value, failure) ->
                  failure == null ? result.complete(value) : result.completeExceptionally(failure));
      if (!ended.isDone()) {
        var unused = ended.thenRun(this::resume);
        return;
      }
    }
  }
}

package io.cadastre.journal.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/** Who waits until readers see a state index. Thread-safe. */
final class IndexWaiters {
  private record Waiter(long index, CompletableFuture<Void> told) {}

  // Guarded by this.
  private final PriorityQueue<Waiter> waiting =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
  private long published;

  /** See {@link ApplyEngine#await}. */
  CompletableFuture<Void> await(long index) {
    Waiter waiter = new Waiter(index, new CompletableFuture<>());
    synchronized (this) {
      if (index <= published) {
        return CompletableFuture.completedFuture(null);
      }
      waiting.add(waiter);
    }
    // Whoever gives up is not kept.
    waiter
        .told()
        .whenComplete((unused, failure) -> {
          if (failure != null) {
            forget(waiter);
          }
        });
    return waiter.told();
  }

  private synchronized void forget(Waiter waiter) {
    waiting.remove(waiter);
  }

  /** Readers see this index; called on the apply thread. */
  void published(long index) {
    List<Waiter> due = new ArrayList<>();
    synchronized (this) {
      published = index;
      while (!waiting.isEmpty() && waiting.element().index() <= index) {
        due.add(waiting.remove());
      }
    }
    due.forEach(waiter -> waiter.told().complete(null));
  }
}

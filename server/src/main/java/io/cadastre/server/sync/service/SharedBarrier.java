package io.cadastre.server.sync.service;

import io.cadastre.ufs.spi.EventBarrier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The barrier of one event source. Reads share its requests, but never one that was sent before
 * they began. Thread-safe; never blocks.
 */
public final class SharedBarrier {
  /** After this time, reads send their own requests, which report the store's failure. */
  private static final long MAX_REQUEST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final EventBarrier source;

  // Guarded by this.
  private CompletableFuture<Long> next;
  private Runnable countNext;
  private boolean requesting;
  private long sentNanos;

  public SharedBarrier(EventBarrier source) {
    this.source = source;
  }

  /**
   * Completes with whether every change that the store had finished before this call is journaled.
   *
   * @param timeout how long to wait for the changes that are not
   * @param count runs if this caller causes a request
   */
  CompletableFuture<Boolean> pass(Duration timeout, Runnable count) {
    return newest(count)
        .thenCompose(position -> source.reach(position, timeout))
        .exceptionally(_ -> false)
        .completeOnTimeout(false, MAX_REQUEST_NANOS + timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** See {@link EventBarrier#unreported}. */
  Optional<List<String>> unreported(String path, int max) {
    return source.unreported(path, max);
  }

  private synchronized CompletableFuture<Long> newest(Runnable count) {
    if (requesting && System.nanoTime() - sentNanos > MAX_REQUEST_NANOS) {
      return CompletableFuture.failedFuture(new IllegalStateException("The store is slow"));
    }
    if (next == null) {
      next = new CompletableFuture<>();
      countNext = count;
    }
    if (!requesting) {
      requesting = true;
      sentNanos = System.nanoTime();
      Thread.ofVirtual().name("event-barrier").start(this::request);
    }
    return next;
  }

  private void request() {
    for (CompletableFuture<Long> callers = takeNext(); callers != null; callers = takeNext()) {
      try {
        callers.complete(source.newest());
      } catch (RuntimeException e) {
        callers.completeExceptionally(e);
      }
    }
  }

  private synchronized CompletableFuture<Long> takeNext() {
    CompletableFuture<Long> callers = next;
    next = null;
    requesting = callers != null;
    if (requesting) {
      sentNanos = System.nanoTime();
      countNext.run();
    }
    return callers;
  }
}

package io.cadastre.server.sync;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.SyncProgress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Callers that want the same thing share a run, but never one that has begun: it may have sent its
 * requests before the call. So the callers that arrive during a run wait for the next one, which
 * starts when this one ends. Thread-safe.
 */
final class SharedRuns {
  /**
   * What is compared.
   *
   * @param mountId the path's mount as the caller saw it; a run for one that is gone fails
   * @param options those that decide which directories are fresh enough; null to compare only
   *     permissions
   */
  record Key(
      long mountId, NamespacePath path, SyncDepth depth, boolean refresh, SyncOptions options) {}

  /**
   * When a caller began, in cluster time, and when it stops waiting, by {@link System#nanoTime}. A
   * shared run has the latest of each.
   */
  record Wait(long sinceMillis, long untilNanos) {
    private Wait and(Wait other) {
      return new Wait(
          Math.max(sinceMillis, other.sinceMillis),
          other.untilNanos - untilNanos > 0 ? other.untilNanos : untilNanos);
    }
  }

  interface Starter extends Function<Wait, CompletableFuture<SyncProgress>> {}

  private record Run(Wait callers, Starter starter, CompletableFuture<SyncProgress> outcome) {}

  // Guarded by this.
  private final Map<Key, Run> running = new HashMap<>();
  private final Map<Key, Run> next = new HashMap<>();

  /** The outcome of a run that begins after this call. */
  CompletableFuture<SyncProgress> join(Key key, Wait wait, Starter starter) {
    Run run = new Run(wait, starter, new CompletableFuture<>());
    synchronized (this) {
      if (running.putIfAbsent(key, run) != null) {
        return next.merge(
                key, run, (old, unused) -> new Run(old.callers().and(wait), starter, old.outcome()))
            .outcome();
      }
    }
    start(key, run);
    return run.outcome();
  }

  synchronized Optional<CompletableFuture<?>> running(Predicate<Key> wanted) {
    return running.keySet().stream()
        .filter(wanted)
        .findAny()
        .map(key -> running.get(key).outcome());
  }

  private void start(Key key, Run run) {
    CompletableFuture.completedFuture(run.callers())
        .thenCompose(run.starter())
        .whenComplete(
            (progress, failure) -> {
              Run following;
              synchronized (this) {
                following = running.compute(key, (unused, ended) -> next.remove(key));
              }
              // Before the callers continue, because they may take their time.
              if (following != null) {
                start(key, following);
              }
              if (failure == null) {
                run.outcome().complete(progress);
              } else {
                run.outcome().completeExceptionally(failure);
              }
            });
  }
}

package io.cadastre.server.sync.queue;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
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
public final class SharedRuns {
  /**
   * What is compared.
   *
   * @param mountId the path's mount as the caller saw it; a run for one that is gone fails
   * @param options those that decide which directories are fresh enough; null to compare only
   *     permissions
   */
  public record Key(
      long mountId,
      NamespacePath path,
      SyncDepth depth,
      SyncOptions options,
      Window window,
      long maxEntries) {
    public Key(long mountId, NamespacePath path, SyncDepth depth, SyncOptions options) {
      this(mountId, path, depth, options, Window.WHOLE, Long.MAX_VALUE);
    }
  }

  /**
   * When a caller began, in cluster time, and when it stops waiting, by {@link System#nanoTime}. A
   * shared run has the latest of each.
   */
  public record Wait(long sinceMillis, long untilNanos) {
    private Wait and(Wait other) {
      return new Wait(
          Math.max(sinceMillis, other.sinceMillis),
          other.untilNanos - untilNanos > 0 ? other.untilNanos : untilNanos);
    }
  }

  interface Starter extends Function<Wait, CompletableFuture<SyncProgress>> {}

  private record Run(
      Wait callers,
      SyncProgress progress,
      Starter starter,
      CompletableFuture<SyncProgress> outcome) {}

  // Guarded by this.
  private final Map<Key, Run> running = new HashMap<>();
  private final Map<Key, Run> next = new HashMap<>();

  /**
   * The outcome of a run that begins after this call.
   *
   * @param progress that of the run which the starter starts
   */
  CompletableFuture<SyncProgress> join(Key key, Wait wait, SyncProgress progress, Starter starter) {
    Run run = new Run(wait, progress, starter, new CompletableFuture<>());
    synchronized (this) {
      if (running.putIfAbsent(key, run) != null) {
        // The caller may be a retry, which the marks of the running run will serve.
        running.get(key).progress().waitUntil(wait.untilNanos());
        return next.merge(
                key,
                run,
                (old, unused) -> new Run(old.callers().and(wait), progress, starter, old.outcome()))
            .outcome();
      }
    }
    start(key, run);
    return run.outcome();
  }

  /** A caller waits for longer. Returns the progress of the run that has begun, if there is one. */
  synchronized Optional<SyncProgress> keepWaiting(Key key, long untilNanos) {
    next.computeIfPresent(
        key,
        (unused, run) ->
            new Run(
                run.callers().and(new Wait(0, untilNanos)),
                run.progress(),
                run.starter(),
                run.outcome()));
    Optional<SyncProgress> begun = Optional.ofNullable(running.get(key)).map(Run::progress);
    begun.ifPresent(progress -> progress.waitUntil(untilNanos));
    return begun;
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
        .whenComplete((progress, failure) -> {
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

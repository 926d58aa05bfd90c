package io.cadastre.server.namespace.feed;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedChangeRow;
import io.cadastre.journal.record.proto.FeedRow;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.namespace.replica.ReplicaReads;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Wakes the calls that wait for a change or an invalidation below their directory. One task reads
 * the new changes for all of them, so the readers of quiet directories cost little in a busy feed.
 * A needless or missed wake-up affects only the latency. Thread-safe; all state is confined to the
 * timer's thread.
 */
public final class FeedWaiters {
  /** Limits the rate of checks on a busy master. */
  private static final long CHECK_DELAY_MILLIS = 5;

  /**
   * In a quiet cluster, a follower would otherwise learn of a commit only with the next heartbeat.
   */
  private static final long CATCH_UP_MILLIS = 20;

  /** With more new changes than this, all waiters of a feed read them on their own threads. */
  private static final int MAX_CHECKED_CHANGES = 2_000;

  private static final class Waiter {
    final CompletableFuture<Void> woken = new CompletableFuture<>();
    final long feedId;
    final NamespacePath path;
    final long invalidation;
    long sequence;
    long checkedRootInvalidation;

    Waiter(FeedCursor cursor, long invalidation) {
      this.feedId = cursor.feed().getSettings().getId();
      this.path = cursor.watched();
      this.sequence = cursor.sequence();
      this.invalidation = invalidation;
    }
  }

  private final ApplyEngine engine;
  private final ReplicaReads replica;
  private final ScheduledExecutorService timer;
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private CompletableFuture<Void> nextState = CompletableFuture.completedFuture(null);
  private boolean checkScheduled;
  private boolean following;

  /**
   * @param timer has a single thread
   */
  public FeedWaiters(ApplyEngine engine, ReplicaReads replica, ScheduledExecutorService timer) {
    this.engine = engine;
    this.replica = replica;
    this.timer = timer;
  }

  /** The index of the newest invalidation below a path, or below its nearest existing ancestor. */
  public static long invalidation(AppliedView view, NamespacePath path) {
    List<InodeBody> inodes = FeedAccess.along(view, path);
    return SyncRow.of(view, inodes.get(inodes.size() - 1).getId()).belowIndex();
  }

  /**
   * Completes, on the timer's thread, when the reader should read again, and after the timeout at
   * the latest.
   *
   * @param invalidation the result of {@link #invalidation} before the reader's last sync
   */
  public CompletableFuture<Void> await(FeedCursor cursor, long invalidation, long timeoutNanos) {
    Waiter waiter = new Waiter(cursor, invalidation);
    timer.execute(() -> {
      waiters.add(waiter);
      var unused = timer.schedule(() -> wake(waiter), timeoutNanos, TimeUnit.NANOSECONDS);
      scheduleCheck();
      if (!following) {
        followLeader();
      }
    });
    return waiter.woken;
  }

  /** Repeats one ReadIndex request for all waiters. Their own reads report its failures. */
  private void followLeader() {
    following = !waiters.isEmpty();
    if (following) {
      var unused =
          replica
              .catchUp()
              .handle((done, failure) ->
                  timer.schedule(this::followLeader, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  private void wake(Waiter waiter) {
    waiters.remove(waiter);
    waiter.woken.complete(null);
  }

  private void scheduleCheck() {
    if (!checkScheduled && !waiters.isEmpty()) {
      checkScheduled = true;
      var unused = timer.schedule(this::check, CHECK_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    checkScheduled = false;
    try (AppliedView view = engine.view()) {
      waiters.stream()
          .collect(Collectors.groupingBy(waiter -> waiter.feedId))
          .forEach((id, group) -> checkChanges(view, id, group));
      checkInvalidations(view);
      if (nextState.isDone()) {
        nextState = engine.await(view.stateIndex() + 1);
        var unused = nextState.thenRunAsync(this::scheduleCheck, timer);
      }
    } catch (MetadataException e) {
      // Each reader meets the same failure, and reports it.
      List.copyOf(waiters).forEach(this::wake);
    }
  }

  private void checkChanges(AppliedView view, long feedId, List<Waiter> group) {
    Optional<FeedRow> feed = FeedRows.byId(view, feedId);
    long from = group.stream().mapToLong(waiter -> waiter.sequence).min().orElseThrow();
    long last = feed.map(row -> row.getLast().getSequence()).orElse(Long.MAX_VALUE);
    if (last == from) {
      return;
    }
    Predicate<NamespacePath> affected =
        last - from > MAX_CHECKED_CHANGES ? path -> true : affected(view, feed.orElseThrow(), from);
    for (Waiter waiter : group) {
      if (waiter.sequence < last && affected.test(waiter.path)) {
        wake(waiter);
      }
      waiter.sequence = last;
    }
  }

  /** Matches the paths at, above and below the changes after a sequence number. */
  private static Predicate<NamespacePath> affected(AppliedView view, FeedRow feed, long sequence) {
    NavigableSet<NamespacePath> changed = new TreeSet<>();
    try (RowCursor rows = FeedRows.changesAfter(view, feed, sequence)) {
      for (; rows.valid(); rows.next()) {
        FeedChangeRow row = FeedRows.change(rows.value());
        if (row.hasFrom()) {
          changed.add(NamespacePath.of(row.getFrom().getPath()));
        }
        if (row.hasTo()) {
          changed.add(NamespacePath.of(row.getTo().getPath()));
        }
      }
    }
    return path -> {
      NamespacePath next = changed.ceiling(path);
      return (next != null && path.isPrefixOf(next))
          || IntStream.range(0, path.depth()).mapToObj(path::ancestor).anyMatch(changed::contains);
    };
  }

  private void checkInvalidations(AppliedView view) {
    long root = invalidation(view, NamespacePath.ROOT);
    Map<NamespacePath, Long> byPath = new HashMap<>();
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.checkedRootInvalidation != root
          && byPath.computeIfAbsent(waiter.path, path -> invalidation(view, path))
              > waiter.invalidation) {
        wake(waiter);
      }
      waiter.checkedRootInvalidation = root;
    }
  }
}

package io.cadastre.server.sync.flat;

import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.traversal.Crew;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * The ranges of a run that have pages left, in turns: after each page a range waits again, so that
 * all of them have a page under way while a few threads compare. Owns the ranges, and closes them.
 * Thread-safe.
 */
final class RangeQueue implements Crew.Source<RangeSync> {
  private final SyncProgress progress;
  private final int maxActive;
  // Guarded by this.
  private final Set<RangeSync> active = new HashSet<>();
  private final Deque<RangeSync> waiting = new ArrayDeque<>();
  private final Deque<RangeSync> notStarted = new ArrayDeque<>();

  /**
   * @param maxActive ranges that are listed concurrently; a resumed run may have more
   */
  RangeQueue(SyncProgress progress, int maxActive) {
    this.progress = progress;
    this.maxActive = maxActive;
  }

  /** Takes a new range. */
  synchronized void add(RangeSync range) {
    notStarted.addLast(range);
    startMore();
  }

  /** Takes back a range that has more pages. */
  synchronized void putBack(RangeSync range) {
    waiting.addLast(range);
    progress.queue(waiting.size() + notStarted.size());
  }

  /** Closes a range that has ended. */
  void remove(RangeSync range) {
    range.close();
    synchronized (this) {
      active.remove(range);
      startMore();
    }
  }

  private void startMore() {
    while (active.size() < maxActive && !notStarted.isEmpty()) {
      RangeSync next = notStarted.removeFirst();
      active.add(next);
      putBack(next);
    }
  }

  /** The first whose page is there; else the first that is not pausing; else the first. */
  @Override
  public synchronized RangeSync take() {
    for (RangeSync range : waiting) {
      range.ahead();
    }
    RangeSync next =
        waiting.stream()
            .filter(RangeSync::isReady)
            .findFirst()
            .or(() -> waiting.stream().filter(range -> !range.isPaused()).findFirst())
            .orElse(waiting.peekFirst());
    waiting.remove(next);
    return next;
  }

  @Override
  public synchronized long waiting() {
    return waiting.size();
  }

  @Override
  public synchronized void close() {
    active.forEach(RangeSync::close);
    notStarted.forEach(RangeSync::close);
  }
}

package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.StoreDeadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the next edits are requested, and completes the reads that wait for them. For each
 * request that returns edits, the NameNode reads its open segment from the beginning. So even for
 * waiting reads, such requests take at most a tenth of the time. Thread-safe.
 */
final class EditPace {
  /** After a request that found nothing new, which the NameNode answers from memory. */
  private static final long IDLE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * The same while a read waits for an edit that is not yet on the NameNode's disks. It doubles,
   * because the NameNode need not sync the edit of an access time.
   */
  private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final int PAUSE_FACTOR = 9;

  private final long intervalNanos;
  private final NavigableMap<Long, CompletableFuture<Boolean>> waiting = new TreeMap<>();
  private long takenTxid = -1;
  private long usualNanos = System.nanoTime();
  private long earliestNanos = usualNanos;
  private long lastReadNanos;
  private long shortPauseNanos = SHORT_PAUSE_NANOS;

  /** When the last of the waiting reads gives up. */
  private long awaitedUntilNanos = usualNanos;

  /**
   * @param interval the pause after a request that has returned the newest edits
   */
  EditPace(Duration interval) {
    this.intervalNanos = interval.toNanos();
  }

  /** Waits until the next request is due; false if the deadline comes first. */
  synchronized boolean awaitTurn(StoreDeadline deadline) throws InterruptedException {
    while (true) {
      long wait = (isAwaited() ? earliestNanos : usualNanos) - System.nanoTime();
      long remaining = deadline.remainingNanos();
      if (wait <= 0 || remaining <= 0) {
        return wait <= 0;
      }
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(wait, remaining));
    }
  }

  private boolean isAwaited() {
    return !waiting.isEmpty() && awaitedUntilNanos - System.nanoTime() > 0;
  }

  synchronized void afterNoEdits() {
    pause(IDLE_PAUSE_NANOS, shortPauseNanos);
    shortPauseNanos =
        waiting.isEmpty() ? SHORT_PAUSE_NANOS : Math.min(2 * shortPauseNanos, IDLE_PAUSE_NANOS);
  }

  synchronized void afterNewestEdits(long readNanos) {
    lastReadNanos = readNanos;
    shortPauseNanos = SHORT_PAUSE_NANOS;
    pause(intervalNanos, Math.min(intervalNanos, PAUSE_FACTOR * readNanos));
  }

  void noPause() {
    pause(0, 0);
  }

  private synchronized void pause(long usual, long shortest) {
    long now = System.nanoTime();
    usualNanos = now + usual;
    earliestNanos = now + shortest;
  }

  /** See {@link io.cadastre.ufs.spi.EventBarrier#reach}. */
  synchronized CompletableFuture<Boolean> reach(long txid, Duration timeout) {
    long expected = Math.max(0, earliestNanos - System.nanoTime()) + lastReadNanos;
    if (txid <= takenTxid || takenTxid < 0 || expected > timeout.toNanos()) {
      return CompletableFuture.completedFuture(txid <= takenTxid);
    }
    long until = System.nanoTime() + timeout.toNanos();
    awaitedUntilNanos = until - awaitedUntilNanos > 0 ? until : awaitedUntilNanos;
    notifyAll();
    return waiting
        .computeIfAbsent(txid, _ -> new CompletableFuture<>())
        .copy()
        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  synchronized long takenTxid() {
    return takenTxid;
  }

  /**
   * @param txid the last transaction whose changes are journaled; -1 if the edits cannot be read,
   *     which ends all waits
   */
  void taken(long txid) {
    List<CompletableFuture<Boolean>> ended;
    synchronized (this) {
      takenTxid = txid;
      var reached = txid < 0 ? waiting : waiting.headMap(txid, true);
      ended = new ArrayList<>(reached.values());
      reached.clear();
    }
    ended.forEach(wait -> wait.complete(txid >= 0));
  }
}

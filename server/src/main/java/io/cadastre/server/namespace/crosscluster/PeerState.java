package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.error.MetadataException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * How another cluster stands, as this leader has heard: for answers, operators and metrics. Written
 * by the thread that follows it; thread-safe.
 */
final class PeerState {
  private final long startNanos = System.nanoTime();
  // Guarded by this.
  private long heardNanos;
  private boolean heard;
  private long currentNanos;
  private boolean current;
  private long knownIndex;
  private long newestIndex;
  private long behindMillis;
  private long received;
  private String trouble = "";
  private MetadataException ending;
  private final SortedMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();

  /**
   * @param askedNanos when the question left that it answers
   */
  synchronized void heard(ChangeBatch batch, long askedNanos) {
    heard = true;
    heardNanos = System.nanoTime();
    trouble = "";
    newestIndex = batch.getNewestIndex();
    behindMillis =
        batch.getMore()
            ? Math.max(0, batch.getNowMillis() - batch.getThrough().getChangeMillis())
            : 0;
    received += batch.getChangesCount();
    if (batch.getConfirmed() && !batch.getMore()) {
      current = true;
      currentNanos = askedNanos;
    }
  }

  /** Its changes up to here have made their paths due here. */
  void known(long stateIndex) {
    List<CompletableFuture<Void>> reached;
    synchronized (this) {
      knownIndex = stateIndex;
      SortedMap<Long, CompletableFuture<Void>> done = waiting.headMap(stateIndex + 1);
      reached = List.copyOf(done.values());
      done.clear();
    }
    reached.forEach(one -> one.complete(null));
  }

  /**
   * Completes when the peer's changes have been received up to this index, and fails after {@link
   * #end}. Each caller gets its own future.
   */
  synchronized CompletableFuture<Void> await(long stateIndex) {
    if (knownIndex >= stateIndex) {
      return CompletableFuture.completedFuture(null);
    }
    return ending != null
        ? CompletableFuture.failedFuture(ending)
        : waiting.computeIfAbsent(stateIndex, index -> new CompletableFuture<>()).copy();
  }

  /** Fails all waits, because this master will receive no more changes for them. */
  void end(MetadataException reason) {
    List<CompletableFuture<Void>> abandoned;
    synchronized (this) {
      ending = reason;
      abandoned = List.copyOf(waiting.values());
      waiting.clear();
    }
    abandoned.forEach(one -> one.completeExceptionally(reason));
  }

  synchronized void failed(String why) {
    trouble = why;
  }

  /** Whether the next answer has to be one that nothing is missing in. */
  synchronized boolean mustConfirm(long afterNanos) {
    return !current || System.nanoTime() - currentNanos > afterNanos;
  }

  /** Whether all its changes were known here within this time. */
  synchronized boolean isCurrent(long silenceNanos) {
    return current && System.nanoTime() - currentNanos <= silenceNanos;
  }

  synchronized boolean isHeard(long silenceNanos) {
    return heard && System.nanoTime() - heardNanos <= silenceNanos;
  }

  synchronized boolean wasHeard() {
    return heard;
  }

  /** Since it was last heard, or since this master leads. */
  synchronized long silentMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - (heard ? heardNanos : startNanos));
  }

  synchronized long knownIndex() {
    return knownIndex;
  }

  synchronized long newestIndex() {
    return newestIndex;
  }

  synchronized long behindMillis() {
    return behindMillis;
  }

  synchronized long received() {
    return received;
  }

  synchronized String trouble() {
    return trouble;
  }
}

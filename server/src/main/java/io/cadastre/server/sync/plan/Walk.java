package io.cadastre.server.sync.plan;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * How callers list the subdirectories of one directory. A score rises with each listing that
 * continues a walk or uses a batch, and is halved by each that does not. The score decides whether
 * to read ahead, and how far. Not thread-safe: callers synchronize on it.
 */
public final class Walk {
  /** The third neighbor in a row starts to read ahead. */
  private static final int STARTING_SCORE = 2;

  private static final int SCORE_PER_BATCH = 8;

  /** Enough for the callers of one query, whose listings arrive out of order. */
  private static final int MAX_GAPS = 512;

  /** Listings that are further apart in time do not belong to one walk. */
  private static final long GAP_MILLIS = 10_000;

  /** The keys assumed in a directory that was never listed, until a batch has shown better. */
  private static final int ASSUMED_KEYS = 64;

  /** Directories that one run reads ahead. */
  public static final class Batch {
    private final Set<Long> unused;
    private final int size;
    private final CompletableFuture<?> done;

    /**
     * @param done completes normally when the run has ended, however it did
     */
    public Batch(Collection<Long> directoryIds, CompletableFuture<?> done) {
      this.unused = new HashSet<>(directoryIds);
      this.size = directoryIds.size();
      this.done = done;
    }

    public CompletableFuture<?> done() {
      return done;
    }

    /** Whether no caller has listed any of its directories. */
    public boolean isUnused() {
      return unused.size() == size;
    }
  }

  /**
   * A listing on one side of the gap between two neighbors.
   *
   * @param batch the batch that ends there; null if a caller's own sync did the listing
   */
  private record Visit(long directoryId, long millis, Batch batch) {}

  private final int maxBatches;
  private final Deque<Batch> batches = new ArrayDeque<>();
  // By the id of the directory after the gap, oldest first.
  private final Map<Long, Visit> gaps = new LinkedHashMap<>();
  private int score;
  private volatile long assumedKeys = ASSUMED_KEYS;

  /**
   * @param maxBatches the limit on batches that no caller has used yet
   */
  public Walk(int maxBatches) {
    this.maxBatches = maxBatches;
  }

  /** The newest batch that has read, or is reading, a directory that nobody has listed since. */
  public Optional<Batch> batchOf(long directoryId) {
    for (Iterator<Batch> newest = batches.descendingIterator(); newest.hasNext(); ) {
      Batch batch = newest.next();
      if (batch.unused.contains(directoryId)) {
        return Optional.of(batch);
      }
    }
    return Optional.empty();
  }

  /** Whether a running batch includes this directory. */
  public boolean isReading(long directoryId) {
    return batchOf(directoryId).filter(batch -> !batch.done.isDone()).isPresent();
  }

  /** A caller lists a directory of this batch. */
  public void hit(Batch batch, long directoryId) {
    batch.unused.remove(directoryId);
    raise(1);
  }

  /**
   * A caller lists a due directory that no running batch includes.
   *
   * @param nextId the directory after it; 0 if there is none nearby
   * @return whether to read ahead from here
   */
  public boolean miss(long directoryId, long nextId, long nowMillis) {
    Visit visit = new Visit(directoryId, nowMillis, null);
    Visit before = visit(directoryId, visit);
    Visit after = nextId == 0 ? null : visit(nextId, visit);
    if (before == null && after == null) {
      score /= 2;
      return false;
    }
    if (before != null && before.batch() != null) {
      // Followers serve fresh directories without the leader, so this batch was probably used.
      raise(before.batch().unused.size());
      batches.removeIf(batch -> batch.done.isDone());
    } else if (batches.removeIf(batch -> batch.done.isDone() && batch.isUnused())) {
      score /= 2;
    }
    raise(1);
    return score >= STARTING_SCORE;
  }

  /** Records a visit of a gap, and returns a recent one from its other side, or null. */
  private Visit visit(long gap, Visit visit) {
    Visit earlier = gaps.remove(gap);
    if (earlier != null
        && earlier.directoryId() != visit.directoryId()
        && visit.millis() - earlier.millis() <= GAP_MILLIS) {
      return earlier;
    }
    remember(gap, visit);
    return null;
  }

  private void remember(long gap, Visit visit) {
    gaps.put(gap, visit);
    if (gaps.size() > MAX_GAPS) {
      gaps.remove(gaps.keySet().iterator().next());
    }
  }

  private void raise(int points) {
    score = Math.min(score + points, SCORE_PER_BATCH * maxBatches);
  }

  /** A caller has waited for a batch, and its directory is still due. */
  public void waitedInVain() {
    score = score / 2 - SCORE_PER_BATCH;
  }

  /** Whether another batch should be started. */
  public boolean hasRoom() {
    long unused = batches.stream().filter(Batch::isUnused).count();
    return score >= STARTING_SCORE && unused < Math.min(maxBatches, 1 + score / SCORE_PER_BATCH);
  }

  /**
   * A batch has started.
   *
   * @param nextId the directory after its last one; 0 if there is none nearby
   */
  public void started(Batch batch, long nextId, long nowMillis) {
    batches.add(batch);
    if (batches.size() > 2 * maxBatches) {
      batches.removeFirst();
    }
    if (nextId != 0) {
      remember(nextId, new Visit(0, nowMillis, batch));
    }
  }

  /** The keys to expect in a subdirectory that was never listed. */
  public long assumedKeys() {
    return assumedKeys;
  }

  /**
   * A flat batch has found this mean number of keys in its directories; 0 if it has failed.
   * Thread-safe.
   */
  public void measured(long meanKeys) {
    if (meanKeys > 0) {
      assumedKeys = meanKeys;
    }
  }
}

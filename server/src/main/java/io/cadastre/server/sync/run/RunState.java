package io.cadastre.server.sync.run;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.transaction.SteppedIntent;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What the threads of one run know about the run as a whole. Its identity stands for the run in the
 * lock table and in {@link Observations}. Thread-safe.
 */
public final class RunState {
  private volatile long beginIndex;
  private volatile long beginMillis;

  /** Whether the run lists a whole subtree and skips nothing. */
  public volatile boolean listsAll;

  /** See {@code Demand.comparesAllSince}; empty unless the run is recursive. */
  public volatile OptionalLong comparesAllSince = OptionalLong.empty();

  /**
   * A response or a decision was dropped, because its directory was renamed or deleted meanwhile.
   */
  public volatile boolean displaced;

  /**
   * Whether the run continues for {@link SyncContext#GRACE} after its callers, once the store has
   * responded.
   */
  public volatile boolean outlivesCallers;

  /** Whether the run has found an unreported change, which a cache would have hidden. */
  public volatile boolean foundOutsideChange;

  /** Whether the run has a limit on its pages or entries. */
  public volatile boolean limited;

  /** Whether the run may be given up after any page, so that a prefetched one would be wasted. */
  public volatile boolean tentative;

  /** The last directory that was absent and then present, and so has to be compared again. */
  public final AtomicReference<NamespacePath> returned = new AtomicReference<>();

  /**
   * The directories whose listings only this run has outdated. Reads have trusted those listings,
   * so they still prove an unreported change.
   */
  public final Set<Long> outdatedListings = new ConcurrentSkipListSet<>();

  /** The sources of the lengthy renames and deletes that the run has seen. */
  public final Set<NamespacePath> lengthySources = new ConcurrentSkipListSet<>();

  /**
   * The source of a change because of which the run has left a difference unwritten; null if there
   * is none.
   */
  public volatile NamespacePath skippedSource;

  /** Sets the state index and cluster time from before the first request to the store. */
  public void begin(long index, long millis) {
    beginIndex = index;
    beginMillis = millis;
  }

  public long beginIndex() {
    return beginIndex;
  }

  public long beginMillis() {
    return beginMillis;
  }

  /** Returns the change's source. */
  public NamespacePath overlaps(SteppedIntent change) {
    NamespacePath source = NamespacePath.of(change.intent().getPaths(0));
    lengthySources.add(source);
    return source;
  }
}

package io.cadastre.server.sync.buffer;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The directories in which a run left a difference unwritten, so that they must not be marked as
 * compared. Beyond a bound, every directory counts as unsettled: a missing mark only costs another
 * comparison. Thread-safe.
 */
public final class UnsettledDirectories {
  /** About 6 MB of heap. */
  static final int MAX_IDS = 100_000;

  private final Set<Long> ids = ConcurrentHashMap.newKeySet();
  private final AtomicLong additions = new AtomicLong();
  private volatile boolean all;

  /** How often {@link #add} was called. */
  public long additions() {
    return additions.get();
  }

  public void add(long directoryId) {
    additions.incrementAndGet();
    if (ids.size() < MAX_IDS) {
      ids.add(directoryId);
    } else if (!ids.contains(directoryId)) {
      all = true;
    }
  }

  public boolean contains(long directoryId) {
    return all || ids.contains(directoryId);
  }

  public boolean isEmpty() {
    return ids.isEmpty();
  }
}

package io.cadastre.server.sync.freshness;

import io.cadastre.core.path.NamespacePath;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/**
 * The directories that callers have read in about the last hour. It keeps only the time of the last
 * read for each hash of a path, so its size is fixed and it may name too many. Thread-safe.
 */
final class RecentReads {
  private static final int SLOT_BITS = 18;
  private static final int MAX_AGE_MINUTES = 60;

  private final long startNanos = System.nanoTime();

  /** The last minute in which a slot counts as read; 0 if it never was. */
  private final AtomicIntegerArray until = new AtomicIntegerArray(1 << SLOT_BITS);

  /**
   * @param subtree whether the read has shown everything below the directory
   */
  void add(NamespacePath directory, boolean subtree) {
    int slot = slot(directory, subtree);
    int last = minute() + MAX_AGE_MINUTES;
    if (until.get(slot) != last) {
      until.set(slot, last);
    }
  }

  /** Whether a read has shown entries of this directory. */
  boolean contains(NamespacePath directory) {
    return until.get(slot(directory, false)) >= minute() || containsSubtree(directory);
  }

  /** Whether a read has shown everything below this directory. */
  boolean containsSubtree(NamespacePath directory) {
    int now = minute();
    return IntStream.rangeClosed(0, directory.depth())
        .anyMatch(depth -> until.get(slot(directory.ancestor(depth), true)) >= now);
  }

  private int minute() {
    return 1 + (int) TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - startNanos);
  }

  private static int slot(NamespacePath path, boolean subtree) {
    return (path.hashCode() * 0x9E3779B9 >>> (Integer.SIZE - SLOT_BITS)) ^ (subtree ? 1 : 0);
  }
}

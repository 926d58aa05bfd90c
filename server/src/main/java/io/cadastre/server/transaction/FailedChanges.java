package io.cadastre.server.transaction;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.OpenIntent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The paths of the store changes of one leadership that have recently ended without their effect.
 * Such a change may have written to the store and undone that. No row shows it, but a response that
 * overlaps the change may. Thread-safe.
 */
public final class FailedChanges {
  /** Beyond this, an older response is in doubt for all paths, which only costs lookups. */
  static final int MAX_PATHS = 256;

  private record Failure(NamespacePath path, long index) {}

  private final Deque<Failure> failures = new ArrayDeque<>();
  private volatile long newestIndex = -1;
  private long droppedIndex = -1;

  /**
   * Must be called before the intent's locks are freed.
   *
   * @param index the state index at which the intent has ended
   */
  synchronized void add(OpenIntent intent, long index) {
    // Threads may arrive out of order, and the search needs ascending indexes.
    newestIndex = Math.max(newestIndex, index);
    for (String path : intent.getPathsList()) {
      failures.add(new Failure(NamespacePath.of(path), newestIndex));
    }
    while (failures.size() > MAX_PATHS) {
      droppedIndex = failures.removeFirst().index();
    }
  }

  /**
   * The paths at, above or below a directory whose changes have failed after a state index. If they
   * are no longer all known, returns the directory itself.
   */
  public List<NamespacePath> since(NamespacePath directory, long index) {
    if (index >= newestIndex) {
      return List.of();
    }
    synchronized (this) {
      if (index < droppedIndex) {
        return List.of(directory);
      }
      List<NamespacePath> found = new ArrayList<>(0);
      for (Iterator<Failure> newestFirst = failures.descendingIterator(); newestFirst.hasNext(); ) {
        Failure failure = newestFirst.next();
        if (failure.index() <= index) {
          break;
        }
        if (overlap(failure.path(), directory)) {
          found.add(failure.path());
        }
      }
      return found;
    }
  }

  /** Whether one of the paths is at or below the other. */
  public static boolean overlap(NamespacePath one, NamespacePath other) {
    return one.isPrefixOf(other) || other.isPrefixOf(one);
  }
}

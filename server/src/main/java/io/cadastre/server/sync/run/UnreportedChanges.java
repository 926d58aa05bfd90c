package io.cadastre.server.sync.run;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.path.NamespacePath;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The changes that syncs have found on mounts with events, although no event had reported them.
 * They wait here until their events are overdue. Thread-safe; belongs to one leadership.
 */
public final class UnreportedChanges {
  /** One change proves a failure, so the others only make the count more exact. */
  private static final int MAX_PER_MOUNT = 1_000;

  /** For all mounts together. Beyond it, each mount still gets {@link #MIN_PER_MOUNT}. */
  private static final int MAX_CHANGES =
      MemoryBudget.ofProcess().items(MemoryBound.UNREPORTED_CHANGES);

  private static final int MIN_PER_MOUNT = 2;

  /**
   * A change of a path, with the state index and cluster time at which a sync has found it.
   *
   * @param minMtimeMillis unless 0, the path is a new directory that may have been undeleted. It is
   *     evidence only if it has a file from this time on
   * @param listedIndex for an entry that may have been undeleted, the state index of the listing
   *     that lacked it; otherwise {@code stateIndex}
   */
  public record Change(
      NamespacePath path, long stateIndex, long millis, long minMtimeMillis, long listedIndex) {
    public Change(NamespacePath path, long stateIndex, long millis) {
      this(path, stateIndex, millis, 0, stateIndex);
    }
  }

  // By mount id, oldest first. Guarded by this.
  private final Map<Long, Map<NamespacePath, Change>> mounts = new HashMap<>();
  private int size;

  public synchronized boolean hasRoom(long mountId) {
    return mounts.getOrDefault(mountId, Map.of()).size()
        < (size < MAX_CHANGES ? MAX_PER_MOUNT : MIN_PER_MOUNT);
  }

  /** The estimated heap. */
  public synchronized long bytes() {
    return (long) size * MemoryBound.UNREPORTED_CHANGES.itemBytes();
  }

  public synchronized void add(long mountId, Change change) {
    if (hasRoom(mountId)) {
      Map<NamespacePath, Change> changes =
          mounts.computeIfAbsent(mountId, id -> new LinkedHashMap<>());
      size += changes.putIfAbsent(change.path(), change) == null ? 1 : 0;
    }
  }

  /** Whether a change of this mount was found at or before this time. */
  public synchronized boolean hasAny(long mountId, long millis) {
    return mounts.getOrDefault(mountId, Map.of()).values().stream()
        .limit(1)
        .anyMatch(oldest -> oldest.millis() <= millis);
  }

  public synchronized List<Change> of(long mountId) {
    return List.copyOf(mounts.getOrDefault(mountId, Map.of()).values());
  }

  public synchronized void remove(long mountId, Collection<Change> settled) {
    mounts.computeIfPresent(
        mountId,
        (id, changes) -> {
          settled.forEach(change -> size -= changes.remove(change.path(), change) ? 1 : 0);
          return changes.isEmpty() ? null : changes;
        });
  }

  /** Forgets the changes of all other mounts. */
  public synchronized void retain(Set<Long> mountIds) {
    mounts.keySet().retainAll(mountIds);
    size = mounts.values().stream().mapToInt(Map::size).sum();
  }
}

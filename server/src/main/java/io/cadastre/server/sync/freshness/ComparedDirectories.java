package io.cadastre.server.sync.freshness;

import io.cadastre.server.state.cache.InodeAccess;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Remembers when the permissions of directories were last compared with their stores. Such a
 * comparison ignores the other attributes, so it cannot be journaled as a mark.
 *
 * <p>Each id has one slot in a fixed table, and replaces the directory that was there. A forgotten
 * comparison costs one lookup in the store. Thread-safe.
 *
 * <p>Followers learn of the comparisons from the leader's responses.
 */
public final class ComparedDirectories {
  private static final int SLOT_BITS = 16;

  /**
   * One comparison, with the cluster time and state index before the request to the store.
   *
   * @param access what the store had; null for the mount point of a store without owners
   */
  public record Comparison(long directoryId, InodeAccess access, long millis, long index) {
    public static Comparison withoutOwners(long mountPointId) {
      return new Comparison(mountPointId, null, 0, 0);
    }

    public boolean hasOwners() {
      return access != null;
    }
  }

  private final AtomicReferenceArray<Comparison> slots = new AtomicReferenceArray<>(1 << SLOT_BITS);

  /** Returns null if no comparison is known. */
  public Comparison get(long directoryId) {
    Comparison found = slots.get(slot(directoryId));
    return found != null && found.directoryId() == directoryId ? found : null;
  }

  public void put(Comparison comparison) {
    slots.set(slot(comparison.directoryId()), comparison);
  }

  /** Fibonacci hashing: directory ids often have a regular stride. */
  private static int slot(long id) {
    return (int) ((id * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - SLOT_BITS));
  }
}

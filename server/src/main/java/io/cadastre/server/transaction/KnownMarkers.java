package io.cadastre.server.transaction;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.transaction.effects.ObjectChanges;
import java.util.List;
import java.util.Map;

/**
 * What the leader of one term knows about Cadastre's own markers in buckets, by the id of their
 * directory. It only saves requests: a forgotten directory costs a lookup. Thread-safe.
 */
public final class KnownMarkers {
  /** About 1 MB. */
  private static final int MAX_DIRECTORIES = 10_000;

  /** Whether a directory has a marker. */
  public enum State {
    NONE,
    POSSIBLE,
    WRITTEN,
    /** It has a marker that stays beside its files. */
    LASTING;

    private static boolean mayGiveWay(State state) {
      return state == POSSIBLE || state == WRITTEN;
    }
  }

  private final Cache<Long, State> states =
      Caffeine.newBuilder().maximumSize(MAX_DIRECTORIES).executor(Runnable::run).build();

  public boolean is(long directoryId, State state) {
    return states.getIfPresent(directoryId) == state;
  }

  public void set(long directoryId, State state) {
    states.put(directoryId, state);
  }

  /**
   * Notes the result of a change.
   *
   * @return the arrivals that may be below a marker
   */
  List<NamespacePath> note(ObjectChanges changes) {
    // The store may have written a marker for the directory.
    changes.shrunk().forEach(id -> states.asMap().remove(id, State.NONE));
    changes.filled().forEach(id -> states.asMap().putIfAbsent(id, State.POSSIBLE));
    return changes.arrivals().entrySet().stream()
        .filter(one -> one.getValue().stream().anyMatch(above -> mayHaveMarker(above.id())))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean mayHaveMarker(long directoryId) {
    return State.mayGiveWay(states.getIfPresent(directoryId));
  }

  /** Whether the directory may have a marker to delete. True for only one caller. */
  public boolean take(long directoryId) {
    State before = states.getIfPresent(directoryId);
    return State.mayGiveWay(before) && states.asMap().replace(directoryId, before, State.NONE);
  }
}

package io.cadastre.server.transaction;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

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
    WRITTEN
  }

  private final Cache<Long, State> states =
      Caffeine.newBuilder().maximumSize(MAX_DIRECTORIES).executor(Runnable::run).build();

  public boolean is(long directoryId, State state) {
    return states.getIfPresent(directoryId) == state;
  }

  public void set(long directoryId, State state) {
    states.put(directoryId, state);
  }

  /** The directory has no file, so it probably has a marker, unless more is known. */
  public void foundEmpty(long directoryId) {
    states.asMap().putIfAbsent(directoryId, State.POSSIBLE);
  }

  /** The directory has lost an entry, so its store may have written a marker. */
  public void lostEntry(long directoryId) {
    states.asMap().remove(directoryId, State.NONE);
  }

  /** Whether the directory is known to have a marker, or possibly has one. */
  public boolean mayHaveMarker(long directoryId) {
    State state = states.getIfPresent(directoryId);
    return state != null && state != State.NONE;
  }

  /** As {@link #mayHaveMarker}, but true for only one caller, which then deletes the marker. */
  public boolean take(long directoryId) {
    State before = states.asMap().replace(directoryId, State.NONE);
    return before != null && before != State.NONE;
  }
}

package io.cadastre.server.transaction;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

/**
 * The directories that the leader of one term has created in buckets, after it found their names
 * free. It only saves requests: a forgotten directory is treated like any other. Thread-safe.
 */
public final class CreatedDirectories {
  /** About 1 MB. */
  private static final int MAX_DIRECTORIES = 10_000;

  private final Cache<Long, Boolean> ids =
      Caffeine.newBuilder().maximumSize(MAX_DIRECTORIES).executor(Runnable::run).build();

  public void add(long directoryId) {
    ids.put(directoryId, true);
  }

  public boolean contains(long directoryId) {
    return ids.getIfPresent(directoryId) != null;
  }
}

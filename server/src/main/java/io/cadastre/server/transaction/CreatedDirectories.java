package io.cadastre.server.transaction;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.concurrent.TimeUnit;

/**
 * The directories that the leader of one term has created in buckets, after it found their names
 * free. It only saves requests: a forgotten directory is treated like any other. Thread-safe.
 */
public final class CreatedDirectories {
  /** About 1 MB. */
  private static final int MAX_DIRECTORIES = 10_000;

  private static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** When each was checked, by {@link System#nanoTime()}. */
  private final Cache<Long, Long> checkedNanos =
      Caffeine.newBuilder().maximumSize(MAX_DIRECTORIES).executor(Runnable::run).build();

  public void add(long directoryId, long nanos) {
    checkedNanos.put(directoryId, nanos);
  }

  public boolean contains(long directoryId) {
    return checkedNanos.getIfPresent(directoryId) != null;
  }

  /** Whether the bucket had no key in a directory within the last 10 seconds. */
  public boolean isNew(long directoryId, long nowNanos) {
    Long checked = checkedNanos.getIfPresent(directoryId);
    return checked != null && nowNanos - checked < NEW_NANOS;
  }
}

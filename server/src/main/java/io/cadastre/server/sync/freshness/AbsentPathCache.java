package io.cadastre.server.sync.freshness;

import com.codahale.metrics.Counter;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.DirectoryFacts;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.transaction.access.Resolution;
import java.util.Optional;

/**
 * Caches the paths that a store has reported absent, so that repeated lookups need no request. An
 * entry's key is the deepest existing directory and the first missing name, so it also covers every
 * path below that name.
 *
 * <p><b>Why an entry never hides a change made through the cluster.</b> An entry carries the state
 * index from before the request to the store. Creating the path through the cluster creates an
 * inode, and the cache is not consulted while that inode exists. Once it is deleted, its directory
 * has lost an entry after the index, so the cached entry is invalid. Writers therefore never notify
 * the cache, even while the request to the store is in flight.
 *
 * <p>Thread-safe; belongs to one leadership. An evicted entry costs one request to a store.
 *
 * <p>Mutations, the load type ALWAYS and the interval 0 bypass the cache.
 */
public final class AbsentPathCache {
  private record Key(long directoryId, String name) {
    static Key of(Resolution missing) {
      int depth = missing.existingDepth();
      return new Key(missing.directories().get(depth).id(), missing.path().component(depth));
    }
  }

  /**
   * One response of a store.
   *
   * @param millis the cluster time before the request
   * @param index the state index before the request
   * @param mount the mount at that time
   */
  public record Check(long millis, long index, MountPoint mount) {
    /** Compares times too, because the index does not advance while nothing is journaled. */
    private static Check newer(Check one, Check other) {
      boolean later =
          other.index > one.index || (other.index == one.index && other.millis > one.millis);
      return later ? other : one;
    }
  }

  private final Cache<Key, Check> checks;
  private final boolean enabled;
  private final DirectoryFacts facts;
  private final Counters counters;

  /** The metrics of the cache. They outlive it, because each term has a new cache. */
  public record Counters(Counter hits, Counter misses, Counter evictions) {}

  /**
   * @param maxEntries the maximum number of entries; 0 disables the cache
   */
  public AbsentPathCache(int maxEntries, DirectoryFacts facts, Counters counters) {
    // A Caffeine cache of size 0 returns an entry until some thread has evicted it.
    this.enabled = maxEntries > 0;
    this.facts = facts;
    this.counters = counters;
    // Evicts on the thread that inserts, so that the bound does not depend on another pool's load.
    this.checks =
        Caffeine.newBuilder()
            .maximumSize(maxEntries)
            .evictionListener((key, check, cause) -> counters.evictions().inc())
            .executor(Runnable::run)
            .build();
  }

  /** Records that the store also lacks a path that is missing in the namespace. */
  public void put(Resolution missing, Check check) {
    if (enabled) {
      checks.asMap().merge(Key.of(missing), check, Check::newer);
    }
  }

  /**
   * Whether the store has lacked the first missing name of this path at any time. That is only a
   * hint, and says nothing about the present.
   */
  public boolean wasAbsent(Resolution missing) {
    return checks.getIfPresent(Key.of(missing)) != null;
  }

  /** Whether the cache makes a lookup of this path unnecessary. Counts a hit or a miss. */
  boolean covers(AppliedView view, Read missing, long since, long nowMillis) {
    boolean found = find(view, missing, since, nowMillis).isPresent();
    (found ? counters.hits() : counters.misses()).inc();
    return found;
  }

  /**
   * Returns the response that reported this path absent, if it is valid and recent enough.
   *
   * @param since the state index of the path's newest invalidation
   */
  Optional<Check> find(AppliedView view, Read missing, long since, long nowMillis) {
    Key key = Key.of(missing.target());
    Check check = checks.getIfPresent(key);
    if (check != null && !isValid(view, missing.target(), missing.mount().mount(), check)) {
      checks.asMap().remove(key, check);
      return Optional.empty();
    }
    long interval = missing.interval();
    return Optional.ofNullable(check)
        .filter(found -> found.index() >= since)
        .filter(found -> interval < 0 || (interval > 0 && found.millis() + interval > nowMillis));
  }

  /**
   * Whether the mount is the same, the directory has lost no entry since, and neither it nor one
   * above it was renamed.
   */
  private boolean isValid(AppliedView view, Resolution missing, MountPoint mount, Check check) {
    if (!check.mount().equals(mount)) {
      return false;
    }
    int last = missing.existingDepth();
    for (int depth = last; depth >= mount.path().depth(); depth--) {
      DirectoryState directory = facts.state(view, missing.directories().get(depth).id());
      if (directory.reparentIndex() > check.index()
          || (depth == last && directory.removalIndex() > check.index())) {
        return false;
      }
    }
    return true;
  }

  /** Number of entries, estimated. */
  public long size() {
    return checks.estimatedSize();
  }
}

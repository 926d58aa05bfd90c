package io.cadastre.server.transaction;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.cadastre.core.path.NamespacePath;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the clients of keys have listed and written in one term. It tells which length of a file a
 * user may have planned with. Nothing here is journaled: in place of a page that is not remembered,
 * it assumes one at the latest time at which that page can have been served. Thread-safe.
 */
public final class KeyHistory {
  /** Each cache then takes about 30 MB. */
  private static final int MAX_ENTRIES = 100_000;

  /** How long the old length of a file is remembered, which outlasts the retries of an engine. */
  private static final Duration RESIZE_TTL = Duration.ofMinutes(15);

  /** Listings that begin this long before a page count as parts of the same job. */
  private static final long JOB_NANOS = Duration.ofMinutes(10).toNanos();

  /** A length that a page has shown, and the time since that page. */
  public record Shown(long size, Duration age) {}

  private record Page(String user, NamespacePath directory) {}

  private record Listing(String user, NamespacePath directory, boolean recursive) {}

  private record Resize(long oldSize, long nanos, boolean byReader) {}

  // Times are nanoseconds since the start of the term, and 0 stands for never.
  private final long originNanos = System.nanoTime();
  private final AtomicLong forgotten = new AtomicLong(1);
  private final Cache<Page, Long> pages =
      bounded()
          .evictionListener(
              (Page page, Long nanos, RemovalCause cause) ->
                  forgotten.accumulateAndGet(nanos, Math::max))
          .build();
  private final Cache<Listing, Long> listings = bounded().build();
  private final Cache<NamespacePath, Long> writes = bounded().build();
  private final Cache<Long, Resize> resizes = bounded().expireAfterWrite(RESIZE_TTL).build();

  private static Caffeine<Object, Object> bounded() {
    return Caffeine.newBuilder().maximumSize(MAX_ENTRIES).executor(Runnable::run);
  }

  private long now() {
    return System.nanoTime() - originNanos;
  }

  private static <K> long time(Cache<K, Long> times, K key) {
    return Objects.requireNonNullElse(times.getIfPresent(key), 0L);
  }

  /** A user has requested the first page of a listing, which replaces the user's older pages. */
  public void began(String user, NamespacePath directory, boolean recursive) {
    listings.put(new Listing(user, directory, recursive), now());
  }

  public void served(String user, Collection<NamespacePath> directories) {
    long now = now();
    directories.forEach(directory -> pages.put(new Page(user, directory), now));
  }

  /** A client has ended its lease on these paths, or on keys below them. */
  public void written(Collection<NamespacePath> paths) {
    long now = now();
    paths.forEach(path -> writes.put(path, now));
  }

  public boolean wasWritten(NamespacePath path) {
    return writes.getIfPresent(path) != null;
  }

  /**
   * The store's object no longer has the length of its file.
   *
   * @param byReader false if a sync has found that
   */
  public void resized(long inodeId, long oldSize, boolean byReader) {
    Resize found = new Resize(oldSize, now(), byReader);
    resizes
        .asMap()
        .compute(
            inodeId,
            (id, known) ->
                !byReader && known != null && known.oldSize() == oldSize ? known : found);
  }

  /**
   * The length in the user's last served page. Empty if the user has listed the file again since,
   * or if a client has written it since.
   *
   * @param servable whether a page could show the file as it is now
   */
  public Optional<Shown> shown(String user, Resolution file, boolean servable) {
    NamespacePath directory = file.path().parent();
    long remembered = time(pages, new Page(user, directory));
    long page = remembered > 0 ? remembered : forgotten.get();
    if (page < time(writes, file.path()) || page < lastListing(user, directory)) {
      return Optional.empty();
    }
    Duration age = Duration.ofNanos(now() - page);
    Resize resize = resizes.getIfPresent(file.id());
    if (resize != null && resize.nanos() > page && (remembered > 0 || resize.byReader())) {
      return Optional.of(new Shown(resize.oldSize(), age));
    }
    return remembered > 0 || servable
        ? Optional.of(new Shown(file.body().getSize(), age))
        : Optional.empty();
  }

  private long lastListing(String user, NamespacePath directory) {
    long last = time(listings, new Listing(user, directory, false));
    for (int depth = 0; depth <= directory.depth(); depth++) {
      last = Math.max(last, time(listings, new Listing(user, directory.ancestor(depth), true)));
    }
    return last;
  }

  /**
   * The subtree that a job which has listed a directory probably reads: the highest directory that
   * the user has listed shortly before, and at least the table above a partition.
   */
  public NamespacePath jobRoot(String user, NamespacePath directory, NamespacePath mountPoint) {
    long page = time(pages, new Page(user, directory));
    for (int depth = mountPoint.depth(); depth < directory.depth(); depth++) {
      NamespacePath above = directory.ancestor(depth);
      long listed =
          Math.max(
              time(listings, new Listing(user, above, true)),
              time(listings, new Listing(user, above, false)));
      if ((listed > 0 && listed > page - JOB_NANOS) || directory.component(depth).contains("=")) {
        return above;
      }
    }
    return directory;
  }
}

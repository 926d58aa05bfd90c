package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Finds the directory markers that Cadastre has written, and may delete while their directories
 * have keys.
 *
 * <p>A store that serves a file system may take the DELETE of a marker for that of the whole
 * directory. So outside AWS, the store must first show that a marker is an ordinary object: it
 * keeps its stamp, and the store lists by key. Thread-safe.
 */
final class OwnMarkers {
  /** A younger marker needs no HEAD to show that nobody has added attributes to it. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_RECENT = 1_000;

  private enum Nature {
    UNKNOWN,
    OBJECT,
    MAYBE_DIRECTORY
  }

  private record Written(String etag, long nanos) {}

  private final S3Bucket bucket;

  /** By key, the oldest first. Guarded by itself. */
  private final Map<String, Written> recent = new LinkedHashMap<>();

  private Nature nature = Nature.UNKNOWN;

  OwnMarkers(S3Bucket bucket) {
    this.bucket = bucket;
  }

  void written(String key, String etag) {
    synchronized (recent) {
      recent.remove(key);
      recent.put(key, new Written(etag == null ? "" : etag, System.nanoTime()));
      if (recent.size() > MAX_RECENT) {
        recent.remove(recent.keySet().iterator().next());
      }
    }
  }

  /** Call it before the key gets a marker that must stay. */
  void forget(String key) {
    synchronized (recent) {
      recent.remove(key);
    }
  }

  /**
   * Returns the markers with these keys that may be deleted.
   *
   * @throws UfsException never UNKNOWN, because the requests change nothing
   */
  List<ObjectStatus> deletable(List<String> keys, RequestThreads threads, StoreDeadline deadline) {
    List<Supplier<Optional<ObjectStatus>>> found =
        keys.stream().map(key -> threads.read(() -> deletable(key, deadline))).toList();
    try {
      return found.stream().flatMap(marker -> marker.get().stream()).toList();
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  private Optional<ObjectStatus> deletable(String key, StoreDeadline deadline) {
    Written written;
    synchronized (recent) {
      written = recent.remove(key);
    }
    if (written == null || System.nanoTime() - written.nanos() > RECENT_NANOS) {
      return verified(key, deadline);
    }
    return Optional.of(new ObjectStatus(key, 0, written.etag(), null, ""))
        .filter(marker -> areObjects(key, deadline));
  }

  /** Concurrent callers wait for one test, which needs a marker that was just written. */
  private synchronized boolean areObjects(String key, StoreDeadline deadline) {
    if (nature == Nature.UNKNOWN) {
      boolean isObject = bucket.options().aws() || verified(key, deadline).isPresent();
      nature = isObject ? Nature.OBJECT : Nature.MAYBE_DIRECTORY;
    }
    return nature == Nature.OBJECT;
  }

  private Optional<ObjectStatus> verified(String key, StoreDeadline deadline) {
    return StampedObject.read(bucket, key, deadline)
        .filter(marker -> marker.isOwnMarker() && listsByKey(key, deadline))
        .map(StampedObject::status);
  }

  private synchronized boolean listsByKey(String key, StoreDeadline deadline) {
    Optional<ListQuery> probe = bucket.order().probe(key);
    probe.ifPresent(query -> bucket.order().accept(query, bucket.list(query, deadline).listed()));
    return !bucket.mayBeDirectoryTree();
  }
}

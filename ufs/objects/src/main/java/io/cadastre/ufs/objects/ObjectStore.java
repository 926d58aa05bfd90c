package io.cadastre.ufs.objects;

import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import java.util.Optional;

/**
 * The keys below one prefix of an object store, in the form that S3 gives them: a key that ends
 * with a slash is a directory's marker. A dialect translates whatever its store does differently.
 * Thread-safe; requests block.
 */
public interface ObjectStore {
  /** The key of a file. */
  String keyOf(String path);

  /** The prefix of all keys in a directory, which is also the key of its marker. */
  default String directoryKey(String path) {
    return path.isEmpty() ? keyOf("") : keyOf(path) + "/";
  }

  /** The URI of a path. */
  String uriOf(String path);

  /** The URI of a key, for messages. */
  String uri(String key);

  /** What is known about the order of {@link #list}. */
  KeyOrder order();

  /**
   * Call this before sending a request.
   *
   * @throws UfsException UNAVAILABLE if the deadline has passed or the store is closed
   */
  void begin(StoreDeadline deadline);

  /**
   * Returns one page, which may be short or empty although more follow. To list more than the first
   * page, use a {@link KeyStream}.
   *
   * @throws UfsException never ABSENT: a missing bucket is a failure, and has no empty listing
   */
  ListPage list(ListQuery query, StoreDeadline deadline);

  /**
   * As {@link #list} with exactly one request, for an estimate. The page may lack keys, and cannot
   * be continued.
   */
  default ListPage sample(ListQuery query, StoreDeadline deadline) {
    return list(query, deadline);
  }

  /**
   * Whether directories exist by themselves. Such a store only gets delimited listings, and {@link
   * #headOf} finds its directories too. No I/O.
   */
  default boolean hasDirectories() {
    return false;
  }

  /**
   * Describes the object with exactly this key. A real directory is described as its marker.
   *
   * @return empty if there is none. Some stores respond in the same way if the bucket is missing
   */
  Optional<ObjectHead> headOf(String key, StoreDeadline deadline);

  /** As {@link #headOf}, for a caller that sends a listing after a refusal. */
  default Optional<ObjectHead> quickHeadOf(String key, StoreDeadline deadline) {
    return headOf(key, deadline);
  }

  /** Whether the mount's options say that this object is not a file. */
  default boolean hides(ObjectStatus object) {
    return false;
  }

  /** Probes the store's order if it is unknown. */
  default void learnOrder(StoreDeadline deadline) {}

  /**
   * Uses a listing: a policy for a prefix does not allow requests on the whole bucket, and their
   * responses do not give the reason for a refusal.
   */
  default void checkExists(StoreDeadline deadline) {
    // A whole page can show the store's order, which a master that only probes does not need.
    boolean probes = deadline.cause() == RequestCause.PROBE;
    list(probes ? new ListQuery(keyOf(""), "", "", "", 1) : firstKeys(keyOf(""), 1), deadline);
  }

  /**
   * A query for at least the first few keys with this prefix. A store that has directories can
   * count the empty ones against a small limit, and then report the end. SeaweedFS does.
   */
  default ListQuery firstKeys(String prefix, int count) {
    return new ListQuery(prefix, "", "", "", order().isByKey() ? count : ListQuery.PAGE_KEYS);
  }
}

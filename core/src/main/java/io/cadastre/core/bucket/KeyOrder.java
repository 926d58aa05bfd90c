package io.cadastre.core.bucket;

import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What is known about the order in which one store lists. S3 lists by key, so {@code a-b/x} comes
 * before {@code a/x}. A store that walks a directory tree may list by name, so that {@code a/x}
 * comes first, and a listing that starts after {@code a-b} silently omits it.
 *
 * <p>One request distinguishes the two. It starts just before the keys of a directory, but after
 * the directory's name, so only a store that lists by key returns a key of that directory. Any
 * other response proves nothing, because the directory may have been emptied. Thread-safe.
 *
 * <p>A failed probe is repeated at doubling intervals. Each master and gateway remembers the result
 * for each mount.
 */
public final class KeyOrder {
  /** The mount option that selects the {@link Trust}. */
  public static final String OPTION = "s3.ranges";

  /** How far a listing that uses {@code start-after} is trusted. */
  public enum Trust {
    /** As S3 documents it. */
    FULL,
    /** Its order once a probe has shown it, and its end once other listings have confirmed it. */
    VERIFIED,
    /** Only within one directory. */
    NONE;

    /**
     * The trust for a value of the option.
     *
     * @param aws whether the endpoint is S3 itself
     * @return empty if the value is not {@code auto}, {@code on} or {@code off}
     */
    public static Optional<Trust> of(String value, boolean aws) {
      return switch (value.strip().toLowerCase(Locale.ROOT)) {
        case "auto" -> Optional.of(aws ? FULL : VERIFIED);
        case "on" -> Optional.of(FULL);
        case "off" -> Optional.of(NONE);
        default -> Optional.empty();
      };
    }
  }

  private final String root;
  private final Trust trust;
  private final AtomicLong occasions = new AtomicLong();
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile boolean byKey;
  private volatile S3Product product = S3Product.OTHER;
  private volatile String crowdedStem;

  /**
   * @param root the prefix that may be listed; empty, or ends with a slash
   */
  public KeyOrder(String root, Trust trust) {
    this.root = root;
    this.trust = trust;
    this.byKey = trust == Trust.FULL;
  }

  /** Whether the store is known to list by key. Once true, it stays true. */
  public boolean isByKey() {
    return byKey;
  }

  /** Takes what a response has shown about the server, before a cursor gets that response. */
  public void learn(S3Product product) {
    this.product = product;
  }

  /** Decides whether listings need a {@link MixedOrderCheck}. */
  S3Product product() {
    return product;
  }

  /** A {@link MixedOrderCheck} has filled its page, from which Ozone may have cut one key. */
  void warnOfHiddenKey(String stem) {
    crowdedStem = stem;
  }

  /** Returns a warning for the log if listings may lack a key, but only once. */
  public Optional<String> takeWarning() {
    return Optional.ofNullable(crowdedStem)
        .filter(stem -> !warned.getAndSet(true))
        .map(stem ->
            "More than a page of keys continue the prefix '"
                + stem
                + "' with a character above U+FFFF. If a single key continues it with one from"
                + " U+E000 to U+FFFF, Ozone may list that key for no S3 client");
  }

  boolean trustsRanges() {
    return trust == Trust.FULL;
  }

  /**
   * A request that can show that the store lists by key. Probes become rarer while they fail.
   *
   * @param key one that probably exists, or did recently
   * @return empty if no probe is needed or due, or the key is not in a directory
   */
  public Optional<ListQuery> probe(String key) {
    int slash = key.indexOf('/', root.length());
    if (byKey
        || trust == Trust.NONE
        || slash <= root.length()
        || Long.bitCount(occasions.incrementAndGet()) > 1) {
      return Optional.empty();
    }
    return Optional.of(new ListQuery(root, "", justBefore(key.substring(0, slash + 1)), "", 1));
  }

  /** Takes the response to a {@link #probe}. */
  public void accept(ListQuery probe, ListedPage<?> page) {
    String start = probe.startAfter();
    String directory = start.substring(0, start.length() - justBefore("/").length()) + "/";
    if (page.entries().stream().anyMatch(entry -> entry.key().startsWith(directory))) {
      byKey = true;
    }
  }

  /**
   * Whether this entry shows that a page may lack keys, which no token would bring. If a prefix is
   * the name of a real directory, Ozone lists {@code a/x} for it, but neither {@code a-b} nor
   * {@code a0}. Unlike a marker, such a directory has no ETag.
   */
  public boolean mayHideSiblings(ListQuery query, String key, String etag) {
    return !byKey
        && etag.isEmpty()
        && !query.delimiter().equals("/")
        && key.equals(query.prefix() + "/");
  }

  /**
   * A start position that is before a directory's keys, and after nearly all keys that precede
   * them. It has no slash where the directory's prefix ends.
   */
  static String justBefore(String directory) {
    return directory.substring(0, directory.length() - 1) + ".~";
  }
}

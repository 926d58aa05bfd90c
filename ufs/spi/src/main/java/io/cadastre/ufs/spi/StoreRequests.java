package io.cadastre.ufs.spi;

import java.util.EnumMap;
import java.util.Map;

/**
 * The number of network requests that a store has received, by kind. It includes each page, each
 * retry and each lookup before a change, as the store's provider bills them. Immutable.
 */
public final class StoreRequests {
  /** The value for a store that does not count its requests. */
  public static final StoreRequests NONE = new StoreRequests(Map.of());

  /** The kinds of request, as object stores price them. */
  public enum Kind {
    LIST,
    HEAD,
    GET,
    /** A write, including the steps of a multipart upload. */
    PUT,
    /** A copy of an object or a part within the store. */
    COPY,
    /** A request that deletes one or many keys. */
    DELETE,
    OTHER
  }

  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

  public StoreRequests(Map<Kind, Long> counts) {
    this.counts.putAll(counts);
  }

  public long of(Kind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  public long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the requests that were sent since an earlier snapshot. */
  public StoreRequests since(StoreRequests earlier) {
    Map<Kind, Long> sent = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      sent.put(kind, of(kind) - earlier.of(kind));
    }
    return new StoreRequests(sent);
  }

  /** Kinds with their counts, for example {@code {LIST=3, HEAD=1}}. */
  @Override
  public String toString() {
    return counts.toString();
  }
}

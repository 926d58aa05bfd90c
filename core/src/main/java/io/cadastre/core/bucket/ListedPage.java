package io.cadastre.core.bucket;

import java.util.List;

/**
 * The response to a {@link ListQuery}.
 *
 * @param entries in any order
 * @param token empty if the store sent none
 * @param <T> what the caller keeps of an object
 */
public record ListedPage<T>(List<Entry<T>> entries, boolean truncated, String token) {
  /**
   * A key or a common prefix.
   *
   * @param object null for a common prefix
   */
  public record Entry<T>(String key, T object) {}
}

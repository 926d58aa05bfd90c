package io.cadastre.core.bucket;

/**
 * The parameters of one ListObjectsV2 request. An empty string stands for an omitted parameter.
 *
 * @param startAfter empty if there is a token
 * @param token the previous page's continuation token
 */
public record ListQuery(
    String prefix, String delimiter, String startAfter, String token, int maxKeys) {
  /** The maximum number of keys and common prefixes in a page. */
  public static final int PAGE_KEYS = 1_000;
}

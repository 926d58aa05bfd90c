package io.cadastre.client;

import java.util.Optional;

/**
 * Selects one page of {@link BucketKeys#list}.
 *
 * @param prefix return only keys that begin with it; it may end inside a name
 * @param delimiter empty for none. Only pages with none or "/" are served
 * @param after return only keys and common prefixes that sort after this one. The empty string is
 *     the key of the mounted prefix's own marker
 * @param limit the maximum number of keys and common prefixes, from 0 to {@link
 *     BucketKeys#MAX_KEYS}
 * @param checkOnly only check the permissions, because the caller lists the store in any case
 */
public record KeyQuery(
    String prefix, String delimiter, Optional<String> after, int limit, boolean checkOnly) {

  /** Returns the query for the first full page, without a delimiter. */
  public static KeyQuery of(String prefix) {
    return new KeyQuery(prefix, "", Optional.empty(), BucketKeys.MAX_KEYS, false);
  }

  public KeyQuery withDelimiter(String newDelimiter) {
    return new KeyQuery(prefix, newDelimiter, after, limit, checkOnly);
  }

  public KeyQuery withAfter(String newAfter) {
    return new KeyQuery(prefix, delimiter, Optional.of(newAfter), limit, checkOnly);
  }

  public KeyQuery withLimit(int newLimit) {
    return new KeyQuery(prefix, delimiter, after, newLimit, checkOnly);
  }

  public KeyQuery withCheckOnly(boolean newCheckOnly) {
    return new KeyQuery(prefix, delimiter, after, limit, newCheckOnly);
  }
}

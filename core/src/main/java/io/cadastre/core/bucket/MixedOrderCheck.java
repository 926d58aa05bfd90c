package io.cadastre.core.bucket;

import static io.cadastre.core.path.NamespacePath.compareNames;

import io.cadastre.core.bucket.ListedPage.Entry;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One request that looks for keys which a store has skipped. Ozone seeks in UTF-8 order, but sorts
 * what it has read in UTF-16 order. Within a page, it then repeats keys, which {@link Pages}
 * refuses. But if a page begins or ends at a character above U+FFFF, it silently omits the keys
 * that have one from U+E000 to U+FFFF in that place.
 *
 * @param listing the request whose page is in doubt
 * @param stem the key at an edge of that page, up to its first character above U+FFFF
 */
record MixedOrderCheck(ListQuery listing, String stem) {
  /** The checks that a page needs; none for most. */
  static List<MixedOrderCheck> of(ListQuery listing, ListedPage<?> page) {
    List<String> keys = page.entries().stream().map(Entry::key).sorted().toList();
    if (keys.isEmpty()) {
      return List.of();
    }
    return Stream.of(keys.get(0), keys.get(page.truncated() ? keys.size() - 1 : 0))
        .flatMap(key ->
            IntStream.range(listing.prefix().length(), key.length())
                .filter(i -> Character.isHighSurrogate(key.charAt(i)))
                .limit(1)
                .mapToObj(i -> new MixedOrderCheck(listing, key.substring(0, i))))
        .distinct()
        .toList();
  }

  ListQuery query() {
    return new ListQuery(stem, "", stem + KeyCursor.LATE_CHARACTER, "", ListQuery.PAGE_KEYS);
  }

  /**
   * Ozone cannot list two entries whose orders disagree, however it returns them here. An unknown
   * server may list them correctly, so it fails only if it returns them in UTF-16 order.
   *
   * @throws InvalidListingException if the store cannot list such a pair
   */
  void accept(ListedPage<?> page, S3Product product) {
    Stream<String> received = page.entries().stream().map(entry -> entryOf(entry.key()));
    List<String> entries = (product == S3Product.OZONE ? received.sorted() : received).toList();
    for (int i = 1; i < entries.size(); i++) {
      String first = entries.get(i - 1);
      String second = entries.get(i);
      if (first.compareTo(second) < 0 && compareNames(first, second) > 0) {
        throw Pages.disorder("lists '" + second + "' after '" + first + "'");
      }
    }
  }

  /** The names in a subdirectory do not disturb a delimited listing. */
  private String entryOf(String key) {
    int slash = listing.delimiter().equals("/") ? key.indexOf('/', stem.length()) : -1;
    return slash < 0 ? key : key.substring(0, slash + 1);
  }
}

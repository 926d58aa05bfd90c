package io.cadastre.core.bucket;

import static io.cadastre.core.path.NamespacePath.compareNames;

import io.cadastre.core.bucket.ListedPage.Entry;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Responds to listings as S3 does, or with a fault of a real store. Its pages are small. */
final class ModelStore {
  enum Kind {
    S3,
    /** Counts the keys of earlier siblings against the page, as MinIO does. */
    EARLY_END,
    /** Does the same after a token, as MinIO does when it has lost its cache. */
    EARLY_END_AFTER_TOKEN,
    /** Its token skips a key unless start-after exists, as in minio/minio#21463. */
    SKIPPING_TOKEN,
    /** Lists a directory tree by name, as SeaweedFS does. */
    BY_NAME
  }

  private static final Comparator<String> BY_KEY = NamespacePath::compareNames;
  private static final Comparator<String> BY_NAME =
      Comparator.comparing(key -> key.replace('/', '\0'), BY_KEY);

  private final Kind kind;
  private final List<String> keys;
  private final int pageKeys;
  final List<ListQuery> queries = new ArrayList<>();

  ModelStore(Kind kind, Collection<String> keys, int pageKeys) {
    this.kind = kind;
    this.keys = keys.stream().sorted(kind == Kind.BY_NAME ? BY_NAME : BY_KEY).toList();
    this.pageKeys = pageKeys;
  }

  /** The keys and common prefixes of a whole listing, in this store's order. */
  Stream<String> all(String prefix, String delimiter) {
    return keys.stream()
        .filter(key -> key.startsWith(prefix))
        .map(key -> {
          int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
          return at < 0 ? key : key.substring(0, at + delimiter.length());
        })
        .distinct();
  }

  ListedPage<String> list(ListQuery query) {
    queries.add(query);
    int limit = Math.min(pageKeys, query.maxKeys());
    String start = query.startAfter();
    List<String> all = all(query.prefix(), query.delimiter()).toList();
    List<String> rest =
        query.token().isEmpty()
            ? all.stream().filter(key -> follows(key, start)).toList()
            : all.subList(all.indexOf(query.token()) + 1, all.size());
    if (kind == Kind.EARLY_END || kind == Kind.EARLY_END_AFTER_TOKEN) {
      boolean lost = kind == Kind.EARLY_END_AFTER_TOKEN && query.delimiter().isEmpty();
      String from = lost && start.isEmpty() ? query.token() : start;
      long wasted = all.stream().filter(key -> isEarlierSibling(key, query, from)).count();
      if (wasted > 0) {
        List<String> cut = cutShort(rest, (int) Math.max(0, limit + 2 - wasted), from);
        // No client can notice a gap in a truncated page that it requested by token.
        rest = start.isEmpty() && cut.size() > limit ? rest : cut;
      }
    }
    List<Entry<String>> entries = new ArrayList<>();
    for (String key : rest.subList(0, Math.min(limit, rest.size()))) {
      boolean common =
          !query.delimiter().isEmpty()
              && key.indexOf(query.delimiter(), query.prefix().length()) >= 0;
      entries.add(new Entry<>(key, common ? null : key));
    }
    if (rest.size() <= limit) {
      return new ListedPage<>(entries, false, "");
    }
    boolean skips =
        kind == Kind.SKIPPING_TOKEN
            && query.delimiter().isEmpty()
            && !start.isEmpty()
            && !keys.contains(start);
    return new ListedPage<>(entries, true, rest.get(skips ? limit : limit - 1));
  }

  /** MinIO stops at its limit, but returns one more key from each directory that it then leaves. */
  private static List<String> cutShort(List<String> keys, int limit, String start) {
    List<String> page = new ArrayList<>(keys.subList(0, Math.min(limit, keys.size())));
    String directory =
        page.isEmpty() ? start.replaceAll("[^/]*$", "") : parent(page.get(page.size() - 1));
    for (String key : keys.subList(page.size(), keys.size())) {
      if (directory.startsWith(parent(key)) && !directory.equals(parent(key))) {
        page.add(key);
        directory = parent(key);
      }
    }
    return page;
  }

  private static String parent(String key) {
    return key.replaceAll("[^/]*/?$", "");
  }

  private boolean follows(String key, String start) {
    return kind == Kind.BY_NAME && !start.isEmpty()
        ? BY_NAME.compare(key, start) > 0 && !key.startsWith(start + "/")
        : compareNames(key, start) > 0;
  }

  private static boolean isEarlierSibling(String key, ListQuery query, String start) {
    for (int slash = start.indexOf('/', query.prefix().length());
        slash >= 0;
        slash = start.indexOf('/', slash + 1)) {
      if (key.length() > slash
          && key.startsWith(start.substring(0, slash))
          && key.charAt(slash) < '/') {
        return true;
      }
    }
    return false;
  }
}

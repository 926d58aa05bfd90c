package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.s3.S3Lookup.Found;
import io.cadastre.ufs.s3.request.RequestThreads;
import io.cadastre.ufs.spi.StoreDeadline;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Looks up many paths with few listings. One page of the keys that begin like all of the paths
 * usually has the result. If the page is truncated, the paths are divided by their next character.
 * So no request has a start position, and the result does not depend on the order in which the
 * store lists. At worst, it takes two requests for each path. Thread-safe.
 */
record BatchLookup(S3Bucket bucket, S3Lookup lookup, RequestThreads threads) {
  /** A full page takes longer than this many lookups. */
  private static final int MAX_SINGLE_LOOKUPS = 2;

  /**
   * Returns the result of {@link S3Lookup#find} for each path.
   *
   * @param paths distinct, and without the root
   */
  Map<String, Found> find(Collection<String> paths, StoreDeadline deadline) {
    if (paths.size() == 1) {
      String path = paths.iterator().next();
      return Map.of(path, lookup.find(path, deadline));
    }
    String common = paths.stream().reduce(BatchLookup::commonStart).orElse("");
    if (paths.size() > MAX_SINGLE_LOOKUPS) {
      ListPage page =
          bucket.list(
              new ListQuery(bucket.keyOf(common), "", "", "", ListQuery.PAGE_KEYS), deadline);
      if (!page.truncated()) {
        return inPage(paths, page);
      }
    }
    List<Supplier<Map<String, Found>>> parts =
        paths.stream()
            .collect(
                Collectors.groupingBy(
                    path -> path.equals(common) ? -1 : path.codePointAt(common.length())))
            .values()
            .stream()
            .map(part -> threads.read(() -> find(part, deadline)))
            .toList();
    Map<String, Found> found = new HashMap<>();
    parts.forEach(part -> found.putAll(part.get()));
    return found;
  }

  private Map<String, Found> inPage(Collection<String> paths, ListPage page) {
    NavigableMap<String, ObjectStatus> objects = new TreeMap<>();
    page.objects().forEach(object -> objects.put(object.key(), object));
    Map<String, Found> found = new HashMap<>();
    for (String path : paths) {
      String below = bucket.directoryKey(path);
      String next = objects.ceilingKey(below);
      boolean directory = next != null && next.startsWith(below);
      ObjectStatus file = objects.get(bucket.keyOf(path));
      boolean shown = !directory && file != null && !bucket.options().hides(file);
      found.put(path, new Found(path, shown ? file : null, directory));
    }
    return found;
  }

  /** Never ends inside a surrogate pair. */
  private static String commonStart(String one, String other) {
    int end = 0;
    while (end < Math.min(one.length(), other.length())
        && one.codePointAt(end) == other.codePointAt(end)) {
      end += Character.charCount(one.codePointAt(end));
    }
    return one.substring(0, end);
  }
}

package io.cadastre.server.model;

import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.spi.UfsPath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Says what a mount must show of one directory of a bucket, and what must stay private. It knows
 * only the bucket's keys, the exclusions and the permissions that a user has chosen. Keys and paths
 * are relative to the mount. Used by simulated threads.
 */
final class NamesOracle {
  /** The size that stands for a directory. */
  static final long DIRECTORY = -1;

  private final MemoryBucket bucket;
  private final String root;

  /** The entries that must be private, and whether each is a directory. */
  private final Map<String, Boolean> secrets = new TreeMap<>();

  /** The directories that a user has ever made private, which may stay without keys. */
  private final Set<String> chosen = new TreeSet<>();

  private List<String> patterns = List.of();

  NamesOracle(MemoryBucket bucket, String root) {
    this.bucket = bucket;
    this.root = root;
  }

  void exclude(List<String> newPatterns) {
    patterns = newPatterns;
  }

  boolean isExcluded(String key) {
    return Stream.of(key.split("/", -1))
        .anyMatch(name ->
            patterns.stream()
                .anyMatch(one ->
                    one.startsWith("*") ? name.endsWith(one.substring(1)) : name.equals(one)));
  }

  /** Whether a file and a directory compete for this path, or for one above it. */
  boolean isContested(String path) {
    return keys().stream().anyMatch(key -> isHidden(key) && UfsPath.isPrefix(key, path));
  }

  void madePrivate(String path, boolean directory) {
    secrets.put(path, directory);
    if (directory) {
      chosen.add(path);
    }
  }

  /** Call it before a key changes. A removed or replaced entry loses its permissions. */
  void changing(String key, boolean removed) {
    secrets
        .entrySet()
        .removeIf(secret -> {
          String path = secret.getKey();
          if (key.equals(path)) {
            return removed != secret.getValue();
          }
          return !removed
              && (path.startsWith(key + "/") || (!secret.getValue() && key.startsWith(path + "/")));
        });
  }

  /**
   * The private entries without a private directory above them, and whether each is a directory.
   */
  Map<String, Boolean> secrets() {
    Map<String, Boolean> topmost = new TreeMap<>(secrets);
    topmost
        .keySet()
        .removeIf(path -> chosen.stream().anyMatch(above -> path.startsWith(above + "/")));
    return topmost;
  }

  private Set<String> keys() {
    return bucket.objects(root + "/").keySet();
  }

  private boolean isHidden(String key) {
    return !key.endsWith("/") && !bucket.objects(key + "/").isEmpty();
  }

  /** The size of each entry below the root that a read must show. */
  Map<String, Long> entries() {
    Map<String, Long> entries = new TreeMap<>();
    bucket
        .objects(root + "/")
        .forEach((key, object) -> {
          String path = key.replaceFirst("//.*", "/");
          if (!path.endsWith("/") && !isHidden(key)) {
            entries.put(path, object.size());
          }
          for (int end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
            entries.put(path.substring(0, end), DIRECTORY);
          }
        });
    secrets()
        .forEach((path, directory) -> {
          for (String at = path; directory && !at.isEmpty(); at = UfsPath.parent(at)) {
            entries.put(at, DIRECTORY);
          }
        });
    entries.keySet().removeIf(path -> path.equals(root) || isExcluded(path));
    return entries;
  }

  /** Whether a read may show this for a path. An empty size stands for no entry. */
  boolean allows(String path, Optional<Long> size) {
    Optional<Long> expected = Optional.ofNullable(entries().get(path));
    return size.equals(expected)
        || (expected.isEmpty()
            && size.equals(Optional.of(DIRECTORY))
            && !isExcluded(path)
            && chosen.stream().anyMatch(kept -> UfsPath.isPrefix(path, kept)));
  }

  /** Whether a recursive read must report skipped entries. */
  boolean hasSkipped() {
    return keys().stream()
        .anyMatch(key -> !isExcluded(key) && (key.contains("//") || isHidden(key)));
  }

  /** The keys and common prefixes that the bucket lists. */
  Set<String> page(String prefix, boolean delimited) {
    Set<String> names = new TreeSet<>();
    for (String key : bucket.objects(prefix).keySet()) {
      int slash = delimited ? key.indexOf('/', prefix.length()) : -1;
      names.add(slash < 0 ? key : key.substring(0, slash + 1));
    }
    return names;
  }
}

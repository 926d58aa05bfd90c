package io.cadastre.stores.cost;

import io.cadastre.ufs.s3.MemoryBucket;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A snapshot of mounted prefixes: the correct answers, and what they cost a client of the bucket.
 * Directories are paths without a trailing slash.
 */
final class Contents {
  static final int PAGE_KEYS = 1_000;

  /** The sizes of all entries by path. A directory's path ends with a slash here. */
  private final NavigableMap<String, Long> entries = new TreeMap<>();

  /** The sizes of each mount's objects by path, including directory markers. */
  private final NavigableMap<String, NavigableMap<String, Long>> objects = new TreeMap<>();

  /** A file or a directory. */
  record Entry(String path, boolean isDirectory, long size) {
    @Override
    public String toString() {
      return isDirectory ? path + "/" : path + " " + size;
    }
  }

  /**
   * @param mounts the prefix of each mount point
   */
  Contents(MemoryBucket bucket, Map<String, String> mounts) {
    mounts.forEach((point, prefix) -> {
      NavigableMap<String, Long> sizes = new TreeMap<>();
      bucket
          .objects(prefix)
          .forEach((key, object) ->
              sizes.put(point + "/" + key.substring(prefix.length()), object.size()));
      objects.put(point, sizes);
      sizes.forEach(this::add);
    });
  }

  private void add(String path, long size) {
    entries.put(path, size);
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      entries.putIfAbsent(path.substring(0, end + 1), 0L);
    }
  }

  Stream<Entry> subtree(String directory) {
    return entries(below(entries, directory, false));
  }

  Stream<Entry> files(String directory) {
    return subtree(directory).filter(entry -> !entry.isDirectory());
  }

  /** Not a {@code _SUCCESS}, because a lookup that finds one makes its directory due. */
  Entry dataFile(String directory) {
    return files(directory).filter(Contents::isData).findFirst().orElseThrow();
  }

  static boolean isData(Entry entry) {
    return !entry.isDirectory() && !entry.path().endsWith("/_SUCCESS");
  }

  Stream<Entry> children(String directory) {
    return subtree(directory).filter(entry -> entry.path().lastIndexOf('/') == directory.length());
  }

  Stream<Entry> grandchildren(String directory) {
    return subdirectories(directory).flatMap(this::children);
  }

  Stream<String> subdirectories(String directory) {
    return children(directory).filter(Entry::isDirectory).map(Entry::path);
  }

  long bytes(String directory) {
    return files(directory).mapToLong(Entry::size).sum();
  }

  /** The objects of the directory's own mount, including markers. */
  Stream<Entry> keys(String directory) {
    return entries(below(objects.get(mountOf(directory)), directory, true));
  }

  /** A listing of the directory's own mount with a delimiter. */
  Stream<Entry> delimitedKeys(String directory) {
    Predicate<Entry> isMountPoint = entry -> objects.containsKey(entry.path());
    return Stream.concat(
        keys(directory).limit(1).filter(marker -> marker.path().equals(directory)),
        children(directory).filter(isMountPoint.negate()));
  }

  /** The mount point that a directory belongs to. */
  String mountOf(String directory) {
    return objects.descendingKeySet().stream()
        .filter(point -> isWithin(directory, point))
        .findFirst()
        .orElseThrow();
  }

  long pagesOfDirectory(String directory) {
    return pages(delimitedKeys(directory).count());
  }

  long pagesOfKeys(String directory) {
    return pages(keys(directory).count());
  }

  /** One listing without a delimiter for each mount. */
  long pagesOfSubtree(String directory) {
    List<String> tops =
        Stream.concat(
                Stream.of(directory),
                objects.keySet().stream().filter(point -> point.startsWith(directory + "/")))
            .toList();
    return tops.stream().mapToLong(this::pagesOfKeys).sum();
  }

  /** The listings of a directory and of each subdirectory, as Hadoop's globber sends them. */
  long pagesOfTwoLevels(String directory) {
    return pagesOfDirectory(directory)
        + subdirectories(directory).mapToLong(this::pagesOfDirectory).sum();
  }

  static boolean isWithin(String path, String directory) {
    return (path + "/").startsWith(directory + "/");
  }

  private static long pages(long keys) {
    return Math.max(1, (keys + PAGE_KEYS - 1) / PAGE_KEYS);
  }

  private static Map<String, Long> below(
      NavigableMap<String, Long> sizes, String directory, boolean withItself) {
    return sizes.subMap(directory + "/", withItself, directory + "0", false);
  }

  private static Stream<Entry> entries(Map<String, Long> sizes) {
    return sizes.entrySet().stream().map(each -> entry(each.getKey(), each.getValue()));
  }

  /** The entry of a path that ends with a slash if it is a directory. */
  static Entry entry(String path, long size) {
    return path.endsWith("/")
        ? new Entry(path.substring(0, path.length() - 1), true, 0)
        : new Entry(path, false, size);
  }
}

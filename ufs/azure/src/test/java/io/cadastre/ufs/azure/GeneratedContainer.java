package io.cadastre.ufs.azure;

import static io.cadastre.core.path.NamespacePath.compareNames;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A random container whose names sort differently as keys and as paths, and in UTF-8 and UTF-16. It
 * compares every way in which a store lists it with what was written.
 */
public final class GeneratedContainer {
  private static final List<String> PARTS =
      List.of(
          "a",
          "a",
          "a",
          "-",
          ".x",
          " ",
          "0",
          "\u00fc",
          "\uff5e",
          "\ue000",
          "\ud83d\ude00",
          "\ud800\udc00");

  /** Each file, and each directory with a slash at its end. */
  public final NavigableSet<String> keys = new TreeSet<>(NamespacePath::compareNames);

  private final Set<String> folders = new HashSet<>();
  private final long seed;
  private final Random random;

  /**
   * @param bulk how many numbered files to add, in a few directories
   */
  public GeneratedContainer(long seed, int bulk) {
    this.seed = seed;
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    for (int i = 0; i < 60; i++) {
      add(directory() + name() + (random.nextInt(3) == 0 ? "/" : ""));
    }
    for (int end = keys.size() + bulk; keys.size() < end; ) {
      String start = directory() + name();
      for (int i = random.nextInt(bulk); i >= 0 && keys.size() < end; i--) {
        add(start + i + ".x");
      }
    }
  }

  private String name() {
    return Stream.generate(() -> any(PARTS))
        .limit(1 + random.nextInt(3))
        .collect(Collectors.joining());
  }

  private String directory() {
    List<String> known = keys.stream().filter(key -> key.endsWith("/")).toList();
    String parent = known.isEmpty() || random.nextBoolean() ? "" : any(known);
    return random.nextInt(4) == 0 ? parent + name() + "/" : parent;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Skips a key that would give a file and a directory the same name. */
  private void add(String key) {
    List<String> directories =
        IntStream.range(0, key.length())
            .filter(i -> key.charAt(i) == '/')
            .mapToObj(i -> key.substring(0, i))
            .toList();
    if (keys.contains(key + "/") || directories.stream().anyMatch(keys::contains)) {
      return;
    }
    for (String directory : directories) {
      if (keys.add(directory + "/") && (key.equals(directory + "/") || random.nextBoolean())) {
        folders.add(directory);
      }
    }
    keys.add(key);
  }

  /** Writes a new container, and returns its name. */
  public String write(BlobServer server) {
    String container = server.newContainer();
    folders.forEach(folder -> server.folder(container, folder));
    server.putEmpty(container, keys.stream().filter(key -> !key.endsWith("/")).toList());
    return container;
  }

  /** Compares listings, ranges and lookups, from this many positions. */
  public void compare(UnderFileSystem store, int samples) {
    List<String> all = List.copyOf(keys);
    for (int i = 0; i < samples; i++) {
      String key = any(all);
      String path = key.replaceAll("/$", "");
      assertThat(store.status(path, soon()).orThrow().map(UfsStatus::isDirectory))
          .as("seed %d, lookup of '%s'", seed, path)
          .contains(key.endsWith("/"));
      assertThat(store.status(path + "!", soon()).orThrow())
          .as("seed %d, '%s!'", seed, path)
          .isEmpty();
      compareChildren(store, key.substring(0, key.lastIndexOf('/') + 1), "");
      compareChildren(store, path.substring(0, path.lastIndexOf('/') + 1), UfsPath.name(path));
      if (store.supportsFlatListing()) {
        compareRange(
            store,
            any(List.of(key, path, path + "-", path + ".~")),
            random.nextBoolean() ? null : any(all));
      }
    }
    if (samples > 0) {
      compareBatch(store, all);
      compareBatch(store, all.stream().filter(key -> key.matches("[^/]+/?")).toList());
    }
    if (store.supportsFlatListing()) {
      compareRange(store, "", null);
      String from = "";
      for (String point : store.splitPoints("", 4, soon())) {
        compareRange(store, from, point);
        from = point;
      }
      compareRange(store, from, null);
    }
  }

  private void compareBatch(UnderFileSystem store, List<String> candidates) {
    List<String> wanted = Stream.generate(() -> any(candidates)).limit(8).distinct().toList();
    List<String> paths =
        wanted.stream()
            .map(key -> key.replaceAll("/$", ""))
            .flatMap(path -> Stream.of(path, path + "!"))
            .toList();
    assertThat(store.statuses(paths, soon()).entrySet())
        .as("seed %d, lookup of %s", seed, paths)
        .map(found -> found.getKey() + (found.getValue().isDirectory() ? "/" : ""))
        .containsExactlyInAnyOrderElementsOf(wanted);
  }

  private void compareChildren(UnderFileSystem store, String directory, String after) {
    List<String> listed = new ArrayList<>();
    try (UfsListing listing = store.list(directory.replaceAll("/$", ""), after, soon())) {
      UfsListing.Page page;
      do {
        page = listing.next(soon());
        assertThat(page.unreadable()).isEmpty();
        page.entries()
            .forEach(entry -> listed.add(entry.name() + (entry.isDirectory() ? "/" : "")));
      } while (!page.last());
    }
    UnaryOperator<String> name = key -> key.replace("/", "");
    assertThat(listed)
        .as("seed %d, '%s' after '%s'", seed, directory, after)
        .isEqualTo(
            keys.stream()
                .filter(key -> key.startsWith(directory))
                .map(key -> key.substring(directory.length()))
                .filter(key -> key.matches("[^/]+/?") && compareNames(name.apply(key), after) > 0)
                .sorted(Comparator.comparing(name, NamespacePath::compareNames))
                .toList());
  }

  /** A flat listing has the files, and the directories that no file implies. */
  private void compareRange(UnderFileSystem store, String after, String end) {
    List<String> listed = new ArrayList<>();
    try (UfsFlatListing listing = store.listFlat("", after, end, soon())) {
      UfsFlatListing.Page page;
      do {
        page = listing.next(soon());
        assertThat(page.unreadable()).isEmpty();
        page.entries().forEach(entry -> listed.add(entry.key()));
      } while (!page.last());
    }
    assertThat(listed)
        .as("seed %d, range after '%s' to '%s'", seed, after, end)
        .isEqualTo(
            keys.tailSet(after, false).stream()
                .filter(key -> end == null || compareNames(key, end) <= 0)
                .filter(key ->
                    !key.endsWith("/") || !Objects.toString(keys.higher(key), "").startsWith(key))
                .toList());
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofMinutes(3));
  }
}

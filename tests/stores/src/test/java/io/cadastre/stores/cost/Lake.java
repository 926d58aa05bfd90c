package io.cadastre.stores.cost;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.ReadOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/**
 * A random lake in the bucket, with its mounts and policies. Other programs change it only where an
 * interval then expires, so every read must equal the bucket.
 */
final class Lake implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Never deleted, so that mount points and policies keep their directories. */
  private static final String ANCHOR = "anchor";

  /** What the namespace knows before a read. */
  enum State {
    UNLOADED,
    PARTLY_LOADED,
    DUE,
    PARTLY_FRESH,
    FRESH
  }

  /** The policy of one directory of the lake. */
  private enum Policy {
    NONE(Map.of()),
    SHORT_INTERVAL(Map.of(Testbed.INTERVAL_KEY, "10s")),
    INTERVAL_ZERO(Map.of(Testbed.INTERVAL_KEY, "0")),
    NO_INTERVAL(Map.of(Testbed.INTERVAL_KEY, "-1")),
    LOAD_ALWAYS(Map.of("cadastre.user.file.metadata.load.type", "ALWAYS"));

    final Map<String, String> properties;

    Policy(Map<String, String> properties) {
      this.properties = properties;
    }
  }

  final Testbed testbed;

  private final Random random;
  private final String name;
  private final String prefix;
  private final Shape shape;
  private final String ranges;
  private final List<String> files;
  private final boolean hasMarkers;
  private final boolean hasInterval;
  private final Policy policy;
  private final String policyDirectory;
  private final String parentOfInnerMount;
  private final boolean hasInnerMount;
  private final int uploads;

  /** The prefix of each mount point, outermost first. */
  private final Map<String, String> mounts = new LinkedHashMap<>();

  private final List<String> leased = new ArrayList<>();
  private String root;
  private int generation;

  private boolean changed;
  private Contents contents;

  /** What the bucket had at the last sync of the whole lake; null before it. */
  private Contents synced;

  Lake(Testbed testbed, long seed, Random random) {
    this.testbed = testbed;
    this.random = random;
    name = "lake-" + seed;
    prefix = name + "/outer/";
    shape =
        pick(
            List.of(
                Shape.WIDE,
                Shape.WIDE,
                Shape.DEEP,
                Shape.DEEP,
                Shape.UNEVEN,
                Shape.UNEVEN,
                Shape.FLAT));
    int count =
        random.nextInt(20) == 0
            ? 5_000 + random.nextInt(15_000)
            : (int) (100 * Math.pow(40, random.nextDouble()));
    files = shape.files(random, count);
    ranges = random.nextBoolean() ? "on" : "auto";
    hasMarkers = random.nextBoolean();
    hasInterval = random.nextInt(3) > 0;
    policyDirectory = randomDirectory();
    boolean hasPolicy = random.nextInt(3) == 0 && !policyDirectory.isEmpty();
    policy = hasPolicy ? Policy.values()[1 + random.nextInt(4)] : Policy.NONE;
    parentOfInnerMount = randomDirectory();
    hasInnerMount = random.nextInt(5) == 0;
    uploads = random.nextInt(5) == 0 ? 1 + random.nextInt(30) : 0;
    fill();
  }

  private void fill() {
    boolean hasSuccessFiles = random.nextBoolean();
    files.forEach(file -> write(prefix + file));
    for (String directory : new TreeSet<>(files.stream().map(Lake::directoryOf).toList())) {
      if (hasMarkers) {
        testbed.bucket.write(prefix + directory, new byte[0]);
      }
      if (hasSuccessFiles) {
        testbed.bucket.write(prefix + directory + "_SUCCESS", new byte[0]);
      }
    }
    List.of("", policyDirectory, parentOfInnerMount).forEach(at -> write(prefix + at + ANCHOR));
    if (hasInnerMount) {
      Shape.WIDE
          .files(random, 1 + files.size() / 4)
          .forEach(file -> write(name + "/inner/" + file));
    }
    // A _SUCCESS that is as new as a listing would outdate it.
    testbed.time.advance(INTERVAL.multipliedBy(2));
  }

  /** Brings the namespace into a state, and returns the state that it is really in. */
  State prepare(State state) {
    changed = false;
    boolean ages = hasInterval || policy == Policy.SHORT_INTERVAL || policy == Policy.INTERVAL_ZERO;
    if (!ages && (state == State.DUE || state == State.PARTLY_FRESH)) {
      return prepare(state == State.DUE ? State.UNLOADED : State.PARTLY_LOADED);
    }
    if (root == null || state == State.UNLOADED || state == State.PARTLY_LOADED) {
      mountAgain();
    }
    if (state == State.FRESH) {
      sync();
    } else if (state == State.DUE || state == State.PARTLY_FRESH) {
      makeDue();
    }
    contents = new Contents(testbed.bucket, mounts);
    if (state == State.PARTLY_LOADED || state == State.PARTLY_FRESH) {
      readSomeDirectories();
    }
    return state;
  }

  private void mountAgain() {
    unmount();
    root = "/" + name + "-" + ++generation;
    mount(root, prefix);
    if (hasInterval) {
      testbed.client.setPolicy(root, Map.of(Testbed.INTERVAL_KEY, INTERVAL.toSeconds() + "s"));
    }
    if (policy != Policy.NONE) {
      testbed.client.setPolicy(path(policyDirectory), policy.properties);
    }
    if (hasInnerMount) {
      // A mount does not load its parent.
      testbed.client.getStatus(path(parentOfInnerMount));
      mount(path(parentOfInnerMount + "mounted/"), name + "/inner/");
    }
    abandonUploads();
    synced = null;
  }

  private void mount(String point, String keys) {
    testbed.mount(point, keys, ranges);
    mounts.put(point, keys);
  }

  /** Half of the writers die before their upload, and half before their commit. */
  private void abandonUploads() {
    leased.clear();
    for (int i = 0; i < uploads; i++) {
      String file = directoryOf(pick(files)) + "upload-" + generation + "-" + i;
      write(prefix + directoryOf(file) + ANCHOR);
      leased.add(file);
    }
    for (String file : leased) {
      testbed.client.createFile(root + "/" + file, FileOptions.DEFAULT.withOverwrite(true));
      if (random.nextBoolean()) {
        write(prefix + file);
      }
    }
  }

  private void sync() {
    testbed.sync(root);
    synced = new Contents(testbed.bucket, mounts);
  }

  private void makeDue() {
    if (synced == null) {
      sync();
    }
    testbed.awaitIdle();
    testbed.time.advance(Duration.ofSeconds(2));
    for (int i = random.nextBoolean() ? 0 : 1 + random.nextInt(6); i > 0; i--) {
      change();
    }
    testbed.time.advance(INTERVAL.multipliedBy(2));
  }

  private void change() {
    String file = pick(files);
    String directory = directoryOf(file);
    if (!expires(directory)) {
      directory = policyDirectory;
      file = directory + "added";
      if (!expires(directory)) {
        return;
      }
    }
    changed = true;
    switch (random.nextInt(5)) {
      case 0 -> write(prefix + file);
      case 1 -> testbed.bucket.remove(prefix + file);
      case 2 -> write(prefix + directory + "new-" + random.nextInt(100) + "/day=1/part-0.parquet");
      case 3 -> {
        write(prefix + directory + "late-" + random.nextInt(100));
        testbed.bucket.write(prefix + directory + "_SUCCESS", new byte[0]);
      }
      default -> {
        // A table's retention drops many partitions together.
        int share = random.nextBoolean() ? 0 : 1 + random.nextInt(50);
        removeDirectory(directory);
        files.stream()
            .map(Lake::directoryOf)
            .distinct()
            .filter(other -> expires(other) && random.nextInt(100) < share)
            .forEach(this::removeDirectory);
      }
    }
  }

  private void removeDirectory(String directory) {
    List<String> keys = List.copyOf(testbed.bucket.objects(prefix + directory).keySet());
    if (keys.stream().noneMatch(key -> key.endsWith("/" + ANCHOR))) {
      keys.forEach(testbed.bucket::remove);
    }
  }

  private boolean expires(String directory) {
    return switch (directory.startsWith(policyDirectory) ? policy : Policy.NONE) {
      case SHORT_INTERVAL, INTERVAL_ZERO -> true;
      case NO_INTERVAL -> false;
      case NONE, LOAD_ALWAYS -> hasInterval;
    };
  }

  /** Reads scattered directories at different times, so that their marks have different ages. */
  private void readSomeDirectories() {
    List<String> directories =
        new ArrayList<>(
            contents
                .subtree(root)
                .filter(Contents.Entry::isDirectory)
                .map(Contents.Entry::path)
                .toList());
    directories.add(root);
    Collections.shuffle(directories, random);
    int count = 1 + random.nextInt(Math.min(40, directories.size()));
    for (String directory : directories.subList(0, count)) {
      boolean recursive = random.nextBoolean() && !directory.equals(root);
      try (ListStream pages =
          testbed.client.list(directory, ListOptions.DEFAULT.withRecursive(recursive))) {
        pages.forEachRemaining(page -> {});
      }
      testbed.time.advance(INTERVAL.dividedBy(2L * count));
    }
  }

  /** The root, or a directory on the way to a random file of the outer mount. */
  String chooseDirectory() {
    if (random.nextBoolean()) {
      return root;
    }
    String file = pick(contents.keys(root).filter(Contents::isData).toList()).path();
    return path(randomAncestor(file.substring(root.length() + 1)));
  }

  Contents contents() {
    return contents;
  }

  /**
   * The pages that deletions add to a read, because a sync plans its listings from the size that it
   * knows.
   */
  long costOfDeletions(String directory) {
    return synced == null
        ? 0
        : Math.max(0, synced.pagesOfSubtree(directory) - contents.pagesOfSubtree(directory));
  }

  /**
   * Adds a file to a directory, which a client deletes or renames during the next page of a
   * listing.
   */
  void changeDuringRead(String directory) {
    String file = directory + "/_lock-" + random.nextInt(1_000_000);
    write(prefixOf(directory) + file.substring(directory.length() + 1));
    testbed.client.getStatus(file, ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    changed = true;
    testbed.duringNextPage(
        random.nextBoolean()
            ? () -> testbed.client.delete(file, DeleteOptions.DEFAULT)
            : () -> testbed.client.rename(file, file + "-moved", false));
  }

  /** Ends {@link #changeDuringRead}, whether or not the read has listed anything. */
  void endChange() {
    testbed.duringNextPage(null);
    contents = new Contents(testbed.bucket, mounts);
  }

  /** Whether another program has changed the lake while it was prepared. */
  boolean hasChanged() {
    return changed;
  }

  /** Whether a read of this directory may meet something that is due at every access. */
  boolean isNeverFresh(String directory) {
    String governed = path(policyDirectory);
    boolean meetsPolicy =
        Contents.isWithin(governed, directory) || Contents.isWithin(directory, governed);
    return (meetsPolicy && (policy == Policy.INTERVAL_ZERO || policy == Policy.LOAD_ALWAYS))
        || leased.stream().anyMatch(file -> Contents.isWithin(root + "/" + file, directory));
  }

  boolean verifiesOrder() {
    return ranges.equals("auto");
  }

  boolean hasMountBelow(String directory) {
    return mounts.keySet().stream().anyMatch(point -> point.startsWith(directory + "/"));
  }

  /** The prefix of the keys in a directory of the outer mount. */
  String prefixOf(String directory) {
    return prefix + (directory + "/").substring(root.length() + 1);
  }

  /** The path of a key of the outer mount. */
  String pathOf(String key) {
    return root + "/" + key.substring(prefix.length());
  }

  static String directoryOf(String file) {
    return file.substring(0, file.lastIndexOf('/') + 1);
  }

  private String randomDirectory() {
    return randomAncestor(pick(files));
  }

  /** A relative directory above a file, and not the root if there is another one. */
  private String randomAncestor(String file) {
    List<String> ancestors = new ArrayList<>();
    for (int end = file.indexOf('/'); end > 0; end = file.indexOf('/', end + 1)) {
      ancestors.add(file.substring(0, end + 1));
    }
    return ancestors.isEmpty() ? "" : pick(ancestors);
  }

  /** The path of a relative directory, which is empty or ends with a slash. */
  private String path(String directory) {
    String path = root + "/" + directory;
    return path.substring(0, path.length() - 1);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void write(String key) {
    testbed.bucket.write(key, new byte[key.endsWith(ANCHOR) ? 1 : 1 + random.nextInt(40)]);
  }

  private void unmount() {
    if (root == null) {
      return;
    }
    testbed.awaitIdle();
    if (policy != Policy.NONE) {
      testbed.client.unsetPolicy(path(policyDirectory), policy.properties.keySet());
    }
    if (hasInterval) {
      testbed.client.unsetPolicy(root, List.of(Testbed.INTERVAL_KEY));
    }
    new TreeSet<>(mounts.keySet()).descendingSet().forEach(testbed.client::unmount);
    mounts.clear();
  }

  @Override
  public void close() {
    unmount();
    testbed.bucket.objects(name + "/").keySet().forEach(testbed.bucket::remove);
  }

  @Override
  public String toString() {
    return shape
        + (", " + files.size() + " files")
        + (hasMarkers ? ", markers" : "")
        + (", s3.ranges=" + ranges)
        + (hasInterval ? ", interval " + INTERVAL.toSeconds() + "s" : ", no interval")
        + (policy == Policy.NONE ? "" : ", " + policy + " on " + policyDirectory)
        + (hasInnerMount ? ", a mount at " + parentOfInnerMount + "mounted" : "")
        + (uploads == 0 ? "" : ", " + uploads + " abandoned uploads")
        + (changed ? ", outside changes" : "");
  }
}

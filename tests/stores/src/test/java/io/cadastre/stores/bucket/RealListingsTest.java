package io.cadastre.stores.bucket;

import static io.cadastre.core.path.NamespacePath.compareNames;
import static io.cadastre.stores.bucket.GeneratedBucket.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.RealStoreFixture;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Compares every way in which Cadastre lists a {@link GeneratedBucket} with the store's plain
 * listing, which has no start position and follows the store's own tokens.
 */
class RealListingsTest {
  /** On MinIO, this bucket has false ends, and a page with a gap. */
  private static final long FIRST_SEED = Long.getLong("cadastre.listings.first", 21);

  private static final int BUCKETS = Integer.getInteger("cadastre.listings.buckets", 1);

  /** A rename sends two requests for each key, and takes as long as all the rest. */
  private static final int BUCKETS_PER_RENAME = 5;

  private static final int RANGES = 8;
  private static final int SAMPLES = 3;
  private static final int PARTITIONS = 30;
  private static final int BATCH = 40;

  private final SoftAssertions softly = new SoftAssertions();
  private S3Client bare;
  private GatewayFixture lake;
  private MetadataClient client;
  private long seed;
  private Random random;
  private GeneratedBucket generated;
  private String bucket;
  private String mount;
  private boolean versioned;

  /** The plain listing, in key order. */
  private List<String> keys;

  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void everyListingEqualsThePlainListing(RealS3 kind, @TempDir Path directory) throws Exception {
    try (RealStoreFixture store = new RealStoreFixture(directory.resolve("store"), kind);
        GatewayFixture started = new GatewayFixture(directory, store, store.options())) {
      bare = store.server().client();
      lake = started;
      client = lake.master.client();
      for (seed = FIRST_SEED; seed < FIRST_SEED + BUCKETS; seed++) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        generated = new GeneratedBucket(random);
        bucket = store.server().newBucket();
        versioned = seed % 3 == 0 && !kind.has(Limit.NO_VERSIONING);
        generated.write(bare, bucket, versioned);
        keys = plain(TOP, null);
        // Whether a deleted real directory is gone depends on the order of the deletes.
        List<String> certain = new ArrayList<>(keys);
        if (kind.has(Limit.REAL_DIRECTORIES)) {
          certain.removeIf(key -> key.endsWith("/") && !generated.keys.contains(key));
        }
        assertThat(certain).as("seed %d", seed).isEqualTo(List.copyOf(generated.keys));
        checkStore(store.server().options());
        try {
          checkCluster(store.options());
        } catch (MetadataException e) {
          // Only the context says why a change was abandoned.
          throw new AssertionError("seed " + seed + ": " + e.context(), e);
        }
        softly.assertAll();
        System.out.printf("PROGRESS %s: seed %d%n", kind, seed);
      }
      System.out.printf("FIGURE %s: all listings of %d buckets are equal%n", kind, BUCKETS);
    }
  }

  private void checkStore(Map<String, String> options) {
    String uri = "s3://" + bucket + "/";
    // Each new instance begins without knowledge of the store's order.
    try (UnderFileSystem store = new UnderFileSystems().open(uri, options)) {
      check("flat", flat(store, "", null), keys);
    }
    try (UnderFileSystem store = new UnderFileSystems().open(uri, options);
        UfsFiles repository = new UnderFileSystems().openFiles(uri, UfsSettings.of(options))) {
      for (int i = 0; i < SAMPLES; i++) {
        checkLookups(store, generated.any(keys));
        checkDirectory(store, repository, parent(generated.any(keys)));
      }
      for (int i = 0; i < SAMPLES; i++) {
        String after = position();
        check("flat after " + after, flat(store, after, null), after(keys, after));
      }
      List<String> ranges = new ArrayList<>();
      List<String> points = new ArrayList<>(store.splitPoints("", RANGES, soon()));
      points.add(null);
      for (int i = 0; i < points.size(); i++) {
        ranges.addAll(flat(store, i == 0 ? "" : points.get(i - 1), points.get(i)));
      }
      check("ranges " + points, ranges, keys);
      checkBatches(store);
    }
  }

  /** Looks up files, directories and absent names together: scattered ones, and siblings. */
  private void checkBatches(UnderFileSystem store) {
    Set<String> all = new HashSet<>();
    for (String key : keys) {
      for (String path = key; !path.isEmpty(); path = parent(name(path))) {
        all.add(path);
      }
    }
    List<String> entries = sorted(all);
    // This leaves the seed's other choices as they are.
    Random chooser = new Random(seed);
    for (String scope : List.of("", TOP, parent(name(entries.get(entries.size() / 2))))) {
      List<String> candidates =
          entries.stream()
              .filter(key -> scope.isEmpty() || parent(name(key)).equals(scope))
              .toList();
      List<String> paths =
          chooser
              .ints(BATCH, 0, candidates.size())
              .mapToObj(i -> name(candidates.get(i)) + (i % 3 == 0 ? "0" : ""))
              .distinct()
              .toList();
      Stream<String> found =
          store.statuses(paths, soon()).entrySet().stream()
              .map(entry -> entry.getKey() + (entry.getValue().isDirectory() ? "/" : ""));
      Stream<String> expected =
          paths.stream()
              .map(path -> all.contains(path + "/") ? path + "/" : path)
              .filter(all::contains);
      check("batch in " + scope, sorted(found.toList()), sorted(expected.toList()));
    }
  }

  private void checkLookups(UnderFileSystem store, String key) {
    for (String path = key; !path.isEmpty(); path = parent(name(path))) {
      boolean directory = path.endsWith("/");
      softly
          .assertThat(store.status(name(path), soon()).orThrow().map(s -> s.isDirectory()))
          .as("seed %d, lookup of %s", seed, path)
          .contains(directory);
    }
  }

  private void checkDirectory(UnderFileSystem store, UfsFiles repository, String directory) {
    List<String> names =
        plain(directory, "/").stream()
            .filter(key -> !key.equals(directory))
            .map(key -> name(key).substring(directory.length()))
            .sorted(NamespacePath::compareNames)
            .toList();
    String after = names.isEmpty() || random.nextBoolean() ? "" : generated.any(names);
    List<String> listed = new ArrayList<>();
    try (UfsListing listing = store.list(name(directory), after, soon())) {
      UfsListing.Page page;
      do {
        page = listing.next(soon());
        page.entries().forEach(entry -> listed.add(entry.name()));
      } while (!page.last());
    }
    check(directory + " after " + after, listed, after(names, after));
    check(
        "repository " + directory,
        repository.list(name(directory), soon()).stream().map(UfsFiles.Entry::name).toList(),
        names);
  }

  private void checkCluster(Map<String, String> options) {
    mount = "/" + bucket;
    client.mount(
        mount,
        "s3://" + bucket,
        MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
    checkGateway("", "", true);
    checkGateway(position(), "", true);
    checkReadAhead();
    client.loadMetadata(
        mount, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    check("load", sorted(files(TOP, ListOptions.DEFAULT.withRecursive(true))), onlyFiles(keys));
    checkGateway("", "", false);
    checkGateway(position(), "/", true);

    String top = TOP;
    if (seed % BUCKETS_PER_RENAME == 1) {
      top = "u/";
      client.rename(mount + "/t", mount + "/u", false);
      // Ozone's tokens skip directories unless the listing has a prefix.
      check("rename", plain(top, null), keys.stream().map(key -> "u" + key.substring(1)).toList());
      check("originals", plain(TOP, null), List.of());
      // MinIO still lists a prefix that has only delete markers.
      check("top", after(plain("", "/"), versioned ? TOP : ""), List.of(top));
    }
    client.delete(
        mount + "/" + name(top), DeleteOptions.DEFAULT.withRecursive(true).withUnchecked(true));
    check("recursive delete", plain("", null), List.of());
    client.unmount(mount);
  }

  /** Lists neighboring directories in order, as a query lists partitions. */
  private void checkReadAhead() {
    ListOptions options =
        ListOptions.DEFAULT.withRead(
            ReadOptions.DEFAULT.withSyncIntervalMillis(TimeUnit.HOURS.toMillis(1)));
    Map<String, List<String>> files =
        onlyFiles(keys).stream().collect(Collectors.groupingBy(RealListingsTest::parent));
    String table = parent(name(parent(generated.any(onlyFiles(keys)))));
    files(table, options);
    files.keySet().stream()
        .filter(directory -> parent(name(directory)).equals(table))
        .sorted((left, right) -> compareNames(name(left), name(right)))
        .limit(PARTITIONS)
        .forEach(part -> check("read-ahead " + part, files(part, options), files.get(part)));
  }

  /**
   * @param forwarded whether to forward every page; otherwise the cluster may serve every other one
   */
  private void checkGateway(String after, String delimiter, boolean forwarded) {
    String prefix = delimiter.isEmpty() ? TOP : parent(name(parent(after)));
    int maxKeys = generated.any(List.of(300, 1_000));
    List<String> listed = new ArrayList<>();
    String next = null;
    for (int pages = 0; pages == 0 || next != null; pages++) {
      String token = next;
      boolean owner = forwarded || pages % 2 == 1;
      ListObjectsV2Response page =
          lake.s3.listObjectsV2(r ->
              r.bucket(bucket)
                  .prefix(prefix)
                  .delimiter(delimiter)
                  .startAfter(after)
                  .continuationToken(token)
                  .maxKeys(maxKeys)
                  .fetchOwner(owner)
                  .encodingType("url"));
      listed.addAll(sorted(entries(page).toList()));
      next = page.nextContinuationToken();
    }
    List<String> expected = delimiter.isEmpty() ? keys : plain(prefix, delimiter);
    check("gateway " + Arrays.asList(prefix, delimiter, after), listed, after(expected, after));
  }

  private List<String> files(String directory, ListOptions options) {
    List<String> files = new ArrayList<>();
    try (ListStream pages = client.list(name(mount + "/" + directory), options)) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              .filter(entry -> entry.getKind() == InodeKind.FILE)
              .map(entry ->
                  options.recursive()
                      ? entry.getPath().substring(mount.length() + 1)
                      : directory + entry.getName())
              .forEach(files::add));
    }
    return files;
  }

  private static List<String> flat(UnderFileSystem store, String after, String end) {
    List<String> listed = new ArrayList<>();
    try (UfsFlatListing listing = store.listFlat("", after, end, soon())) {
      UfsFlatListing.Page page;
      do {
        page = listing.next(soon());
        page.entries().forEach(entry -> listed.add(entry.key()));
      } while (!page.last());
    }
    return listed;
  }

  private List<String> plain(String prefix, String delimiter) {
    return sorted(
        bare
            .listObjectsV2Paginator(
                r -> r.bucket(bucket).prefix(prefix).delimiter(delimiter).encodingType("url"))
            .stream()
            .flatMap(RealListingsTest::entries)
            .toList());
  }

  private static Stream<String> entries(ListObjectsV2Response page) {
    return Stream.concat(
        page.contents().stream().map(S3Object::key),
        page.commonPrefixes().stream().map(CommonPrefix::prefix));
  }

  /** A key, or the beginning of one. */
  private String position() {
    String key = generated.any(keys);
    return random.nextBoolean() ? key : key.substring(0, random.nextInt(1, key.length()) + 1);
  }

  /** Reports counts and examples, because the lists are long. */
  private void check(String what, List<String> actual, List<String> expected) {
    if (!actual.equals(expected)) {
      softly.fail(
          "Seed %d, %s: %d entries instead of %d; missing %s, unexpected %s",
          seed,
          what,
          actual.size(),
          expected.size(),
          examples(expected, actual),
          examples(actual, expected));
    }
  }

  private static List<String> examples(List<String> all, List<String> except) {
    Set<String> excluded = new HashSet<>(except);
    return all.stream().filter(key -> !excluded.contains(key)).limit(3).toList();
  }

  private static List<String> after(List<String> keys, String position) {
    return keys.stream().filter(key -> compareNames(key, position) > 0).toList();
  }

  private static List<String> onlyFiles(List<String> keys) {
    return keys.stream().filter(key -> !key.endsWith("/")).toList();
  }

  private static List<String> sorted(Collection<String> keys) {
    return keys.stream().sorted(NamespacePath::compareNames).toList();
  }

  /** The prefix up to the last slash. */
  private static String parent(String key) {
    return key.substring(0, key.lastIndexOf('/') + 1);
  }

  /** Without a trailing slash. */
  private static String name(String key) {
    return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofMinutes(3));
  }
}

package io.cadastre.stores.gateway;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.RealStoreFixture;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Compares random listings through a gateway with the bucket's plain listing, page by page, between
 * writes through the gateway and changes of the states of names. The check gateway-listings sends
 * more requests.
 */
class GatewayListingsTest {
  private static final int REQUESTS = Integer.getInteger("cadastre.gateway.requests", 400);
  private static final long SEED = Long.getLong("cadastre.gateway.seed", 1);
  private static final int MAX_PAGES = 5;
  private static final int SHORT_PAGE_KEYS = 100;

  /** They sort around the slash, need escaping, or sort differently in UTF-8 and UTF-16. */
  private static final List<String> NAMES =
      List.of(
          "a",
          "a-b",
          "a.b",
          "a0",
          "a b",
          "a+b",
          "a%2F",
          "A",
          "x=1",
          "<&\">",
          "ü",
          "u\u0308",
          "\uFB01",
          "\uD83D\uDE00",
          "~?#");

  private static final List<String> NO_PATHS =
      List.of("odd/a//b", "odd/c/../d", "odd/d/./e", "odd/e/" + "n".repeat(300));

  private static final Listed END = new Listed(List.of("truncated: false"), null);

  private record Query(boolean v2, String prefix, String delimiter, String after, int limit) {}

  private record Listed(List<String> entries, String next) {}

  private final Random random = new Random(SEED);
  private final List<String> oddKeys =
      new ArrayList<>(List.of("odd/b/c", "odd/f/\t\nx", "odd/g_$folder$"));
  private final List<String> keys = new ArrayList<>();
  private final Map<String, String> objects = new TreeMap<>(NamespacePath::compareNames);
  private Predicate<Limit> limits = limit -> false;
  private GatewayFixture lake;
  private String excluded = "";

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyPageEqualsTheBuckets(@TempDir Path directory) throws IOException {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("store"))) {
      fill(store.server()::write);
      compareListings(directory, store);
    }
  }

  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  @EnabledIfSystemProperty(
      named = "cadastre.stores",
      matches = ".+",
      disabledReason = "scripts/test --stores runs it")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyPageEqualsThatOfARealServer(RealS3 kind, @TempDir Path directory) throws IOException {
    try (RealStoreFixture store = new RealStoreFixture(directory.resolve("store"), kind)) {
      limits = kind::has;
      fill(store::put);
      compareListings(directory, store);
    }
  }

  /** Writes the keys that the store can hold. */
  private void fill(ObjIntConsumer<String> write) {
    if (!limits.test(Limit.ONLY_PATHS_AS_KEYS)) {
      oddKeys.addAll(NO_PATHS);
    }
    // A listing above the mounted prefix would show these.
    Stream.of("some/root-", "some/root0").forEach(key -> write.accept(key, 1));
    if (!limits.test(Limit.ONE_ENTRY_PER_NAME)) {
      write.accept("some/root", 1);
      oddKeys.add("odd/b");
    }
    keys.addAll(oddKeys);
    Stream.generate(this::newKey).limit(400).forEach(keys::add);
    IntStream.range(0, 1_100).forEach(i -> write.accept(ROOT + "wide/" + i, 1));
    keys.addAll(List.of("", "wide/1"));
    keys.forEach(key ->
        write.accept(ROOT + key, key.isEmpty() || key.endsWith("/") ? 0 : random.nextInt(9)));
  }

  private void compareListings(Path directory, BucketFixture store) throws IOException {
    try (GatewayFixture started = new GatewayFixture(directory, store, store.options());
        S3Client writer =
            S3Server.client(started.gateway.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET);
        S3Client outsideWriter = S3Server.client(URI.create(store.options().get("s3.endpoint")))) {
      lake = started;
      int requests = compare(new Query(true, ROOT, "", null, 1_000));
      lake.load();
      requests += compare(new Query(true, ROOT + "wide/", "", null, 5_000));
      while (requests < REQUESTS) {
        if (random.nextInt(100) == 0) {
          change(writer);
        }
        if (random.nextInt(25) == 0) {
          changeState(outsideWriter);
        }
        requests += compare(newQuery());
      }
      long served = lake.servedPages();
      System.out.printf(
          "FIGURE seed %d: %d pages equal the bucket's, and the cluster served %d of them%n",
          SEED, requests, served);
      assertThat(served).isBetween(requests / 4L, requests - 1L);
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String newKey() {
    String parent =
        Stream.generate(() -> any(NAMES) + "/")
            .limit(1 + random.nextInt(3))
            .collect(Collectors.joining());
    return random.nextInt(8) == 0 ? parent : parent + any(NAMES) + any(List.of("!", ".f", "1"));
  }

  private void change(S3Client writer) {
    objects.clear();
    int index = random.nextInt(oddKeys.size(), keys.size());
    if (random.nextBoolean()) {
      delete(writer, keys.get(index));
      keys.set(index, newKey());
    }
    String key = keys.get(index);
    // The gateway refuses to write an excluded name.
    if (!isExcluded(key)) {
      lake.put(writer, key, (ROOT + key).endsWith("/") ? "" : "" + random.nextInt());
    }
  }

  private boolean isExcluded(String key) {
    String pattern = excluded.replace(".", "\\.").replace("*", ".*");
    return !excluded.isEmpty() && Stream.of(key.split("/")).anyMatch(name -> name.matches(pattern));
  }

  /** Excludes a name, keeps a directory or leaves a file incomplete. No page may change by that. */
  private void changeState(S3Client outsideWriter) {
    MetadataClient client = lake.master.client();
    String path = "/m/" + any(NAMES) + "/" + any(NAMES);
    switch (random.nextInt(5)) {
      case 0 -> {
        excluded = excluded.isEmpty() ? any(List.of("a0", "a.b*", "x=1", "*1")) : "";
        client.updateMount(
            "/m",
            excluded.isEmpty()
                ? MountChanges.NONE.withRemove(List.of("exclude"))
                : MountChanges.NONE.withSet(Map.of("exclude", excluded)));
      }
      case 1 -> keepWithoutKeys(client, outsideWriter, "kept-" + random.nextInt(1_000_000) + "x");
      case 2 -> {
        String key = "open-" + random.nextInt(1_000_000) + "x";
        client.createFile("/m/" + key);
        if (random.nextBoolean()) {
          lake.put(outsideWriter, key, "written");
          client.invalidate(List.of("/m/" + key), false);
        }
        keys.add(key);
      }
      case 3 -> client.invalidate(List.of(path), random.nextBoolean());
      default -> lake.load();
    }
    objects.clear();
  }

  private void keepWithoutKeys(MetadataClient client, S3Client outsideWriter, String name) {
    lake.put(outsideWriter, name + "/f", "");
    client.invalidate(List.of("/m/" + name), true);
    client.setAttributes("/m/" + name, AttributeChanges.NONE.mode(0700));
    delete(outsideWriter, name + "/f");
    client.invalidate(List.of("/m/" + name), true);
    keys.add(name + "/f");
  }

  /** Leaves no empty directory, because the plain listing would not show it. */
  private void delete(S3Client client, String key) {
    lake.deleteAll(client, key);
    if (limits.test(Limit.KEEPS_EMPTY_DIRECTORIES)) {
      objects.clear();
      for (int end = key.lastIndexOf('/'); end >= 0; end = key.lastIndexOf('/', end - 1)) {
        String directory = key.substring(0, end + 1);
        if (objects().keySet().stream().noneMatch(other -> other.startsWith(ROOT + directory))) {
          lake.deleteAll(client, directory);
        }
      }
      objects.clear();
    }
  }

  private String startOf(String key) {
    return key.substring(
        0, key.offsetByCodePoints(0, random.nextInt(key.codePointCount(0, key.length()) + 1)));
  }

  private Query newQuery() {
    String key = any(random.nextInt(20) == 0 ? oddKeys : keys);
    // The gateway refuses a prefix with a dot component.
    String start = startOf(key).replaceAll("(?s)(/\\.\\.?)/.*", "$1");
    String prefix = random.nextBoolean() ? start : start.substring(0, start.lastIndexOf('/') + 1);
    String after =
        random.nextInt(3) > 0
            ? null
            : any(
                List.of(ROOT + key, ROOT + startOf(key), ROOT + any(keys), any(List.of("a", "z"))));
    String delimiter =
        random.nextInt(15) == 0 ? any(List.of("-", "a/", "ü")) : any(List.of("", "/"));
    int limit = random.nextInt(200) == 0 ? 1_000 : any(List.of(1, 2, 3, 7, 20));
    return new Query(random.nextInt(4) > 0, ROOT + prefix, delimiter, after, limit);
  }

  /** Returns the number of pages. */
  private int compare(Query query) {
    List<String> rest = expectedNames(query);
    int limit = Math.min(query.limit(), 1_000);
    String token = null;
    int pages = 0;
    do {
      Listed actual;
      try {
        actual = page(query, token);
      } catch (S3Exception e) {
        throw new AssertionError("seed %d, page %d of %s".formatted(SEED, pages + 1, query), e);
      }
      // The gateway sends a limited number of requests for a page, and there each directory is one.
      boolean mayBeShort =
          limits.test(Limit.LISTS_BY_NAME) && actual.next() != null && limit > SHORT_PAGE_KEYS;
      int size =
          mayBeShort
              ? Math.min(limit, Math.max(SHORT_PAGE_KEYS, actual.entries().size() - 1))
              : limit;
      List<String> names = rest.subList(0, Math.min(size, rest.size()));
      rest = rest.subList(names.size(), rest.size());
      Map<Boolean, List<String>> folded =
          names.stream().collect(Collectors.partitioningBy(name -> isCommonPrefix(name, query)));
      List<String> expected = new ArrayList<>();
      folded.get(false).forEach(key -> expected.add(objects().get(key)));
      expected.addAll(folded.get(true));
      boolean emptyPageFollows =
          rest.isEmpty()
              && limits.test(Limit.TRUNCATES_LAST_PAGE)
              && isFullLastPage(actual, limit, next -> page(query, next));
      expected.add("truncated: " + (!rest.isEmpty() || emptyPageFollows));
      pages++;
      assertThat(actual.entries())
          .as("seed %d, page %d of %s", SEED, pages, query)
          .isEqualTo(expected);
      token = actual.next();
    } while (token != null && pages < MAX_PAGES);
    return pages;
  }

  /** Whether a truncated page is full, and only the end of the listing follows it. */
  private static boolean isFullLastPage(Listed page, int limit, Function<String, Listed> next) {
    return page.next() != null
        && page.entries().size() == limit + 1
        && next.apply(page.next()).equals(END);
  }

  @Test
  void onlyAFullPageBeforeTheEndMayBeTruncatedWithoutFurtherKeys() {
    Listed page = new Listed(List.of("a/", "truncated: true"), "a/");
    Listed invented = new Listed(List.of("b/", "truncated: false"), null);
    Listed endless = new Listed(List.of("truncated: true"), "a/");

    assertThat(isFullLastPage(page, 1, token -> END)).isTrue();
    assertThat(isFullLastPage(page, 2, token -> END)).isFalse();
    assertThat(isFullLastPage(page, 1, token -> invented)).isFalse();
    assertThat(isFullLastPage(page, 1, token -> endless)).isFalse();
  }

  /** Applies S3's rules to the plain listing, because stores differ in how they treat a start. */
  private List<String> expectedNames(Query query) {
    return objects().keySet().stream()
        .filter(key -> key.startsWith(query.prefix()))
        .map(key ->
            isCommonPrefix(key, query)
                ? key.substring(0, delimiterIndex(key, query) + query.delimiter().length())
                : key)
        .distinct()
        .filter(
            name -> query.after() == null || NamespacePath.compareNames(name, query.after()) > 0)
        .toList();
  }

  private static boolean isCommonPrefix(String name, Query query) {
    return !query.delimiter().isEmpty() && delimiterIndex(name, query) >= 0;
  }

  private static int delimiterIndex(String key, Query query) {
    return key.indexOf(query.delimiter(), query.prefix().length());
  }

  /** The description of each object in the bucket's plain listing, by key. */
  private Map<String, String> objects() {
    if (objects.isEmpty()) {
      lake.bare
          .listObjectsV2Paginator(r -> r.bucket(lake.bucket).prefix(ROOT).encodingType("url"))
          .contents()
          .forEach(object -> objects.put(object.key(), GatewayFixture.describe(object)));
    }
    return objects;
  }

  private Listed page(Query query, String token) {
    if (query.v2()) {
      ListObjectsV2Response page =
          lake.s3.listObjectsV2(r ->
              r.bucket(lake.bucket)
                  .prefix(query.prefix())
                  .delimiter(query.delimiter())
                  .startAfter(token == null ? query.after() : null)
                  .continuationToken(token)
                  .maxKeys(query.limit())
                  .encodingType("url"));
      return listed(
          page.contents(), page.commonPrefixes(), page.isTruncated(), page.nextContinuationToken());
    }
    ListObjectsResponse page =
        lake.s3.listObjects(r ->
            r.bucket(lake.bucket)
                .prefix(query.prefix())
                .delimiter(query.delimiter())
                .marker(token == null ? query.after() : token)
                .maxKeys(query.limit())
                .encodingType("url"));
    String lastKey =
        page.contents().stream().map(S3Object::key).reduce(null, (first, second) -> second);
    return listed(
        page.contents(),
        page.commonPrefixes(),
        page.isTruncated(),
        query.delimiter().isEmpty() ? lastKey : page.nextMarker());
  }

  private static Listed listed(
      List<S3Object> objects, List<CommonPrefix> prefixes, boolean truncated, String next) {
    List<String> entries = new ArrayList<>();
    objects.forEach(object -> entries.add(GatewayFixture.describe(object)));
    prefixes.forEach(prefix -> entries.add(prefix.prefix()));
    entries.add("truncated: " + truncated);
    return new Listed(entries, truncated ? next : null);
  }
}

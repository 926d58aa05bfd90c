package io.cadastre.stores;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Compares random listings through a gateway with the bucket's plain listing, page by page, between
 * writes through the gateway. The check gateway-listings sends more requests.
 */
class GatewayListingsTest {
  private static final int REQUESTS = Integer.getInteger("cadastre.gateway.requests", 400);
  private static final long SEED = Long.getLong("cadastre.gateway.seed", 1);
  private static final int MAX_PAGES = 5;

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

  private static final List<String> ODD_KEYS =
      List.of(
          "odd/a//b",
          "odd/b",
          "odd/b/c",
          "odd/c/../d",
          "odd/d/./e",
          "odd/e/" + "n".repeat(300),
          "odd/f/\t\nx",
          "odd/g_$folder$");

  private record Query(boolean v2, String prefix, String delimiter, String after, int limit) {}

  private record Listed(List<String> entries, String next) {}

  private final Random random = new Random(SEED);
  private final List<String> keys = new ArrayList<>(ODD_KEYS);
  private final Map<String, String> objects = new TreeMap<>(NamespacePath::compareNames);
  private GatewayFixture lake;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyPageEqualsTheBuckets(@TempDir Path directory) throws IOException {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("store"));
        GatewayFixture started = new GatewayFixture(directory, store, store.options())) {
      lake = started;
      Stream.generate(this::newKey).limit(400).forEach(keys::add);
      IntStream.range(0, 1_100).forEach(i -> store.server().write(ROOT + "wide/" + i, 1));
      keys.addAll(List.of("", "wide/1"));
      keys.forEach(
          key ->
              store
                  .server()
                  .write(ROOT + key, key.isEmpty() || key.endsWith("/") ? 0 : random.nextInt(9)));
      // A listing above the mounted prefix would show these.
      Stream.of("some/root", "some/root-", "some/root0")
          .forEach(key -> store.server().write(key, 1));
      int requests = compare(new Query(true, ROOT, "", null, 1_000));
      lake.load();
      requests += compare(new Query(true, ROOT + "wide/", "", null, 5_000));
      while (requests < REQUESTS) {
        if (random.nextInt(100) == 0) {
          change();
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

  private void change() {
    objects.clear();
    int index = random.nextInt(ODD_KEYS.size(), keys.size());
    if (random.nextBoolean()) {
      lake.deleteAll(lake.s3, keys.get(index));
      keys.set(index, newKey());
    }
    String key = keys.get(index);
    lake.put(lake.s3, key, (ROOT + key).endsWith("/") ? "" : "" + random.nextInt());
  }

  private String startOf(String key) {
    return key.substring(
        0, key.offsetByCodePoints(0, random.nextInt(key.codePointCount(0, key.length()) + 1)));
  }

  private Query newQuery() {
    String key = any(random.nextInt(20) == 0 ? ODD_KEYS : keys);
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
      Listed actual = page(query, token);
      List<String> names = rest.subList(0, Math.min(limit, rest.size()));
      rest = rest.subList(names.size(), rest.size());
      Map<Boolean, List<String>> folded =
          names.stream().collect(Collectors.partitioningBy(name -> isCommonPrefix(name, query)));
      List<String> expected = new ArrayList<>();
      folded.get(false).forEach(key -> expected.add(objects().get(key)));
      expected.addAll(folded.get(true));
      expected.add("truncated: " + !rest.isEmpty());
      pages++;
      assertThat(actual.entries())
          .as("seed %d, page %d of %s", SEED, pages, query)
          .isEqualTo(expected);
      token = actual.next();
    } while (token != null && pages < MAX_PAGES);
    return pages;
  }

  /** Applies S3's rules to the plain listing, because stores differ in how they treat a start. */
  private List<String> expectedNames(Query query) {
    return objects().keySet().stream()
        .filter(key -> key.startsWith(query.prefix()))
        .map(
            key ->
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
          lake.s3.listObjectsV2(
              r ->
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
        lake.s3.listObjects(
            r ->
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

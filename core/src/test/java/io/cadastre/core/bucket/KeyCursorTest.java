package io.cadastre.core.bucket;

import static io.cadastre.core.path.NamespacePath.compareNames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.bucket.KeyOrder.Trust;
import io.cadastre.core.bucket.ListedPage.Entry;
import io.cadastre.core.bucket.ModelStore.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeyCursorTest {
  private static final String ROOT = "r/";
  private static final int SEEDS = 300;
  private static final List<String> NAMES =
      List.of("a", "a-b", "a-b-c", "a.b", "a.ü", "a b", "a0", "b", "-", ".a", "ü");

  @ParameterizedTest
  @EnumSource(Kind.class)
  void listsWhatS3ListsOnEveryKindOfStore(Kind kind) {
    assertThat(wrongListings(kind, Trust.VERIFIED)).isEmpty();
    assertThat(wrongListings(kind, Trust.NONE)).isEmpty();
  }

  @Test
  void fullTrustIsRightOnlyForAStoreThatListsLikeS3() {
    assertThat(wrongListings(Kind.S3, Trust.FULL)).isEmpty();
    assertThat(wrongListings(Kind.EARLY_END, Trust.FULL)).isNotEmpty();
    assertThat(wrongListings(Kind.BY_NAME, Trust.FULL)).isNotEmpty();
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void childrenIncludeEveryLaterName(Kind kind) {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<String> keys = keys(random, kind);
      String name = random.nextBoolean() ? "" : any(random, NAMES);
      ModelStore store = new ModelStore(kind, keys, 1 + random.nextInt(5));
      List<String> expected = expected(keys, ROOT, "/", name.isEmpty() ? "" : ROOT + name);

      List<String> listed = list(KeyCursor.children(verified(), ROOT, name), store);

      assertThat(listed)
          .as("seed %d", seed)
          .isSubsetOf(expected)
          .isSortedAccordingTo((a, b) -> compareNames(a, b));
      assertThat(listed)
          .as("seed %d", seed)
          .containsAll(
              expected.stream()
                  .filter(key -> compareNames(key.replaceAll("/$", ""), ROOT + name) > 0)
                  .toList());
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Trust.class,
      names = {"FULL", "VERIFIED"})
  void aTokenThatNeverPassesACommonPrefixIsLeft(Trust trust) {
    List<String> keys = List.of("r/a.f", "r/a/1", "r/a/2", "r/a0", "r/b");
    ModelStore store = new ModelStore(Kind.S3, keys, 2);
    KeyCursor<String> cursor = KeyCursor.of(new KeyOrder(ROOT, trust), ROOT, "a/", "", 2);
    // MinIO responds in this way if the delimiter is not a slash.
    ListedPage<String> repeated =
        new ListedPage<>(List.of(new Entry<>("r/a/", null)), true, "r/a/");

    List<String> listed = new ArrayList<>();
    for (int requests = 0; requests < 20 && !cursor.ended(); requests++) {
      ListQuery query = cursor.query();
      boolean stuck = query.delimiter().equals("a/") && query.token().equals("r/a/");
      cursor.accept(stuck ? repeated : store.list(query)).forEach(entry -> listed.add(entry.key()));
    }

    assertThat(listed).containsExactly("r/a.f", "r/a/", "r/a0", "r/b");
  }

  @Test
  void aRightStoreGetsOneProbeAndOneRequestForEachLevelOfALastKey() {
    ModelStore store = new ModelStore(Kind.S3, partitions("t/", 100), 1_000);
    KeyOrder order = verified();

    assertThat(list(order, store, "r/t/p=10/f00")).hasSize(4_499);
    assertThat(store.queries).hasSize(1 + 5 + 3);

    store.queries.clear();
    assertThat(list(order, store, "r/t/p=99/f00")).hasSize(49);
    assertThat(store.queries).hasSize(1 + 3);

    store.queries.clear();
    assertThat(list(new KeyOrder(ROOT, Trust.FULL), store, "r/t/p=99/f00")).hasSize(49);
    assertThat(store.queries).hasSize(1);
  }

  @Test
  void afterAFalseEndTheRestIsListedInFullPages() {
    List<String> keys = new ArrayList<>(partitions("logs-old/", 30));
    keys.addAll(partitions("logs/", 100));
    ModelStore store = new ModelStore(Kind.EARLY_END, keys, 1_000);

    assertThat(list(verified(), store, "r/logs/p=10/f00")).hasSize(4_499);
    // The probe, the false end, two levels, five pages, and three levels.
    assertThat(store.queries).hasSize(1 + 1 + 2 + 5 + 3);
  }

  @Test
  void aCommonPrefixWithoutKeysIsEnteredOnce() {
    ModelStore store = new ModelStore(Kind.S3, List.of("r/a.ü/1", "r/a.ü/2", "r/a.ü/3"), 2);
    ModelStore withDeleteMarker = new ModelStore(Kind.S3, List.of("r/a.ü/1", "r/a/deleted"), 2);
    KeyCursor<String> cursor = KeyCursor.of(verified(), ROOT, "", "r/a.ü/3", 1_000);

    for (int requests = 0; !cursor.ended(); requests++) {
      assertThat(requests).isLessThan(20);
      ListQuery query = cursor.query();
      boolean top = query.prefix().equals(ROOT) && !query.delimiter().isEmpty();
      assertThat(cursor.accept((top ? withDeleteMarker : store).list(query))).isEmpty();
    }
  }

  /** SeaweedFS lists an empty directory, and MinIO one that has only delete markers. */
  @ParameterizedTest
  @EnumSource(Kind.class)
  void aDirectoryWithoutKeysYieldsNoCommonPrefixForAnotherDelimiter(Kind kind) {
    List<String> keys = List.of("r/a/1", "r/a/2", "r/b-c/1", "r/d-f/g/1", "r/e", "r/x-y");
    List<String> former = List.of("r/c-d/e/1", "r/d-e/1", "r/f/g-h/1", "r/z-z/1");
    ModelStore store = new ModelStore(kind, keys, 2);
    ModelStore withEmptyDirectories =
        new ModelStore(kind, Stream.concat(keys.stream(), former.stream()).toList(), 2);

    for (Trust trust : List.of(Trust.VERIFIED, Trust.NONE)) {
      KeyCursor<String> cursor = KeyCursor.of(new KeyOrder(ROOT, trust), ROOT, "-", "r/a/1", 2);
      List<String> listed = new ArrayList<>();
      for (int requests = 0; !cursor.ended(); requests++) {
        assertThat(requests).isLessThan(100);
        ListQuery query = cursor.query();
        ListedPage<String> page =
            (query.delimiter().equals("/") ? withEmptyDirectories : store).list(query);
        List<Entry<String>> entries = new ArrayList<>(page.entries());
        entries.removeIf(entry -> former.contains(entry.key()));
        cursor
            .accept(new ListedPage<>(entries, page.truncated(), page.token()))
            .forEach(entry -> listed.add(entry.key()));
      }

      assertThat(listed).as("%s", trust).containsExactly("r/a/2", "r/b-", "r/d-", "r/e", "r/x-");
    }
  }

  @Test
  void aPageThatIsNotAfterThePreviousOneIsRefused() {
    KeyCursor<String> cursor = KeyCursor.of(new KeyOrder(ROOT, Trust.FULL), ROOT, "", "", 1);
    assertThat(cursor.accept(page("r/b", "token"))).hasSize(1);

    assertThatThrownBy(() -> cursor.accept(page("r/a", "token")))
        .isInstanceOf(InvalidListingException.class)
        .hasMessageStartingWith("lists 'r/a' after 'r/b'");
  }

  @Test
  void aStartAfterThePrefixYieldsNothingWhateverTheStoreReturns() {
    KeyCursor<String> cursor = KeyCursor.of(verified(), "r/a", "/", "r/b/c", 20);
    Entry<String> invented = new Entry<>("r/ar/", null);

    assertThat(cursor.accept(new ListedPage<>(List.of(invented, invented), false, ""))).isEmpty();
    assertThat(cursor.ended()).isTrue();
  }

  @Test
  void aCommonPrefixThatTheNextPageRepeatsIsReturnedOnce() {
    KeyCursor<String> cursor = KeyCursor.of(new KeyOrder(ROOT, Trust.FULL), ROOT, "-", "", 2);
    List<Entry<String>> common = List.of(new Entry<>("r/a-", null));

    assertThat(cursor.accept(new ListedPage<>(common, true, "token"))).isEqualTo(common);
    assertThat(cursor.accept(new ListedPage<>(common, false, ""))).isEmpty();
  }

  @Test
  void aNameThatOzoneSkipsBeforeAnEmojiIsNoticed() {
    String emoji = "r/\ud83d\ude00";
    assertThat(listOnOzone(emoji, emoji)).containsExactly(emoji);
    assertThat(listOnOzone(emoji + "/", emoji + "/\ud83d\ude00", emoji + "/\uff5e")).hasSize(1);
    assertThatThrownBy(() -> listOnOzone(emoji, emoji, "r/\uff5e"))
        .isInstanceOf(InvalidListingException.class);
  }

  @Test
  void anUnknownServerIsRefusedOnlyIfItSortsLikeOzone() {
    String emoji = "r/\ud83d\ude00";
    String fullwidth = "r/\uff5e";
    assertThat(listOn(S3Product.UNKNOWN, emoji, fullwidth, emoji)).containsExactly(emoji);
    assertThatThrownBy(() -> listOn(S3Product.UNKNOWN, emoji, emoji, fullwidth))
        .isInstanceOf(InvalidListingException.class);
  }

  private static List<String> listOnOzone(String shown, String... keys) {
    return listOn(S3Product.OZONE, shown, keys);
  }

  /** The delimited listing shows one entry, and a flat one shows these keys. */
  private static List<String> listOn(S3Product product, String shown, String... keys) {
    KeyOrder order = verified();
    order.learn(product);
    KeyCursor<String> cursor = KeyCursor.children(order, ROOT, "");
    List<String> listed = new ArrayList<>();
    while (!cursor.ended()) {
      Stream<String> page =
          cursor.query().delimiter().isEmpty() ? Stream.of(keys) : Stream.of(shown);
      cursor
          .accept(new ListedPage<>(page.map(key -> new Entry<>(key, key)).toList(), false, ""))
          .forEach(entry -> listed.add(entry.key()));
    }
    return listed;
  }

  @Test
  void theStoreIsNeverAskedForOnlyOneKey() {
    assertThat(KeyCursor.of(verified(), ROOT, "", "", 1).query().maxKeys()).isEqualTo(2);
  }

  private static ListedPage<String> page(String key, String token) {
    return new ListedPage<>(List.of(new Entry<>(key, key)), true, token);
  }

  private static KeyOrder verified() {
    return new KeyOrder(ROOT, Trust.VERIFIED);
  }

  private static List<String> partitions(String table, int count) {
    return IntStream.range(0, 50 * count)
        .mapToObj(i -> ROOT + table + "p=" + twoDigits(i / 50) + "/f" + twoDigits(i % 50))
        .toList();
  }

  private static String twoDigits(int number) {
    return (number < 10 ? "0" : "") + number;
  }

  private static List<String> wrongListings(Kind kind, Trust trust) {
    List<String> wrong = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<String> keys = keys(random, kind);
      ModelStore store = new ModelStore(kind, keys, 1 + random.nextInt(8));
      KeyOrder order = new KeyOrder(ROOT, trust);
      for (int i = 0; i < 10; i++) {
        String prefix = random.nextBoolean() ? ROOT : startOf(random, any(random, keys));
        String delimiter = any(random, List.of("", "", "/", "/", "-", "/a"));
        String after =
            any(
                random,
                List.of("", any(random, keys), startOf(random, any(random, keys)), key(random)));
        List<String> expected = expected(keys, prefix, delimiter, after);
        Object actual;
        try {
          int maxKeys = any(random, List.of(1, 3, 1_000));
          actual = list(KeyCursor.of(order, prefix, delimiter, after, maxKeys), store);
        } catch (InvalidListingException e) {
          actual = e;
        }
        if (!expected.equals(actual)) {
          wrong.add(seed + ": " + List.of(prefix, delimiter, after) + actual + " for " + expected);
        }
      }
    }
    return wrong.stream().limit(3).toList();
  }

  private static List<String> expected(
      List<String> keys, String prefix, String delimiter, String after) {
    return new ModelStore(Kind.S3, keys, 0)
        .all(prefix, delimiter)
        .filter(key -> compareNames(key, after) > 0)
        .toList();
  }

  /** Only S3 has empty names, or a file and a directory with the same name. */
  private static List<String> keys(Random random, Kind kind) {
    List<String> keys =
        new ArrayList<>(
            Stream.generate(() -> key(random)).limit(1 + random.nextInt(80)).distinct().toList());
    if (kind == Kind.S3) {
      keys.addAll(List.of("r/a//b", "r/a/../b", "r/./a", "r//"));
      return keys;
    }
    return keys.stream()
        .filter(file -> keys.stream().noneMatch(key -> key.startsWith(file + "/")))
        .toList();
  }

  private static String key(Random random) {
    StringBuilder key = new StringBuilder(ROOT);
    for (int depth = random.nextInt(4); depth > 0; depth--) {
      key.append(any(random, NAMES)).append('/');
    }
    return key + (random.nextInt(6) == 0 ? "" : any(random, NAMES));
  }

  private static String startOf(Random random, String key) {
    return key.substring(0, random.nextInt(ROOT.length(), key.length() + 1));
  }

  private static <T> T any(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<String> list(KeyOrder order, ModelStore store, String after) {
    return list(KeyCursor.of(order, ROOT, "", after, ListQuery.PAGE_KEYS), store);
  }

  private static List<String> list(KeyCursor<String> cursor, ModelStore store) {
    List<String> keys = new ArrayList<>();
    for (int requests = 0; !cursor.ended(); requests++) {
      assertThat(requests).isLessThan(1_000);
      cursor.accept(store.list(cursor.query())).forEach(entry -> keys.add(entry.key()));
    }
    return keys;
  }

  @Test
  void aCheckThatFillsItsPageWarnsOnce() {
    KeyOrder ozone = new KeyOrder("", KeyOrder.Trust.FULL);
    ozone.learn(S3Product.OZONE);
    KeyCursor<String> cursor = KeyCursor.children(ozone, "d/", "");
    ListedPage<String> page =
        new ListedPage<>(List.of(new ListedPage.Entry<>("d/\ud83d\ude00", "file")), true, "next");
    cursor.accept(page);
    assertThat(ozone.takeWarning()).isEmpty();
    cursor.accept(page);
    assertThat(ozone.takeWarning().orElseThrow()).contains("'d/'");
    assertThat(ozone.takeWarning()).isEmpty();
  }
}

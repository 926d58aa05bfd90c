package io.cadastre.stores.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cadastre.client.CountOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A read of a small part of a large tree sends at most twice the requests of a bare client, plus
 * 10.
 */
class PartialReadCostTest {
  private static final int LARGE = Integer.getInteger("cadastre.cost.large", 15_000);
  private static final ReadOptions ALWAYS_DUE = ReadOptions.DEFAULT.withSyncIntervalMillis(0);

  private static Testbed testbed;
  private static int mounts;

  /** The test's mount, and its prefix in the bucket. */
  private String root;

  private String keys;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    testbed = new Testbed(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    testbed.close();
  }

  @BeforeEach
  void mount() {
    keys = "lake-" + ++mounts + "/";
    root = "/lake-" + mounts;
    write("anchor");
    testbed.mount(root, keys, "on");
  }

  private void write(String key) {
    testbed.bucket.write(keys + key, new byte[1]);
  }

  private static String name(int number) {
    return "f%06d".formatted(number);
  }

  private static List<String> names(int from, int to) {
    return IntStream.range(from, to).mapToObj(PartialReadCostTest::name).toList();
  }

  private void fillFlat(boolean loaded) {
    names(0, LARGE).forEach(name -> write("flat/" + name));
    if (loaded) {
      testbed.sync(root);
    }
  }

  private List<String> list(String directory, ListOptions options) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = testbed.client.list(root + directory, options)) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  private static List<Request> withinBudget(long bare, Testbed.Action read) throws Exception {
    List<Request> sent = testbed.requestsOf(read);
    assertThat(sent.size())
        .as(() ->
            sent.stream()
                .limit(30)
                .map(request -> request.method() + " " + request.key() + request.query())
                .toList()
                .toString())
        .isLessThanOrEqualTo((int) (2 * bare + 10));
    return sent;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagesAndPrefixesOfALargeDirectory(boolean loaded) throws Exception {
    fillFlat(loaded);
    testbed.bucket.remove(keys + "flat/" + name(0));
    testbed.bucket.remove(keys + "flat/" + name(9_001));
    ListOptions due = ListOptions.DEFAULT.withRead(ALWAYS_DUE);

    withinBudget(1, () -> assertThat(list("/flat", due.withLimit(10))).isEqualTo(names(1, 11)));
    withinBudget(
        5,
        () -> {
          for (int from = 3_000; from < 8_000; from += 1_000) {
            assertThat(list("/flat", due.withStartAfter(name(from - 1)).withLimit(1_000)))
                .isEqualTo(names(from, from + 1_000));
          }
        });
    withinBudget(
        1,
        () ->
            assertThat(list("/flat", due.withPrefix("f00900")))
                .hasSize(9)
                .doesNotContain(name(9_001)));
    withinBudget(
        1,
        () ->
            assertThat(list("/flat", due.withStartAfter(name(LARGE - 3))))
                .isEqualTo(names(LARGE - 2, LARGE)));

    // The windows have left no mark, and have outdated the one that existed.
    testbed.bucket.remove(keys + "flat/" + name(12_000));
    assertThat(list("/flat", ListOptions.DEFAULT)).hasSize(LARGE - 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLimitEndsTheSyncOfACommonPrefix(boolean loaded) throws Exception {
    // These names lie between the start of the window and the prefix, and do not count.
    IntStream.range(0, 1_500).forEach(number -> write("flat/e~" + number));
    fillFlat(loaded);
    testbed.bucket.remove(keys + "flat/" + name(0));
    ListOptions first = ListOptions.DEFAULT.withRead(ALWAYS_DUE).withPrefix("f").withLimit(10);

    withinBudget(1, () -> assertThat(list("/flat", first)).isEqualTo(names(1, 11)));
    withinBudget(
        1,
        () ->
            assertThat(list("/flat", first.withStartAfter(name(1_999))))
                .isEqualTo(names(2_000, 2_010)));
  }

  @Test
  void aDeleteThatIsNotRecursiveNeedsOnlyTheFirstEntries() throws Exception {
    fillFlat(true);
    testbed.client.setPolicy(root, Map.of("cadastre.user.file.metadata.sync.interval", "0"));

    withinBudget(
        1,
        () ->
            assertThatThrownBy(() -> testbed.client.delete(root + "/flat", DeleteOptions.DEFAULT))
                .hasMessageContaining("Directory not empty"));
  }

  @Test
  void aFirstPageWithoutANameDoesNotEndTheWindow() {
    IntStream.range(0, 3_000).forEach(number -> write("flat/part-%05d".formatted(number)));
    write("flat//odd");

    assertThat(list("/flat", ListOptions.DEFAULT.withStartAfter("part-02500").withLimit(2)))
        .containsExactly("part-02501", "part-02502");
  }

  @Test
  void hadoopsRefreshSyncsTheWholeDirectory() {
    fillFlat(true);
    write("flat/late");

    list("/flat", ListOptions.DEFAULT.withRead(ALWAYS_DUE).withLimit(1));

    assertThat(
            testbed.client.count(root, CountOptions.DEFAULT.withSkipSync(true)).value().getFiles())
        .isEqualTo(LARGE + 2);
  }

  @Test
  void aQueueThatShrinksWhileItIsPagedShowsItsNewEntries() throws IOException {
    names(0, 1_500).forEach(name -> write("flat/" + name));
    testbed.sync(root);
    write("flat/late");
    for (int from = 0; from < 800; from += 400) {
      List<String> page = list("/flat", ListOptions.DEFAULT.withRead(ALWAYS_DUE).withLimit(400));
      testbed.client.deleteFiles(page.stream().map(name -> root + "/flat/" + name).toList());
    }

    assertThat(
            testbed.http("/v1/list?syncInterval=0&after=" + name(799) + "&path=" + root + "/flat"))
        .contains("/flat/late");
  }

  @Test
  void aGlobWithAPrefix() throws Exception {
    fillFlat(false);
    withinBudget(
        1,
        () ->
            assertThat(
                    testbed
                        .shell
                        .run("fs", "ls", "-C", root + "/flat/f01234*")
                        .succeeds()
                        .out()
                        .lines())
                .hasSize(10));
  }

  @Test
  @Needs(Tool.FSSPEC)
  void aGlobWithAPrefixInPython() throws Exception {
    fillFlat(false);
    withinBudget(
        1, () -> assertThat(testbed.python("fs.glob(path + '/flat/f01234*')", root)).hasSize(10));
  }

  @Test
  void aListingContinuesBeyondItsFirstLimit() {
    fillFlat(false);
    ByteString token;
    try (ListStream pages =
        testbed.client.list(root + "/flat", ListOptions.DEFAULT.withLimit(10).withPageEntries(5))) {
      token = pages.next().resumeToken();
    }
    assertThat(list("/flat", ListOptions.DEFAULT.withResumeToken(token).withAllowNewerView(true)))
        .isEqualTo(names(5, LARGE));
  }

  @Test
  void repeatedFirstPagesPayForTheWholeDirectory() throws Exception {
    names(0, 3_500).forEach(name -> write("flat/" + name));
    int sent = 0;
    int reads = 0;
    for (int last = 1; last > 0; sent += last) {
      last =
          testbed
              .requestsOf(() ->
                  assertThat(list("/flat", ListOptions.DEFAULT.withLimit(10)))
                      .isEqualTo(names(0, 10)))
              .size();
      assertThat(++reads).isLessThan(30);
    }
    assertThat(sent).isLessThanOrEqualTo(2 * reads + 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/"})
  void onePageOrProbeOfTheGateway(String delimiter) throws Exception {
    fillFlat(false);
    for (int maxKeys : new int[] {2, 1_000}) {
      withinBudget(
          1,
          () ->
              assertThat(
                      testbed.throughGateway(s3 ->
                          s3
                              .listObjectsV2(request ->
                                  request
                                      .bucket(Testbed.BUCKET)
                                      .prefix(keys + "flat/")
                                      .delimiter(delimiter)
                                      .maxKeys(maxKeys))
                              .contents()
                              .stream()
                              .map(object -> object.key())
                              .toList()))
                  .hasSize(maxKeys));
    }
  }

  @Test
  void manyDroppedPartitions() throws Exception {
    names(0, 1_000).forEach(name -> write("t/" + name + "/part"));
    testbed.sync(root);
    names(300, 700).forEach(name -> testbed.bucket.remove(keys + "t/" + name + "/part"));

    withinBudget(1, () -> assertThat(countDue().getFiles()).isEqualTo(600));
  }

  @ParameterizedTest
  @ValueSource(strings = {"day=%2$d", "%d/day=%d"})
  void scatteredDroppedPartitions(String layout) throws Exception {
    IntFunction<String> partition = number -> "t/" + layout.formatted(number % 30, number);
    IntStream.range(0, 2_400).forEach(number -> write(partition.apply(number) + "/part"));
    testbed.sync(root);
    IntStream.range(0, 2_400)
        .filter(number -> number % 61 == 0)
        .forEach(number -> testbed.bucket.remove(keys + partition.apply(number) + "/part"));

    withinBudget(3, () -> assertThat(countDue().getFiles()).isEqualTo(2_360));
  }

  @Test
  void droppedDirectoriesInWhichRangesBegin() throws Exception {
    List<String> files =
        IntStream.range(0, 12_000).mapToObj(n -> "t/" + n / 1_000 + "/deep/" + name(n)).toList();
    files.forEach(this::write);
    testbed.sync(root);
    // Directory 3 keeps only its first file, 7 only its last, and a file replaces 5.
    files.stream()
        .filter(key -> !key.endsWith(name(3_000)) && !key.endsWith(name(7_999)))
        .forEach(key -> testbed.bucket.remove(keys + key));
    write("t/5");

    List<Request> sent = testbed.requestsOf(() -> assertThat(countDue().getFiles()).isEqualTo(3));

    // One request for each planned range, and a few that confirm the deletions.
    assertThat(sent).hasSizeLessThanOrEqualTo(13 + 5);
    assertThat(
            testbed.requestsOf(() -> {
              assertThat(list("/t", ListOptions.DEFAULT)).containsExactly("3", "5", "7");
              assertThat(list("/t/3/deep", ListOptions.DEFAULT)).containsExactly(name(3_000));
              assertThat(list("/t/7/deep", ListOptions.DEFAULT)).containsExactly(name(7_999));
            }))
        .isEmpty();
  }

  private CountResult countDue() {
    return testbed.client.count(root + "/t", CountOptions.DEFAULT.withRead(ALWAYS_DUE)).value();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeDuringTheFirstListing(boolean renames) throws Exception {
    IntStream.range(0, 1_500)
        .forEach(number -> write("t/" + (renames ? "" : number % 30 + "/") + name(number)));
    write("t/_lock");
    String lock = root + "/t/_lock";
    testbed.client.getStatus(lock);
    testbed.duringNextPage(
        renames
            ? () -> testbed.client.rename(lock, root + "/lock", false)
            : () -> testbed.client.delete(lock, DeleteOptions.DEFAULT));

    withinBudget(
        2, () -> assertThat(testbed.client.count(root + "/t").value().getFiles()).isEqualTo(1_500));
  }

  @Test
  void filesInHashedDirectories() throws Exception {
    List<String> files =
        IntStream.range(0, 100)
            .mapToObj(number ->
                "t/%d/%d/%d/%d/data".formatted(number % 7, number % 5, number % 3, number))
            .toList();
    files.forEach(this::write);

    assertThat(
            withinBudget(
                100, () -> files.forEach(file -> testbed.client.getStatus(root + "/" + file))))
        .hasSizeLessThan(105);
    withinBudget(
        100, () -> files.forEach(file -> testbed.client.getStatus(root + "/" + file, ALWAYS_DUE)));
  }

  @Test
  void filesWithSiblingsAndAbsentNames() throws Exception {
    names(0, 50)
        .forEach(name ->
            Stream.of("", ".crc", ".json", ".md5").forEach(suffix -> write("t/" + name + suffix)));

    withinBudget(
        50, () -> names(0, 50).forEach(name -> testbed.client.getStatus(root + "/t/" + name)));
    withinBudget(
        50,
        () ->
            names(50, 100)
                .forEach(name ->
                    assertThat(testbed.client.exists(root + "/t/" + name).value()).isFalse()));
  }

  /** Iceberg and Delta look for many names of a table before they create it. */
  @Test
  void absentNamesBelowAnAbsentDirectory() throws Exception {
    List<Request> sent =
        testbed.requestsOf(() -> {
          for (int version = 0; version < 20; version++) {
            String path = root + "/table/metadata/v" + version;
            assertThat(testbed.client.exists(path, ALWAYS_DUE).value()).isFalse();
          }
        });
    assertThat(sent).hasSizeLessThanOrEqualTo(20 + 2);

    write("table/metadata/a/b/v1");
    assertThat(
            testbed.requestsOf(
                () -> testbed.client.getStatus(root + "/table/metadata/a/b/v1", ALWAYS_DUE)))
        .hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void aGlobForOneNameInEachPartition() throws Exception {
    names(0, 60)
        .forEach(
            name -> Stream.of("/_SUCCESS", "/part").forEach(file -> write("t/" + name + file)));

    withinBudget(
        61,
        () ->
            assertThat(
                    testbed
                        .shell
                        .run("fs", "ls", "-C", root + "/t/*/_SUCCESS")
                        .succeeds()
                        .out()
                        .lines())
                .hasSize(60));
  }

  @Test
  void chainsOfDirectoriesWithOneFile() throws Exception {
    names(0, 2_000).forEach(name -> write("t/" + name + "/a/b/part"));

    for (ReadOptions options : List.of(ReadOptions.DEFAULT, ALWAYS_DUE)) {
      withinBudget(
          2,
          () ->
              assertThat(
                      testbed
                          .client
                          .count(root + "/t", CountOptions.DEFAULT.withRead(options))
                          .value()
                          .getFiles())
                  .isEqualTo(2_000));
    }
  }

  @Test
  void aSubtreeThatIsNeverLoaded() throws Exception {
    names(0, LARGE).forEach(name -> write("t/b-archive/" + name));
    Stream.of("t/a/part", "t/c/part", "t/file").forEach(this::write);
    testbed.client.setPolicy(
        root + "/t/b-archive", Map.of("cadastre.user.file.metadata.load.type", "NEVER"));

    withinBudget(3, () -> assertThat(testbed.client.count(root).value().getFiles()).isEqualTo(4));
    assertThat(testbed.requestsOf(() -> testbed.client.count(root))).isEmpty();
    assertThat(
            list(
                "/t/b-archive",
                ListOptions.DEFAULT.withRead(ReadOptions.DEFAULT.withLoadType(LoadType.ONCE))))
        .hasSize(LARGE);
  }
}

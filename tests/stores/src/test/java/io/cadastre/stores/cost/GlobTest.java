package io.cadastre.stores.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Globs on exact mounts, with s3a, s3fs and bash as the oracles for results and requests. */
class GlobTest {
  private static final List<String> NAMES =
      List.of("a", "a-b", "a.b", "ab", "b", "b1", "b2", ".h", "_x", "c,d", "é");

  private static final List<String> WILDCARDS =
      List.of("*", "*", "a*", "?", "*b", "b?", "[a-b]*", "*[!b]", "a?b", ".*", "*.*", "a-*", "*,*");

  private static final List<String> OF_HADOOP =
      List.of("{a,b}", "{a*,b{1,2}}", "{a/b,b*}", "[^a]", "**", "a\\-*", "[a\\-]*", "{a", "{,a}b");

  private static Testbed testbed;
  private static FileSystem s3a;
  private static int mounts;

  /** The test's mount, which has the same path in the bucket. */
  private String root;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    testbed = new Testbed(directory);
    Configuration settings = new Configuration();
    settings.set("fs.s3a.endpoint", testbed.endpoint().toString());
    settings.set("fs.s3a.endpoint.region", "us-east-1");
    settings.set("fs.s3a.path.style.access", "true");
    settings.set(
        "fs.s3a.aws.credentials.provider", "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider");
    settings.set("fs.s3a.access.key", S3Server.KEY_ID);
    settings.set("fs.s3a.secret.key", S3Server.SECRET);
    settings.set("fs.s3a.input.stream.type", "classic");
    settings.set("fs.s3a.paging.maximum", "1000");
    s3a = FileSystem.newInstance(URI.create("s3a://" + Testbed.BUCKET + "/"), settings);
  }

  @AfterAll
  static void stop() throws IOException {
    s3a.close();
    testbed.close();
  }

  @BeforeEach
  void nameTheMount() {
    root = "/lake-" + ++mounts;
  }

  private void mount(String ranges, String interval) {
    write("anchor");
    testbed.mount(root, key(""), ranges);
    testbed.client.setPolicy(root, Map.of(Testbed.INTERVAL_KEY, interval));
  }

  private String key(String path) {
    return root.substring(1) + "/" + path;
  }

  private void write(String path) {
    testbed.bucket.write(key(path), new byte[1]);
  }

  /**
   * @param layout the numbers of partitions, of directories in each, and of files in each of those
   */
  private void fill(String layout) {
    int[] sizes = Arrays.stream(layout.split("x")).mapToInt(Integer::parseInt).toArray();
    for (int day = 0; day < sizes[0]; day++) {
      for (int hour = 0; hour < Math.max(1, sizes[1]); hour++) {
        String directory = "t/day=%05d/".formatted(day) + (sizes[1] == 0 ? "" : "h=" + hour + "/");
        IntStream.range(0, sizes[2]).forEach(file -> write(directory + file + ".parquet"));
      }
    }
  }

  /** Adds a partition and a file, and removes a file. */
  private void changeOutside() {
    Stream.of("day=00001/new.parquet", "day=00001/h=1/new.parquet", "day=00001x/h=1/0.parquet")
        .forEach(path -> write("t/" + path));
    testbed.bucket.remove(testbed.bucket.objects(key("t/day=00002/")).firstKey());
  }

  /** The matches in their order, null, or the kind of the failure. */
  private static String glob(FileSystem files, String pattern) {
    try {
      FileStatus[] found = files.globStatus(new org.apache.hadoop.fs.Path(pattern));
      return found == null
          ? "null"
          : Arrays.stream(found)
              .map(
                  one -> one.getPath().toUri().getPath() + (one.isFile() ? " " + one.getLen() : ""))
              .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      return e.getClass().getName();
    }
  }

  private static long calls() {
    return testbed
        .http("/metrics")
        .lines()
        .filter(line -> line.startsWith("cadastre_mount_reads_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private static void assertCost(String what, List<Request> sent, int bare) {
    List<Request> own = sent.stream().filter(Request::isFromMaster).toList();
    assertThat(own.size())
        .as(() -> what + own.stream().limit(30).map(one -> "\n" + one.key() + one.query()).toList())
        .isPositive()
        .isLessThanOrEqualTo((int) (1.1 * bare) + 5);
  }

  private int compareWithS3a(String state, String pattern) throws Exception {
    List<String> results = new ArrayList<>();
    int bare = testbed.requestsOf(() -> results.add(glob(s3a, root + pattern))).size();
    long before = calls();
    List<Request> sent =
        testbed.requestsOf(() -> results.add(glob(testbed.hadoop, root + pattern)));
    assertThat(results.get(1)).isEqualTo(results.get(0)).startsWith(root);
    assertThat(calls() - before).isEqualTo(1);
    assertCost("Hadoop " + pattern + ", " + state, sent, bare);
    return sent.size();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          on   | 50x0x8    | /t/*/*.parquet                   | 8
          auto | 50x0x8    | /t/*/*.parquet                   | 10
          off  | 50x0x80   | /t/*/*.parquet                   | 60
          on   | 20000x0x1 | /t/day={00007,19000}/*.parquet   | 30
          on   | 20000x0x1 | /t/day=1900[12]/*.parquet        | 10
          on   | 60x0x8    | /t/*/0.parquet                   | 8
          on   | 60x3x2    | /t/*/h=1/*.parquet               | 8
          on   | 20x2x400  | /t/*/h=1/*.parquet               | 30
          on   | 12x2x1100 | /t/*/*                           | 20
          auto | 12x2x1100 | /t/*/*                           | 20
          """)
  void hadoopCostsNoMoreThanS3a(String ranges, String layout, String pattern, int maxRequests)
      throws Exception {
    fill(layout);
    mount(ranges, "0");
    assertThat(compareWithS3a(layout + ", not loaded", pattern)).isLessThanOrEqualTo(maxRequests);
    assertThat(compareWithS3a(layout + ", loaded", pattern)).isLessThanOrEqualTo(maxRequests);
    changeOutside();
    assertThat(compareWithS3a(layout + ", changed", pattern)).isLessThanOrEqualTo(maxRequests);
  }

  private void compareWithS3fs(String state, String call) throws Exception {
    String s3fs =
        "__import__('s3fs').S3FileSystem(endpoint_url='%s')".formatted(testbed.endpoint());
    String expression =
        "[fs.%s == [name.removeprefix('%s') for name in %s.%s] != []]"
            .formatted(call, Testbed.BUCKET, s3fs, call.replace("path +", "'bucket' + path +"));
    List<Request> sent =
        testbed.requestsOf(
            () -> assertThat(testbed.python(expression, root)).containsExactly("True"));
    int bare = (int) sent.stream().filter(request -> !request.isFromMaster()).count();
    assertCost("Python " + call + ", " + state, sent, bare);
  }

  @ParameterizedTest
  @Needs({Tool.FSSPEC, Tool.PYTHON_ENV})
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          50x0x8    | glob(path + '/t/*/*.parquet')
          20000x0x1 | glob(path + '/t/day=1900[12]/*.parquet')
          20000x0x1 | glob(path + '/t/day=0*/**/*.parquet')
          3000x2x1  | glob(path + '/t/*/h=1/**')
          12x2x1100 | glob(path + '/t/day=*/*')
          12x2x1100 | find(path + '/t', maxdepth=2, withdirs=True)
          12x2x1100 | expand_path(path + '/t/day=*1', recursive=True)
          """)
  void pythonCostsNoMoreThanS3fs(String layout, String call) throws Exception {
    fill(layout);
    mount("on", "0");
    compareWithS3fs(layout + ", not loaded", call);
    changeOutside();
    compareWithS3fs(layout + ", changed", call);
  }

  @Test
  void aMountThatCachesListsOnlyWhatThePatternNeeds() throws Exception {
    fill("30x2x2");
    mount("on", "1h");
    String pattern = root + "/t/day=0000?/h=1/*";
    Testbed.Action read = () -> assertThat(glob(testbed.hadoop, pattern).lines()).hasSize(20);

    // A lookup and a listing for the table and for each of the ten directories, and a check of the
    // root.
    assertThat(testbed.requestsOf(read)).hasSizeBetween(1, 23);
    assertThat(testbed.requestsOf(read)).isEmpty();
    testbed.sync(root);
    testbed.time.advance(Duration.ofHours(2));
    Testbed.Action other = () -> glob(testbed.hadoop, root + "/t/day=00020/h=1/*");
    other.run();
    write("t/day=00003/h=0/new");
    assertThat(testbed.requestsOf(read)).hasSizeBetween(1, 3);
    assertThat(testbed.requestsOf(read)).isEmpty();
    assertThat(testbed.requestsOf(other)).isEmpty();
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String randomPath(Random random, List<List<String>> choices) {
    return IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(level -> pick(random, choices.get(random.nextInt(choices.size()))))
        .collect(Collectors.joining("/"));
  }

  /** Creates or removes a file, and removes whatever is in its way. */
  private void changeBucket(Random random) {
    String path = "t/" + randomPath(random, List.of(NAMES));
    for (int slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1)) {
      testbed.bucket.remove(key(path.substring(0, slash)));
    }
    if (random.nextInt(4) == 0 || testbed.bucket.objects(key(path + "/")).isEmpty()) {
      List.copyOf(testbed.bucket.objects(key(path + "/")).keySet()).forEach(testbed.bucket::remove);
      testbed.bucket.write(key(path), new byte[random.nextInt(9)]);
    }
    if (random.nextInt(4) == 0) {
      testbed.bucket.remove(key(path));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void hadoopMatchesWhatS3aMatches(long seed) throws Exception {
    Random random = new Random(seed);
    mount("on", "0");
    int matched = 0;
    for (int round = 0; round < 120; round++) {
      IntStream.range(0, round == 0 ? 300 : 6).forEach(change -> changeBucket(random));
      String pattern =
          root + "/t/" + randomPath(random, List.of(NAMES, WILDCARDS, WILDCARDS, OF_HADOOP));
      String expected = glob(s3a, pattern);
      assertThat(glob(testbed.hadoop, pattern))
          .as("round %d: %s", round, pattern)
          .isEqualTo(expected);
      matched += expected.startsWith(root) ? 1 : 0;
    }
    assertThat(matched).isGreaterThan(40);
  }

  @Test
  void theCommandLineMatchesWhatBashMatches(@TempDir Path disk) throws Exception {
    Random random = new Random(1);
    testbed.client.mount(root, disk.toUri().toString(), MountOptions.DEFAULT);
    testbed.client.setPolicy(root, Map.of(Testbed.INTERVAL_KEY, "0"));
    int matched = 0;
    for (int round = 0; round < 120; round++) {
      StringBuilder script =
          new StringBuilder("shopt -s nullglob; GLOBIGNORE=.:..; shopt -u dotglob;");
      for (int change = 0; change < (round == 0 ? 100 : 3); change++) {
        String path = randomPath(random, List.of(NAMES.subList(0, NAMES.size() - 1)));
        script.append(
            List.of("rm -rf %s;", "mkdir -p %s;", "mkdir -p %s;", "touch %s;")
                .get(random.nextInt(4))
                .formatted(path));
      }
      String pattern =
          pick(random, WILDCARDS)
              + "/"
              + randomPath(
                  random, List.of(NAMES.subList(0, NAMES.size() - 1), WILDCARDS, WILDCARDS));
      script.append(
          "for p in %s; do [[ ! -e $p || /$p/ =~ /\\.\\.?/ ]] || echo %s/$p; done"
              .formatted(pattern, root));
      Process bash =
          new ProcessBuilder("bash", "-c", script.toString())
              .directory(disk.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      List<String> expected =
          new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
      assertThat(bash.waitFor()).isZero();
      assertThat(testbed.shell.run("fs", "ls", "-d", "-C", root + "/" + pattern).out().lines())
          .as("round %d: %s", round, pattern)
          .containsExactlyInAnyOrderElementsOf(expected);
      matched += expected.isEmpty() ? 0 : 1;
    }
    assertThat(matched).isGreaterThan(15);
  }

  @Test
  void theCommandLineSendsNoCallForEachDirectory() throws Exception {
    fill("50x2x1");
    mount("on", "0");
    long before = calls();
    assertThat(testbed.shell.run("fs", "ls", "-C", root + "/t/*/h=1/*").succeeds().out().lines())
        .hasSize(50);
    // A name with wildcards is looked up first.
    assertThat(calls() - before).isEqualTo(2);

    before = calls();
    assertThat(
            testbed
                .shell
                .run("fs", "find", root + "/t", "--maxdepth", "2")
                .succeeds()
                .out()
                .lines())
        .hasSize(150);
    assertThat(calls() - before).isEqualTo(1);
  }
}

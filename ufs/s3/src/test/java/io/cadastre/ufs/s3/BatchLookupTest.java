package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many paths that lie pages apart have the results of single lookups, for fewer requests. */
class BatchLookupTest {
  /** Their keys interleave, and the last two have another order in UTF-16. */
  private static final List<String> NAMES =
      List.of("a", "a-b", "a.c", "a0", "a1", "a!", "!", "0", "b", "é", "～", "😀");

  private final MemoryBucket bucket = new MemoryBucket();
  private final MemoryS3 s3 = new MemoryS3(bucket);
  private final StoreDeadline deadline = StoreDeadline.after(Duration.ofMinutes(3));

  @AfterEach
  void stop() {
    s3.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "auto", "off"})
  void theResultsEqualThoseOfSingleLookups(String ranges) {
    Random random = new Random(ranges.hashCode());
    for (int i = 0; i < 4_000; i++) {
      bucket.write("lake/" + path(random, 1 + random.nextInt(5)), "");
    }
    IntStream.range(0, 1_200).forEach(i -> bucket.write("lake/a-" + i, ""));
    bucket.write("lake/empty/", "");
    List<String> siblings = new ArrayList<>(NAMES);
    siblings.addAll(List.of("empty", "absent", "a-700", "a-7000"));
    List<String> scattered =
        Stream.generate(() -> path(random, 1 + random.nextInt(4))).distinct().limit(60).toList();

    try (UnderFileSystem store = s3.open("lake", Map.of("s3.ranges", ranges))) {
      for (List<String> paths : List.of(siblings, scattered)) {
        Map<String, UfsStatus> single = new HashMap<>();
        paths.forEach(path ->
            store.status(path, deadline).orThrow().ifPresent(status -> single.put(path, status)));

        assertThat(store.statuses(paths, deadline)).isNotEmpty().isEqualTo(single);
      }
    }
  }

  @Test
  void aDirectoryThatPrecedesTheStartByNameIsFound() {
    IntStream.range(0, 2_500).forEach(i -> bucket.write("lake/a-" + (10_000 + i), ""));
    bucket.write("lake/a/file", "");
    // A store that lists by name has passed the directory "a" when it starts after "a-1".
    s3.between((request, store) -> {
      Answer answer = store.get();
      String page = new String(answer.body(), StandardCharsets.UTF_8);
      return request.query().getOrDefault("start-after", "").startsWith("lake/a")
          ? Answer.of(answer.status(), page.replaceAll("<(CommonPrefixes|KeyCount)>.*</\\1>", ""))
          : answer;
    });

    try (UnderFileSystem store = s3.open("lake", Map.of("s3.ranges", "off"))) {
      assertThat(store.statuses(List.of("a", "a-10001", "a-12400"), deadline))
          .containsOnlyKeys("a", "a-10001", "a-12400");
    }
  }

  private static String path(Random random, int depth) {
    return String.join("/", random.ints(depth, 0, NAMES.size()).mapToObj(NAMES::get).toList());
  }

  @Test
  void theRequestsFollowThePagesOrThePathsWhicheverAreFewer() {
    IntStream.range(0, 20_000).forEach(i -> bucket.write("lake/d" + i / 20 + "/f" + i, ""));

    try (UnderFileSystem store = s3.open("lake", Map.of("s3.ranges", "on"))) {
      assertThat(requests(store, IntStream.range(0, 500).mapToObj(i -> "d" + 2 * i + "-gone")))
          .isEqualTo(2);
      assertThat(requests(store, IntStream.range(0, 500).mapToObj(i -> "d" + 2 * i + "/gone")))
          .isLessThanOrEqualTo(1 + 20 + 2);
      assertThat(requests(store, Stream.of("d1/gone", "d5/gone", "d9/gone"))).isEqualTo(1 + 3);
    }
  }

  private long requests(UnderFileSystem store, Stream<String> absent) {
    long before = store.requests().total();
    assertThat(store.statuses(absent.toList(), deadline)).isEmpty();
    return store.requests().total() - before;
  }
}

package io.cadastre.server.sync.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.server.sync.run.SyncSettings.Ranges;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lists computed buckets in rounds, in which every range gets one page.
 *
 * <p>Uneven tables, one large directory and hashed names must each reach 85% of the rate of 24
 * equal ranges, with at most 2% more requests than pages.
 */
class RangeSplitterTest {
  private static final int RANGES = 24;
  private static final int PAGE = 1_000;
  private static final long KEYS = 10_000_000;

  /**
   * @param key ascends with its number
   * @param points the store's split points
   */
  record Bucket(String name, LongFunction<String> key, List<String> points) {
    /** The number of keys up to and including this text; null is the end. */
    long upTo(String text) {
      long low = 0;
      long high = KEYS;
      while (low < high) {
        long middle = (low + high) >>> 1;
        if (text == null || key.apply(middle).compareTo(text) <= 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<Bucket> buckets() {
    List<String> tables = new ArrayList<>();
    for (int i = 1; i < RANGES; i++) {
      tables.add("table%04d/".formatted(200 * i / RANGES));
    }
    return Stream.of(
        new Bucket("equal tables", i -> lake(i / 50_000, i % 50_000, 50), tables),
        new Bucket("one table has 90 %", i -> uneven(i, 50), tables),
        new Bucket("the same with large partitions", i -> uneven(i, 5_000), tables),
        new Bucket("the same without split points", i -> uneven(i, 50), List.of()),
        new Bucket("one directory", i -> "_delta_log/%020d.json".formatted(i), List.of()),
        new Bucket("timestamps", i -> "log-" + (1_700_000_000_000L + i * 37) + ".gz", List.of()),
        new Bucket("hashes", i -> "blobs/" + spread(i, 16), List.of()),
        new Bucket("base 36", i -> spread(i, 36) + ".jpg", List.of()),
        new Bucket(
            "hashed directories",
            i -> spread(i, 16).replaceFirst("(..)(..)", "$1/$2/"),
            List.of()));
  }

  private static String lake(long table, long number, int perPartition) {
    return "table%04d/day=%07d/part-%05d-%016x-c000.snappy.parquet"
        .formatted(
            table, number / perPartition, number % perPartition, number * 0x9e3779b97f4a7c15L);
  }

  private static String uneven(long i, int perPartition) {
    if (i >= 500_000 && i < 9_500_000) {
      return lake(100, i - 500_000, perPartition);
    }
    return lake(i < 500_000 ? i / 5_000 : 101 + (i - 9_500_000) / 5_000, i % 5_000, perPartition);
  }

  /** Twenty digits, evenly spread over all values. */
  private static String spread(long i, int radix) {
    BigInteger all = BigInteger.valueOf(radix).pow(20);
    BigInteger step = all.divide(BigInteger.valueOf(KEYS + 7));
    return all.add(step.multiply(BigInteger.valueOf(i))).toString(radix).substring(1);
  }

  private record Range(long next, long limit, String end, RangeSplitter.Part part) {}

  @ParameterizedTest
  @MethodSource("buckets")
  void mostRangesStayBusyForFewExtraRequests(Bucket bucket) {
    list(bucket, RANGES, 0.85, 1.02);
  }

  @ParameterizedTest
  @MethodSource("buckets")
  void aFirstLoadOfASlowStoreAddsRanges(Bucket bucket) {
    list(bucket, 4 * RANGES, 0.5, 1.05);
  }

  /** A page takes 120 ms. */
  private static void list(Bucket bucket, int maxRanges, double minShare, double maxRequests) {
    RangeCount count =
        new RangeCount(
            new Ranges(RANGES, maxRanges, 16), PAGE, OptionalInt.empty(), new AtomicLong());
    count.newMeter().page(PAGE, 120_000_000, false);
    RangeSplitter splitter = new RangeSplitter(count, false);
    List<Range> ranges = new ArrayList<>();
    for (KeyRange range : KeyRange.ALL.cut(bucket.points())) {
      long first = bucket.upTo(range.startAfter());
      ranges.add(new Range(first, bucket.upTo(range.endAt()), range.endAt(), splitter.add()));
    }
    long rounds = 0;
    long requests = 0;
    for (; !ranges.isEmpty(); rounds++) {
      assertThat(ranges).hasSizeLessThanOrEqualTo(maxRanges);
      requests += ranges.size();
      ranges = ranges.stream().flatMap(range -> listPage(bucket, range)).toList();
    }
    long pages = KEYS / PAGE;
    assertThat((double) pages / maxRanges / rounds)
        .as("share of the ideal rate")
        .isGreaterThan(minShare);
    assertThat((double) requests / pages).as("requests per page").isBetween(1.0, maxRequests);
  }

  /** Returns what is left of the range. */
  private static Stream<Range> listPage(Bucket bucket, Range range) {
    long next = range.next() + PAGE;
    if (next >= range.limit()) {
      range.part().remove();
      return Stream.empty();
    }
    String last = bucket.key().apply(next - 1);
    Optional<RangeSplitter.Split> split =
        range.part().listed(bucket.key().apply(range.next()), last, range.end());
    if (split.isEmpty()) {
      return Stream.of(new Range(next, range.limit(), range.end(), range.part()));
    }
    String point = split.get().point();
    long middle = bucket.upTo(point);
    assertThat(middle).isBetween(next, range.limit());
    return Stream.of(
        new Range(next, middle, point, range.part()),
        new Range(middle, range.limit(), range.end(), split.get().rest()));
  }
}

package io.cadastre.stores.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.stores.cost.Lake.State;
import io.cadastre.stores.cost.Read.Freshness;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * On random lakes, every read is correct and sends at most twice the requests of a good client of
 * the bucket, plus 10. Keys that another program has deleted add {@link Lake#costOfDeletions}. A
 * fresh read sends none.
 *
 * <p>A seed sends four reads, each twice, through the Java client, the command line, the Hadoop
 * client or the gateway. One lake of 20 is also read from Python. The seed draws:
 *
 * <ul>
 *   <li>the shape: partitions, eight levels, two large directories among small ones, or no
 *       directories;
 *   <li>100 to 4,000 files, and in one lake of 20 up to 20,000, with or without markers and {@code
 *       _SUCCESS} files;
 *   <li>no sync interval or one minute, and {@code s3.ranges} on or auto;
 *   <li>below the path, a policy, another mount, or up to 30 abandoned uploads;
 *   <li>the state before a read: unloaded, partly loaded, due, partly fresh, or fresh. A due lake
 *       may have outside changes, such as many dropped directories. In every second lake, a client
 *       deletes or renames a file during a recursive read.
 * </ul>
 *
 * <p>A bare client needs one request per 1,000 keys of each mount for a recursive read, and one per
 * 1,000 entries for a directory. For a glob without {@code **}, it lists each directory that the
 * pattern enters, as Hadoop's globber does. It needs one request for a page of the gateway, a stat
 * or a wait.
 *
 * <p>A read and its repetition share one limit, and the repetition sends no request. These cases
 * differ:
 *
 * <ul>
 *   <li>Interval 0, load type ALWAYS, an abandoned upload and a wait are never fresh, so each read
 *       has its own limit. So has each listing through the gateway, unless the lake was synced just
 *       before.
 *   <li>After an outside change, the repetition may sync what the first read has outdated.
 *   <li>The keys that another program has deleted add their former pages.
 *   <li>A new gateway may need a third request for each page, until it has verified the order of
 *       keys.
 *   <li>The command line may look up a pattern as a literal name.
 * </ul>
 */
@Timeout(7200)
class ReadCostTest {
  private static final long FIRST_SEED = Long.getLong("cadastre.cost.first", 1);
  private static final int SEEDS = Integer.getInteger("cadastre.cost.seeds", 5);

  /** Prints each read with its requests. */
  private static final boolean VERBOSE = Boolean.getBoolean("cadastre.cost.verbose");

  /** Coprime to the numbers of kinds, so that each kind gets each position in a lake's history. */
  private static final int READS_PER_LAKE = 4;

  /** Each read in Python starts a process, so only some lakes get them. */
  private static final int SEEDS_PER_PYTHON_LAKE = 20;

  /** Bounds how far cluster time gets ahead of the clients. */
  private static final int LAKES_PER_MASTER = 50;

  @TempDir Path scratch;

  private final List<String> failures = new ArrayList<>();
  private final Map<String, Cost> worst = new TreeMap<>();
  private final Map<String, Integer> reads = new TreeMap<>();
  private int freshReads;

  /** The requests of a read, and of the bare client. */
  private record Cost(long sent, long bare, long extra, long seed) {
    long limit() {
      return 2 * bare + 10 + extra;
    }

    double shareOfLimit() {
      return (double) sent / limit();
    }
  }

  @Test
  void readsOnTheJvmCostLittleMoreThanTheBareBucket() throws Exception {
    run(seeds().boxed().toList(), Read.ON_THE_JVM);
  }

  @Test
  @Needs(Tool.FSSPEC)
  void readsInPythonCostLittleMoreThanTheBareBucket() throws Exception {
    run(seeds().filter(seed -> seed % SEEDS_PER_PYTHON_LAKE == 1).boxed().toList(), Read.IN_PYTHON);
  }

  private static LongStream seeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
  }

  private void run(List<Long> seeds, List<Read> kinds) throws Exception {
    for (int start = 0; start < seeds.size(); start += LAKES_PER_MASTER) {
      int end = Math.min(seeds.size(), start + LAKES_PER_MASTER);
      try (Testbed testbed = new Testbed(Files.createTempDirectory(scratch, "testbed"))) {
        for (long seed : seeds.subList(start, end)) {
          run(testbed, seed, kinds);
        }
      }
      System.out.printf(
          "PROGRESS %d of %d lakes, %d failures%n", end, seeds.size(), failures.size());
    }
    report();
  }

  private void run(Testbed testbed, long seed, List<Read> kinds) throws Exception {
    // The first numbers of a Random are nearly the same for neighboring seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    try (Lake lake = new Lake(testbed, seed, random)) {
      for (int i = 0; i < READS_PER_LAKE; i++) {
        Read read = kinds.get((int) (((seed - 1) * READS_PER_LAKE + i) % kinds.size()));
        State state = lake.prepare(State.values()[random.nextInt(State.values().length)]);
        check(seed, lake, state, read, lake.chooseDirectory());
      }
    } catch (RuntimeException e) {
      throw new AssertionError(
          "Seed " + seed + " could not finish. Repeat with: " + command(seed), e);
    }
  }

  private void check(long seed, Lake lake, State state, Read read, String directory)
      throws Exception {
    String what = "%s of %s, %s (%s)".formatted(read.name(), directory, state, lake);
    long bare = read.bare().applyAsLong(lake.contents(), directory);
    if (Read.OF_ONE_STATE.contains(read.name()) && state != State.FRESH && seed % 2 == 0) {
      lake.changeDuringRead(directory);
    }
    List<Request> first = measure(seed, what, lake, read, directory);
    List<Request> second = measure(seed, "repeated " + what, lake, read, directory);

    boolean canBeFresh =
        !lake.isNeverFresh(directory)
            && (read.freshness() == Freshness.REPEATED
                || (read.freshness() == Freshness.SYNCED && !lake.hasMountBelow(directory)));
    boolean loads = canBeFresh && read.freshness() == Freshness.REPEATED;
    if (canBeFresh && state == State.FRESH) {
      requireNone(seed, what, first);
    }
    // A change that the first read finds may outdate other listings, which the second then syncs.
    if (loads && !lake.hasChanged()) {
      requireNone(seed, "repeated " + what, second);
    }
    long sent = loads ? first.size() + second.size() : Math.max(first.size(), second.size());
    long walk = read.name().equals(Read.ALL_KEYS) && lake.verifiesOrder() ? bare : 0;
    Cost cost = new Cost(sent, bare, lake.costOfDeletions(directory) + walk, seed);
    if (sent > cost.limit()) {
      fail(
          seed,
          what,
          "%d requests, then %d; the bare client needs %d"
              .formatted(first.size(), second.size(), bare));
    }
    reads.merge(read.name(), 1, Integer::sum);
    worst.merge(read.name(), cost, (a, b) -> b.shareOfLimit() > a.shareOfLimit() ? b : a);
  }

  private List<Request> measure(long seed, String what, Lake lake, Read read, String directory)
      throws Exception {
    List<Object> answer = new ArrayList<>();
    List<Request> requests =
        lake.testbed.requestsOf(() -> answer.addAll(read.call().run(lake, directory)));
    lake.endChange();
    if (VERBOSE) {
      System.out.printf("TRACE %s: %d requests%n", what, requests.size());
      requests.forEach(request -> System.out.println("TRACE   " + describe(request)));
    }
    List<String> actual = sorted(answer.stream());
    List<String> expected = sorted(read.expected().apply(lake.contents(), directory));
    if (!actual.equals(expected)) {
      fail(seed, what, "lacks " + some(expected, actual) + " and has " + some(actual, expected));
    }
    return requests;
  }

  private void requireNone(long seed, String what, List<Request> sent) {
    freshReads++;
    // The command line first checks whether a path has the pattern as its name.
    List<Request> requests =
        sent.stream()
            .filter(request -> !request.query().getOrDefault("prefix", "").endsWith("*"))
            .toList();
    if (!requests.isEmpty()) {
      fail(
          seed,
          what,
          "is fresh, but sent %d requests, first %s"
              .formatted(requests.size(), describe(requests.get(0))));
    }
  }

  private void fail(long seed, String what, String problem) {
    String failure = what + ": " + problem + ". Repeat with: " + command(seed);
    System.out.println("FAILED " + failure);
    failures.add(failure);
  }

  private void report() {
    worst.forEach((name, cost) ->
        System.out.printf(
            "FIGURE %s: %d reads; the worst sent %d requests, the bare client %d: %.2f of the limit (seed %d)%n",
            name, reads.get(name), cost.sent(), cost.bare(), cost.shareOfLimit(), cost.seed()));
    System.out.printf("FIGURE %d reads had to send no request%n", freshReads);
    assertThat(failures.size()).withFailMessage(() -> String.join("\n", failures)).isZero();
  }

  private static String command(long seed) {
    return "scripts/check read-costs -- --seed " + seed;
  }

  private static String describe(Request request) {
    return request.method() + " " + request.key() + new TreeMap<>(request.query());
  }

  private static List<String> sorted(Stream<?> items) {
    return items.map(Object::toString).sorted().toList();
  }

  /** The first few of these items that the others lack. */
  private static List<String> some(List<String> items, List<String> others) {
    Set<String> known = new TreeSet<>(others);
    return items.stream().filter(item -> !known.contains(item)).limit(3).toList();
  }
}

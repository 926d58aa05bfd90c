package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.ufs.s3.MemoryBucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An exact read requests the pages of known keys together, and equals the bucket after any change.
 */
class S3ParallelPagesTest extends AbstractMountedBucketTest {
  private static final int PAGE = 1_000;
  private static final int NAMES = 4_500;
  private static final String DIRECTORY = "directory";

  private static final List<IntFunction<String>> SHAPES =
      List.of(
          i -> "part-%05d-a.b.parquet".formatted(i),
          i -> "%d-%02d-%03d.json".formatted(2020 + i / 1_300, i / 130 % 10, i % 130),
          i -> "g%d.%04d".formatted(i / 1_700, i) + (i % 3 == 0 ? "/f" : ""),
          i -> "p=%d/f".formatted(i));

  private final AtomicInteger requests = new AtomicInteger();

  @BeforeEach
  void makeReadsExact() {
    master
        .with("cadastre.user.file.metadata.sync.interval", "0")
        .with("cadastre.master.metadata.sync.status.cache.max.entries", "200000");
    options.put("s3.ranges", "on");
  }

  @Test
  void aLargeDirectoryTakesOneRoundTrip() {
    load(10_000, i -> "f" + i);

    assertConcurrent(11, () -> assertThat(listed(false)).isEqualTo(stored()));
  }

  @Test
  void aLargeTableTakesOneRoundTrip() {
    load(40_000, i -> "p=" + i / 50 + "/f" + i);

    assertConcurrent(43, () -> assertThat(listed(true)).hasSize(40_800));
  }

  @SeededTest({0, 1, 2, 3})
  void changesAtTheEndsOfRangesAreShown(long seed) {
    Random random = new Random(seed);
    load(NAMES, SHAPES.get((int) (seed % SHAPES.size())));
    List<String> ends = new ArrayList<>();
    s3.between((request, store) -> {
      requests.incrementAndGet();
      synchronized (ends) {
        if (request.query().containsKey("start-after")) {
          ends.add(request.query().get("start-after"));
        }
      }
      return store.get();
    });
    for (int round = 0; round < 12; round++) {
      ends.clear();
      requests.set(0);
      assertThat(listed(false)).as("round %d", round).isEqualTo(stored());
      assertThat(requests).hasValueLessThanOrEqualTo(2 * Math.ceilDiv(NAMES, PAGE) + 10);
      assertThat(ends).hasSizeGreaterThan(2);
      ends.stream().sorted().forEach(end -> changeNear(end, random));
    }
  }

  /** A prefix of the name is a likely directory, whose keys are in a later range. */
  private void changeNear(String end, Random random) {
    int[] cuts =
        IntStream.rangeClosed("d/x".length(), end.length())
            .filter(at -> at == end.length() || end.charAt(at) < '/')
            .toArray();
    String name = end.substring(0, cuts[random.nextInt(cuts.length)]);
    switch (random.nextInt(6)) {
      case 0, 1 -> write(name + "/f", "");
      case 2 -> write(name + List.of("", "-", "0").get(random.nextInt(3)), "changed");
      case 3 -> bucket.remove(name);
      default -> bucket.objects(name + "/").keySet().forEach(bucket::remove);
    }
  }

  @Test
  void aDirectoryWhoseNamesHaveAllChangedTakesAboutTwiceItsPages() {
    load(NAMES, i -> "m" + i);
    for (String prefix : List.of("z", "a")) {
      files().forEach(bucket::remove);
      IntStream.range(0, NAMES).forEach(i -> write("d/" + prefix + i, ""));
      countRequests();

      assertThat(listed(false)).isEqualTo(stored());
      assertThat(requests).hasValueLessThanOrEqualTo(2 * Math.ceilDiv(NAMES, PAGE) + 1);
    }
  }

  @Test
  void aDeletedDirectoryIsNotFound() {
    load(NAMES, i -> "f" + i);
    files().forEach(bucket::remove);

    assertThatThrownBy(() -> listed(false)).hasMessageContaining("No such file or directory");
    assertThat(client.exists("/m/d").value()).isFalse();
  }

  @Test
  void aRangeThatFailsFailsTheListing() {
    load(NAMES, i -> "f%04d".formatted(i));
    s3.between((request, store) ->
        "d/f1899".equals(request.query().get("start-after"))
            ? MemoryBucket.Answer.error(403, "AccessDenied")
            : store.get());

    assertThatThrownBy(() -> listed(false)).hasMessageContaining("AccessDenied");
  }

  @Test
  void eachSkippedKeyCountsOnce() {
    write("d//hidden", "");
    write("d/./hidden", "");
    load(NAMES, i -> (i < 960 ? "-" : "f") + i);

    try (ListStream pages = client.list("/m/d", ListOptions.DEFAULT)) {
      assertThat(pages.next().served().skippedEntries()).isEqualTo(2);
    }
  }

  private void load(int keys, IntFunction<String> name) {
    IntStream.range(0, keys).forEach(i -> write("d/" + name.apply(i), ""));
    start();
  }

  private void countRequests() {
    requests.set(0);
    s3.between((_, store) -> {
      requests.incrementAndGet();
      return store.get();
    });
  }

  /** The bucket responds to no page of the directory until it has all these requests. */
  private void assertConcurrent(int pages, Runnable read) {
    CountDownLatch all = new CountDownLatch(pages);
    AtomicBoolean serial = new AtomicBoolean();
    s3.between((request, store) -> {
      if ("d/".equals(request.query().get("prefix")) && !serial.get()) {
        requests.incrementAndGet();
        all.countDown();
        if (!Uninterruptibles.awaitUninterruptibly(all, Duration.ofSeconds(25))) {
          serial.set(true);
        }
      }
      return store.get();
    });
    read.run();
    assertThat(serial).isFalse();
    assertThat(requests).hasValue(pages);
  }

  /** The size of each file, by name. */
  private Map<String, String> listed(boolean recursive) {
    Map<String, String> entries = new TreeMap<>(NamespacePath::compareNames);
    try (ListStream pages = client.list("/m/d", ListOptions.DEFAULT.withRecursive(recursive))) {
      while (pages.hasNext()) {
        for (FileStatus entry : pages.next().entries()) {
          entries.put(
              entry.getName(),
              entry.getKind() == InodeKind.DIRECTORY ? DIRECTORY : "" + entry.getSize());
        }
      }
    }
    return entries;
  }

  /** A directory hides a file of its name, and its keys come later. */
  private Map<String, String> stored() {
    Map<String, String> entries = new TreeMap<>(NamespacePath::compareNames);
    bucket
        .contents("d/")
        .forEach((key, text) -> {
          String[] parts = key.split("/");
          entries.put(parts[1], parts.length > 2 ? DIRECTORY : "" + text.length());
        });
    return entries;
  }
}

package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.BucketKeys;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.KeyLease;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.ListStream;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.KeyPage.Outcome;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random pages over awkward keys equal the bucket's own, however the namespace was loaded and
 * changed. {@code -Dcadastre.keys.seeds=N} runs more seeds.
 */
class S3RandomKeysTest extends AbstractKeysTest {
  private static final List<String> NAMES =
      List.of(
          "a",
          "a-",
          "a.b",
          "a b",
          "a0",
          "a!",
          "a-b",
          "b",
          "%2F+&<",
          "é",
          "\ufb01",
          "\ud83d\ude00",
          "_SUCCESS");
  private static final List<String> ODD_NAMES = List.of("", "..", "x".repeat(256), "a_$folder$");
  private static final int ROUNDS = 40;
  private static final int PAGES_PER_ROUND = 50;

  private final Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
  private Random random;
  private int servedWithKeys;

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("cadastre.keys.seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void servedPagesEqualThoseOfTheBucket(int seed) {
    random = new Random(seed);
    options.put("s3.hide.folder.markers", "true");
    master.with("cadastre.master.metadata.sync.invalidated.rate", seed % 2 == 0 ? "0" : "200");
    master.with("cadastre.user.file.metadata.sync.interval", random.nextBoolean() ? "-1" : "1h");
    for (int i = 0; i < 100; i++) {
      put(newKey());
    }
    startWith();
    BucketKeys otherMount = mountKeys("/other");
    if (seed % 3 == 0) {
      load("/m", ALL);
    }
    for (int round = 0; round < ROUNDS; round++) {
      skewSeconds.incrementAndGet();
      for (int i = 0; i < 2; i++) {
        try {
          change(random.nextBoolean() ? keys : otherMount);
          read();
        } catch (MetadataException refused) {
          assertThat(refused.code().fault())
              .as("%s", refused)
              .isIn(ErrorCode.Fault.CALLER, ErrorCode.Fault.STORE);
        }
      }
      pages(PAGES_PER_ROUND);
    }
    System.out.println("Seed " + seed + ": " + outcomes + ", served with keys: " + servedWithKeys);
    assertThat(servedWithKeys).as("%s", outcomes).isGreaterThan(ROUNDS * PAGES_PER_ROUND / 5);
  }

  private void pages(int count) {
    KeyQuery query = query();
    for (int i = 0; i < count; i++) {
      KeyPage page = page(query);
      outcomes.merge(page.getOutcome(), 1, Integer::sum);
      servedWithKeys += page.getObjectsCount() + page.getCommonPrefixesCount() > 0 ? 1 : 0;
      query =
          page.hasNextAfter() && random.nextInt(4) > 0
              ? query.withAfter(page.getNextAfter())
              : query();
    }
  }

  private KeyQuery query() {
    String key = random.nextInt(8) == 0 ? newKey() : existingKey();
    String prefix = random.nextBoolean() ? cut(key) : directoryOf(cut(key));
    KeyQuery query =
        KeyQuery.of(prefix)
            .withDelimiter(any(List.of("", "/")))
            .withLimit(any(List.of(1, 2, 3, 7, 1_000)));
    return random.nextInt(3) > 0
        ? query
        : query.withAfter(any(List.of(key, cut(key), cut(existingKey()), prefix + any(NAMES))));
  }

  private void change(BucketKeys through) {
    String key = newKey();
    String mount = any(List.of("/m/", "/m/", "/other/"));
    switch (random.nextInt(12)) {
      case 0, 1 -> leasedPut(through, key);
      case 2 -> leasedPut(through, any(List.of(existingKey(), directoryOf(existingKey()))));
      case 3 -> leasedDelete(through, List.of(existingKey(), existingKey(), key));
      case 4 -> client.createDirectory(mount + key, DirectoryOptions.DEFAULT.withParents(true));
      case 5 ->
          client.rename(
              mount + existingPath(), mount + directoryOf(existingKey()) + any(NAMES), true);
      case 6 ->
          client.delete(
              mount + existingPath(),
              DeleteOptions.DEFAULT.withRecursive(true).withUnchecked(true));
      case 7 ->
          client.delete(
              "/m/" + existingPath(),
              DeleteOptions.DEFAULT.withRecursive(true).withCadastreOnly(true));
      case 8 -> upload(NamespacePath.of("/m/" + key));
      case 9 ->
          client.setAttributes("/m/" + existingKey(), AttributeChanges.NONE.mtimeMillis(1_000));
      case 10 -> {
        KeyLease lease = keys.beginWrite(List.of(key)).join();
        pages(5);
        put(key);
        page(KeyQuery.of(cut(key)));
        lease.end().join();
      }
      default -> {
        put(key);
        bucket.remove(ROOT + existingKey());
        if (random.nextInt(4) == 0) {
          bucket.archive(ROOT + existingKey());
        }
        load("/m", ALL.withForce(true));
      }
    }
  }

  private void upload(NamespacePath path) {
    boolean overwrite = random.nextBoolean();
    client.createFile(
        path.toString(), FileOptions.DEFAULT.withParents(true).withOverwrite(overwrite));
    String key = path.relativeTo(path.ancestor(1));
    put(key);
    page(KeyQuery.of(cut(key)));
    client.completeFile(path.toString(), CompleteOptions.DEFAULT.withOverwrite(overwrite));
  }

  /** Lets another kind of sync reach a change before a page does. */
  private void read() {
    String directory = "/m/" + directoryOf(cut(existingKey()));
    switch (random.nextInt(6)) {
      case 0 -> client.count(directory);
      case 1 -> load(directory, ALL.withRecursive(random.nextBoolean()));
      case 2 -> {
        try (ListStream pages = client.list(directory)) {
          pages.forEachRemaining(page -> {});
        }
      }
      default -> client.exists("/m/" + existingKey());
    }
  }

  /** Most files avoid the names of directories, because a clash makes their directory inexact. */
  private String newKey() {
    StringBuilder key = new StringBuilder();
    for (int depth = random.nextInt(4); depth > 0; depth--) {
      key.append(any(key.isEmpty() ? NAMES.subList(0, 5) : NAMES)).append('/');
    }
    int dice = random.nextInt(key.isEmpty() ? 56 : 60);
    if (dice < 10) {
      return key.toString();
    }
    if (dice == 59) {
      return key + any(ODD_NAMES) + any(List.of("", "/f"));
    }
    return key + any(NAMES) + (dice >= 56 ? "" : any(List.of(".", "-f", "1")));
  }

  private String existingKey() {
    return any(List.copyOf(bucket.objects(ROOT).keySet())).substring(ROOT.length());
  }

  private String existingPath() {
    return random.nextInt(3) > 0 ? existingKey() : directoryOf(existingKey());
  }

  private String cut(String key) {
    return key.substring(
        0, key.offsetByCodePoints(0, random.nextInt(key.codePointCount(0, key.length()) + 1)));
  }

  private static String directoryOf(String key) {
    return key.substring(0, key.lastIndexOf('/') + 1);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
